#include "controllers/machine/loop/loop.hpp"

#include <algorithm>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/host_selector.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/enrolment/loop/installer.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/refusals.hpp"
#include "controllers/machine/remains.hpp"
#include "controllers/machine/repair/installer.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/local_volumes.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/loop/alert_book.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::machine {

using reconcile::Code, reconcile::ConfigMap, reconcile::decode, reconcile::Enqueue, reconcile::fail, reconcile::Key, reconcile::Lease,
    reconcile::Plan, reconcile::Snapshot, reconcile::View;

namespace {

constexpr std::chrono::seconds max_lag{60};  // gate pods are ignored if their watch has been silent for longer
constexpr std::size_t max_config_maps = 16;  // for one machine; the status reports if there are more
constexpr std::size_t max_gate_pods = 64;    // on one node; the first ones by name are read
constexpr std::size_t max_waiters = 16;      // so many machines are woken when a host becomes free

struct ExternalCondition {  // a condition as users write it, without times and generations
  Text type, reason, message;
  ConditionStatus status{};
  friend bool operator==(const ExternalCondition&, const ExternalCondition&) = default;
};
consteval auto describe(const ExternalCondition*) {
  return reconcile::object("An external condition.", reconcile::field<&ExternalCondition::type>("type", "Its type.", {.required = true}),
                           reconcile::field<&ExternalCondition::status>("status", "True, False or Unknown.", {.required = true}),
                           reconcile::field<&ExternalCondition::reason>("reason", "Why."),
                           reconcile::field<&ExternalCondition::message>("message", "Why, for people."));
}
struct ExternalList {
  std::vector<ExternalCondition> items;
};
consteval auto describe(const ExternalList*) {
  return reconcile::object("External conditions.", reconcile::field<&ExternalList::items>("items", "The list."));
}

Result<std::vector<Condition>> parse_conditions(std::string_view text) {
  auto json = reconcile::yaml_to_json(text);
  if (!json) return fail(Code::invalid, "data.conditions: " + json.error().message);
  reconcile::Pool pool;
  auto list = decode<ExternalList>("{\"items\":" + *json + "}", pool);
  if (!list) return fail(Code::invalid, "data.conditions: " + list.error().message);
  std::vector<Condition> out;
  for (auto& c : list->items) {
    if (c.type.empty()) return fail(Code::invalid, "data.conditions: an entry has no type");
    out.push_back({.type = c.type,
                   .status = c.status,
                   .reason = c.reason,
                   .message = c.message,
                   .last_transition_time = {},
                   .observed_generation = {}});
  }
  return out;
}

void read_config_maps(const Snapshot& s, MachineInput& in) {
  auto maps = s.view.by_index<ConfigMap>("", conditions_by_machine, in.machine->metadata.key().str());
  for (std::size_t i = 0; i < std::min(maps.size(), max_config_maps); ++i) {
    const ConfigMap& map = *maps[i];
    const auto text = map.data.get("conditions");
    if (!map.data.has("conditions"))
      in.external.push_back({map.metadata.name, fail(Code::invalid, "it has no data.conditions")});
    else
      in.external.push_back({map.metadata.name, parse_conditions(text)});
  }
  if (maps.size() > max_config_maps)
    in.external.push_back({maps[max_config_maps]->metadata.name, fail(Code::invalid, "more than 16 condition ConfigMaps for one machine")});
}

void read_sight(const Snapshot& s, MachineInput& in) {
  if (!in.cluster) return;
  in.connection = connection_of(*in.cluster);
  in.sight = cluster_sight(s, in.connection);
  in.gaps = blind_gaps(*in.cluster, with_meta(s.view, in.sight), s.now.wall);
  if (in.sight.seen) return;
  in.blind_message = "Cluster " + in.cluster->metadata.name.str() +
                     (in.sight.since == WallTime{} ? " is not connected yet" : " can't be seen") +
                     (in.sight.why.empty() ? "" : ": " + in.sight.why);
}

void read_host(const Snapshot& s, MachineInput& in) {
  const auto& uid = api::identity_of(in.machine->metadata);
  const auto& name_space = in.machine->metadata.name_space;
  auto hosts = hosts_claimed_by(s.view, name_space, uid);
  auto mine = s.view.by_index<api::HostAssignment>(in.connection, assignments_by_machine, uid);
  if (!in.cluster) mine.clear();
  // If two Hosts are claimed, the machine keeps the one that is assigned to it, or else the first by name.
  const auto assigned = std::find_if(hosts.begin(), hosts.end(), [&](const auto& h) {
    return std::any_of(mine.begin(), mine.end(), [&](const auto& a) { return a->metadata.name == api::identity_of(h->metadata); });
  });
  if (!hosts.empty()) {
    in.host = assigned != hosts.end() ? *assigned : hosts.front();
    for (const auto& h : hosts)
      if (h != in.host) in.more_hosts.push_back(h);
    if (!(in.host->spec.address == in.machine->status.host_address))
      for (const auto& twin : hosts_of_server(s.view, *in.host))
        if (!(twin->metadata.uid == in.host->metadata.uid) && is_established(*twin)) in.twin = twin;
    if (in.cluster) in.assignment = s.view.get<api::HostAssignment>(in.connection, {}, api::identity_of(in.host->metadata));
    return;
  }
  if (!mine.empty()) in.assignment = mine.front();
  // For a machine that is being deleted, this reads any assignment with the name of its own, so that another machine's isn't taken for
  // missing.
  if (mine.empty() && in.cluster && in.machine->metadata.deleting() && in.machine->status.host_ref)
    in.assignment = s.view.get<api::HostAssignment>(in.connection, {}, in.machine->status.host_ref->uid);
  Text former = in.assignment ? in.assignment->metadata.name : Text();
  if (in.machine->status.host_ref) former = in.machine->status.host_ref->uid;
  if (former.empty()) return;
  if (auto found = hosts_named(s.view, name_space, former); !found.empty()) in.former_host = found.front();
}

Text node_name(const MachineInput& in) {
  if (in.host) return node_name_of(*in.host);
  if (in.assignment) return in.assignment->spec.node_name;
  return in.machine->status.host_ref ? in.machine->status.host_ref->name : Text();
}

bool was_silent(const api::Machine& m) {
  const auto& signs = m.status.signs;
  return std::any_of(signs.begin(), signs.end(),
                     [](const auto& sign) { return sign.type == api::condition::agent_alive && sign.reason == api::reason::agent_silent; });
}

// An agent can't be silent while its API server is away. After that, it has the full time again to renew its Lease. But one that was silent
// before stays so until it has renewed it: a new leader would count it as alive for minutes, and its repair as a success.
void read_lease(const Snapshot& s, const Lease& lease, MachineInput& in) {
  const std::chrono::nanoseconds unchanged = s.now.mono - s.view.seen<Lease>(in.connection, api::system_namespace, lease.metadata.name);
  std::chrono::nanoseconds silence = unchanged - s.view.lag<Lease>(in.connection);
  in.agent_lasts = std::clamp<std::chrono::seconds>(lease.spec.lease_duration.value_or(agent_fresh), agent_fresh, agent_longest);
  if (in.sight.since != WallTime{}) {
    const std::chrono::nanoseconds in_sight = s.now.wall - in.sight.since;
    silence = std::min(silence, in_sight);
    if (unchanged >= in_sight && was_silent(*in.machine))
      silence = std::max<std::chrono::nanoseconds>(silence, in.agent_lasts + std::chrono::seconds(1));
  }
  in.agent_silence = std::max(silence, std::chrono::nanoseconds(0));
}

void read_node(const Snapshot& s, MachineInput& in) {
  if (!in.cluster) return;  // its connection isn't known, and "" would be the meta cluster
  if (const Text name = node_name(in); !name.empty()) in.node = s.view.get<Node>(in.connection, {}, name);
  if (in.node && in.node->metadata.annotations.has(api::annotation::owned)) {
    reconcile::Pool pool;
    // If a user has edited it and it can't be read, nothing counts as ours, so nothing of others is removed.
    auto owned = decode<api::OwnedNodeParts>(in.node->metadata.annotations.get(api::annotation::owned), pool);
    if (owned) in.owned_before = std::move(*owned);
  }
  const Text host_uid = in.host ? api::identity_of(in.host->metadata) : in.assignment ? in.assignment->metadata.name : Text();
  if (host_uid.empty()) return;
  if (const auto lease = s.view.get<Lease>(in.connection, api::system_namespace, api::agent_lease_name(host_uid)))
    read_lease(s, *lease, in);
}

// Only pods of DaemonSets are read, because a drain doesn't evict them. A user who may create such pods can close nodes with them.
void read_gate_pods(const Snapshot& s, MachineInput& in) {
  if (!in.node || !s.view.synced<GatePod>(in.connection) || s.view.lag<GatePod>(in.connection) > max_lag) return;
  for (const auto& pod : s.view.by_index<GatePod>(in.connection, gate_pods_by_node, in.node->metadata.name)) {
    const auto* owner = pod->metadata.controller();
    if (owner && owner->kind == "DaemonSet" && in.gate_pods.size() < max_gate_pods) in.gate_pods.push_back(pod);
  }
}

// Returns what was listed for the drain, if the answer isn't too old.
template <class T>
Listed<T> listed(const Snapshot& s, std::string_view query) {
  const auto fact = s.memory.facts.find(query);
  if (fact == s.memory.facts.end() || s.now.mono - fact->second.at > std::chrono::seconds(10)) return std::nullopt;
  if (!fact->second.body) return Result<std::vector<Ref<T>>>(fail(fact->second.body.error()));
  std::vector<Ref<T>> out;
  for (const auto& item : fact->second.items) out.push_back(std::static_pointer_cast<const T>(item));
  return Result<std::vector<Ref<T>>>(std::move(out));
}

std::optional<Result<AttachedTo>> read_node_volumes(const Snapshot& s) {
  const auto fact = s.memory.facts.find(node_volumes_query);
  if (fact == s.memory.facts.end() || s.now.mono - fact->second.at > std::chrono::seconds(10)) return std::nullopt;
  if (!fact->second.body) return Result<AttachedTo>(fail(fact->second.body.error()));
  reconcile::Pool pool;
  return decode<AttachedTo>(*fact->second.body, pool);
}

std::optional<reconcile::Fact> recent_answer(const Snapshot& s, std::string_view query) {
  const auto fact = s.memory.facts.find(query);
  if (fact == s.memory.facts.end() || s.now.mono - fact->second.at > std::chrono::seconds(10)) return std::nullopt;
  return fact->second;
}

void read_jobs(const Snapshot& s, MachineInput& in) {
  if (const auto& op = in.machine->status.operation; op && is_by_installer(*op) && in.host)
    in.installer = enrolment::read_installer(s, *in.host, installer_job_name(*op));
  for (const auto& [id, fact] : s.memory.facts)
    if (id.starts_with(validation_job_query)) in.validation_jobs.emplace(id.substr(validation_job_query.size()), enrolment::job_in(fact));
}

void read_drain(const Snapshot& s, MachineInput& in) {
  const auto& op = in.machine->status.operation;
  if (!op && in.host && is_in_maintenance(*in.host)) in.pods_now = listed<DrainPod>(s, maintenance_query(*in.host));
  in.local_volumes = recent_answer(s, local_volumes_query);
  if (op || in.machine->metadata.deleting()) in.pods = listed<DrainPod>(s, pods_query);
  if (!op) return;
  in.pods_now = listed<DrainPod>(s, pods_now_query);
  in.volumes = listed<Attachment>(s, volumes_query);
  if (in.volumes && *in.volumes)
    std::erase_if(**in.volumes, [&](const auto& a) { return !in.node || !(a->spec.node_name == in.node->metadata.name); });
  in.node_volumes = read_node_volumes(s);
  const std::string marks = comeback_mark(op->id, {});
  const auto begin = marks.substr(0, marks.size() - 1);  // up to "<operation>/", without the controller
  for (auto it = s.memory.done.lower_bound(begin); it != s.memory.done.end() && it->first.starts_with(begin); ++it) {
    const auto rest = std::string_view(it->first).substr(begin.size());
    ++in.evicted_again[Text(rest.substr(0, rest.find('/')))];
  }
}

// The assigned version is read from the assignment, because its object may be gone.
void read_replaced(const Snapshot& s, const api::HostAssignment& a, Package& package) {
  using Spec = api::MachinePackageVersionSpec;
  const auto& wanted = package.version->metadata;
  const bool is_new = std::ranges::none_of(a.spec.packages, [&](const auto& p) { return p.version.uid == api::identity_of(wanted); });
  for (const auto& assigned : a.spec.packages) {
    if (!is_new) break;
    reconcile::Pool pool;
    auto spec = decode<Spec>(assigned.spec.raw, pool, reconcile::UnknownWords::kept);
    if (assigned.name == package.slot || (spec && spec->package_name == package.version->spec.package_name))
      package.replaces.push_back(spec ? std::make_shared<const Spec>(std::move(*spec)) : nullptr);
  }
  for (const auto& report : a.status.packages) {
    if (report.name != package.slot || !report.actual || report.actual->name == wanted.name) continue;
    if (std::ranges::any_of(a.spec.packages, [&](const auto& p) { return p.version.name == report.actual->name; })) continue;
    const auto installed = s.view.get<api::MachinePackageVersion>("", {}, report.actual->name);
    package.replaces.push_back(installed ? Ref<Spec>(installed, &installed->spec) : nullptr);
  }
}

void read_on_host(const Snapshot& s, const api::HostAssignment& a, Package& package) {
  const auto add = [&](const Text& name) {
    if (auto version = s.view.get<api::MachinePackageVersion>("", {}, name)) package.on_host.push_back(std::move(version));
  };
  for (const auto& report : a.status.packages)
    if (report.name == package.slot && report.actual) add(report.actual->name);
  if (is_observed(a) && std::ranges::count(a.status.packages, api::PackageState::failed, &api::PackageReport::state) > 0) return;
  for (const auto& assigned : a.spec.packages)
    if (assigned.name == package.slot) add(assigned.version.name);
}

void read_packages(const Snapshot& s, MachineInput& in) {
  for (const auto& slot : in.machine->spec.packages) {
    Package package{slot.name, slot.version_ref.name, s.view.get<api::MachinePackageVersion>("", {}, slot.version_ref.name)};
    if (package.version && in.assignment) read_replaced(s, *in.assignment, package);
    if (slot.name == api::kubeadm::package && in.assignment) read_on_host(s, *in.assignment, package);
    in.packages.push_back(std::move(package));
  }
}

void read_installed(const Snapshot& s, MachineInput& in) {
  const auto add = [&](const auto& reports) {
    for (const auto& r : reports)
      if (r.actual) in.installed.push_back({r.name, *r.actual, s.view.get<api::MachinePackageVersion>("", {}, r.actual->name)});
  };
  const auto& a = in.assignment;
  const auto& status = in.machine->status;
  if (a && reports_kept(*a, *in.machine)) {
    if (a->status.kept->machine_uid == api::identity_of(in.machine->metadata)) add(a->status.packages);
  } else if (!a || a->spec.sequence.value_or(0) < status.assignment_sequence.value_or(0)) {
    add(status.packages);
  }
}

std::size_t hash_of_wish(const reconcile::ObjectMeta& meta) {
  std::string wanted = std::to_string(meta.generation.value_or(0)) + (meta.deleting() ? "/deleting/" : "/");
  wanted.append(meta.labels.get(api::label::revision));
  for (const auto key : {api::annotation::rollback_to, api::annotation::force_delete}) wanted.append("/").append(meta.annotations.get(key));
  return std::hash<std::string>{}(wanted);
}

std::string group_of(const api::Machine& m) {
  const auto set = m.metadata.labels.get(api::label::set_name);
  return m.spec.cluster_name.str() + "/" + std::string(set);
}

bool left_behind(const Snapshot& s, const MachineInput& in, const api::Host& host) {
  return s.view.get<api::HostAssignment>(in.connection, {}, api::identity_of(host.metadata)) != nullptr;
}

// Parses "<namespace>/<name>" of an annotation. The name is empty if the text has another form.
Key key_of(std::string_view text) {
  const auto slash = text.find('/');
  if (slash == std::string_view::npos) return {};
  return {text.substr(0, slash), text.substr(slash + 1)};
}

bool has_machine(const Snapshot& s, const Text& name_space, const api::HostAssignment& a) {
  const auto machine = s.view.get<api::Machine>("", name_space, key_of(a.metadata.annotations.get(api::annotation::machine)).name);
  return machine && api::identity_of(machine->metadata) == a.spec.machine_uid;
}

// Collects what machines of that name have left in the cluster, except the machine with `uid`. Returns false if something is left, but the
// cluster can't be seen now, or is paused.
bool read_remains(const Snapshot& s, const Key& key, const api::Cluster& cluster, std::string_view uid, std::vector<MachineRemains>& out) {
  const std::string connection = connection_of(cluster);
  const auto left = s.view.by_index<api::HostAssignment>(connection, assignments_by_name, key.str());
  for (const auto& a : left) {
    if (a->spec.machine_uid == uid || !(a->metadata.labels.get(api::label::cluster_name) == cluster.metadata.name.view())) continue;
    if (!s.view.sight(connection).seen || is_paused(cluster)) return false;
    MachineRemains r{.cluster = cluster.metadata.key(), .connection = connection, .assignment = a, .host = {}, .node = {}};
    // Only Hosts of the same namespace are looked up: what a business cluster reports must not end the quarantine of another namespace's
    // Host.
    const auto hosts = hosts_named(s.view, key.name_space, a->metadata.name);
    if (!hosts.empty()) r.host = hosts.front();
    if (const auto* claim = r.host ? claim_of(*r.host) : nullptr) r.successor = s.view.get<api::Machine>("", key.name_space, claim->name);
    if (!a->spec.node_name.empty()) r.node = s.view.get<Node>(connection, {}, a->spec.node_name);
    r.local_volumes = recent_answer(s, remains_query(*a));
    out.push_back(std::move(r));
  }
  return true;
}

void read_lost_member(const Snapshot& s, MachineInput& in) {
  if (!is_member(*in.machine, in.cluster.get())) return;
  const auto& name_space = in.machine->metadata.name_space;
  std::vector<MachineRemains> left;
  for (const auto& host : s.view.list<api::Host>("", name_space))
    if (const auto a = is_marked(*host) ? s.view.get<api::HostAssignment>(in.connection, {}, api::identity_of(host->metadata)) : nullptr;
        a && !has_machine(s, name_space, *a))
      read_remains(s, {name_space, key_of(a->metadata.annotations.get(api::annotation::machine)).name}, *in.cluster, {}, left);
  if (const auto lost = std::ranges::find_if(left, keeps_vote); lost != left.end()) in.lost_member = lost->node->metadata.name;
}

}  // namespace

