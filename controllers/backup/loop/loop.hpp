// The loop of BackupTargets: collects the input of their plan (plan.hpp).
#pragma once
#include <utility>

#include "controllers/backup/options.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::backup {

// Of the Jobs and pods that endstate has made. Without Hosted control planes the operator may watch them only in endstate-system.
reconcile::WatchScope own_jobs(bool hosted);
// Returns why the API server has refused a Job in the last pass, or "".
std::string refused_job(const reconcile::Memory& memory);

class BackupLoop final : public reconcile::Loop {
 public:
  BackupLoop(JobOptions options, bool hosted) : options_(std::move(options)), hosted_(hosted) {}
  std::string_view name() const override { return "backup"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  JobOptions options_;
  bool hosted_;
};

}  // namespace endstate::backup
