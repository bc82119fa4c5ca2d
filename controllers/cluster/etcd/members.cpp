#include "controllers/cluster/etcd/members.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/etcd.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/reports.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/etcd/steps.hpp"
#include "controllers/cluster/hosted/children/covers.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;
using api::ConditionStatus;
using reconcile::Job, reconcile::Pod;
using namespace std::chrono_literals;

namespace {

constexpr auto begun_after = 5s;     // a container that runs for this long has data: without data it ends at once
constexpr auto list_max_age = 600s;  // of the output of `member list`
constexpr auto list_again = 10s;
constexpr std::int64_t long_back_off_after = 3;  // restarts: the kubelet then waits for 40 s to 5 minutes before the next

// The error of an etcd that has no data and isn't named in --initial-cluster (go.etcd.io/etcd server/v3/config:
// ServerConfig.hasLocalMember). An etcd with data never reports it. The exit code is the same for all errors, so this text is the only
// evidence.
constexpr std::string_view no_data_error = "couldn't find local name";

const reconcile::ContainerStatus* container(const Pod& pod) {
  for (const auto& c : pod.status.container_statuses)
    if (c.name == "etcd") return &c;
  return nullptr;
}

const std::optional<reconcile::Terminated>& last_end(const reconcile::ContainerStatus& c) {
  return c.state.terminated ? c.state.terminated : c.last_state.terminated;
}

struct ObservedMember {
  std::int64_t i = 0;
  const Pod* pod = nullptr;
  bool ready = false, running = false;
  bool empty = false;      // it has reported that it has no data
  bool may_start = false;  // its pod has the annotation that lets it start without data
  WallTime since{};        // if running: since when; if empty: the time of its last report
};

ObservedMember look(const Site& site, const HostedFacts& facts, std::int64_t i) {
  ObservedMember m{.i = i, .pod = member_pod(site, facts, i)};
  if (!m.pod) return m;
  m.ready = is_ready(*m.pod);
  m.may_start = m.pod->metadata.annotations.has(api::annotation::initial_cluster);
  const auto* c = container(*m.pod);
  if (!c || m.pod->metadata.deleting()) return m;
  m.running = c->state.running.has_value();
  if (m.running) {
    m.since = c->state.running->started_at;
    return m;
  }
  m.empty = lacks_data(*m.pod);
  if (m.empty) m.since = last_end(*c)->finished_at;
  return m;
}

class MembersPlanner {
 public:
  explicit MembersPlanner(const MembersInput& in) : in_(in), steps_(access_to(in.site), in.facts, in.image) {
    if (in.before) {
      out_.members = in.before->members;
      out_.members_time = in.before->members_time;
    }
    for (std::int64_t i = 0; i < in.site.members; ++i) members_.push_back(look(in.site, in.facts, i));
    for (const auto& m : members_)
      if (m.ready && !is_joining(m)) ready_.push_back(m.i);
  }

  MembersPlan run() {
    if (!in_.created) {
      for (const auto& m : members_) allow_start(m, !m.ready);
      return std::move(out_);
    }
    const auto* subject = next_member();
    const bool majority = has_majority();
    for (const auto& m : members_)
      if (m.may_start && (&m != subject || !majority || has_begun(m))) allow_start(m, false);
    for (const auto& m : members_)
      if (majority && is_between_pods(m)) report_replacement(m);
    if (in_.site.joining > 0 && majority && drop_lost_volume()) return std::move(out_);
    if (subject && majority)
      replace(*subject);
    else if (subject && subject->empty && !is_joining(*subject))
      data_lost(*subject);
    else if (!majority || !drop_lost_volume())
      plan_hosted_space(in_, queryable(), out_);
    return std::move(out_);
  }

 private:
  bool is_joining(const ObservedMember& m) const { return m.i >= in_.site.voters(); }
  bool has_majority() const { return in_.site.members > 1 && std::ssize(ready_) > in_.site.voters() / 2; }
  bool has_begun(const ObservedMember& m) const { return m.running && in_.now - m.since >= begun_after; }

  // Returns the members that can be queried: the ready ones, or the running ones if none is ready. If one of them has found corrupt data
  // (alarm CORRUPT), all are unready, and only a query shows the reason.
  std::vector<std::int64_t> queryable() const {
    if (!ready_.empty()) return ready_;
    std::vector<std::int64_t> out;
    for (const auto& m : members_)
      if (m.running && in_.now - m.since >= member_unready) out.push_back(m.i);
    return out;
  }