// ---- observe ----

namespace {
// Value: "<namespace>/<name>" of the Machine that the claim names, with any uid.
constexpr reconcile::Index hosts_by_consumer_name = reconcile::index<api::Host>("consumer-name", [](const api::Host& h, auto& emit) {
  if (const auto* claim = claim_of(h)) emit(path(claim->name_space, claim->name));
});

// Looks for a Host whose claim names this Machine, but with another uid. Then the Machine or the Host was created again, and only a person
// can know what happened to the former one.
void look_for_namesake(const Snapshot& s, MachineInput& in) {
  if (in.candidate) return;
  const auto named = s.view.by_index<api::Host>("", hosts_by_consumer_name, in.machine->metadata.key().str());
  if (named.empty()) return;
  in.namesake = named.front();
  const auto& host = in.namesake->metadata.name.str();
  in.no_candidate = "Host " + host +
                    " names this Machine by another uid: one of them was made again, as from a backup. If the former Machine is gone, take "
                    "its claim off (kubectl patch host " +
                    host + R"( --type=merge -p '{"spec":{"consumerRef":null}}'), and enrol the host if the Host is new; else )" +
                    in.no_candidate;
}

// Returns whether Velero has restored the Machine with a new uid (pkg/apis/velero/v1: RestoreNameLabel), and its former host is still
// there. That host runs its pods, so the Machine must not take a second one.
bool is_restored_beside_its_host(const Snapshot& s, const api::Machine& m) {
  return m.metadata.labels.has("velero.io/restore-name") &&
         !s.view.by_index<api::Host>("", hosts_by_consumer_name, m.metadata.key().str()).empty();
}

HostPool::Used used_by(const api::Host& h) {
  const auto& labels = h.metadata.labels;
  return {std::string(labels.get(api::label::cluster_name)) + "/" + std::string(labels.get(api::label::set_name)),
          api::failure_domain(h.spec.hardware)};
}

void look_at_hosts(const Snapshot& s, const Text& name_space, HostPool& pool) {
  std::vector<HostPool::Free> free;
  for (const auto& h : s.view.by_index<api::Host>("", hosts_free, name_space))
    free.push_back({api::identity_of(h->metadata), h->metadata.name, api::failure_domain(h->spec.hardware)});
  // With 10,000 hosts it takes milliseconds to count the used ones. Thousands of waiting machines must not cause that while no host is
  // free.
  std::vector<HostPool::Used> used;
  if (!free.empty())
    for (const auto& h : s.view.by_index<api::Host>("", hosts_used, name_space)) used.push_back(used_by(*h));
  pool.refresh(free, used, s.now.mono);
}

std::string why_left_behind(const api::Host& host) {
  return "Host " + host.metadata.name.str() +
         " still carries the assignment of a machine that is gone: wait for its wipe, or delete the HostAssignment " +
         api::identity_of(host.metadata).str();
}

// A Host may look free to a user, but have an assignment, such as one that a restore has brought back.
std::string why_no_host(const Snapshot& s, const MachineInput& in) {
  constexpr std::size_t most = 20;  // thousands of machines may ask
  const auto& name_space = in.machine->metadata.name_space;
  for (const auto& host : s.view.by_index<api::Host>("", hosts_free, name_space, most))
    if (left_behind(s, in, *host)) return why_left_behind(*host);
  return "no free Host in namespace " + name_space.str() + ": add hosts, or free some";
}

void choose_named_host(const Snapshot& s, MachineInput& in) {
  const auto& pinned = in.machine->spec.host_name;
  const auto& selector = in.machine->spec.host_selector;
  const auto host = s.view.get<api::Host>("", in.machine->metadata.name_space, pinned);
  if (!host)
    in.no_candidate = "Host " + pinned.str() + " does not exist: create it";
  else if (!selects(selector, *host) && is_reserved(*host))
    in.no_candidate = "Host " + pinned.str() + " is reserved: name its label endstate.dev/reserved in the hostSelector, or take it off";
  else if (!selects(selector, *host))
    in.no_candidate = "Host " + pinned.str() + " doesn't match the hostSelector " + std::string(cut(host_selector_text(*selector), 400)) +
                      ": label the Host, or edit the selector";
  else if (host->spec.consumer_ref)
    in.no_candidate = "Host " + pinned.str() + " is " + host->spec.consumer_ref->name.str() + "'s";
  else if (!has_agent(*host))
    in.no_candidate = "Host " + pinned.str() + " has no certificate, so no agent of it can come: kubectl endstate enrol " + pinned.str();
  else if (is_quarantined(*host))
    in.no_candidate = "Host " + pinned.str() +
                      " is in quarantine, since its last machine was replaced. When it works again: kubectl endstate repair release " +
                      pinned.str();
  else if (is_silent(*host))
    in.no_candidate = "the agent of Host " + pinned.str() + " is silent: switch the server on";
  else if (const auto* fault = broken_hardware(*host))
    in.no_candidate = "Host " + pinned.str() + " has the condition " + fault->type.str() + ": " + fault->message.str();
  else if (!claimable(*host))
    in.no_candidate = "Host " + pinned.str() + " is not Ready, or in maintenance";
  else if (left_behind(s, in, *host))
    in.no_candidate = why_left_behind(*host);
  else
    in.candidate = host;
}

// Returns whether no Host that the machine's selector selects can be claimed, and then says so.
bool selects_none(const Snapshot& s, MachineInput& in) {
  const auto& selector = in.machine->spec.host_selector;
  const auto& name_space = in.machine->metadata.name_space;
  const auto hosts = s.view.list<api::Host>("", name_space);
  std::size_t matching = 0, claimed = 0;
  for (const auto& host : hosts) {
    if (!selects(selector, *host)) continue;
    if (claimable(*host) && !left_behind(s, in, *host)) return false;
    ++matching;
    claimed += host->spec.consumer_ref.has_value();
  }
  in.no_candidate = "no free Host in namespace " + name_space.str() + " matches the hostSelector " +
                    std::string(cut(host_selector_text(*selector), 400)) + ": " + std::to_string(matching) + " of " +
                    std::to_string(hosts.size()) + " Hosts match";
  if (matching > 0)
    in.no_candidate += ", " + std::to_string(claimed) + " claimed and " + std::to_string(matching - claimed) + " not ready for a claim";
  in.no_candidate += "; label or add hosts, free some, or edit the selector";
  return true;
}
}  // namespace

