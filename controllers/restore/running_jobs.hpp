// RestoreJobs creates the Jobs that one pass of a restore's plan asks for, and deletes the others. Pure.
#pragma once
#include <set>

#include "controllers/restore/jobs.hpp"
#include "controllers/restore/snapshot.hpp"

namespace endstate::restore {

inline constexpr std::chrono::seconds job_retry{20};

// What the Jobs of all members have done with one kind of work.
struct VolumeProgress {
  bool done = true, failed = false;
  std::string trouble{};
};

class RestoreJobs {
 public:
  // Only remove_others() may be called without a site.
  RestoreJobs(const RestoreSnapshot& snapshot, const std::optional<cluster::Site>& site, reconcile::Plan& plan)
      : s_(snapshot), site_(site), plan_(plan) {}

  RestoreOrder order() const;
  const reconcile::Job* keep(const std::string& name);  // null: it doesn't exist
  void drop(const std::string& name) { wanted_.erase(name); }
  const reconcile::Pod* ready_source() const;
  VolumeProgress on_each_volume(VolumeWork work, bool retries);  // `retries`: a Job that has failed is made again
  // Returns whether the restore has any Job. None is deleted in a pass that changes the phase.
  bool remove_others(bool changes_phase);

 private:
  const RestoreSnapshot& s_;
  const std::optional<cluster::Site>& site_;
  reconcile::Plan& plan_;
  std::set<std::string> wanted_;
};

}  // namespace endstate::restore
