#include "controllers/guard/quorum.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::guard {
namespace {

using Voter = GuardedFleet::Member;

// The status of a paused Machine is as old as the pause, also for a moment after that has ended.
bool has_old_status(const v1alpha1::Machine& m) { return reconcile::is_true(m.status.conditions, v1alpha1::condition::paused); }

bool is_healthy_voter(const v1alpha1::Machine& m) {
  if (has_old_status(m)) return false;
  const auto causes = verdict_of(m).causes;
  return reconcile::is_true(m.status.conditions, v1alpha1::kubeadm::member_healthy) && !causes.has(MachineCause::unreachable) &&
         !causes.has(MachineCause::out_of_sight) && !causes.has(MachineCause::finishes_late);
}

// A silent agent alone proves nothing, and neither does a silent kubelet: etcd runs without both.
bool is_broken_voter(const v1alpha1::Machine& m) {
  if (has_old_status(m)) return false;
  const auto causes = verdict_of(m).causes;
  return reconcile::is_false(m.status.conditions, v1alpha1::kubeadm::member_healthy) ||
         (causes.has(MachineCause::unreachable) && causes.has(MachineCause::agent_silent));
}

// Also without a lock: it may have been lost with the status, and the agent repairs a damaged package by itself.
bool is_installing(const v1alpha1::Machine& m) {
  const auto* packages = reconcile::find_condition(m.status.conditions, v1alpha1::condition::packages_ready);
  return packages != nullptr && packages->status == reconcile::ConditionStatus::unknown &&
         packages->reason == v1alpha1::reason::packages_pending;
}

bool is_worked_on(const Account& account, const Voter& voter) {
  return account.has_permit(v1alpha1::identity_of(voter.machine->metadata)) ||
         (voter.lock && voter.lock->operation != v1alpha1::BudgetOperation::close_scheduling);
}

// A Machine that has a Host may have joined etcd, also if its creation has failed.
std::vector<const Voter*> other_voters(const Account& account, const Voter& subject) {
  std::vector<const Voter*> out;
  account.fleet().each([&](const Voter& v) {
    if (&v != &subject && is_member(*v.machine, account.fleet().member_set()) && (v.machine->status.host_ref || is_worked_on(account, v)))
      out.push_back(&v);
  });
  std::ranges::sort(out, {}, [](const Voter* v) { return v->machine->metadata.name.view(); });
  return out;
}

std::string quorum_problem(const Account& account, const Voter& subject, const reconcile::PermitRequest& request) {
  namespace op = v1alpha1::operation;
  const auto operation = request.operation.view();
  if (account.in_flight(bit(v1alpha1::BudgetOperation::control_plane_repair), {}, true, request) > 0)
    return "etcd is being compacted or defragmented, and only one member may be changed at a time";
  const auto others = other_voters(account, subject);
  const auto named = [](const Voter* v) { return "member " + v->machine->metadata.name.str(); };
  for (const auto* v : others)
    if (is_worked_on(account, *v)) return named(v) + " is being changed, and only one may be at a time";
  const bool is_broken = is_broken_voter(*subject.machine);
  if (operation == op::machine_delete || operation == op::machine_reinstall) {
    const auto stays = [&](const Voter* v) { return v->in_service && (v->wanted || is_broken); };
    if (subject.in_service && std::ranges::none_of(others, stays))
      return std::string("no other member would be left with etcd's data; ") +
             (others.size() < 3 ? "add two to the set's replicas to replace it, or " : "") +
             "run kubectl endstate adopt --undo to stop managing the control plane";
  }
  if (is_broken) return {};
  for (const auto* v : others)
    if (!is_healthy_voter(*v->machine))
      return named(v) + " isn't known to be healthy: " + (has_old_status(*v->machine) ? "end its pause" : "repair or delete it") + " first";
  for (const auto* v : others)
    if (is_installing(*v->machine)) return named(v) + " is still installing packages, and only one may be changed at a time";
  for (const auto* v : others)
    if (reconcile::is_true(v->machine->status.conditions, v1alpha1::condition::maintenance))
      return named(v) + " is in maintenance, and may be switched off at any time";
  if (others.size() == 1 && subject.in_service && operation != op::machine_delete)
    return "the control plane has two members, and etcd needs both: add a third first";
  return {};
}

// If etcd is full, no member's change can end.
std::string problem_of_defragmentation(const Account& account, const reconcile::PermitRequest& request) {
  std::string out;
  if (request.forced) return out;
  account.fleet().each([&](const Voter& v) {
    if (is_member(*v.machine, account.fleet().member_set()) && is_worked_on(account, v)) out = "a member is being changed";
  });
  return out;
}

std::string problem_for_quorum(const Account& account, const reconcile::PermitRequest& request) {
  namespace op = v1alpha1::operation;
  const auto& fleet = account.fleet();
  if (request.operation == op::control_plane_repair) return problem_of_defragmentation(account, request);
  const auto* subject = fleet.find(request.subject_uid);
  if (subject == nullptr || !is_member(*subject->machine, fleet.member_set()) || !request.operation.view().starts_with("Machine"))
    return {};
  const bool is_assigned_again = request.operation == op::machine_create && subject->in_service;
  if (is_assigned_again ||
      (request.operation == op::machine_delete && is_given_back(*subject->machine, fleet.member_set(), fleet.is_cluster_deleted())))
    return {};
  return quorum_problem(account, *subject, request);
}

}  // namespace

std::optional<reconcile::Refused> against_quorum(const Account& account, const reconcile::PermitRequest& request) {
  auto problem = account.fleet().member_set().empty() ? "" : problem_for_quorum(account, request);
  if (problem.empty()) return std::nullopt;
  return reconcile::Refused{.kind = "Cluster",
                            .name = request.cluster.name,
                            .reason = v1alpha1::reason::quorum_at_risk,
                            .message = std::move(problem),
                            .retry_after = soon};
}

}  // namespace endstate::guard
