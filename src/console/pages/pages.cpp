#include "src/console/pages/pages.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/channel/subscribers.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/model/history.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"
#include "src/console/pages/map.hpp"
#include "src/kubectl/release/fleet.hpp"
#include "src/kubectl/release/texts.hpp"
#include "src/kubectl/text/repairs.hpp"

namespace endstate::console {
namespace {

constexpr std::size_t max_listed_machines = 10, max_listed_repairs = 200;

template <class T>
json progress_json(const T& object) {
  const auto progress = kubectl::progress_of(object);
  return {{"verdict", reconcile::name_of(progress.verdict)}, {"message", progress.line}};
}

// A machine that is down is no change.
bool only_lacks_machines(const api::MachineSet& set) {
  const auto& status = set.status;
  return kubectl::progress_of(set).verdict == kubectl::Progress::Verdict::going && status.observed_generation == set.metadata.generation &&
         status.rollout && status.rollout->phase == api::RolloutPhase::complete && status.replicas == api::replicas(set) &&
         status.up_to_date_replicas == status.replicas;
}

std::string_view set_state(const api::MachineSet& set) {
  using Verdict = kubectl::Progress::Verdict;
  const auto& rollout = set.status.rollout;
  const auto phase = rollout ? reconcile::name_of(rollout->phase) : "";
  switch (kubectl::progress_of(set).verdict) {
    case Verdict::complete: return "UpToDate";
    case Verdict::failed: return phase.starts_with("Roll") ? phase : "Stalled";
    case Verdict::waits: return "Waiting";
    case Verdict::going: break;
  }
  return only_lacks_machines(set) ? "Degraded" : rollout && rollout->blocked_by ? "Held" : "UnderWay";
}

json set_row(const api::MachineSet& set) {
  const auto& status = set.status;
  return {{"name", set.metadata.name.view()},
          {"replicas", api::replicas(set)},
          {"ready", status.ready_replicas},
          {"upToDate", status.up_to_date_replicas},
          {"revision", status.update_revision.view()},
          {"phase", status.rollout ? reconcile::name_of(status.rollout->phase) : ""},
          {"state", set_state(set)},
          {"packages", described_json(channel::packages_of(set))},
          {"progress", progress_json(set)}};
}

std::string_view cluster_health(const FleetPicture& p, const api::Cluster& c) {
  if (p.leaderless_since) return "Unknown";
  if (out_of_sight_since(c)) return "OutOfSight";
  if (!reconcile::is_true(c.status.conditions, api::condition::ready))
    return c.status.control_plane.version.empty() ? "Starting" : "NotReady";
  return reconcile::is_false(c.status.conditions, api::condition::machines_ready) || is_troubled(p, c) ? "Degraded" : "Healthy";
}

json cluster_row(const FleetPicture& p, const Ref<api::Cluster>& cluster, const Refs<api::MachineSet>& sets) {
  auto row = described_json(kubectl::fleet_of({cluster}, sets, {}).clusters.front());
  auto machines = cluster->status.machines.value_or(api::ClusterMachines{});
  api::ClusterMachines of_sets;  // their statuses are written sooner than the Cluster's
  for (const auto& set : sets) of_sets.replicas += set->status.replicas, of_sets.ready_replicas += set->status.ready_replicas;
  if (of_sets.replicas == machines.replicas) machines = of_sets;
  for (const char* counted_from_machines : {"packages", "unknownMachines"}) row.erase(counted_from_machines);
  row.update({{"machines", machines.replicas},
              {"readyMachines", machines.ready_replicas},
              {"health", cluster_health(p, *cluster)},
              {"phase", reconcile::name_of(cluster->status.phase)},
              {"paused", is_paused(*cluster)},
              {"outOfSightSince", time_json(out_of_sight_since(*cluster).value_or(WallTime{}))},
              {"changes", json::array()}});
  for (const auto& set : sets)
    if (kubectl::progress_of(*set).verdict != kubectl::Progress::Verdict::complete && !only_lacks_machines(*set))
      row["changes"].push_back(set_row(*set));
  return row;
}

std::string_view channel_state(const api::ReleaseChannel& c) {
  const auto* ready = reconcile::find_condition(c.status.conditions, api::condition::ready);
  if (ready != nullptr && (ready->reason == api::reason::waiting_for_approval || ready->reason == api::reason::paused))
    return ready->reason;
  const auto phase = reconcile::name_of(c.status.phase);
  return phase.empty() ? "Pending" : phase;
}

json channel_row(const api::ReleaseChannel& c) {
  return {{"name", c.metadata.name.view()}, {"release", c.spec.release.id.view()},     {"phase", reconcile::name_of(c.status.phase)},
          {"state", channel_state(c)},      {"waves", described_json(c.status.waves)}, {"progress", progress_json(c)}};
}

json overview_page(const FleetPicture& p) {
  json out{{"attention", attention_in(p)}, {"clusters", json::array()}, {"channels", json::array()}, {"hidden", p.hidden}};
  for (const auto& c : p.all<api::Cluster>())
    out["clusters"].push_back(cluster_row(p, c, p.of_cluster<api::MachineSet>(c->metadata.key())));
  for (const auto& c : p.all<api::ReleaseChannel>()) out["channels"].push_back(channel_row(*c));
  out["openRepairs"] = std::ranges::count_if(p.all<api::Repair>(), [](const auto& r) { return !is_final(r->status.phase); });
  return out;
}

// A budget's status is about all clusters that it selects.
json budget_in(api::ChangeBudget budget, const api::Cluster& cluster) {
  const auto is_of_other = [name = cluster.metadata.key().str()](const auto& entry) { return !(entry.cluster == name); };
  std::erase_if(budget.status.usage, is_of_other);
  std::erase_if(budget.status.breakers, is_of_other);
  std::erase_if(budget.status.checks, is_of_other);
  budget.status.conditions.clear();
  return object_json(std::move(budget));
}

// Returns a reason and a message.
std::pair<Text, Text> trouble_of(const api::Machine& m, WallTime now) {
  const auto& status = m.status;
  if (const auto* drained = reconcile::find_condition(status.conditions, api::condition::drained);
      drained != nullptr && drained->status == api::ConditionStatus::false_)
    return {drained->reason, drained->message};
  if (const auto problem = problem_of_server(nullptr, &m, nullptr, now); problem && problem->layer < ProblemLayer::packages)
    return {problem->reason, problem->message};
  const auto package = std::ranges::find(status.packages, api::PackageState::failed, &api::MachinePackageStatus::state);
  if (package != status.packages.end()) return {package->reason, package->name.str() + ": " + package->message.str()};
  if (const auto verdict = verdict_of(m); verdict.ready != nullptr && !verdict.is_ready())
    return {verdict.ready->reason, verdict.ready->message};
  if (status.blocked_by) return {status.blocked_by->reason, status.blocked_by->message};
  if (status.signs.empty()) return {};
  return {status.signs.front().reason, status.signs.front().type.str() + ": " + status.signs.front().message.str()};
}

json machine_row(const api::Machine& m, WallTime now) {
  const auto [reason, message] = trouble_of(m, now);
  return {{"name", m.metadata.name.view()},
          {"health", reconcile::name_of(health_of(m))},
          {"reason", reason.view()},
          {"message", message.view()}};
}

json members_of(const FleetPicture& p, const api::Cluster& cluster) {
  auto out = json::array();
  if (!cluster.spec.control_plane.machine_set_ref) return out;
  for (const auto& m : p.of_cluster<api::Machine>(cluster.metadata.key()))
    if (is_member(*m, &cluster))
      out.emplace_back(machine_row(*m, p.now))["host"] = m->status.host_ref ? m->status.host_ref->name.view() : "";
  return out;
}

json cluster_page(const FleetPicture& p, const Ref<api::Cluster>& cluster) {
  const auto sets = p.of_cluster<api::MachineSet>(cluster->metadata.key());
  auto shown = *cluster;
  for (auto& addon : shown.status.addons) addon.objects.clear();
  json out{{"cluster", object_json(std::move(shown))},
           {"summary", cluster_row(p, cluster, sets)},
           {"attention", attention_in(p, *cluster)},
           {"members", members_of(p, *cluster)},
           {"sets", json::array()},
           {"budgets", json::array()}};
  for (const auto& set : sets) out["sets"].push_back(set_row(*set));
  for (const auto& budget : p.all<api::ChangeBudget>())
    if (api::matches(budget->spec.cluster_selector, cluster->metadata.labels)) out["budgets"].push_back(budget_in(*budget, *cluster));
  return out;
}

json sight_of(const FleetPicture& p, const Text& name_space, const Text& cluster_name) {
  const auto cluster = p.find<api::Cluster>(name_space, cluster_name);
  return time_json(cluster ? out_of_sight_since(*cluster).value_or(WallTime{}) : WallTime{});
}

// By the pace of the present step, and with the pauses that are still to come. Promotions and analyses come on top.
WallTime earliest_end(const api::MachineSet& set, const std::vector<machine_set::ResolvedStep>& steps, WallTime now) {
  const auto& rollout = set.status.rollout;
  if (!rollout || rollout->phase != api::RolloutPhase::progressing || rollout->blocked_by) return {};
  const auto at = std::ranges::find(steps, rollout->step, &machine_set::ResolvedStep::name);
  const auto done = at == steps.end() ? 0 : rollout->updated - (at == steps.begin() ? 0 : std::prev(at)->target);
  if (done <= 0) return {};
  auto end = now + (rollout->last_progress_time - rollout->step_start_time) / done * (api::replicas(set) - rollout->updated);
  for (auto step = at; step != steps.end(); ++step)
    if (step->spec != nullptr && step->spec->pause) end += step->spec->pause->seconds.value_or(std::chrono::seconds(0));
  return end;
}

json troubled_machines(const FleetPicture& p, const api::MachineSet& set) {
  std::vector<std::pair<MachineHealth, const api::Machine*>> all;
  for (const auto& m : p.all<api::Machine>())
    if (const auto* owner = m->metadata.controller();
        owner != nullptr && owner->uid == set.metadata.uid && m->metadata.name_space == set.metadata.name_space)
      if (const auto health = health_of(*m); health != MachineHealth::ready) all.emplace_back(health, m.get());
  std::ranges::stable_sort(all, {}, [](const auto& one) { return one.first; });
  json out{{"count", all.size()}, {"first", json::array()}};
  all.resize(std::min(all.size(), max_listed_machines));
  for (const auto& [health, m] : all) out["first"].push_back(machine_row(*m, p.now));
  return out;
}

json set_page(const FleetPicture& p, const Ref<api::MachineSet>& set) {
  const auto steps = machine_set::resolve_steps(set->spec.rollout, api::replicas(*set));
  json out{{"set", object_json(*set)},
           {"progress", progress_json(*set)},
           {"state", set_state(*set)},
           {"packages", described_json(channel::packages_of(*set))},
           {"earliestEnd", time_json(earliest_end(*set, steps, p.now))},
           {"outOfSightSince", sight_of(p, set->metadata.name_space, set->spec.cluster_name)},
           {"machines", troubled_machines(p, *set)},
           {"steps", json::array()},
           {"samples", json::array()}};
  for (const auto& step : steps) out["steps"].push_back({{"name", step.name.view()}, {"target", step.target}});
  if (const auto samples = p.samples.find(set->metadata.key()); samples != p.samples.end())
    for (const auto& s : *samples->second)
      if (s.revision == set->status.update_revision)
        out["samples"].push_back(
            {{"step", s.step.view()}, {"check", s.check.view()}, {"value", s.value.view()}, {"time", time_json(s.time)}});
  return out;
}

// The channel's status names only 32 Clusters. The state of the others follows from their turns.
api::SubscriberNote note_about(const api::ReleaseChannel& channel, const channel::Subscriber& c) {
  using State = api::SubscriberState;
  auto note = c.note();
  for (const auto& stored : channel.status.clusters)
    if (stored.name == note.name && stored.name_space == note.name_space) return stored;
  if (c.wave == nullptr || c.turn() == nullptr) return note;
  const bool has_it = c.has(channel::content_of(channel.spec.release));
  if (c.turn()->result == api::TurnResult::failed)
    note.state = State::failed, note.message = c.turn()->message;
  else if (c.sight != channel::SubscriberSight::seen)
    note.state = State::out_of_sight;
  else if (c.busy)
    note.state = channel::goes_back(*c.cluster) ? State::rolling_back : State::updating;
  else if (has_it)
    note.state = c.is_in_turn() ? State::soaking : State::up_to_date;
  return note;
}

json channel_page(const FleetPicture& p, const Ref<api::ReleaseChannel>& channel) {
  channel::ChannelSnapshot s{.name = channel->metadata.name, .channel = channel, .sets = p.all<api::MachineSet>(), .now = p.now};
  for (const auto& c : p.all<api::Cluster>())
    if (c->spec.channel_ref && c->spec.channel_ref->name == s.name) s.clusters.push_back(c);
  json out{{"channel", object_json(*channel)},
           {"progress", progress_json(*channel)},
           {"state", channel_state(*channel)},
           {"clusters", json::array()}};
  std::optional<std::chrono::seconds> unused;
  for (const auto& c : channel::subscribers_of(s, unused)) {
    if (c.wave == nullptr && std::ranges::count(p.hidden, "MachineSet") > 0) continue;  // without its sets, nothing is known of it
    auto& row = out["clusters"].emplace_back(described_json(note_about(*channel, c)));
    if (c.turn() != nullptr) row["release"] = c.turn()->release.id.view();
  }
  return out;
}

json repairs_json(Refs<api::Repair> repairs, std::size_t most) {
  kubectl::sort_repairs(repairs);
  repairs.resize(std::min(repairs.size(), most));
  auto out = json::array();
  for (const auto& repair : repairs) out.push_back(object_json(*repair));
  return out;
}

json machine_page(const FleetPicture& p, const Ref<api::Machine>& m) {
  const auto host = m->status.host_ref ? p.find<api::Host>(m->metadata.name_space, m->status.host_ref->name) : nullptr;
  auto repairs = p.of_cluster<api::Repair>({m->metadata.name_space, m->spec.cluster_name});
  std::erase_if(repairs, [&](const auto& r) { return !(r->spec.subject.uid == api::identity_of(m->metadata)); });
  return {{"machine", object_json(*m)},
          {"health", reconcile::name_of(health_of(*m))},
          {"problem", server_problem_json(p, host, m)},
          {"host", host ? object_json(*host) : json()},
          {"repairs", repairs_json(std::move(repairs), max_listed_machines)},
          {"outOfSightSince", sight_of(p, m->metadata.name_space, m->spec.cluster_name)}};
}

json repairs_page(const FleetPicture& p, bool with_ended) {
  auto repairs = p.all<api::Repair>();
  std::erase_if(repairs, [&](const auto& r) { return !with_ended && is_final(r->status.phase); });
  json out{{"count", repairs.size()}, {"summary", kubectl::repair_summary(repairs)}, {"suspects", json::array()}, {"hidden", p.hidden}};
  out["repairs"] = repairs_json(std::move(repairs), max_listed_repairs);
  for (const auto& c : p.all<api::Cluster>())
    for (const auto& suspect : c->status.suspects)
      out["suspects"].push_back(
          {{"namespace", c->metadata.name_space.view()}, {"cluster", c->metadata.name.view()}, {"suspect", described_json(suspect)}});
  return out;
}

template <class T>
ApiReply page_about(const FleetPicture& p, const PageAddress& a, json (*page)(const FleetPicture&, const Ref<T>&)) {
  const auto object = p.find<T>(reconcile::resource_of<T>.namespaced ? a.parts[1] : "", a.parts.back());
  if (!object) return refusal(404, "There is no such " + std::string(reconcile::resource_of<T>.kind) + ", or you may not read it.");
  return reply_with(page(p, object));
}

ApiReply make_page(const FleetPicture& p, const PageAddress& a) {
  if (a.is({"overview"})) return reply_with(overview_page(p));
  if (a.is({"clusters", "*", "*"})) return page_about(p, a, cluster_page);
  if (a.is({"clusters", "*", "*", "map"})) return {200, whole_map(*map_of(p, {a.parts[1], a.parts[2]}))};
  if (a.is({"machinesets", "*", "*"})) return page_about(p, a, set_page);
  if (a.is({"machines", "*", "*"})) return page_about(p, a, machine_page);
  if (a.is({"channels", "*"})) return page_about(p, a, channel_page);
  if (a.is({"repairs"})) return reply_with(repairs_page(p, a.get("ended") == "true"));
  if (a.is({"repairs", "*", "*"}))
    return page_about<api::Repair>(p, a, [](const FleetPicture& fleet, const Ref<api::Repair>& r) {
      return json{{"repair", object_json(*r)}, {"outOfSightSince", sight_of(fleet, r->metadata.name_space, r->spec.cluster_name)}};
    });
  if (a.is({"hosts"})) return hosts_page(p, a);
  if (a.is({"hosts", "*", "*"})) return page_about(p, a, host_page);
  if (a.is({"backups"})) return reply_with(backups_page(p));
  if (a.is({"classes"})) return reply_with(classes_page(p));
  if (a.is({"calendar"})) return reply_with(calendar_page(p));
  if (a.is({"search"})) return reply_with(search_page(p, a.get("q")));
  return refusal(404, "There is no such address. /api/v1/openapi.json lists them.");
}

}  // namespace

Ref<ApiReply> page_of(const FleetPicture& picture, const PageAddress& address) {
  const auto make = [&] { return std::make_shared<const ApiReply>(make_page(picture, address)); };
  if (address.query.contains("format")) return make();  // a viewer could fill the memory with variants of a large reply
  const auto query = address.is({"hosts"}) || address.is({"search"}) ? json(address.query) : json(address.get("ended") == "true");
  return picture.once<ApiReply>("page " + json{address.parts, query}.dump(-1, ' ', false, json::error_handler_t::replace), make);
}

}  // namespace endstate::console