void MachineLoop::choose_host(const Snapshot& s, MachineInput& in) const {
  const auto& name_space = in.machine->metadata.name_space;
  const auto& selector = in.machine->spec.host_selector;
  if (in.former_host && claimable(*in.former_host) && in.assignment) {
    in.candidate = in.former_host;  // a user has removed the claim, so the Host is claimed again
    return;
  }
  if (is_restored_beside_its_host(s, *in.machine)) {
    in.no_candidate = "remove the Machine's label velero.io/restore-name, and it claims another Host";
    return;
  }
  if (!in.machine->spec.host_name.empty()) return choose_named_host(s, in);
  HostPool& pool = pools_[name_space.str()];
  // One look at all Hosts costs less than a search of the pool that finds nothing, and more than one that finds a host.
  const auto* claimed = find_condition(in.machine->status.conditions, api::condition::host_claimed);
  const bool has_waited = claimed && claimed->status == ConditionStatus::false_;
  if (selector && has_waited && selects_none(s, in)) return pool.release(api::identity_of(in.machine->metadata));
  if (pool.free_count() == 0 || pool.older_than(HostPool::max_age, s.now.mono)) look_at_hosts(s, name_space, pool);
  const auto taken = [&](const Text& name) {
    const auto host = s.view.get<api::Host>("", name_space, name);
    return !host || !selects(selector, *host) || !claimable(*host) || left_behind(s, in, *host);
  };
  // If a Node with the host's name exists, another host is better. If there is no other, the plan reports why this one can't be used
  // (NodeNameTaken). It won't be claimed, so it isn't reserved: other machines must report the same, and not that no host is free.
  const auto has_node = [&](const Text& name) {
    const auto host = s.view.get<api::Host>("", name_space, name);
    const auto node = s.view.get<Node>(in.connection, {}, node_name_of(*host));
    return node && adopted_node(*in.machine, host.get()) != node->metadata.uid.view();
  };
  const auto pick = [&](const std::function<bool(const Text&)>& refuse) {
    return pool.pick(api::identity_of(in.machine->metadata), group_of(*in.machine), s.now.mono, refuse);
  };
  const auto is_unfit = [&](const Text& name) { return taken(name) || has_node(name); };
  const auto choose = [&] {
    Text name = pick([&](const Text& host) { return is_unfit(host) || is_doubtful(*s.view.get<api::Host>("", name_space, host)); });
    if (name.empty()) name = pick(is_unfit);
    if (!name.empty()) return name;
    name = pick(taken);
    pool.release(api::identity_of(in.machine->metadata));
    return name;
  };
  Text name = choose();
  // A host may have become free since; selects_none() has just found one.
  if (name.empty() && ((selector && has_waited) || pool.older_than(HostPool::second_look, s.now.mono))) {
    look_at_hosts(s, name_space, pool);
    name = choose();
  }
  if (!name.empty())
    in.candidate = s.view.get<api::Host>("", name_space, name);
  else if (!selector)
    in.no_candidate = why_no_host(s, in);
  else if (!selects_none(s, in))
    in.no_candidate =
        "other Machines are claiming the free Hosts that match the hostSelector " + std::string(cut(host_selector_text(*selector), 400));
}