  // etcd adds no member while a voter is down, and has only one learner at a time. So a voter goes first, unless there is a learner.
  const ObservedMember* next_member() const {
    const auto* voter = next_voter();
    if (in_.site.joining == 0 || !has_majority()) return voter;
    const auto& next = members_[static_cast<std::size_t>(in_.site.voters())];
    const auto* addition = step_at(next, "add");
    const bool is_added = next.may_start || has_begun(next) || (addition && state_of(*addition) != JobState::failed);
    return voter && !is_added ? voter : &next;
  }
  // Returns the member that needs attention: one that is about to start again, one without data, or one that runs but doesn't become ready
  // (it may be a learner). Returns null if there is none.
  const ObservedMember* next_voter() const {
    const auto first = [&](auto is) -> const ObservedMember* {
      const auto found = std::find_if(members_.begin(), members_.end(),
                                      [&](const ObservedMember& m) { return m.pod && !m.ready && !is_joining(m) && is(m); });
      return found == members_.end() ? nullptr : &*found;
    };
    if (const auto* m = first([](const ObservedMember& x) { return x.may_start; })) return m;
    if (const auto* m = first([](const ObservedMember& x) { return x.empty; })) return m;
    if (!has_majority()) return nullptr;
    if (const auto* m = first([&](const ObservedMember& x) { return x.running && under_way(x); })) return m;
    // Also during other operations: most of them wait until all members are ready, so a learner must become a voter first.
    return first([&](const ObservedMember& x) { return x.running && in_.now - x.since >= member_unready; });
  }
  // Returns whether its replacement has started. A `member list` alone doesn't count.
  bool under_way(const ObservedMember& m) const {
    return std::any_of(std::begin(replacement_steps), std::end(replacement_steps),
                       [&](std::string_view step) { return step != "list" && step_at(m, step); });
  }

  // ---- starting without data ----

  void allow_start(const ObservedMember& m, bool allowed) {
    if (!m.pod || m.pod->metadata.deleting() || m.may_start == allowed) return;
    std::string cluster;
    for (std::int64_t i = 0; allowed && i < in_.site.members; ++i)
      cluster += (i > 0 ? "," : "") + in_.site.member(i) + "=" + in_.site.peer_url(i);
    annotate(m, cluster, "new",
             allowed ? "the cluster is being created: it may start without data" : "it has started: it needs its data from now on");
  }
  void annotate(const ObservedMember& m, const std::string& cluster, std::string_view state, std::string why) {
    const auto value = [&](std::string_view text) { return cluster.empty() ? reconcile::Value() : reconcile::Value(text); };
    reconcile::MergePatch changes;
    changes.set({"metadata", "annotations", std::string(api::annotation::initial_cluster)}, value(cluster))
        .set({"metadata", "annotations", std::string(api::annotation::initial_cluster_state)}, value(state));
    out_.actions.push_back(reconcile::write::patch(reconcile::kind_of<Pod>, m.pod->metadata, std::move(changes), std::move(why)));
  }

  // ---- Jobs ----

  static WallTime created(const Job& j) { return EtcdSteps::created(j); }
  const Job* step_at(const ObservedMember& m, std::string_view step) const {
    const auto* j = steps_.job(step);
    const bool valid = j && in_.now - created(*j) <= list_max_age && operation_of(*j) == std::string(step) + " " + in_.site.member(m.i);
    return valid ? j : nullptr;
  }
  const Job* newest_step(const ObservedMember& m) const {
    const Job* newest = nullptr;
    for (const auto step : replacement_steps)
      if (const auto* j = step_at(m, step); j && (!newest || created(*newest) <= created(*j))) newest = j;
    return newest;
  }
  static JobStep list_step(std::vector<std::string> command) { return {"list", std::move(command)}; }
  std::vector<std::string> ctl(std::vector<std::string> words) const { return etcdctl(in_.site, ready_, std::move(words)); }

  void start(std::string_view step, const std::string& subject, std::vector<JobStep> first, std::vector<JobStep> then, std::string why,
             bool guarded) {
    steps_.start({.step = std::string(step),
                  .subject = subject,
                  .first = std::move(first),
                  .then = std::move(then),
                  .why = std::move(why),
                  .guarded = guarded},
                 out_);
  }

  // ---- a member without data ----

