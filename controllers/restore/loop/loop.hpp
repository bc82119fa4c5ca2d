// The loop of ClusterRestores: collects the input of their plan (plan.hpp).
#pragma once
#include <utility>

#include "controllers/backup/options.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::restore {

class RestoreLoop final : public reconcile::Loop {
 public:
  RestoreLoop(backup::JobOptions options, bool hosted) : options_(std::move(options)), hosted_(hosted) {}
  std::string_view name() const override { return "restore"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  backup::JobOptions options_;
  bool hosted_;
};

}  // namespace endstate::restore