// The guard's refusal says when to ask again. If something else is wanted by now, such as a rollback or a deletion, that is asked for at
// once.
void MachineLoop::read_guard_refusal(const Snapshot& s, MachineInput& in) const {
  const auto& meta = in.machine->metadata;
  const Wish wish{.hash = hash_of_wish(meta), .since = s.now.mono};
  auto& known = wishes_.try_emplace(meta.key(), Wish{.hash = wish.hash, .since = reconcile::MonoTime::min()}).first->second;
  if (known.hash != wish.hash) known = wish;
  in.refused = s.memory.refused;
  in.refused_at = s.memory.refused_at < known.since ? reconcile::MonoTime::min() : s.memory.refused_at;
}

void LastRefusals::note(const reconcile::Outcome& failure, reconcile::MonoTime now) {
  if (!failure.resource || !is_refusal(failure.error)) return;
  if (failure.resource->plural == "pods") eviction = now;
  if (failure.resource->plural != "nodes") return;
  node = now;
  node_denied = node_denied || failure.error.code != reconcile::Code::throttled || failure.error.cause == reconcile::Cause::admission;
}

// Remembers when the API server refused something, so that it isn't tried again at once, however often the machine is looked at.
void MachineLoop::read_refusals(const Snapshot& s, MachineInput& in) const {
  const Key key = in.machine->metadata.key();
  const bool fresh =
      std::any_of(s.memory.failures.begin(), s.memory.failures.end(), [](const auto& f) { return f.resource && is_refusal(f.error); });
  if (!fresh && (!in.machine->status.blocked_by || !refusals_.count(key))) {
    refusals_.erase(key);
    return;
  }
  auto& last = refusals_[key];
  for (const auto& f : s.memory.failures) last.note(f, s.now.mono);
  if (last.node) in.node_refused = s.now.mono - *last.node;
  in.node_denied = last.node_denied;
  if (last.eviction) in.eviction_refused = s.now.mono - *last.eviction;
}