  // Its pod can't be scheduled any more. With a new volume, it reports that it has no data.
  bool drop_lost_volume() {
    for (const auto& volume : in_.facts.lost_volumes)
      for (const auto& m : members_) {
        const auto name = in_.site.member(m.i);
        if (!m.pod || !m.pod->spec.node_name.empty() || !volume->metadata.name.view().ends_with("-" + name)) continue;
        out_.actions.push_back(reconcile::write::remove(reconcile::kind_of<reconcile::PersistentVolumeClaim>, volume->metadata,
                                                        "it was on the disk of a Node that is gone"));
        out_.actions.back().guarded = true;
        out_.permit = name;
        return true;
      }
    return false;
  }

  void data_lost(const ObservedMember& m) {
    out_.problem = HostedProblem{api::reason::etcd_data_lost, "Pod", in_.site.name_space + "/" + in_.site.member(m.i),
                                 "the volume of " + in_.site.member(m.i) + " is empty, and " + std::to_string(ready_.size()) + " of " +
                                     std::to_string(in_.site.members) +
                                     " members of etcd are ready: too few to replace it. Bring the others back, or restore a snapshot"};
  }
  void report_problem(const ObservedMember& m, const std::string& why) {
    const auto name = in_.site.member(m.i);
    const bool is_new = is_joining(m);
    out_.problem = HostedProblem{is_new ? api::reason::etcd_member_not_joined : api::reason::etcd_member_lost, "Pod",
                                 in_.site.name_space + "/" + name, name + (is_new ? " can't join: " : " is being replaced: ") + why, false};
  }

  // Reports the last failed step until it is tried again. A failed promotion isn't reported: a learner can't be promoted before it has
  // caught up.
  void report_failure(const ObservedMember& m) {
    for (const auto step : replacement_steps)
      if (const auto* j = step_at(m, step); j && step != "promote" && state_of(*j) == JobState::failed)
        report_problem(m, failure_of(in_.facts, *j));
  }

  void report_replacement(const ObservedMember& m) { out_.progress = in_.site.member(m.i) + " lost its data and is being replaced"; }
  // It was added again, and the pod that follows the evicted one hasn't reported yet.
  bool is_between_pods(const ObservedMember& m) const {
    const auto* last = newest_step(m);
    return !m.ready && !m.empty && !is_joining(m) && last && (last == step_at(m, "replace") || last == step_at(m, "add"));
  }

