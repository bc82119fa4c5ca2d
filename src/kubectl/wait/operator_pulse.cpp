#include "src/kubectl/wait/operator_pulse.hpp"

#include <utility>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::chrono::seconds longest_renewal{10};  // a leader that takes longer stops acting (reconcile/run/lease.hpp)
constexpr std::chrono::seconds first_passes{5};      // of a new leader
constexpr std::chrono::milliseconds pulse_look_period{200};

}  // namespace

std::string OperatorPulse::doubt() {
  if (renewed_ && client_.mono() - *renewed_ < longest_renewal) return {};
  if (!sees_renewal()) {
    was_silent_ = true;
    return "no operator is at work, so the status may be old: kubectl -n endstate-system get pods,leases";
  }
  const bool is_back = std::exchange(was_silent_, false);
  if (is_back) client_.sleep(first_passes);
  renewed_ = client_.mono();
  return is_back ? "the operator has just come back" : "";
}

Progress OperatorPulse::confirmed(Progress progress) {
  auto why = progress.verdict == Progress::Verdict::complete ? doubt() : "";
  return why.empty() ? std::move(progress) : Progress{Progress::Verdict::going, std::move(why)};
}

bool OperatorPulse::sees_renewal() {
  using reconcile::Code;
  std::optional<reconcile::WallTime> first;
  for (const auto end = client_.mono() + longest_renewal; client_.mono() < end; client_.sleep(pulse_look_period)) {
    const auto lease = client_.get<reconcile::Lease>(v1alpha1::system_namespace, v1alpha1::operator_lease);
    if (!lease && (lease.error().code == Code::not_found || lease.error().code == Code::forbidden)) return true;
    if (!lease) continue;
    const auto& spec = (*lease)->spec;
    if (spec.holder_identity.empty()) return false;
    if (first && *first != spec.renew_time.time) return true;
    first = spec.renew_time.time;
  }
  return false;
}

}  // namespace endstate::kubectl
