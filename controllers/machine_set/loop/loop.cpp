#include "controllers/machine_set/loop/loop.hpp"

#include <algorithm>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/adoption.hpp"
#include "controllers/machine_set/channel/channel.hpp"
#include "controllers/machine_set/checks/audit.hpp"
#include "controllers/machine_set/checks/probe.hpp"
#include "controllers/machine_set/cluster_facts.hpp"
#include "controllers/machine_set/consent/local_volumes.hpp"
#include "controllers/machine_set/loop/audit.hpp"
#include "controllers/machine_set/loop/preflight.hpp"
#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/plan.hpp"
#include "controllers/machine_set/rollout/catch_up.hpp"
#include "controllers/machine_set/settings/record.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/machine_set/settings/size.hpp"
#include "controllers/model/host_work.hpp"
#include "controllers/model/local_volumes.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::ControllerRevision, reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::View;

// ---- observe ----

void read_packages(const View& view, MachineSetSnapshot& s) {
  for (const auto& slot : s.set->spec.template_.spec.packages) {
    const auto& name = slot.version_ref.name;
    if (view.get<api::MachinePackageVersion>("", {}, name)) continue;
    if (std::find(s.unknown_packages.begin(), s.unknown_packages.end(), name) == s.unknown_packages.end())
      s.unknown_packages.push_back(name);
  }
}

// A name is free if no Machine of the namespace has it, whichever set the Machine belongs to.
void choose_names(const View& view, MachineSetSnapshot& s) {
  const auto& meta = s.set->metadata;
  const auto replicas = replicas_of(s);
  const auto most = replicas + std::max<std::int64_t>(0, api::scaled(api::max_surge(s.set->spec.rollout), replicas, true));
  const auto missing = most - static_cast<std::int64_t>(s.machines.size());
  const auto wanted = static_cast<std::size_t>(std::clamp<std::int64_t>(missing, 0, max_actions));
  const auto is_taken = [&](const std::string& name) { return view.get<api::Machine>("", meta.name_space, name) != nullptr; };
  auto found = find_names(*s.set, wanted, std::ssize(s.machines) >= replicas, s.now, is_taken);
  s.free_names = std::move(found.free);
  s.next_ordinal = found.next_ordinal;
}

void read_orphans(const View& view, MachineSetSnapshot& s) {
  const auto& set = *s.set;
  for (auto& m : view.by_index<api::Machine>("", machines_without_owner, path(set.metadata.name_space, set.spec.cluster_name)))
    if (may_be_adopted(set, *m)) s.orphans.push_back(std::move(m));
  const auto of_this_name = path(set.metadata.name_space, set.metadata.name);
  s.orphan_revisions = view.by_index<ControllerRevision>("", revisions_without_owner, of_this_name);
  std::erase_if(s.orphan_revisions, [&](const auto& r) {
    reconcile::Pool pool;
    return r->metadata.deleting() || r->metadata.labels.get(api::label::set_uid) == set.metadata.uid.view() ||
           !reconcile::decode<api::MachineTemplate>(recorded_text(*r), pool);
  });
}

void read_policies(const View& view, MachineSetSnapshot& s) {
  s.policies = view.list<api::RepairPolicy>("");
  std::erase_if(s.policies, [&](const auto& policy) { return !(policy->metadata.name_space == s.set->metadata.name_space); });
}

// This also reads whether the cluster is in sight, so the runtime plans the set again when that changes.
void read_cluster(const reconcile::Snapshot& given, MachineSetSnapshot& s) {
  const auto cluster = given.view.get<api::Cluster>("", s.set->metadata.name_space, s.set->spec.cluster_name);
  if (!cluster) return;
  const auto connection = connection_of(*cluster);
  const auto members = given.view.get<api::MachineSet>("", s.set->metadata.name_space, member_set_of(cluster->spec.control_plane));
  s.cluster = facts_of(*cluster, with_meta(given.view, cluster_sight(given, connection)), s.now, members.get());
  if (s.cluster.version.empty() && given.connection) s.cluster.version = given.connection(connection).version;  // a new Cluster
}

void read_installed(const View& view, MachineSetSnapshot& s) {
  for (const auto& m : s.machines) {
    if (!lacks_status(*m)) continue;
    for (const auto& host : hosts_claimed_by(view, m->metadata.name_space, api::identity_of(m->metadata))) {
      const auto assignment = view.get<api::HostAssignment>(s.cluster.connection, {}, api::identity_of(host->metadata));
      if (!assignment || !has_unreported_work(*assignment)) s.installed.insert(m->metadata.uid);
    }
  }
}

