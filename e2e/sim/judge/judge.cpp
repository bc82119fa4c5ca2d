#include "e2e/sim/judge/judge.hpp"

#include <functional>

namespace endstate::sim {

Judge::Judge(Stage& stage) : stage_(stage), records_(stage.records), truth_(stage.truth) {
  auto& records = stage.records;
  records.machines.changed = std::bind_front(&Judge::saw_machine, this);
  records.hosts.changed = std::bind_front(&Judge::saw_claim, this);
  records.assignments.changed = std::bind_front(&Judge::saw_assignment, this);
  records.nodes.changed = std::bind_front(&Judge::saw_node, this);
  records.pods.changed = std::bind_front(&Judge::saw_pod, this);
  records.sets.changed = std::bind_front(&Judge::saw_set, this);
  records.repairs.changed = std::bind_front(&Judge::saw_repair, this);
}

void Judge::fail(std::string_view invariant, std::string text) {
  if (!violation_) violation_ = Violation{std::string(invariant), std::move(text), stage_.time()};
}

void Judge::look() {
  availability_.look();
  for (const auto& [name, m] : records_.machines.all)
    if (m.status.host_ref && m.status.signs.empty() &&
        stage_.now() - truth_.host(m.status.host_ref->name)->last_unwell > std::chrono::minutes(5))
      stage_.truth.left_alone.erase(m.metadata.uid.str());
  std::erase_if(fenced_, [&](const std::string& host) { return stage_.host(host).is_on(); });
  for (const auto& [name, m] : records_.machines.all)
    if (const auto& op = m.status.operation; op && op->step == api::RepairStepType::evict)
      evicted_[m.status.host_ref->name.str()] = stage_.now();
  for (const auto& [host, time] : evicted_)
    if (stage_.now() - time < std::chrono::minutes(1) && !stage_.host(host).is_on()) fenced_.insert(host);
  if (auto overdue = deadlines_.look()) fail("timely", std::move(*overdue));
  check_breaker();
}

bool Judge::is_by_operator() {
  const auto& site = stage_.site;
  if (site.writer.empty()) return false;
  if (site.writer != site.holder) fail("leader", site.writer + " writes, but " + site.holder + " holds the Lease");
  return true;
}

// A watch that was cut is opened again after a backoff.
bool Judge::is_known(MonoTime since) const {
  constexpr seconds usual{3}, disturbed{60};
  if (truth_.last_disturbed + disturbed > since) return stage_.now() - since > disturbed;
  return stage_.now() - since > usual;
}

bool Judge::holds(std::string_view word) const {
  const auto said = truth_.words.find(word);
  return said != truth_.words.end() && !stage_.excuses(Excuse::late_word, !is_known(said->second));
}

bool Judge::has_bad_version(const api::Machine& machine) const {
  return std::ranges::any_of(machine.spec.packages, [&](const auto& p) { return truth_.is_bad(p.version_ref.name); });
}

bool names_restored_object(const Truth& truth, const api::Machine& machine) {
  const auto* ready = reconcile::find_condition(machine.status.conditions, api::condition::ready);
  return truth.last_restored != never && ready != nullptr && (ready->reason == "NodeNameTaken" || ready->reason == "HostNotClaimable");
}

std::string named(const api::Machine& machine) {
  return machine.metadata.name.str() + (machine.status.host_ref ? " on " + machine.status.host_ref->name.str() : "");
}

}  // namespace endstate::sim
