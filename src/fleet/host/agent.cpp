#include "src/fleet/host/agent.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::fleet {
namespace {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Condition, reconcile::ConditionStatus, reconcile::Verb;
using v1alpha1::PackageState, v1alpha1::RequestState;

constexpr std::string_view agent_manager = "endstate-agent";

void put_condition(std::vector<Condition>& conditions, std::string_view type, bool good, std::string_view reason, std::string_view message,
                   WallTime now) {
  Condition c;
  c.type = type;
  c.status = good ? ConditionStatus::true_ : ConditionStatus::false_;
  c.reason = reason;
  c.message = message;
  reconcile::set_condition(conditions, std::move(c), now);
}

}  // namespace

// ---- the HostAssignment ----

void AgentModel::saw_assignment(Platform& host, KubeletModel& kubelet, const Assignment* assignment, Now now) {
  if (assignment == nullptr) {
    assigned_ = false;
    reported_ = 0;
    lease = {};
    return;
  }
  if (!assigned_ || assignment->metadata.uid != assignment_uid_) take_up(host, *assignment, now);
  const auto& meta = assignment->metadata;
  const AssignmentAge age{assignment->spec.sequence, meta.uid, meta.generation.value_or(0), meta.creation_timestamp.value_or(WallTime())};
  // A restore of etcd brings back an earlier report, also if the spec is the same, or has been written again since.
  const bool went_back =
      is_older(meta.resource_version, assignment_version_) || (age.generation <= generation_ && !kept_ && assignment->spec != order_);
  assignment_version_ = meta.resource_version;
  if (went_back) reported_ = fingerprint(reconcile::encode(assignment->status));
  if (is_earlier(age, followed_)) {  // etcd was restored, with an earlier report
    if (!kept_ || age.generation != generation_) reported_ = fingerprint(reconcile::encode(assignment->status));
    kept_ = std::max(followed_.sequence.value_or(0), age.sequence.value_or(0));
    generation_ = age.generation;
    report_dirty_ = true;
    return;
  }
  if (!kept_ && age.generation == generation_ && assignment->spec == order_) return;
  kept_.reset();
  followed_ = age;
  generation_ = age.generation;
  order_ = assignment->spec;
  adopt(host, kubelet);
}

// Takes over a HostAssignment that this model has not seen before. If the model has no state yet, because the fleet was restarted, it
// continues with the last report.
void AgentModel::take_up(Platform& host, const Assignment& assignment, Now now) {
  const auto& status = assignment.status;
  assigned_ = true;
  assignment_uid_ = assignment.metadata.uid;
  generation_ = -1;
  reported_ = fingerprint(reconcile::encode(status));
  const bool reported_before = status.agent.has_value();
  lease = {.known = reported_before};
  if (reported_before) lease.due = now.mono + host.random.between(0s, host.settings->lease_period / 3);
  if (!owner_.empty() || !host.packages.slots().empty() || !reported_before) return;
  if (!status.agent->boot_id.empty()) host.boot_id = status.agent->boot_id.str();
  host.packages.restore(status.packages);
  if (!host.packages.slots().empty()) owner_ = assignment.spec.machine_uid;
  conditions_ = status.conditions;
  for (const auto& r : status.requests) requests_.push_back({.report = r});
}

void AgentModel::adopt(Platform& host, KubeletModel& kubelet) {
  report_dirty_ = true;
  std::vector<Request> kept;
  for (const auto& wanted : order_.requests) {
    const auto old = std::find_if(requests_.begin(), requests_.end(), [&](const Request& r) { return r.report.id == wanted.id; });
    kept.push_back(old != requests_.end() ? std::move(*old) : Request{});
    kept.back().report.id = wanted.id;
    kept.back().type = wanted.type;
    kept.back().slot = wanted.slot;
  }
  requests_ = std::move(kept);
  // The disk of another Machine is wiped first, so that the new one can't see what was on it.
  const bool other = !owner_.empty() && owner_ != order_.machine_uid;
  if (released() || other) {
    wiping_ = true;
    host.packages.wipe();
    return;
  }
  wiping_ = false;
  owner_ = order_.machine_uid;
  kubelet.rename(order_.node_name.empty() ? host.facts.name : order_.node_name.str());
  host.packages.want(order_.packages);
}

// ---- its work ----

void AgentModel::work(Platform& host, KubeletModel& kubelet, Now now) {
  const auto installed = host.install(now);
  report_dirty_ = report_dirty_ || installed;
  if (wiping_ && host.packages.slots().empty()) {
    wiping_ = false;
    owner_ = {};
    served_ = {};
    kubelet.stop();
    report_dirty_ = true;
    if (!released()) {
      adopt(host, kubelet);
      host.install(now);
    }
  }
  if (!wiping_ && !released() && host.packages.all_ready()) served_ = order_.revision;
  work_requests(host, kubelet, now);
}

