#include "controllers/machine/remains.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/plan.hpp"
#include "controllers/machine/refusals.hpp"
#include "controllers/model/local_volumes.hpp"

namespace endstate::machine {

using reconcile::Action, reconcile::kind_of, reconcile::MergePatch;
namespace write = reconcile::write;

namespace {

// Returns whether the Host was freed without a wipe while the cluster couldn't be seen. Then its assignment must be released now.
bool was_given_up(const MachineRemains& r) {
  return r.assignment->spec.state == api::AssignmentState::active && r.host && !r.host->spec.consumer_ref && is_marked(*r.host);
}

bool was_given_back(const MachineRemains& r) {
  const bool is_kept = r.host && has_maintenance(*r.host, api::kubeadm::given_back);
  return r.assignment->spec.state == api::AssignmentState::orphaned || is_kept;
}

bool has_own_node(const MachineRemains& r) {
  return r.node && r.node->metadata.annotations.get(api::annotation::machine_uid) == r.assignment->spec.machine_uid.view();
}

// Returns whether another Machine has had a later assignment for this host. That is known even if the host is down.
bool was_succeeded(const MachineRemains& r) {
  if (!r.successor || !belongs_to(*r.host, *r.successor) || !(r.successor->spec.cluster_name == r.cluster.name)) return false;
  const auto& status = r.successor->status;
  return status.host_ref && status.host_ref->uid == api::identity_of(r.host->metadata) &&
         r.successor->metadata.creation_timestamp > r.assignment->metadata.creation_timestamp &&
         status.assignment_sequence.value_or(0) > r.assignment->spec.sequence.value_or(0);
}

Action release_remains(const MachineRemains& r) {
  const auto& meta = r.assignment->metadata;
  MergePatch changes;
  changes.set({"spec", "state"}, was_given_back(r) ? api::AssignmentState::orphaned : api::AssignmentState::released)
      .set({"spec", "sequence"}, highest_sequence(*r.assignment) + 1)
      .remove({"spec", "packages"})
      .remove({"spec", "files"})
      .remove({"spec", "requests"});
  Action a = write::patch(kind_of<api::HostAssignment>, meta, std::move(changes),
                          "its machine was given up while its cluster could not be seen: the host is told to undo it");
  a.cluster = r.connection;
  a.guarded = true;
  return a;
}

// Returns whether the Host is marked as not wiped, and its agent's report ends that.
bool frees_host(const MachineRemains& r) {
  const auto& kept = r.assignment->status.kept;
  return r.host && is_marked(*r.host) && !keeps_local_volumes(*r.host) && (!is_long_gone(r) || (kept && kept->machine_uid.empty()));
}

// Returns whether the host is known to have no local volumes, and marks it if it has. Its machine may have gone while the cluster couldn't
// be seen, so that nobody has looked yet.
bool rule_out_volumes(const MachineRemains& r, WallTime now, reconcile::Plan& out) {
  constexpr std::chrono::seconds period{10};
  const auto node = r.node ? r.node->metadata : node_named(r.assignment->spec.node_name);
  out.queries.push_back(ask_for_local_volumes(r.connection, period / 2, &node));
  out.queries.back().id = remains_query(*r.assignment);
  if (r.local_volumes && !is_worth_asking_again(*r.local_volumes)) {
    const auto found = local_volume_in(*r.local_volumes, node, r.cluster.name);
    if (found.empty()) return true;
    out.actions.push_back(mark_local_volumes(*r.host, found, now));
  }
  reconcile::look_again(out.again, period);
  return false;
}

}  // namespace

Action host_phase(const api::Host& host, api::HostPhase phase, Condition wiped, std::uint8_t stage) {
  auto conditions = host.status.conditions;
  reconcile::set_condition(conditions, wiped, wiped.last_transition_time);
  const auto& meta = host.metadata;
  MergePatch changes;
  changes.set({"status", "phase"}, phase).set({"status", "conditions"}, std::move(conditions));
  Action a = write::on(kind_of<api::Host>, meta, write::Patch{std::move(changes), "status"}, {});
  a.stage = stage;
  return a;
}

bool is_marked(const api::Host& host) {
  return host.status.phase == api::HostPhase::failed && is_false(host.status.conditions, api::condition::wiped);
}

bool keeps_local_volumes(const api::Host& host) {
  return is_marked(host) && find_condition(host.status.conditions, api::condition::wiped)->reason == reason::local_volumes;
}

std::string local_volume_in(const reconcile::Fact& listing, const reconcile::ObjectMeta& node, const Text& cluster) {
  const auto of = " of Cluster " + cluster.str();
  if (!listing.body) return "it may have local volumes" + of + ", which can't be listed (" + message_of(listing.body.error()) + ")";
  const auto claim = LocalVolumeIndex(listing).claim_on(node);
  return claim.empty() ? claim : "it has the local volume of the claim " + claim + of;
}

bool is_worth_asking_again(const reconcile::Fact& listing) {
  return !listing.body && listing.body.error().code != reconcile::Code::forbidden;
}

Action mark_local_volumes(const api::Host& host, const std::string& found, WallTime now) {
  Action a = host_phase(host, api::HostPhase::failed,
                        {.type = api::condition::wiped,
                         .status = ConditionStatus::false_,
                         .reason = reason::local_volumes,
                         .message = found + ": delete their data on the host, and set status.phase to Ready",
                         .last_transition_time = now},
                        0);
  a.why = "host " + host.metadata.name.str() + " must not take its volumes to another cluster";
  return a;
}

bool is_long_gone(const MachineRemains& r) {
  const auto& a = *r.assignment;
  return is_ignored(a) ? !(a.status.kept->machine_uid == a.spec.machine_uid) : was_succeeded(r);
}

bool keeps_vote(const MachineRemains& r) {
  return was_given_up(r) && !is_long_gone(r) && !was_given_back(r) && has_own_node(r) &&
         find_condition(r.assignment->status.conditions, api::kubeadm::member_healthy);
}

reconcile::Plan plan_remains(const std::vector<MachineRemains>& remains, WallTime now) {
  reconcile::Plan out;
  for (const MachineRemains& r : remains) {
    const bool long_gone = is_long_gone(r), given_up = !long_gone && was_given_up(r);
    if (!given_up && !long_gone && !is_wiped(*r.assignment)) continue;
    if (out.permit) {  // a pass has one permit, so the next pass continues with the next machine
      out.again = std::chrono::milliseconds(1'000);
      break;
    }
    if (!given_up && frees_host(r) && !was_given_back(r) && !rule_out_volumes(r, now, out)) continue;
    out.permit = reconcile::PermitRequest{.cluster = r.cluster,
                                          .operation = api::operation::machine_delete,
                                          .subject = {r.cluster.name_space, r.assignment->spec.node_name},
                                          .subject_uid = r.assignment->spec.machine_uid,
                                          .lasts = std::chrono::seconds(60)};
    const auto remove = [&](const reconcile::Kind& kind, const reconcile::ObjectMeta& meta) {
      Action a = write::remove(kind, meta, "left behind by a machine that is gone");
      a.cluster = r.connection;
      a.guarded = true;
      out.actions.push_back(std::move(a));
    };
    if (given_up) {
      if (keeps_vote(r)) remove(kind_of<Node>, r.node->metadata);  // only a forced deletion gives a member up
      out.actions.push_back(release_remains(r));
      out.actions.back().stage = 1;
      continue;
    }
    if (has_own_node(r) && !was_given_back(r)) remove(kind_of<Node>, r.node->metadata);
    remove(kind_of<api::HostAssignment>, r.assignment->metadata);
    if (!frees_host(r)) continue;
    Action a = host_phase(*r.host, api::HostPhase::ready,
                          {.type = api::condition::wiped,
                           .status = ConditionStatus::true_,
                           .reason = reason::wiped,
                           .message = "its agent has reported the wipe",
                           .last_transition_time = now,
                           .observed_generation = {}},
                          1);
    a.why = "host " + r.host->metadata.name.str() + " is wiped and may be claimed again";
    out.actions.push_back(std::move(a));
  }
  return out;
}

}  // namespace endstate::machine
