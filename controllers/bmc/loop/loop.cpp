#include "controllers/bmc/loop/loop.hpp"

#include <algorithm>

#include "controllers/bmc/plan.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"

namespace endstate::bmc {
namespace {

void read_machine(const reconcile::Snapshot& given, BmcSnapshot& s) {
  const auto* claim = claim_of(*s.host);
  if (!claim) return;
  s.machine = given.view.get<api::Machine>("", claim->name_space, claim->name);
  if (s.machine && !belongs_to(*s.host, *s.machine)) s.machine = nullptr;
  if (!s.machine) return;
  s.cluster = given.view.get<api::Cluster>("", s.machine->metadata.name_space, s.machine->spec.cluster_name);
  if (!s.cluster) return;
  s.sight = cluster_sight(given, connection_of(*s.cluster));
  s.gaps = blind_gaps(*s.cluster, with_meta(given.view, s.sight), given.now.wall);
}

std::string_view agent_state(const api::Machine* m) {
  const auto* alive = m ? reconcile::find_condition(m->status.conditions, api::condition::agent_alive) : nullptr;
  return alive ? alive->reason.view() : std::string_view();
}

// Only the Machine's lock, its pauses and the silence of its agent matter, so most changes of Machines wake no Host.
void machine_changed(const reconcile::View&, std::string_view, const api::Machine* before, const api::Machine* after,
                     const reconcile::Enqueue& enqueue) {
  const bool is_locked = (before && operation_by_bmc(*before)) || (after && operation_by_bmc(*after));
  if (!is_locked && agent_state(before) == agent_state(after)) return;
  const api::Machine& machine = *(after ? after : before);
  if (const auto& host = machine.status.host_ref) enqueue({machine.metadata.name_space, host->name});
}

}  // namespace

const reconcile::Kind& BmcLoop::kind() const { return reconcile::kind_of<api::Host>; }

std::vector<reconcile::Source> BmcLoop::sources() const {
  return {reconcile::own_kind<api::Host>(), reconcile::source<api::Machine>(machine_changed), reconcile::watched<api::Cluster>()};
}

std::function<reconcile::Plan()> BmcLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  BmcSnapshot s;
  s.host = given.view.get<api::Host>("", key.name_space, key.name);
  if (!s.host) {
    failed_.erase(key);
    checks_.forget(key);
    return nullptr;
  }
  read_machine(given, s);
  s.ranges = ranges_;
  s.now = given.now;
  s.facts = given.memory.facts;
  std::optional<std::chrono::milliseconds> again;
  if (const auto turn = checks_.take_turn(key, s)) again = std::chrono::ceil<std::chrono::milliseconds>(*turn - s.now.mono);
  if (!needs_plan(s)) {
    failed_.erase(key);
    if (!again && s.facts.empty()) return nullptr;
    return [again] { return reconcile::Plan{.again = again}; };  // without queries, the runtime drops their last answers
  }
  s.failures = given.memory.failures;
  s.accepted = given.memory.done;
  if (std::any_of(s.failures.begin(), s.failures.end(), [](const auto& f) { return f.resource == device_kind.resource; }))
    failed_[key] = given.now.mono;
  if (const auto last = failed_.find(key); last != failed_.end()) s.failed = last->second;
  return [s = std::move(s), again] {
    auto out = plan(s);
    if (again) reconcile::look_again(out.again, *again);
    return out;
  };
}

}  // namespace endstate::bmc
