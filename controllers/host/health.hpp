// Keeps the health of a server in its Host, whether that is claimed or free: the parts that it should have, its history, the conditions
// of reasons/hardware.hpp, and the reason of its problem. Pure.
//
// All of it is one write at the version that was read, so nothing enters the history twice. A healthy Host is written once.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::host {

// So many crashes, repairs or failures of hardware within that time are the symptom RepeatedFailures. Each kind is counted by itself,
// because one incident may leave an entry of each.
inline constexpr std::ptrdiff_t repeated_after = 3;
inline constexpr std::chrono::days repeated_within{30};

struct HealthSnapshot {
  reconcile::Ref<v1alpha1::Host> host;
  std::optional<v1alpha1::HostReport> report;  // nullopt: not known, so what the agent said last still counts
  reconcile::Ref<v1alpha1::Repair> repair;     // the open one of its Machine, or null
  reconcile::WallTime now{};
  reconcile::Ref<v1alpha1::Machine> machine{};  // null: it is free
  reconcile::Ref<v1alpha1::Cluster> cluster{};
};

reconcile::Plan plan_health(const HealthSnapshot& snapshot);

}  // namespace endstate::host