void AgentModel::work_requests(Platform& host, KubeletModel& kubelet, Now now) {
  for (auto& r : requests_) {
    if (r.report.state == RequestState::done || r.report.state == RequestState::failed) continue;
    if (!r.due) {
      r.due = now.mono + host.delay(5s, 15s);
      r.report.state = RequestState::running;
      report_dirty_ = true;
    }
    if (*r.due > now.mono) continue;
    report_dirty_ = true;
    const bool for_slot = r.type == v1alpha1::RequestType::restart_service || r.type == v1alpha1::RequestType::recover_package;
    const auto* slot = for_slot ? host.packages.find(r.slot) : nullptr;
    if (for_slot && (slot == nullptr || !slot->actual)) {
      r.report.state = RequestState::failed;
      r.report.message = Text("no package is installed in the slot '" + r.slot.str() + "'");
      continue;
    }
    r.report.state = RequestState::done;
    host.heal(r.type == v1alpha1::RequestType::reboot ? Cure::reboot : Cure::restart);
    if (r.type == v1alpha1::RequestType::wipe) {
      host.packages.forget();
      kubelet.stop();
      host.install(now);
    }
    if (r.type == v1alpha1::RequestType::reboot) reboot(host, kubelet, now);
    if (!for_slot || slot == host.kubelet_slot()) kubelet.restart(host, for_slot || r.type == v1alpha1::RequestType::restart, now);
  }
}

// The kubelet is back after a while, and then reports the new boot id.
void AgentModel::reboot(Platform& host, KubeletModel& kubelet, Now now) {
  host.reboot();
  kubelet.restart(host, false, now);
  report_dirty_ = true;
}

MonoTime AgentModel::next(MonoTime now) const {
  auto first = MonoTime::max();
  for (const auto& r : requests_)
    if (r.due && *r.due > now && r.report.state == RequestState::running) first = std::min(first, *r.due);
  return first;
}

// ---- its writes ----

v1alpha1::HostAssignmentStatus AgentModel::report(const Platform& host) const {
  v1alpha1::HostAssignmentStatus s;
  s.observed_generation = generation_;
  s.observed_revision = order_.revision;
  s.packages = host.packages.report();
  for (const auto& r : requests_) s.requests.push_back(r.report);
  s.agent = host.agent();
  s.capacity = host.facts.capacity;
  s.conditions = conditions_;
  if (kept_ && !host.settings->old_schema) s.kept = {.sequence = *kept_, .machine_uid = owner_};
  return s;
}

void AgentModel::update_report(const Platform& host, Now now) {
  const bool has_news = host.disk_has_failed.value_or(false) != (find_condition(conditions_, v1alpha1::reason::hardware_failed) != nullptr);
  if (!report_dirty_ && !has_news) return;
  report_dirty_ = false;
  const auto& packages = host.packages;
  const auto* runtime = host.runtime_slot();
  const auto* network = packages.find("network") != nullptr ? packages.find("network") : packages.find("cni");
  if (released() && packages.slots().empty()) {
    conditions_.clear();
    put_condition(conditions_, "Wiped", true, "Released", "nothing of the machine is left on the host", now.wall);
  } else {
    std::erase_if(conditions_, [](const Condition& c) { return c.type == "Wiped"; });
    // If there is no slot for the runtime, it is ready when all packages are. If there is none for the network, it is ready with the
    // runtime.
    const bool runs =
        runtime != nullptr ? runtime->actual && !runtime->removing && runtime->state != PackageState::failed : packages.all_ready();
    const bool first_install = runtime != nullptr && runtime->state != PackageState::ready && !find_condition(conditions_, "RuntimeReady");
    const bool runtime_ready = runs && !first_install;
    const bool network_ready = network != nullptr ? is_ready(network) : runtime_ready;
    put_condition(conditions_, "RuntimeReady", runtime_ready, runtime_ready ? "RuntimeRuns" : "RuntimeNotInstalled",
                  runtime_ready ? "" : "the container runtime is not installed", now.wall);
    put_condition(conditions_, "NetworkReady", network_ready, network_ready ? "NetworkConfigured" : "NetworkNotConfigured",
                  network_ready ? "" : "the pod network is not configured", now.wall);
    if (const auto* etcd = packages.find("etcd"); etcd != nullptr && etcd->actual && packages.find(v1alpha1::kubeadm::package) != nullptr)
      put_condition(conditions_, v1alpha1::kubeadm::member_healthy, true, "Ready", "", now.wall);
  }
  if (host.disk_has_failed == true)
    reconcile::set_condition(conditions_, failed_disk_of(host), now.wall);
  else
    std::erase_if(conditions_, [](const Condition& c) { return c.type == v1alpha1::reason::hardware_failed; });
  report_ = fingerprint(reconcile::encode(report(host)));
}

Call AgentModel::report_call(const Platform& host) const {
  Assignment written;
  written.metadata.name = host.uid;
  written.metadata.uid = assignment_uid_;
  written.status = report(host);
  return {.verb = Verb::apply,
          .resource = &reconcile::resource_of<Assignment>,
          .name = host.uid.str(),
          .subresource = "status",
          .query = reconcile::apply_query(agent_manager),
          .body = reconcile::encode_object("endstate.dev/v1alpha1", "HostAssignment", reconcile::type_of<Assignment>, &written, "spec")};
}

Call AgentModel::renew_call(const Platform& host, Now now) const {
  return lease_call(lease,
                    {.field_manager = agent_manager,
                     .name_space = v1alpha1::system_namespace,
                     .name = Text(v1alpha1::agent_lease_name(host.uid)),
                     .holder = Text(host.facts.name),
                     .owner = {.api_version = "endstate.dev/v1alpha1", .kind = "HostAssignment", .name = host.uid, .uid = assignment_uid_},
                     .report = report_of(host)},
                    *host.settings, now);
}

}  // namespace endstate::fleet