ClusterHealth MachineLoop::health_of(const Snapshot& s, const api::Machine& machine) const {
  const std::string cluster = path(machine.metadata.name_space, machine.spec.cluster_name);
  Health& h = health_[cluster];
  if (h.at != reconcile::MonoTime{} && s.now.mono - h.at < std::chrono::seconds(2)) return h.health;
  h.at = s.now.mono;
  h.health = {};
  for (const auto& m : s.view.by_index<api::Machine>("", machines_by_cluster, cluster)) {
    if (!was_in_service(*m) || m->metadata.deleting() || m->status.operation) continue;
    ++h.health.in_service;
    if (verdict_of(*m).fails) ++h.health.ill;
  }
  return h.health;
}

namespace {
constexpr std::chrono::hours unheard_longest{24 * 7};  // then an alert that nobody can confirm is no sign any more

// Returns whether the AlertSource that gave this sign doesn't answer, or hasn't answered to this process yet. Only the signs of such a
// source stay. If all of them stayed until every source has answered, one that never does would keep them.
bool is_source_unheard(const View& view, const repair::AlertBook& book, const Text& name_space, const api::MachineSign& sign) {
  if (!view.synced<api::RepairPolicy>("")) return true;
  for (const auto& policy : view.list<api::RepairPolicy>("", name_space)) {
    const auto& meta = policy->metadata;
    for (const auto& source : policy->spec.alerts)
      if (sign.reason == repair::source_word(meta.name, source.name) && !book.has_answered(meta.key(), source.name.str())) return true;
  }
  return false;
}
void read_owners(const Snapshot& s, MachineInput& in) {
  if (!in.cluster) return;
  if (in.set && !in.machine->metadata.deleting())
    in.undone = withheld_by_channel(*in.cluster, channel::channel_of(s.view, *in.cluster).get(), *in.set, *in.machine);
  if (!in.machine->metadata.deleting()) return;
  const auto is_emptied = [](const auto& set) { return set->metadata.deleting() || api::replicas(*set) == 0; };
  in.is_among_last =
      in.cluster->metadata.deleting() ||
      (in.set && std::ranges::all_of(s.view.by_index<api::MachineSet>("", sets_by_cluster, in.cluster->metadata.key().str()), is_emptied));
}
}  // namespace

