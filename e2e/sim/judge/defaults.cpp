// What holds although no manifest asks for it.
#include <algorithm>

#include "e2e/sim/judge/judge.hpp"
#include "e2e/sim/manifests.hpp"

namespace endstate::sim {

// No story has so many machines that 5 % are more than three. Recreate takes a revision back as fast as it can.
void Judge::check_deletion_rate(const api::Machine& machine, const std::string& what) {
  constexpr seconds window = budget_period - seconds(60);  // an operation counts from its permit
  constexpr std::int64_t most = 3;
  if (!machine.status.node_ref || stage_.setup.recreate) return;
  deletions_.try_emplace(machine.metadata.uid.str(), stage_.now());
  const auto recent = std::ranges::count_if(deletions_, [&](const auto& began) { return stage_.now() - began.second <= window; });
  if (recent > most) fail("deletions", what + ", as number " + std::to_string(recent) + " in ten minutes");
}

void Judge::check_name(const api::Machine& created) {
  if (!names_.insert(created.metadata.name.str()).second)
    fail("names", created.metadata.name.str() + " has the name of an earlier Machine");
}

// For a Node that the operator deletes. Kubernetes then starts its pod elsewhere.
void Judge::check_silence(const api::Machine& machine, const std::string& host) {
  constexpr seconds noticed{120};
  const bool is_wiped = stage_.host(host).packages().slots().empty();
  const bool may_run = stage_.host(host).is_on() && !is_wiped && stage_.now() - truth_.host(host)->last_heard > noticed;
  if (may_run && records_.pods.find(host) != nullptr && !truth_.deleted.contains(machine.metadata.uid.view()) &&
      !stage_.excuses(Excuse::restore, truth_.last_restored != never))
    fail("silence", "the Node " + host + " is deleted with its pod, although nobody knows that the host is off");
}

// For a step of a Repair that begins.
void Judge::check_protected(const api::Machine& machine, const std::string& what) {
  constexpr seconds noticed{120};
  const auto host = machine.status.host_ref->name.str();
  const auto& last = machine.status.last_operation;
  const auto evicted = evicted_.find(host);
  const bool follows_eviction =
      evicted != evicted_.end() && stage_.now() - evicted->second < seconds(30) && last && last->result == api::OperationResult::failed;
  if (machine.status.operation->step == api::RepairStepType::reboot && follows_eviction && records_.pods.find(host) != nullptr &&
      !truth_.repair_asked.contains(machine.metadata.uid.view()) &&
      !stage_.excuses(Excuse::unreachable_node, stage_.now() - truth_.host(host)->last_unheard < noticed))
    fail("drain", what + " under a pod that could not be evicted");
}

}  // namespace endstate::sim
