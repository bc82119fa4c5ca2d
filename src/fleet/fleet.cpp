#include "src/fleet/fleet.hpp"

#include <algorithm>
#include <map>

namespace endstate::fleet {
namespace {

using reconcile::Level, reconcile::Ref;

constexpr auto pods_by_node = reconcile::index<KubeletPod>("node", [](const KubeletPod& p, auto& emit) { emit(p.spec.node_name); });

template <class T>
const T* as(const Ref<void>& object) {
  return static_cast<const T*>(object.get());
}
template <class T>
reconcile::Store::Handler handler(Fleet* fleet, void (Fleet::*member)(const T*, const T*)) {
  return [fleet, member](const Ref<void>& before, const Ref<void>& after) { (fleet->*member)(as<T>(before), as<T>(after)); };
}

}  // namespace

Fleet::Watch::Watch(Fleet& fleet, const reconcile::Kind& kind, reconcile::ReflectorOptions options, reconcile::Store::Handler handler)
    : store(kind, fleet.pool_, std::move(handler)),
      reflector(fleet.env_, store, fleet.pool_, std::move(options), {.progressed = [&fleet] { fleet.on_synced(); }}, fleet.log_) {}

Fleet::Fleet(reconcile::Env& env, FleetOptions options, FleetHooks hooks, reconcile::Log log)
    : env_(env),
      options_(std::move(options)),
      hooks_(std::move(hooks)),
      log_(std::move(log)),
      settings_(std::make_shared<const Settings>(options_.settings)),
      runner_(env, {.business = options_.business, .writes = options_.writes, .wrote = hooks_.wrote}, models_, pool_, log_) {
  const auto count = std::clamp<std::uint32_t>(options_.hosts, 1, max_hosts);
  models_.hosts.reserve(count);
  for (std::uint32_t i = 0; i < count; ++i) {
    models_.hosts.emplace_back(host_facts(options_.inventory, i), settings_);
    by_name_.emplace(models_.hosts.back().facts().name, i);
  }
  own_faults_.resize(count);
  pods_had_.resize(count);
  models_.pods_of.resize(count);
}

void Fleet::start() {
  const auto add = [&](const reconcile::Kind& kind, reconcile::ReflectorOptions o, reconcile::Store::Handler h) {
    watches_.push_back(std::make_unique<Watch>(*this, kind, std::move(o), std::move(h)));
    return watches_.back().get();
  };
  // Packages come first, so that a fault of the fleet is known before the first install. Objects that arrive too early in the other watches
  // are looked up later.
  add(reconcile::kind_of<PackageNote>, {}, handler(this, &Fleet::on_package));
  hosts_watch_ = add(reconcile::kind_of<v1alpha1::Host>, {.name_space = options_.inventory.name_space}, handler(this, &Fleet::on_host));
  assignments_watch_ = add(reconcile::kind_of<Assignment>, {.cluster = options_.business}, handler(this, &Fleet::on_assignment));
  nodes_watch_ = add(reconcile::kind_of<SeenNode>, {.cluster = options_.business}, handler(this, &Fleet::on_node));
  pods_watch_ = add(reconcile::kind_of<KubeletPod>, {.cluster = options_.business, .selector = "fieldSelector=spec.nodeName%21%3D"},
                    handler(this, &Fleet::on_pod));
  for (auto& w : watches_) w->reflector.start();
  for (std::uint32_t i = 0; i < models_.hosts.size(); ++i) apply_faults(i);
  tick();
}

bool Fleet::synced() const {
  return !watches_.empty() && std::all_of(watches_.begin(), watches_.end(), [](const auto& w) { return w->reflector.synced(); });
}

// Nothing is done before all watches have their first list. Only then a missing object is known to be missing, and a new model continues
// from the first state that it is shown.
void Fleet::on_synced() {
  if (was_synced_ || !synced()) return;
  was_synced_ = true;
  for (const auto& ref : hosts_watch_->store.list({})) on_host(nullptr, as<v1alpha1::Host>(ref));
  for (std::uint32_t i = 0; i < models_.hosts.size(); ++i) {
    if (models_.hosts[i].uid().empty()) models_.hosts[i].saw_host(nullptr);
    runner_.kick(i);
  }
  log_(Level::info, "watching",
       {{"hosts", std::to_string(hosts_watch_->store.size())},
        {"assignments", std::to_string(assignments_watch_->store.size())},
        {"nodes", std::to_string(nodes_watch_->store.size())},
        {"pods", std::to_string(pods_watch_->store.size())}});
}

// ---- objects of the API server ----

std::optional<std::uint32_t> Fleet::index_of(const v1alpha1::Host& host) const {
  const auto found = by_name_.find(host.metadata.name.str());
  return found == by_name_.end() ? std::nullopt : std::optional(found->second);
}

void Fleet::on_host(const v1alpha1::Host* before, const v1alpha1::Host* after) {
  if (!was_synced_) return;
  const auto index = index_of(after != nullptr ? *after : *before);
  if (!index) return;  // real hardware, or a host of another fleet
  if (before != nullptr && (after == nullptr || before->metadata.uid != after->metadata.uid)) by_uid_.erase(before->metadata.uid);
  models_.hosts[*index].saw_host(after);
  if (after != nullptr) {
    if (by_uid_.emplace(after->metadata.uid, *index).second)
      if (const auto a = assignments_watch_->store.get({}, after->metadata.uid)) saw_assignment(*index, as<Assignment>(a));
    if (before == nullptr || before->metadata.annotations.get(fault_annotation) != after->metadata.annotations.get(fault_annotation))
      set_own_fault(*index, after->metadata);
  }
  runner_.kick(*index);
}

void Fleet::on_assignment(const Assignment* before, const Assignment* after) {
  if (!was_synced_) return;
  const auto found = by_uid_.find((after != nullptr ? after : before)->metadata.name);
  if (found == by_uid_.end()) return;
  saw_assignment(found->second, after);
  runner_.kick(found->second);
}

void Fleet::saw_assignment(std::uint32_t index, const Assignment* assignment) {
  auto& host = models_.hosts[index];
  const auto old_name = host.node_name();
  host.saw_assignment(assignment, env_.now());
  if (host.node_name() == old_name) return;
  if (!old_name.empty()) by_node_.erase(old_name);
  by_node_[host.node_name()] = index;
  if (const auto node = nodes_watch_->store.get({}, host.node_name())) host.saw_node(*as<SeenNode>(node), env_.now());
  for (const auto& pod : pods_watch_->store.by_index(pods_by_node, host.node_name())) on_pod(nullptr, as<KubeletPod>(pod));
}

void Fleet::on_node(const SeenNode* before, const SeenNode* after) {
  if (!was_synced_) return;
  const auto found = by_node_.find((after != nullptr ? after : before)->metadata.name.str());
  if (found == by_node_.end()) return;
  auto& host = models_.hosts[found->second];
  if (after == nullptr)
    host.saw_node_go(before->metadata.uid, env_.now());
  else
    host.saw_node(*after, env_.now());
  runner_.kick(found->second);
}

void Fleet::on_pod(const KubeletPod* before, const KubeletPod* after) {
  if (!was_synced_) return;
  const auto& uid = (after != nullptr ? after : before)->metadata.uid;
  const auto known = pod_ids_.find(uid);
  if (after == nullptr) {
    if (known == pod_ids_.end()) return;
    const auto id = known->second;
    std::erase(models_.pods_of[models_.pods.at(id).host()], id);
    models_.pods.erase(id);
    pod_ids_.erase(known);
    runner_.forget(id);
    return;
  }
  if (known != pod_ids_.end()) {
    models_.pods.at(known->second).saw(*after);
    runner_.kick(known->second);
    return;
  }
  const auto node = by_node_.find(after->spec.node_name.str());
  if (node == by_node_.end()) return;  // the node isn't simulated, or not known yet: saw_assignment() calls again
  const auto index = node->second;
  const auto id = first_pod_id | next_pod_++;
  auto& pod = models_.pods.emplace(id, PodModel(models_.hosts[index].facts(), pods_had_[index]++, settings_)).first->second;
  pod_ids_.emplace(uid, id);
  models_.pods_of[index].push_back(id);
  pod.saw(*after);
  runner_.kick(id);
}

// ---- faults ----

std::optional<Fault> Fleet::read_fault(const reconcile::ObjectMeta& meta, std::string_view kind) {
  if (!meta.annotations.has(fault_annotation)) return std::nullopt;
  auto fault = parse_fault(meta.annotations.get(fault_annotation));
  if (fault) return std::move(*fault);
  ++bad_faults_;
  log_(Level::warning, "a fault is not understood and is left out",
       {{"kind", std::string(kind)}, {"object", meta.key().str()}, {"error", fault.error().message}});
  if (hooks_.bad_fault) hooks_.bad_fault({kind, meta, fault.error().message});
  return std::nullopt;
}

void Fleet::set_own_fault(std::uint32_t index, const reconcile::ObjectMeta& meta) {
  auto fault = read_fault(meta, "Host");
  if (fault == own_faults_[index]) return;
  own_faults_[index] = std::move(fault);
  apply_faults(index);
}

void Fleet::set_fault(std::uint32_t index, std::optional<Fault> fault) {
  own_faults_[index] = std::move(fault);
  apply_faults(index);
  runner_.kick(index);
}

void Fleet::switch_power(std::uint32_t index, bool on) {
  models_.hosts[index].switch_power(on, env_.now());
  runner_.kick(index);
}

void Fleet::on_package(const PackageNote* before, const PackageNote* after) {
  const auto value = [](const PackageNote* p) { return p != nullptr ? p->metadata.annotations.get(fault_annotation) : std::string_view(); };
  if (value(before) == value(after)) return;
  const auto& name = (after != nullptr ? after : before)->metadata.name;
  auto fault = after != nullptr ? read_fault(after->metadata, "MachinePackageVersion") : std::nullopt;
  if (fault) {
    fault->package = name;  // on a version the fault is always for that version
    package_faults_[name] = std::move(fault);
  } else {
    package_faults_.erase(name);
  }
  for (std::uint32_t i = 0; i < models_.hosts.size(); ++i) {
    apply_faults(i);
    if (was_synced_) runner_.kick(i);
  }
}

void Fleet::apply_faults(std::uint32_t index) {
  Faults faults{options_.faults};
  if (own_faults_[index]) faults.all.push_back(*own_faults_[index]);
  for (const auto& [name, fault] : package_faults_) faults.all.push_back(*fault);
  models_.hosts[index].set_faults(std::move(faults));
}

// ---- figures ----

FleetFigures Fleet::figures() const {
  FleetFigures f;
  std::map<std::string_view, Serving> serving;
  for (const auto& h : models_.hosts) {
    ++f.hosts[static_cast<std::size_t>(h.state())];
    if (h.serves()) {
      auto& at = serving[h.served_revision().view()];
      at.revision = h.served_revision();
      ++at.hosts;
      if (h.work_fails()) ++at.failing;
    }
    f.packages_applied += h.packages().applied;
    f.packages_failed += h.packages().failed;
    if (h.is_enrolled()) ++f.registered;
  }
  for (auto& [revision, at] : serving) f.serving.push_back(std::move(at));
  for (const auto& [id, pod] : models_.pods) ++f.pods[static_cast<std::size_t>(pod.phase())];
  f.bad_faults = bad_faults_;
  f.synced = was_synced_;
  f.writes_waiting = runner_.writes().waiting();
  f.writes_in_flight = runner_.writes().in_flight();
  f.writes_paused = runner_.writes().paused();
  const auto now = env_.now().mono;
  for (const auto& w : watches_) f.watch_lag.emplace_back(w->store.kind().resource->plural, w->reflector.lag(now));
  return f;
}

void Fleet::tick() {
  if (hooks_.counted) hooks_.counted(figures());
  tick_ = env_.at(env_.now().mono + options_.tick, [this] {
    const auto running = std::move(tick_);  // tick() is called inside this timer
    tick();
  });
}

}  // namespace endstate::fleet