void MachineLoop::read_alerts(const Snapshot& s, MachineInput& in) const {
  if (!alerts_) return;
  const auto& m = *in.machine;
  const auto name_space = m.metadata.name_space.str();
  for (const auto& alert : alerts_->of(name_space, m.metadata.name.str(), node_name(in).str()))
    in.alerts.push_back({.type = alert.type,
                         .source = api::SignSource::alert,
                         .status = ConditionStatus::true_,
                         .reason = alerts_->source_of(name_space, alert),
                         .message = alert.message,
                         .since = {}});
  // After those that fire, because of two signs of the same type the first one is kept.
  for (const auto& sign : m.status.signs) {
    if (sign.source != api::SignSource::alert || !is_source_unheard(s.view, *alerts_, m.metadata.name_space, sign)) continue;
    if (is_unheard(sign) && elapsed(sign.status_since, s.now.wall, in.gaps) >= unheard_longest) continue;
    in.alerts.push_back(sign);
    in.alerts.back().status = ConditionStatus::unknown;
  }
}

std::function<Plan()> MachineLoop::observe(const Snapshot& s, const Key& key) const {
  MachineInput in;
  in.now = s.now;
  in.machine = s.view.get<api::Machine>("", key.name_space, key.name);
  if (!in.machine) {
    refusals_.erase(key);
    kubelets_.forget(key);
    wishes_.erase(key);
    return observe_remains(s, key);
  }
  in.cluster = s.view.get<api::Cluster>("", key.name_space, in.machine->spec.cluster_name);
  if (const auto* owner = in.machine->metadata.controller(); owner && owner->kind == "MachineSet") {
    in.set = s.view.get<api::MachineSet>("", key.name_space, owner->name);
    if (in.set && !(in.set->metadata.uid == owner->uid)) in.set = nullptr;
  }
  read_owners(s, in);
  read_sight(s, in);
  read_host(s, in);
  if (in.assignment && in.machine->metadata.deleting()) in.assignment_has_machine = has_machine(s, key.name_space, *in.assignment);
  read_node(s, in);
  read_packages(s, in);
  kubelets_.read(s, in);
  read_installed(s, in);
  read_config_maps(s, in);
  read_gate_pods(s, in);
  read_drain(s, in);
  read_guard_refusal(s, in);
  // A machine that the guard has just refused, or that its set holds back, must not reserve a host.
  const bool waits = (in.refused && s.now.mono < in.refused_at + in.refused->retry_after) ||
                     (!in.host && in.set && (in.undone || withheld_by_set(*in.set, *in.machine, api::OperationType::create)));
  if (!in.host && !in.machine->metadata.deleting() && in.cluster && in.sight.seen && (!waits || in.former_host)) {
    choose_host(s, in);
    look_for_namesake(s, in);
    read_lost_member(s, in);
  }
  if (!in.node && in.candidate) in.node = s.view.get<Node>(in.connection, {}, node_name_of(*in.candidate));  // an older Node
  if (waits)
    if (const auto pool = pools_.find(key.name_space.view()); pool != pools_.end())
      pool->second.release(api::identity_of(in.machine->metadata));
  // The other machines matter only if this one may have to be closed.
  if (was_in_service(*in.machine) && !verdict_of(*in.machine).is_ready()) in.health = health_of(s, *in.machine);
  read_info(s, in);
  read_alerts(s, in);
  in.repair = open_repair_of(s.view, *in.machine);
  read_evidence(s, in);
  read_jobs(s, in);
  in.policies = s.view.list<api::RepairPolicy>("", key.name_space);
  if (in.cluster) read_remains(s, key, *in.cluster, api::identity_of(in.machine->metadata), in.remains);
  in.failures = s.memory.failures;
  read_refusals(s, in);
  return [in = std::move(in)] { return plan(in); };
}