  void replace(const ObservedMember& m) {
    if ((m.empty || m.may_start) && !is_joining(m)) report_replacement(m);
    if (m.empty || m.may_start || under_way(m) || is_joining(m)) report_failure(m);  // a regular member isn't replaced
    if (in_.image.empty() || steps_.any_runs()) return;
    const auto* last = newest_step(m);
    if (!last) return list(m);
    if (state_of(*last) == JobState::failed) {
      const auto retry = ended_at(*last) + member_retry;
      // The failed step may have been done in part, so the next one is based on a new list of the members.
      if (retry <= in_.now) return list(m);
      out_.again = std::max<std::chrono::seconds>(2s, std::chrono::ceil<std::chrono::seconds>(retry - in_.now));
      return;
    }
    if (!pod_of(in_.facts, *last)) return out_.actions.push_back(remove_job(*last, "its output is lost"));
    const auto* log = log_of(in_.facts, *last, "list", out_.queries);
    const auto members = log ? read_members(*log) : std::nullopt;
    if (members)
      next(m, *last, *members);
    else
      out_.again = 2s;
  }
  void list(const ObservedMember& m) {
    start("list", in_.site.member(m.i), {}, {list_step(ctl({"member", "list", "--write-out=json"}))},
          in_.site.member(m.i) + " isn't ready: which members there are", false);
  }
  void next(const ObservedMember& m, const Job& last, const std::vector<MemberEntry>& members) {
    const auto name = in_.site.member(m.i);
    const JobStep add{"add", ctl({"member", "add", name, "--learner", "--peer-urls=" + in_.site.peer_url(m.i)})};
    const auto then = list_step(ctl({"member", "list", "--write-out=json"}));
    const auto* entry = entry_of(in_.site, members, m.i);
    const bool learner = entry && entry->learner, begun = entry && !entry->name.empty();
    const bool is_lost = entry && m.empty && !m.may_start && (!learner || begun);
    if ((!entry || is_lost) && clears_way(m, members, then)) return;
    if (!entry || is_lost) end_back_off(m, entry ? "replace" : "add");
    if (!entry) return start("add", name, {add}, {then}, "it is added as a learner", true);
    if (is_lost) {
      out_.event = name + " lost its data: it is removed and added again";
      return start("replace", name, {{"remove", ctl({"member", "remove", entry->id})}, add}, {then},
                   "it lost its data: it is removed and added again as a learner", true);
    }
    out_.has_joined = !learner && is_joining(m);
    if (out_.has_joined) return;
    if (!learner) return plan_hosted_space(in_, queryable(), out_);  // a regular member with an unknown problem, which isn't replaced
    if (const auto* volume = member_volume(in_.site, in_.facts, m.i); volume && is_stuck(m, *volume, begun)) return begin_again(m, *volume);
    if (begun)
      return start("promote", name, {{"promote", ctl({"member", "promote", entry->id})}}, {then}, "it has data: it becomes a voter", true);
    if (has_begun(m) && (created(last) < m.since || in_.now - created(last) >= list_again)) return list(m);
    // It may have started in the meantime and lost its data again, so the list must be newer than its last report.
    if (!m.may_start && m.empty) return created(last) > m.since ? let_join(m, members) : list(m);
    out_.again = 5s;
  }
  // Once for each Job that adds the member. A pod that may not start has nothing to lose, and the next one is started at once.
  void end_back_off(const ObservedMember& m, std::string_view step) {
    if (!m.empty || m.may_start || steps_.job(step) || container(*m.pod)->restart_count.value_or(0) < long_back_off_after) return;
    out_.actions.push_back(evict(*m.pod, "it is added, and would wait for the kubelet's back-off"));
    out_.actions.back().stage = 1;
  }
  // etcd has one learner at a time, and older versions add none while a voter is down. Returns whether another member must go first.
  bool clears_way(const ObservedMember& m, const std::vector<MemberEntry>& members, const JobStep& then) {
    for (const auto& other : members_) {
      const auto* entry = &other == &m ? nullptr : entry_of(in_.site, members, other.i);
      const bool is_lost = other.empty && !other.may_start;
      if (!entry || !(is_lost || (entry->learner && !entry->name.empty() && other.running))) continue;
      const std::string verb = is_lost ? "remove" : "promote";
      start(is_lost ? "replace" : "promote", in_.site.member(m.i), {{verb, ctl({"member", verb, entry->id})}}, {then},
            in_.site.member(other.i) + (is_lost ? " has no data either: it is removed, and added later" : " becomes a voter first"), true);
      return true;
    }
    return false;
  }
  // Of a learner. A volume that is newer than its addition is the next try's.
  bool is_stuck(const ObservedMember& m, const reconcile::PersistentVolumeClaim& volume, bool begun) const {
    WallTime added{};
    for (const std::string step : {"replace", "add"})
      if (const auto* j = steps_.job(step); j && operation_of(*j) == step + " " + in_.site.member(m.i))
        added = std::max(added, created(*j));
    const auto* promotion = step_at(m, "promote");
    const bool has_failed = begun ? promotion && state_of(*promotion) == JobState::failed : true;
    return has_failed && m.running && in_.now - m.since >= member_unready && volume.metadata.creation_timestamp <= added &&
           in_.now - added >= learner_patience;
  }

  // A learner has no vote, and nothing that the others lack. On a new volume it reports that it has no data.
  void begin_again(const ObservedMember& m, const reconcile::PersistentVolumeClaim& volume) {
    out_.permit = in_.site.member(m.i);
    out_.event = out_.permit + " doesn't catch up: its replacement begins again";
    out_.actions.push_back(reconcile::write::remove(reconcile::kind_of<reconcile::PersistentVolumeClaim>, volume.metadata, out_.event));
    out_.actions.back().guarded = true;
    out_.actions.push_back(evict(*m.pod, out_.event));
    out_.actions.back().stage = 1;
  }

  // Names the other members differently, so that only this pod may start with that annotation.
  void let_join(const ObservedMember& m, const std::vector<MemberEntry>& members) {
    std::string cluster;
    const auto* self = entry_of(in_.site, members, m.i);
    for (const auto& e : members)
      for (const auto& url : e.peers)
        cluster += (cluster.empty() ? "" : ",") + (&e == self ? in_.site.member(m.i) : "peer-" + e.id) + "=" + url;
    annotate(m, cluster, "existing", "it has been added: it may start without data");
    out_.actions.back().guarded = true;
    out_.permit = in_.site.member(m.i);
  }

