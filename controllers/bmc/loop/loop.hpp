// BmcLoop observes a Host for the plan of its power (plan.hpp). Without --bmc-ranges it calls no BMC, and only ends the operations that
// need one (BmcNotAllowed).
#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "controllers/bmc/check.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::bmc {

class BmcLoop final : public reconcile::Loop {
 public:
  explicit BmcLoop(std::vector<std::string> ranges) : ranges_(std::move(ranges)) {}  // --bmc-ranges
  std::string_view name() const override { return "bmc"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  const std::vector<std::string> ranges_;
  mutable std::map<reconcile::Key, reconcile::MonoTime> failed_;  // when a request to a BMC failed last, while its Host needs a plan
  mutable CheckQueue checks_;
};

}  // namespace endstate::bmc