void read_volumes(const reconcile::Snapshot& given, MachineSetSnapshot& s) {
  if (!s.budgets || !s.cluster.found) return;
  const auto answer = given.memory.facts.find(local_volumes_query);
  const bool is_recent = answer != given.memory.facts.end() && given.now.mono - answer->second.at <= 2 * volumes_period;
  std::vector<reconcile::ObjectMeta> nodes;
  if (is_recent && !answer->second.items.empty())
    for (const auto& m : s.machines) {
      if (!m->status.node_ref) continue;
      const auto node = given.view.get<reconcile::Node>(s.cluster.connection, {}, m->status.node_ref->name);
      nodes.push_back(node ? node->metadata : node_named(m->status.node_ref->name));
    }
  s.volumes = read_local_volumes(is_recent ? &answer->second : nullptr, nodes);
  if (!s.cluster.sight.seen) s.volumes = {.claims = {}, .unknown = "the cluster can't be reached"};
}

void read_channel(const View& view, MachineSetSnapshot& s) {
  const auto cluster = view.get<api::Cluster>("", s.set->metadata.name_space, s.set->spec.cluster_name);
  const auto subscribed = cluster ? channel::channel_of(view, *cluster) : nullptr;
  if (cluster) follow_number(s, *cluster, subscribed.get());
  if (channel::follows(*s.set)) follow_channel(s, cluster.get(), subscribed.get());
  if (s.number || s.channel) s.fresh = s.fresh && is_fresh<api::ReleaseChannel>(view);
}

// ---- what a step's analysis reads ----

bool asks(const api::MachineSet& set, std::string_view source) {
  for (const auto& step : set.spec.rollout.steps)
    if (step.analysis)
      for (const auto& check : step.analysis->checks)
        if (check.source_ref.name == source) return true;
  return false;
}

void read_metric_sources(const View& view, MachineSetSnapshot& s) {
  for (const auto& step : s.set->spec.rollout.steps) {
    if (!step.analysis) continue;
    for (const auto& check : step.analysis->checks) {
      const auto& name = check.source_ref.name;
      const bool known =
          std::any_of(s.metric_sources.begin(), s.metric_sources.end(), [&](const auto& x) { return x->metadata.name == name; });
      if (known) continue;
      if (auto source = view.get<api::MetricSource>("", s.set->metadata.name_space, name)) s.metric_sources.push_back(std::move(source));
    }
  }
}

void read_refused_jobs(const reconcile::Memory& memory, MachineSetSnapshot& s) {
  for (const auto& failure : memory.failures)
    if (failure.verb == reconcile::Verb::create && failure.resource == kind_of<reconcile::Job>.resource)
      s.refused_jobs.emplace(failure.key.name.str(), failure.error);
}

// Says whether the API server or a webhook has refused the write. A conflict is no refusal, and neither is a missing answer.
bool is_refusal(const reconcile::Error& e) {
  using reconcile::Code;
  if (e.code == Code::forbidden || e.code == Code::invalid) return true;
  return (e.code == Code::unavailable || e.code == Code::maybe_done) && e.reason == "InternalError";  // "failed calling webhook ..."
}
void read_refusals(const reconcile::Memory& memory, MachineSetSnapshot& s) {
  for (const auto& failure : memory.failures) {
    if (!failure.resource || !is_refusal(failure.error)) continue;
    if (failure.resource == kind_of<api::Machine>.resource)
      s.refused.push_back({failure.verb, failure.key.name, failure.error.message});
    else if (failure.resource == kind_of<ControllerRevision>.resource && failure.verb == reconcile::Verb::create)
      s.refused_revision = failure.error.message;
  }
}

std::optional<std::vector<reconcile::Pod>> read_pods(const std::string& body) {
  reconcile::Pool pool;
  auto list = reconcile::decode<reconcile::PodList>(body, pool);
  return list ? std::optional(std::move(list->items)) : std::nullopt;
}
std::string job_of_question(std::string_view id, std::string_view prefix) {
  return std::string(job_prefix) + std::string(id.substr(prefix.size()));
}

// Reads the answers to queries. This runs on the worker.
void read_facts(const std::vector<std::pair<std::string, reconcile::Fact>>& facts, MachineSetSnapshot& s) {
  for (const auto& [id, fact] : facts) {
    if (id == editor_question && fact.body) s.editor = last_editor(*fact.body, *s.set);
    if (id.starts_with("adopt/") && fact.body && id == adoption_question(s.orphans)) {
      reconcile::Pool pool;
      const auto set = reconcile::decode<api::MachineSet>(*fact.body, pool);
      s.may_adopt = set && set->metadata.uid == s.set->metadata.uid && !set->metadata.deleting();
    }
    if (id.starts_with("check/")) s.answers.emplace(id, metrics::read_answer(fact));
    if (id.starts_with(pods_prefix) && fact.body) s.jobs[job_of_question(id, pods_prefix)].pods = read_pods(*fact.body);
    if (id.starts_with(events_prefix) && fact.body)
      s.jobs[job_of_question(id, events_prefix)].failed_creates = read_failed_creates(*fact.body);
    if (!id.starts_with(job_prefix)) continue;
    JobSeen& seen = s.jobs[id];
    reconcile::Pool pool;
    if (fact.body) {
      if (auto job = reconcile::decode<reconcile::Job>(*fact.body, pool))
        seen.job = std::move(*job);
      else
        seen.error = job.error();
    } else if (fact.body.error().code != reconcile::Code::not_found) {
      seen.error = fact.body.error();
    }
  }
}

