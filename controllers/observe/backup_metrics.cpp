#include "controllers/observe/backup_metrics.hpp"

#include "controllers/model/backups.hpp"
#include "controllers/observe/family.hpp"

namespace endstate::observe {

std::vector<reconcile::GaugeFamily> backup_metrics(const FleetRecords& records) {
  Family latest{"backup_timestamp_seconds", "When the newest backup of the state or of a Cluster was begun.", {"target", "subject"}};
  Family proven{"backup_proven_timestamp_seconds", "The same of the newest one that a drill has restored.", {"target", "subject"}};
  Family overdue{"backup_overdue_timestamp_seconds", "When it will have missed two backups or two drills.", {"target", "subject"}};
  for (const auto& target : records.targets)
    for (const auto& s : target->status.subjects) {
      if (s.latest) latest.add({target->metadata.name, s.name}, seconds(s.latest->time));
      if (s.proven) proven.add({target->metadata.name, s.name}, seconds(s.proven->time));
      overdue.add({target->metadata.name, s.name}, seconds(backup::overdue_at(*target, s)));
    }
  return {std::move(latest.out), std::move(proven.out), std::move(overdue.out)};
}

}  // namespace endstate::observe
