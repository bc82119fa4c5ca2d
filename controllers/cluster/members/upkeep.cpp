#include "controllers/cluster/members/upkeep.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm_node.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/etcd.hpp"
#include "apis/v1alpha1/reasons/keys.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/etcd/steps.hpp"
#include "controllers/cluster/hosted/children/safeguards.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/server/encryption_steps.hpp"
#include "controllers/cluster/hosted/server/sources.hpp"
#include "controllers/cluster/members/settings_package.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t most_etcd_members = 5;  // that the status takes

class MemberUpkeepPlanner {
 public:
  MemberUpkeepPlanner(const ClusterSnapshot& s, api::ControlPlaneStatus& status, reconcile::Plan& plan)
      : s_(s), cluster_(*s.cluster), set_(members_among(s.sets, cluster_)), status_(status), plan_(plan) {
    for (const auto& machine : s.machines)  // one that waits for a Host will get the set's packages
      if (is_member(*machine, &cluster_) && (machine->status.host_ref || machine->status.conditions.empty()))
        members_.push_back(machine.get());
    std::ranges::sort(members_, {}, [](const auto* m) { return m->metadata.name.view(); });
    find_etcd();
  }

  MemberUpkeep run() {
    keep_space();
    encrypt();
    out_.safeguards_off = safeguards_off();
    return std::move(out_);
  }

 private:
  bool may_act() const { return s_.are_members_known && set_ != nullptr && !members_.empty() && !is_paused(cluster_); }
  static bool is_at_rest(const api::Machine& m) {
    return !m.metadata.deleting() && !m.status.operation && m.status.revision == desired_revision(m) && verdict_of(m).is_ready();
  }
  bool are_all_at_rest() const {
    return may_act() && set_->status.observed_generation == set_->metadata.generation &&
           std::ranges::all_of(members_, [](const auto* m) { return is_at_rest(*m); });
  }

  // Until then the set could be rolled back to the revision before.
  bool is_rolled_out() const { return are_all_at_rest() && set_->status.current_revision == set_->status.update_revision; }

  // ---- space ----

  // Only the pods on members' Nodes count, because the Jobs run their image with a key of etcd.
  void find_etcd() {
    etcd_.job_prefix = etcd_job_prefix(cluster_);
    for (const auto* member : members_) {
      const auto name = member->metadata.name.str(), id = reconcile::hash_of(api::identity_of(member->metadata).view());
      etcd_.members.push_back({name.size() > 63 || name.contains('.') ? id : name, {}, id});  // the status takes only a DNS label
      if (!s_.members.etcd || !member->status.node_ref) continue;
      const auto pod = std::ranges::find(*s_.members.etcd, member->status.node_ref->name.view(), &StaticEtcd::node);
      if (pod == s_.members.etcd->end()) continue;
      etcd_.members.back().url = https_url(pod->address, 2379);
      running_.push_back(std::ssize(etcd_.members) - 1);
      if (first_ == nullptr) first_ = &*pod;
    }
    etcd_.job = [this](const JobSketch& sketch) { return s_.members.etcd_job(sketch, https_url(first_->address, 2379)); };
  }

  void ask_for_etcd() {
    plan_.queries.push_back({.id = std::string(etcd_pods_question),
                             .cluster = connection_of(cluster_),
                             .resource = &reconcile::resource_of<reconcile::Pod>,
                             .name_space = "kube-system",
                             .query = "labelSelector=tier%3Dcontrol-plane%2Ccomponent%3Detcd",
                             .max_age = etcd_pods_age / 2});
    const bool is_answered = s_.members.etcd || s_.members.cant_list_etcd;
    if (!is_answered || running_.size() < members_.size() || !are_all_at_rest())
      reconcile::look_again(plan_.again, is_answered ? etcd_pods_age / 2 : 1s);
  }

  // If etcd takes no writes, the agents can't renew their Leases.
  WallTime last_failure_of_member() const {
    WallTime out{};
    for (const auto* member : members_)
      if (const auto* ready = find_condition(member->status.conditions, api::condition::ready))
        if (ready->status != api::ConditionStatus::true_ && !member->status.operation) out = std::max(out, ready->last_transition_time);
    return out;
  }