// For a machine that is gone: it may have left something in any cluster of its namespace.
std::function<Plan()> MachineLoop::observe_remains(const Snapshot& s, const Key& key) const {
  if (!s.view.synced<api::Machine>("") || !s.view.synced<api::Host>("")) return nullptr;
  std::vector<MachineRemains> remains;
  bool blind = false;
  for (const auto& cluster : s.view.list<api::Cluster>("", key.name_space)) blind = !read_remains(s, key, *cluster, {}, remains) || blind;
  if (remains.empty() && !blind) return nullptr;
  const auto now = std::chrono::floor<std::chrono::seconds>(s.now.wall);
  return [remains = std::move(remains), now, blind] {
    Plan out = plan_remains(remains, now);
    if (blind) reconcile::look_again(out.again, reopen_wait);
    return out;
  };
}

// ---- sources ----

namespace {

void enqueue_consumer(const api::Host* host, const Enqueue& enqueue) {
  if (!host) return;
  if (const auto* claim = claim_of(*host)) enqueue({claim->name_space, claim->name});
}

void enqueue_machine_on(const View& view, std::string_view connection, const Text& node, const Enqueue& enqueue) {
  for (const auto& host : view.by_index<api::Host>("", hosts_by_name, node))
    if (may_speak_of(connection, host->metadata.name_space)) enqueue_consumer(host.get(), enqueue);
}

// `machine` is the "<namespace>/<name>" that an object of a business cluster names.
void enqueue_named(std::string_view connection, std::string_view machine, const Enqueue& enqueue) {
  const Key key = key_of(machine);
  if (!key.name.empty() && may_speak_of(connection, key.name_space)) enqueue(key);
}

void host_changed(const View& view, std::string_view, const api::Host* before, const api::Host* after, const Enqueue& enqueue) {
  enqueue_consumer(before, enqueue);
  enqueue_consumer(after, enqueue);
  if (!after || !claimable(*after)) return;
  const bool was_free = before && claimable(*before);
  if (was_free && selectable_labels(*before) == selectable_labels(*after)) return;
  // Only machines that can take this Host are woken, so that those that wait for others don't use up the places.
  std::size_t woken = 0;
  for (const auto& m : view.by_index<api::Machine>("", machines_without_host, after->metadata.name_space)) {
    const auto& spec = m->spec;
    if (!spec.host_name.empty() && spec.host_name != after->metadata.name) continue;
    if (!selects(spec.host_selector, *after) || (was_free && selects(spec.host_selector, *before))) continue;
    enqueue(m->metadata.key());
    if (++woken == max_waiters) return;
  }
}

void assignment_changed(const View&, std::string_view connection, const api::HostAssignment* before, const api::HostAssignment* after,
                        const Enqueue& enqueue) {
  for (const auto* assignment : {before, after})
    if (assignment) enqueue_named(connection, assignment->metadata.annotations.get(api::annotation::machine), enqueue);
}

void node_changed(const View& view, std::string_view connection, const Node* before, const Node* after, const Enqueue& enqueue) {
  const Node& node = *(after ? after : before);
  const auto named = node.metadata.annotations.get(api::annotation::machine);
  if (!key_of(named).name.empty()) return enqueue_named(connection, named, enqueue);
  enqueue_machine_on(view, connection, node.metadata.name, enqueue);
}

void gate_pod_changed(const View& view, std::string_view connection, const GatePod* before, const GatePod* after, const Enqueue& enqueue) {
  const Text& node = (after ? after : before)->spec.node_name;
  if (!node.empty()) enqueue_machine_on(view, connection, node, enqueue);
}

// A renewal wakes only a machine that isn't known to be alive, because 10,000 hosts renew their Leases every minute.
void lease_changed(const View& view, std::string_view connection, const Lease*, const Lease* after, const Enqueue& enqueue) {
  if (!after) return;  // the machine's key is looked at when the agent counts as silent
  const auto name = after->metadata.name.view();
  constexpr auto prefix = api::agent_lease_prefix;
  if (name.substr(0, prefix.size()) != prefix) return;
  for (const auto& host : hosts_named(view, connection, name.substr(prefix.size()))) {
    const auto* claim = claim_of(*host);
    const auto machine = claim ? view.get<api::Machine>("", claim->name_space, claim->name) : nullptr;
    if (machine && !is_true(machine->status.conditions, api::condition::agent_alive)) enqueue(machine->metadata.key());
  }
}

void config_map_changed(const View&, std::string_view, const ConfigMap* before, const ConfigMap* after, const Enqueue& enqueue) {
  for (const auto* config_map : {before, after}) {
    if (!config_map) continue;
    const auto& meta = config_map->metadata;
    if (const auto name = meta.labels.get(api::label::condition_for); !name.empty()) enqueue({meta.name_space, name});
  }
}

void package_changed(const View& view, std::string_view, const api::MachinePackageVersion* before, const api::MachinePackageVersion* after,
                     const Enqueue& enqueue) {
  if (before && after && before->metadata.uid == after->metadata.uid) return;  // its spec is immutable, so only the status has changed
  const auto& name = (after ? after : before)->metadata.name;
  for (const auto& m : view.by_index<api::Machine>("", machines_by_package, name)) enqueue(m->metadata.key());
}

// A Repair concerns its Machine only by what it orders and whether it isolates the Node. All else in its status is for people.
void repair_changed(const View&, std::string_view, const api::Repair* before, const api::Repair* after, const Enqueue& enqueue) {
  const api::RepairStatus none;
  const auto& was = before ? before->status : none;
  const auto& is = after ? after->status : none;
  if (was.order == is.order && was.isolated == is.isolated && was.phase == is.phase) return;
  const api::Repair& repair = *(after ? after : before);
  if (repair.spec.subject.kind == api::RepairSubjectKind::machine) enqueue({repair.metadata.name_space, repair.spec.subject.name});
}

// The signs that rules name come first, so a new rule may find one that had no place until now. Nothing else of a policy matters here: the
// AlertBook tells which machines' alerts have changed.
void repair_policy_changed(const View& view, std::string_view, const api::RepairPolicy* before, const api::RepairPolicy* after,
                           const Enqueue& enqueue) {
  if (!after || (before && before->spec.rules == after->spec.rules)) return;
  for (const auto& m : view.list<api::Machine>("", after->metadata.name_space))
    if (m->status.omitted_signs) enqueue(m->metadata.key());
}

// A set edits its Machines themselves, so only those that have work are concerned: whether it may go on, and how long it may take.
void set_changed(const View& view, std::string_view, const api::MachineSet* before, const api::MachineSet* after, const Enqueue& enqueue) {
  if (before && after && !consent_changed(*before, *after) && before->spec.rollout.machine_timeout == after->spec.rollout.machine_timeout)
    return;
  const auto& meta = (after ? after : before)->metadata;
  for (const auto& m : view.by_index<api::Machine>("", machines_by_set, owned_in(meta.name_space, meta.uid))) {
    const auto& status = m->status;
    if (status.operation || status.blocked_by || m->metadata.deleting() || !(status.revision == desired_revision(*m)))
      enqueue(m->metadata.key());
  }
}

bool is_connected(const api::Cluster& c) { return is_true(c.status.conditions, api::condition::connected); }

void cluster_changed(const View& view, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  if (before && after && is_paused(*before) == is_paused(*after) && is_connected(*before) == is_connected(*after) &&
      connection_of(*before) == connection_of(*after) && before->spec.cluster_network == after->spec.cluster_network &&
      before->status.control_plane.addons == after->status.control_plane.addons &&
      before->spec.control_plane.machine_set_ref == after->spec.control_plane.machine_set_ref)
    return;
  const auto& meta = (after ? after : before)->metadata;
  for (const auto& m : view.by_index<api::Machine>("", machines_by_cluster, meta.key().str())) enqueue(m->metadata.key());
  if (!after) return;
  // Machines may have been deleted while the Cluster object didn't exist. If its connection was there all the time, no other event reports
  // what they have left.
  for (const auto& left : view.list<api::HostAssignment>(connection_of(*after))) {
    const Key machine = key_of(left->metadata.annotations.get(api::annotation::machine));
    if (machine.name_space == meta.name_space.view() && !view.get<api::Machine>("", machine.name_space, machine.name)) enqueue(machine);
  }
}

}  // namespace

std::vector<reconcile::Source> MachineLoop::sources() const {
  using reconcile::own_kind, reconcile::source;
  return {own_kind<api::Machine>(),
          source<api::Host>(host_changed),
          source<api::Cluster>(cluster_changed),
          source<api::MachineSet>(set_changed),
          source<api::MachinePackageVersion>(package_changed),
          reconcile::watched<api::ReleaseChannel>(),
          source<api::Repair>(repair_changed),
          source<api::RepairPolicy>(repair_policy_changed),
          source<ConfigMap>(config_map_changed, {.selector = "labelSelector=endstate.dev%2Fcondition-for"}),
          source<api::HostAssignment>(assignment_changed, {.remote = true}),
          source<Node>(node_changed, {.remote = true}),
          source<GatePod>(gate_pod_changed, {.remote = true, .selector = std::string(gate_pods_selector)}),
          source<Lease>(lease_changed, {.remote = true, .name_space = std::string(api::system_namespace)})};
}

}  // namespace endstate::machine