// Finds names of revisions that other objects have already. Our watch only shows objects with our label, so a failed creation tells us.
void read_taken_names(const reconcile::Memory& memory, MachineSetSnapshot& s) {
  for (const auto& failure : memory.failures)
    if (failure.error.code == reconcile::Code::exists && failure.resource == kind_of<ControllerRevision>.resource)
      s.taken_revision_names.push_back(failure.key.name);
}

// A revision that can't be decoded, because it was edited by hand, is ignored: no machine gets it.
std::vector<Revision> decode_revisions(const std::vector<Ref<ControllerRevision>>& objects, const api::MachineSet& set) {
  std::vector<Revision> out;
  reconcile::Pool pool;
  const auto prefix = revision_name(set.metadata.name, "");
  for (const auto& object : objects) {
    const auto name = object->metadata.name.view();
    if (!name.starts_with(prefix) || object->metadata.deleting()) continue;
    auto decoded = reconcile::decode<api::MachineTemplate>(recorded_text(*object), pool);
    if (!decoded) continue;
    Revision r;
    r.hash = name.substr(prefix.size());
    r.name = object->metadata.name;
    r.uid = object->metadata.uid;
    r.resource_version = object->metadata.resource_version;
    r.number = object->revision;
    r.completion = completion_in(object->metadata);
    if (const auto text = object->metadata.annotations.get(rejection_record); !text.empty())
      if (auto rejection = reconcile::decode<api::RejectedRevision>(text, pool)) r.rejection = std::move(*rejection);
    const auto* owner = object->metadata.controller();
    r.owned = owner && owner->uid == set.metadata.uid;
    r.canonical = canonical_template(*decoded);  // the API server may have encoded it in another way
    r.template_ = std::move(*decoded);
    out.push_back(std::move(r));
  }
  return out;
}

// ---- sources ----

// Enqueues the sets that may adopt the machine, because it has no owner.
void enqueue_adopters(const View& view, const api::Machine& m, const Enqueue& enqueue) {
  for (const auto& set : view.by_index<api::MachineSet>("", sets_by_cluster, path(m.metadata.name_space, m.spec.cluster_name)))
    if (may_be_adopted(*set, m)) enqueue(set->metadata.key());
}

void machine_changed(const View& view, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  for (const auto* machine : {before, after}) {
    if (!machine) continue;
    const auto& meta = machine->metadata;
    const auto* owner = meta.controller();
    if (!owner && machine == after) enqueue_adopters(view, *machine, enqueue);
    if (!owner || !(owner->kind == "MachineSet")) continue;
    const auto set = view.get<api::MachineSet>("", meta.name_space, owner->name);
    if (set && set->metadata.uid == owner->uid) enqueue(set->metadata.key());
  }
}

void set_changed(const View& view, std::string_view, const api::MachineSet* before, const api::MachineSet* after, const Enqueue& enqueue) {
  const auto& meta = (after ? after : before)->metadata;
  enqueue(meta.key());
  for (const auto& waiting : view.by_index<api::MachineSet>("", sets_by_after, path(meta.name_space, meta.name)))
    enqueue(waiting->metadata.key());
}

void revision_changed(const View& view, std::string_view, const ControllerRevision* before, const ControllerRevision* after,
                      const Enqueue& enqueue) {
  for (const auto& set : sets_of(view, *(after ? after : before))) enqueue(set->metadata.key());
}

void enqueue_sets(const View& view, const api::Cluster& cluster, const Enqueue& enqueue) {
  for (const auto& set : view.by_index<api::MachineSet>("", sets_by_cluster, cluster.metadata.key().str())) enqueue(set->metadata.key());
}

void cluster_changed(const View& view, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  const auto ready = [](const api::Cluster& c) { return reconcile::is_true(c.status.conditions, api::condition::ready); };
  if (before && after && is_paused(*before) == is_paused(*after) && before->metadata.deleting() == after->metadata.deleting() &&
      ready(*before) == ready(*after) && before->status.control_plane.version == after->status.control_plane.version &&
      takes_machines(*before) == takes_machines(*after) && before->status.blind == after->status.blind &&
      before->status.phase == after->status.phase && !channel::has_turn_changed(*before, *after))
    return;
  enqueue_sets(view, *(after ? after : before), enqueue);
}

