// Whether an upgrade to a new minor version has passed its rehearsal. It asks for one by storing it as Running, which
// controllers/rehearsal/ then carries out. Pure.
#pragma once
#include "apis/v1alpha1/cluster.hpp"

namespace endstate::rehearsal {

inline constexpr std::chrono::minutes failure_retry{10};
inline constexpr std::chrono::hours pass_lasts{24};

void ask_for(const v1alpha1::Cluster& cluster, std::string_view version, reconcile::WallTime now, v1alpha1::ControlPlaneStatus& status);

struct RehearsalGate {
  bool is_open = true;
  std::string finding{};  // with what to do; empty while the first rehearsal runs
};
RehearsalGate pass_rehearsal(const v1alpha1::Cluster& cluster, const std::string& version, reconcile::WallTime now,
                             v1alpha1::ControlPlaneStatus& status);

}  // namespace endstate::rehearsal