  // A compaction fails if the API server has made a later one, which does no harm.
  const reconcile::Job* last_ended_job() const {
    const reconcile::Job* out = nullptr;
    for (const auto& job : s_.hosted.jobs)
      if (state_of(*job) != JobState::running && !operation_of(*job).starts_with("compact") && (!out || ended_at(*job) > ended_at(*out)))
        out = job.get();
    return out;
  }
  // The steps of a wipe aren't bound to any interval.
  bool waits_after_failure() const {
    const auto* last = last_ended_job();
    return compacts_since(s_.hosted.encryption) != WallTime{} && last != nullptr && state_of(*last) == JobState::failed &&
           s_.now < ended_at(*last) + survey_hint;
  }
  // It is also reported while the Job is tried again.
  std::string failure_of_jobs() const {
    if (s_.members.cant_list_etcd && compacts_since(s_.hosted.encryption) != WallTime{}) return "the pods of etcd can't be listed";
    const auto* last = last_ended_job();
    if (last != nullptr && state_of(*last) == JobState::failed)
      return "Job " + last->metadata.key().str() + " has failed: " + failure_of(s_.hosted, *last);
    const auto* old = find_condition(cluster_.status.conditions, api::condition::etcd_space_low);
    const bool had_failed = old != nullptr && old->reason == api::reason::etcd_not_reached;
    return had_failed && (last == nullptr || ended_at(*last) < old->last_transition_time) ? old->message.str() : "";
  }

  void keep_space() {
    job_failure_ = failure_of_jobs();
    const bool acts = may_act() && members_.size() <= most_etcd_members && s_.members.etcd_job && s_.members.knows_jobs &&
                      s_.connection.reachable == api::ConditionStatus::true_ && !waits_after_failure();
    if (acts) ask_for_etcd();
    const auto in_maintenance = [](const auto* m) { return is_true(m->status.conditions, api::condition::maintenance); };
    const auto known = status_.etcd.value_or(api::EtcdStatus());
    MembersPlan space{.members = known.members, .members_time = known.members_time};
    plan_space({.etcd = etcd_,
                .facts = s_.hosted,
                .image = acts && first_ != nullptr ? first_->image : "",
                .running = running_,
                .busy = !are_all_at_rest() || std::ranges::any_of(members_, in_maintenance),
                .patient = false,
                .quota = first_ != nullptr ? first_->quota : 0,
                .interval = job_failure_.empty() ? survey_at_rest : heal_again,
                .now = s_.now,
                .wipe_since = compacts_since(s_.hosted.encryption),
                .suspected = last_failure_of_member()},
               space);
    const EtcdSteps steps(etcd_, s_.hosted);
    out_.holds_members = s_.members.etcd_job && (!s_.members.knows_jobs || steps.is_defragmenting());
    const bool begins_job = !space.actions.empty() && space.permit.empty();
    const bool is_locked = std::ranges::contains(cluster_.status.operations, api::operation::control_plane_repair,
                                                 [](const auto& operation) { return operation.type.view(); });
    if (s_.members.etcd_job &&
        (!s_.members.knows_jobs || begins_job || steps.any_runs() || is_locked))  // no event of a Job wakes this loop
      reconcile::look_again(plan_.again, 2s);
    if (space.again) reconcile::look_again(plan_.again, *space.again);
    std::ranges::move(space.queries, std::back_inserter(plan_.queries));
    if (space.permit.empty() || !plan_.permit) start(space);
    report(std::move(space));
  }

  void start(MembersPlan& space) {
    std::ranges::move(space.actions, std::back_inserter(plan_.actions));
    if (space.permit.empty()) return;
    const auto& meta = cluster_.metadata;
    plan_.permit = {.cluster = meta.key(),
                    .operation = api::operation::control_plane_repair,
                    .subject = meta.key(),
                    .subject_uid = meta.uid,
                    .revision = space.permit + "/" + reconcile::format_rfc3339(space.members_time),
                    .component = suffix(ControlPlanePart::etcd),
                    .forced = !space.full.empty(),
                    .lasts = 60s};
  }

  void report(MembersPlan space) {
    out_.space_low = space_line(space.members);
    if (!job_failure_.empty() && (!out_.space_low || out_.space_low->status != api::ConditionStatus::true_))
      out_.space_low = {api::ConditionStatus::unknown, api::reason::etcd_not_reached, job_failure_};
    if ((out_.problem = std::move(space.problem))) out_.problem->kind = "Machine";
    if (space.members.empty()) return;
    status_.etcd = status_.etcd.value_or(api::EtcdStatus());
    status_.etcd->members = std::move(space.members);
    status_.etcd->members_time = space.members_time;
  }

  // ---- encryption ----

  template <class Slots>
  std::string_view encryption_file_among(const Slots& slots) const {
    for (const auto& slot : slots) {
      if (slot.name != api::kubeadm::own_settings_slot) continue;
      const auto package = std::ranges::find(s_.packages, slot.version_ref.name, [](const auto& p) { return p->metadata.name; });
      if (package != s_.packages.end()) return encryption_file_in(**package);
    }
    return {};
  }

  EncryptingServers servers() const {
    const auto& state = s_.hosted.encryption;
    const auto file = state ? config_file(*state) : "";
    const auto of_set = set_ != nullptr ? encryption_file_among(set_->spec.template_.spec.packages) : "";
    const auto has_it = [&](const auto* member) { return encryption_file_among(member->spec.packages) == file; };
    return {.have_file = !of_set.empty(),
            .settled = is_rolled_out() && of_set == file && std::ranges::all_of(members_, has_it) && s_.hosted.backups.lacking.empty(),
            .is_wiped = is_wiped(etcd_, s_.hosted, compacts_since(state))};
  }

