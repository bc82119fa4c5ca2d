#include "controllers/machine_set/preview/permits.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/host_selector.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/guard/unreadable.hpp"
#include "controllers/machine_set/preview/work.hpp"
#include "controllers/machine_set/preview/world_view.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

using api::OperationType;
using std::chrono::seconds;

constexpr std::size_t permits_a_time = 100;  // if a whole hundred is refused, the rest isn't asked for
constexpr auto longest_look = seconds(900);

struct PreviewRefusal {
  reconcile::Refused why;
  std::int64_t machines = 0;  // how many wait for that reason
};

bool lacks_host(const PreviewWorld& w, const PreviewMachine& machine) {
  return machine.type == OperationType::create && !machine.object->status.host_ref && w.free_hosts && w.free_hosts->empty();
}

reconcile::PermitRequest request_of(const PreviewWorld& w, const PreviewMachine& machine) {
  const auto& m = *machine.object;
  const auto& last = m.status.last_operation;
  const bool moves = machine.type == OperationType::update || machine.type == OperationType::rollback;
  const Text revision = moves ? Text(m.metadata.labels.get(api::label::revision)) : Text();
  const bool again = last && last->type == machine.type && (!moves || last->revision == revision);
  reconcile::PermitRequest out{.cluster = {m.metadata.name_space, m.spec.cluster_name},
                               .operation = operation_name(machine.type),
                               .subject = m.metadata.key(),
                               .subject_uid = api::identity_of(m.metadata),
                               .revision = revision,
                               .attempt = again ? last->attempt + 1 : 0,
                               .domain = m.status.failure_domain,
                               .lasts = api::machine_timeout(w.set.spec.rollout) + api::drain_timeout(m.spec.deletion) + seconds(600)};
  out.way_back = machine.type == OperationType::delete_ ? deletes_on_way_back(w.set, m)
                                                        : machine.type == OperationType::create && is_created_on_way_back(m);
  return out;
}

guard::GuardSnapshot guard_snapshot(const PreviewWorld& w) {
  guard::GuardSnapshot s{.cluster = {w.set.metadata.name_space, w.set.spec.cluster_name},
                         .budgets = w.in.budgets,
                         .machines = w.in.others,
                         .ledger = w.ledger.value_or(api::GuardLedgerStatus{}),
                         .checks = checks_of(w),
                         .zones = w.in.zones,
                         .own = w.own_ledger,
                         .break_glass = w.in.cluster.break_glass,
                         .now = w.now};
  guard::set_unreadable_apart(s);
  s.sets.push_back(std::make_shared<api::MachineSet>(w.set));
  if (!w.own_ledger && !w.in.ledger_trusted) s.distrust = guard::Distrust{api::reason::ledger_missing, "it was missing"};
  for (const auto& [name, machine] : w.machines) s.machines.push_back(machine.object);
  return s;
}

// Counts the machine among those that are refused for the same reason, and shows the reason on it as the machine loop does.
void refuse_machine(const PreviewWorld& w, PreviewMachine& machine, const reconcile::Refused& why, std::vector<PreviewRefusal>& refusals) {
  const auto same = [&](const PreviewRefusal& r) { return r.why.kind == why.kind && r.why.name == why.name && r.why.reason == why.reason; };
  auto it = std::find_if(refusals.begin(), refusals.end(), same);
  if (it == refusals.end()) it = refusals.insert(refusals.end(), PreviewRefusal{why, 0});
  ++it->machines;
  it->why.retry_after = std::min(it->why.retry_after, why.retry_after);
  if (const auto& old = machine.object->status.blocked_by; old && old->name == why.name && old->reason == why.reason) return;
  renew(machine).status.blocked_by =
      api::BlockedBy{.kind = why.kind, .name = why.name, .reason = why.reason, .message = why.message, .since = w.now};
}

