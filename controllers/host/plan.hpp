// Decides what to do about a Host whose Machine is gone. Pure.
//
//   its assignment is Released      The deletion had got that far. The Host is freed when the machine loop has removed the wiped
//                                   assignment and the Node (machine::plan_remains).
//   no assignment and no Node       Nothing runs there, so the Host is freed, unless it comes from a backup.
//   anything else                   The host may run pods. The condition Orphaned says what to do, and nothing is changed until a person
//                                   sets endstate.dev/release-host: then the Node is drained, and the assignment is released.
//
// With endstate.dev/force-delete as well, or if the Cluster is gone, the Host is freed without a wipe and marked NotWiped.
#pragma once
#include <optional>
#include <string>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::host {

namespace api = v1alpha1;
using reconcile::Ref;

inline constexpr std::string_view machine_question = "machine", pods_question = "pods";

struct HostSnapshot {
  Ref<api::Host> host;
  // The Machine that had the Host and isn't in the cache: by the claim, or by the assignment if somebody has removed the claim. nullopt:
  // the Host has its Machine, or nothing names one.
  std::optional<api::ConsumerRef> missing;
  bool restored = false;  // the Host, or a Machine of that name, was restored from a backup
  Ref<api::Cluster> cluster;
  bool seen = false;  // the cluster is in sight, so the next two are known
  Ref<api::HostAssignment> assignment;
  Ref<reconcile::Node> node;
  std::optional<reconcile::Fact> machine, pods;  // the last answers to the two questions
  std::optional<reconcile::Refused> refused;
  reconcile::WallTime now{};
};

reconcile::Plan plan(const HostSnapshot& snapshot);

}  // namespace endstate::host