  void keep_condition() {
    if (const auto* old = find_condition(cluster_.status.conditions, api::condition::encrypted))
      out_.encrypted = {old->status, old->reason.view(), old->message.str()};
    out_.differs = !out_.encrypted || out_.encrypted->reason != api::reason::ready;
  }

  void encrypt() {
    const auto now = servers();
    const bool is_asked = cluster_.metadata.annotations.get(api::annotation::rotate_ca) == encryption_suffix;
    if (!cluster_.spec.control_plane.encryption && !status_.encryption && !now.have_file && !is_asked) return;
    const auto name = cluster_.metadata.name.str() + "-" + std::string(encryption_suffix);
    const auto& state = s_.hosted.encryption;
    const bool is_known = s_.members.knows_encryption && s_.are_members_known;
    plan_.queries.push_back({.id = std::string(encryption_suffix),
                             .resource = &reconcile::resource_of<reconcile::Secret>,
                             .name_space = cluster_.metadata.name_space.str(),
                             .name = name,
                             .max_age = is_known ? settings_poll : 1s});
    reconcile::look_again(plan_.again, is_known ? settings_poll : 1s);
    if (!is_known) return keep_condition();
    const HostedInput in{.cluster = cluster_, .facts = s_.hosted, .connection = s_.connection, .now = s_.now};
    if (state && is_called_off(cluster_, *state)) return status_.encryption.reset();
    if (state && !is_unused(*state) && !status_.encryption && !now.have_file)
      return refuse({api::reason::key_not_usable, "Secret", name,
                     "the Secret " + name + " is left from an earlier Cluster: delete it, if no object and no backup needs its keys"});
    out_.encrypted = encryption_line(in);
    follow(plan_encryption_steps(in, now));
  }

  void follow(EncryptionPlan steps) {
    if (steps.status) status_.encryption = std::move(steps.status);
    out_.differs = steps.differs || !steps.is_current;
    if (steps.problem && steps.problem->reason == api::reason::rewrite_failed && steps.problem->message.contains("forbidden"))
      steps.problem->message += ". `kubectl endstate addon rights` prints the rights that the operator needs for this";
    if (compacts_since(s_.hosted.encryption) != WallTime{} && (!s_.members.etcd_job || !job_failure_.empty()))
      refuse({api::reason::etcd_not_reached, "Cluster", cluster_.metadata.name.str(),
              "etcd still has the plain text: " + (job_failure_.empty() ? "the operator has no --job-image" : job_failure_)});
    if (steps.problem) refuse(std::move(*steps.problem));
    if (!may_act() || (!s_.hosted.encryption && !is_rolled_out())) return;
    std::ranges::move(steps.plan.actions, std::back_inserter(plan_.actions));
    std::ranges::move(steps.plan.queries, std::back_inserter(plan_.queries));
    std::ranges::move(steps.plan.events, std::back_inserter(plan_.events));
    if (steps.plan.again) reconcile::look_again(plan_.again, *steps.plan.again);
    if (steps.differs) reconcile::look_again(plan_.again, hosted_poll);
  }

  // Only a person can end these.
  void refuse(HostedProblem problem) {
    problem.serious = true;
    if (!out_.problem) out_.problem = std::move(problem);
  }

  std::string safeguards_off() const {
    const auto& own = cluster_.spec.control_plane.components;
    if (!own) return {};
    api::Components flags;
    flags.etcd.args = own->etcd.args;
    flags.kube_api_server.args = own->kube_api_server.args;
    flags.kube_controller_manager.args = own->kube_controller_manager.args;
    const auto lost = lost_safeguards(flags);
    return lost.empty() ? lost : "in controlPlane.components, " + lost;
  }

  const ClusterSnapshot& s_;
  const api::Cluster& cluster_;
  const api::MachineSet* set_;
  api::ControlPlaneStatus& status_;
  reconcile::Plan& plan_;
  std::vector<const api::Machine*> members_;
  EtcdAccess etcd_;
  std::vector<std::int64_t> running_;
  const StaticEtcd* first_ = nullptr;
  std::string job_failure_;
  MemberUpkeep out_;
};

}  // namespace

MemberUpkeep plan_member_upkeep(const ClusterSnapshot& snapshot, api::ControlPlaneStatus& status, reconcile::Plan& plan) {
  return MemberUpkeepPlanner(snapshot, status, plan).run();
}

std::string etcd_job_prefix(const api::Cluster& cluster) {
  return "etcd-" + cluster.metadata.name.str().substr(0, 16) + "-" + reconcile::hash_of(cluster.metadata.uid.view()) + "-";
}

}  // namespace endstate::cluster