// Returns how many of these machines began their work. `requests` has one of each, in the same order.
std::size_t decide_some(PreviewWorld& w, const guard::GuardSnapshot& s, const std::vector<PreviewMachine*>& machines,
                        const std::vector<reconcile::PermitRequest>& requests, std::vector<PreviewRefusal>& refusals) {
  auto decision = guard::decide(s, requests);
  w.ledger = std::move(decision.ledger);
  w.own_ledger = true;
  std::set<Text> granted;
  for (std::size_t i = 0; i < machines.size(); ++i) {
    auto& machine = *machines[i];
    if (const auto* no = std::get_if<reconcile::Refused>(&decision.verdicts[i])) {
      refuse_machine(w, machine, *no, refusals);
      continue;
    }
    if (lacks_host(w, machine)) continue;  // one before it took the last
    granted.insert(machine.object->metadata.name);
    begin_work(w, machine, requests[i], std::get<reconcile::Granted>(decision.verdicts[i]).id);
  }
  std::erase_if(w.waiting, [&](const Text& name) { return granted.contains(name); });
  return granted.size();
}

// Asks for every machine that waits for a permit. Returns whether one got it; `refusals` has the reasons for the others.
bool ask_guard(PreviewWorld& w, std::vector<PreviewRefusal>& refusals) {
  const auto queue = w.waiting;  // a copy, because a machine that gets a permit leaves the queue
  bool any = false;
  for (std::size_t at = 0; at < queue.size();) {
    const auto s = guard_snapshot(w);
    std::vector<PreviewMachine*> machines;
    std::vector<reconcile::PermitRequest> requests;
    for (; at < queue.size() && requests.size() < permits_a_time; ++at) {
      auto& machine = w.machines.at(queue[at]);
      if (lacks_host(w, machine)) {
        const auto& selector = w.set.spec.template_.spec.host_selector;
        const reconcile::Refused no_host{.kind = "Host",
                                         .name = {},
                                         .reason = api::reason::no_free_host,
                                         .message = "no free Host is left in the namespace" +
                                                    (selector ? " that matches the hostSelector " + host_selector_text(*selector) : ""),
                                         .retry_after = {}};
        refuse_machine(w, machine, no_host, refusals);
        continue;
      }
      requests.push_back(request_of(w, machine));
      machines.push_back(&machine);
    }
    if (requests.empty()) break;
    const auto begun = decide_some(w, s, machines, requests, refusals);
    any = any || begun > 0;
    if (begun == 0 && requests.size() == permits_a_time) {
      refusals.front().machines += static_cast<std::int64_t>(queue.size() - at);
      break;
    }
  }
  return any;
}

}  // namespace

seconds next_look(seconds waited, seconds least) {
  return std::clamp<seconds>(waited / 4, least, std::max({longest_look, waited / 16, least}));
}

bool PreviewPermits::ask() {
  again_.reset();
  std::vector<PreviewRefusal> refusals;
  const bool any = ask_guard(world_, refusals);
  if (auto* step = steps_.current()) step->most_at_once = std::max(step->most_at_once, world_.busy());
  for (const auto& r : refusals) {
    steps_.hold({.kind = r.why.kind, .name = r.why.name, .reason = r.why.reason, .message = Text(r.why.message), .machines = r.machines});
    plan_next_look(r.why);
  }
  if (any || refusals.empty())
    refused_since_.reset();
  else if (!refused_since_)
    refused_since_ = world_.now;
  return any;
}

void PreviewPermits::plan_next_look(const reconcile::Refused& why) {
  // Such a place becomes free when an operation ends, and the world knows when that is.
  if (world_.next_due() && (why.reason == api::reason::max_concurrent || why.reason == api::reason::max_unavailable)) return;
  if (why.retry_after <= std::chrono::milliseconds(0)) return;
  const auto waited = refused_since_ ? std::chrono::duration_cast<seconds>(world_.now - *refused_since_) : seconds(0);
  const auto after = next_look(waited, std::chrono::ceil<seconds>(why.retry_after));
  reconcile::look_again(again_, after);
}

void PreviewPermits::note_own_limit(const reconcile::Plan& plan) {
  const auto& rollout = world_.set.status.rollout;
  if (!rollout || rollout->phase != api::RolloutPhase::progressing || !plan.actions.empty() || !world_.waiting.empty()) return;
  const auto left = rollout->target - rollout->updated - world_.busy();
  if (left <= 0 || world_.busy() == 0) return;
  const auto most = allowed_unavailable(world_.set.spec.rollout, api::replicas(world_.set.spec));
  steps_.hold({.kind = "MachineSet",
               .name = world_.in.set->metadata.name,
               .reason = api::reason::max_unavailable,
               .message = Text("rollout.maxUnavailable: " + std::to_string(most) + " at once"),
               .machines = left});
}

}  // namespace endstate::machine_set
