#include "controllers/machine/repair/evidence.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/repair/stops/consent.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::machine {
namespace {

constexpr std::chrono::seconds guard_rest{30};  // after the guard couldn't answer for as long as the evidence was valid

// An order and an isolation may need the same answers in one pass, and each query is a request.
void ask_for_evidence(Pass& p) {
  auto& queries = p.out.queries;
  for (const auto& wanted : p.in.evidence.queries) {
    const auto is_same = [&](const reconcile::Query& q) { return q.id == wanted.id; };
    if (std::none_of(queries.begin(), queries.end(), is_same)) queries.push_back(wanted);
  }
}

}  // namespace

bool is_still_ill(const Pass& p) {
  const auto& repair = p.in.repair->spec;
  const auto has_sign = [&](const api::MachineSign& sign) {
    const auto& now = p.status.signs;
    return std::any_of(now.begin(), now.end(), [&](const auto& other) { return other.type == sign.type && !is_unheard(other); });
  };
  if (!repair.requested_by.empty() || repair.signs.empty() || std::any_of(repair.signs.begin(), repair.signs.end(), has_sign)) return true;
  return endstate::repair::has_touched(p.in.repair->status) && endstate::repair::has_failing_gate(p.machine, p.status.signs);
}

bool has_recovered(const Pass& p) {
  const auto& own = p.in.repair->spec.signs;
  const auto is_own = [&](const api::MachineSign& sign) { return std::ranges::find(own, sign.type, &api::MachineSign::type) != own.end(); };
  return !is_still_ill(p) && std::none_of(p.status.signs.begin(), p.status.signs.end(), is_own);
}

std::optional<std::string> why_stopped(const Pass& p) {
  const auto& open = *p.in.repair;
  if (open.metadata.deleting() || open.metadata.annotations.has(api::annotation::cancel)) return "a user has cancelled its Repair";
  auto by = repair::stopped_by_user(p.machine, p.in.host.get(), p.in.set.get());
  if (!by && open.status.order && !open.status.order->policies.empty()) by = repair::stopped_by_policy(open, p.machine, p.in.policies);
  return by ? std::optional(by->message.str()) : std::nullopt;
}

bool may_begin(Pass& p) {
  const auto& order = p.in.repair->status.order;
  const bool is_outdated = order && !order->policies.empty() && order->policies != repair::hash_of_policies(p.machine, p.in.policies);
  if (!is_outdated && !why_stopped(p)) return is_still_ill(p);
  p.again(evidence_age);  // if the word is taken back before the repair loop has seen it, nothing wakes the machine
  return false;
}

bool has_newest_evidence(Pass& p) {
  const auto& evidence = p.in.evidence;
  // A pass that only reads succeeds. So it would end the growing waits between the requests to a guard that can't answer.
  if (!evidence.was_read && guard_failure(p.in)) {
    p.status.blocked_by = p.machine.status.blocked_by;
    p.again(guard_rest);
    return false;
  }
  // Also if they are answered: the runtime drops an answer that the plan doesn't ask for, and if this pass fails, the next one needs it.
  ask_for_evidence(p);
  if (evidence.was_read && evidence.problem.empty()) return true;
  if (evidence.was_read) {
    p.block("Cluster", p.machine.spec.cluster_name, reason::connection_lost, "no repair begins now: " + evidence.problem);
    p.again(evidence_age);
  } else {
    p.status.blocked_by = p.machine.status.blocked_by;  // the answers come in a moment: until then the status stays as it is
  }
  return false;
}

}  // namespace endstate::machine