void channel_changed(const View& view, std::string_view, const api::ReleaseChannel* before, const api::ReleaseChannel* after,
                     const Enqueue& enqueue) {
  for (const auto& cluster : channel::clusters_to_wake(view, before, after)) enqueue_sets(view, *cluster, enqueue);
}

void package_changed(const View& view, std::string_view, const api::MachinePackageVersion* before, const api::MachinePackageVersion* after,
                     const Enqueue& enqueue) {
  if (before && after) return;  // immutable: only its status changed
  const auto& meta = (after ? after : before)->metadata;
  for (const auto& set : view.by_index<api::MachineSet>("", sets_by_package, meta.name)) enqueue(set->metadata.key());
}

// Only the spec matters here, because the checks find out themselves whether the source answers.
void metric_source_changed(const View& view, std::string_view, const api::MetricSource* before, const api::MetricSource* after,
                           const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec) return;
  const auto& meta = (after ? after : before)->metadata;
  for (const auto& set : view.list<api::MachineSet>(""))
    if (set->metadata.name_space == meta.name_space && asks(*set, meta.name.view())) enqueue(set->metadata.key());
}

// An edited budget may let a pre-flight pass, or a deletion begin. What changes with time or with the ledger is found when the check is
// repeated.
void budget_changed(const View& view, std::string_view, const api::ChangeBudget* before, const api::ChangeBudget* after,
                    const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec) return;
  for (const auto& set : view.list<api::MachineSet>("")) {
    const auto& st = set->status.rollout;
    if (st && st->blocked_by && st->blocked_by->kind == "ChangeBudget") enqueue(set->metadata.key());
    if (st && st->step.empty() && std::any_of(st->preflight.begin(), st->preflight.end(), [](const api::PreflightStatus& c) {
          return c.check == api::PreflightCheck::budget_open && c.result == api::PreflightResult::failed;
        }))
      enqueue(set->metadata.key());
  }
}

}  // namespace

const reconcile::Kind& MachineSetLoop::kind() const { return kind_of<api::MachineSet>; }

std::function<reconcile::Plan()> MachineSetLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto& view = given.view;
  MachineSetSnapshot s;
  s.set = view.get<api::MachineSet>("", key.name_space, key.name);
  if (!s.set) return nullptr;
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  s.fresh = is_fresh<api::Machine, api::MachineSet, ControllerRevision, api::Cluster, api::MachinePackageVersion, api::MetricSource>(view);
  s.caught_up = given.memory.done.contains(caught_up);
  s.machines = machines_of(view, *s.set);
  if (const auto& after = s.set->spec.rollout.after) {
    const auto find = [&](const Text& name) { return view.get<api::MachineSet>("", key.name_space, name); };
    s.after = find(after->name);
    s.after_that = chain_after(*s.set, s.after, find);
  }
  read_orphans(view, s);
  read_cluster(given, s);
  if (s.cluster.found) read_installed(view, s);
  read_channel(view, s);
  read_packages(view, s);
  choose_names(view, s);
  if (!s.free_names.empty()) s.packages = view.list<api::MachinePackageVersion>("");
  read_taken_names(given.memory, s);
  read_metric_sources(view, s);
  read_refused_jobs(given.memory, s);
  read_refusals(given.memory, s);
  read_preflight(view, given.memory, s);
  read_deletion_budgets(view, s);
  read_volumes(given, s);
  read_policies(view, s);
  auto objects = revisions_of(view, *s.set);
  std::vector<std::pair<std::string, reconcile::Fact>> facts(given.memory.facts.begin(), given.memory.facts.end());
  return [s = std::move(s), objects = std::move(objects), facts = std::move(facts)]() mutable {
    read_facts(facts, s);
    s.revisions = decode_revisions(objects, *s.set);
    for (const auto& object : objects)
      if (std::ranges::find(s.revisions, object->metadata.name, &Revision::name) == s.revisions.end())
        s.taken_revision_names.push_back(object->metadata.name);
    return plan(s);
  };
}

std::vector<reconcile::Source> MachineSetLoop::sources() const {
  using reconcile::source, reconcile::watched;
  return {source<api::MachineSet>(set_changed),
          source<api::Machine>(machine_changed),
          source<ControllerRevision>(revision_changed, {.selector = "labelSelector=endstate.dev%2Fset-uid"}),
          source<api::Cluster>(cluster_changed),
          source<api::ReleaseChannel>(channel_changed),
          source<api::MachinePackageVersion>(package_changed),
          source<api::MetricSource>(metric_source_changed),
          source<api::ChangeBudget>(budget_changed),
          watched<api::GuardLedger>(),
          watched<api::RepairPolicy>(),
          watched<api::Host>(),
          watched<reconcile::Node>({.remote = true}),
          watched<api::HostAssignment>({.remote = true})};
}

}  // namespace endstate::machine_set
