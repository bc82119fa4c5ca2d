// Tells from reads of the operator's Lease whether an operator leads. A leader renews it every two seconds. The reader's clock may be
// wrong, so a renewal that seems old counts only when no other has followed for a while. Pure.
#pragma once
#include <optional>

#include "reconcile/kube/core.hpp"

namespace endstate::kubectl {

class LeaderWatch {
 public:
  // A Lease that doesn't exist is an empty one.
  void saw(const reconcile::Lease& lease, reconcile::Now now) {
    using namespace std::chrono_literals;
    constexpr auto lease_lasts = 15s, two_renewals = 4s;
    const auto renewed = lease.spec.renew_time.time;
    const bool has_changed = renewed_ && *renewed_ != renewed;
    if (!renewed_ || has_changed) since_ = now.mono;
    renewed_ = renewed;
    if (renewed != reconcile::WallTime{} || !last_led_) last_led_ = renewed == reconcile::WallTime{} ? now.wall : renewed;
    has_renewed_ = has_renewed_ || has_changed;
    const auto unchanged = now.mono - since_;
    const bool seems_old = !has_renewed_ && std::chrono::abs(now.wall - renewed) > lease_lasts;
    is_absent_ = lease.spec.holder_identity.empty() || unchanged >= (seems_old ? two_renewals : lease_lasts);
    is_sure_ = is_absent_ || !seems_old;
  }
  bool is_sure() const { return is_sure_; }  // false: read it again
  std::optional<reconcile::WallTime> absent_since() const { return is_absent_ ? last_led_ : std::nullopt; }

 private:
  std::optional<reconcile::WallTime> renewed_, last_led_;
  reconcile::MonoTime since_{};
  bool has_renewed_ = false, is_absent_ = false, is_sure_ = false;
};

}  // namespace endstate::kubectl