  const MembersInput& in_;
  EtcdSteps steps_;
  MembersPlan out_;
  std::vector<ObservedMember> members_;
  std::vector<std::int64_t> ready_;
};

// ---- changes of etcd's StatefulSet ----

nlohmann::json template_of(const reconcile::Json& spec) {
  const auto all = nlohmann::json::parse(spec.raw.view(), nullptr, false);
  return all.is_object() ? all.value("template", nlohmann::json::object()) : nlohmann::json::object();
}
// Returns what decides in a pod template on which nodes there is room for its pods.
std::string place_in(const nlohmann::json& pods) {
  auto out = nlohmann::json::object();
  for (const auto* path :
       {"/spec/affinity", "/spec/nodeSelector", "/spec/priorityClassName", "/spec/tolerations", "/spec/containers/0/resources"}) {
    const nlohmann::json::json_pointer at(path);
    if (pods.contains(at)) out[at] = pods[at];
  }
  return out.dump();
}
// Returns whether only another pod can help this one, which has a node: its image can't be pulled, its container can't be created, or it
// has too little memory. If it crashes for another reason, its disk or its data is probably at fault.
bool needs_other_pod(const Pod& pod) {
  const auto* stuck = stuck_container(pod);
  const bool crashes = stuck && stuck->reason == "CrashLoopBackOff";
  if (!crashes && !waiting_of(pod).empty()) return true;
  const auto* c = container(pod);
  return c && !c->state.running && c->last_state.terminated && c->last_state.terminated->reason == "OOMKilled";
}

}  // namespace

const Pod* member_pod(const Site& site, const HostedFacts& facts, std::int64_t i) {
  for (const auto& pod : facts.pods)
    if (pod->metadata.name == site.member(i)) return pod.get();
  return nullptr;
}

const reconcile::PersistentVolumeClaim* member_volume(const Site& site, const HostedFacts& facts, std::int64_t i) {
  for (const auto& volume : facts.volumes)
    if (volume->metadata.name == "data-" + site.member(i)) return volume.get();
  return nullptr;
}

bool is_ready(const Pod& pod) {
  return !pod.metadata.deleting() && std::any_of(pod.status.conditions.begin(), pod.status.conditions.end(),
                                                 [](const auto& c) { return c.type == "Ready" && c.status == ConditionStatus::true_; });
}

bool has_lacked_data(const Pod& pod) {
  const auto* c = container(pod);
  return c && last_end(*c) && last_end(*c)->message.view().contains(no_data_error);
}

bool lacks_data(const Pod& pod) { return has_lacked_data(pod) && !pod.metadata.deleting() && !container(pod)->state.running; }

reconcile::Action evict(const Pod& pod, std::string why) {
  const auto& meta = pod.metadata;
  return {.operation = reconcile::write::Evict{meta.uid},
          .kind = &reconcile::kind_of<Pod>,
          .name_space = meta.name_space,
          .name = meta.name,
          .guarded = true,
          .why = std::move(why)};
}

std::optional<std::int64_t> ready_member(const Site& site, const HostedFacts& facts) {
  for (std::int64_t i = 0; i < site.members; ++i)
    if (const auto* pod = member_pod(site, facts, i); pod && is_ready(*pod)) return i;
  return std::nullopt;
}

bool must_wait_for_members(const Site& site, const HostedFacts& facts, const reconcile::Workload& etcd, const ChildObject& wanted) {
  if (!site.created || !(etcd.status.current_revision == etcd.status.update_revision)) return false;
  const auto now = template_of(etcd.spec), next = template_of(wanted.spec);
  const auto place = place_in(now), next_place = place_in(next);
  const bool moves = !covers(place, next_place) || !covers(next_place, place);  // also if a limit or a request is only removed
  std::int64_t ready = 0;
  bool helps = false;  // whether other pods may be what a member needs
  for (std::int64_t i = 0; i < site.members; ++i) {
    const auto* pod = member_pod(site, facts, i);
    if (pod && is_ready(*pod))
      ++ready;
    else
      helps = helps || (!pod || pod->spec.node_name.empty() ? moves : needs_other_pod(*pod));
  }
  if (ready == site.members && site.joining == 0) return false;
  const bool keeps_pods = !moves && covers(now.dump(), next.dump());
  return keeps_pods || (ready > site.voters() / 2 && !helps);
}

MembersPlan plan_members(const MembersInput& input) { return MembersPlanner(input).run(); }

}  // namespace endstate::cluster
