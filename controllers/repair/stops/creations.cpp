#include "controllers/repair/stops/creations.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/diagnosis/diagnosis.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::repair {
namespace {

constexpr std::chrono::minutes successor_comes{2};  // after a Machine has gone, until the next one has a Host

WallTime created_at(const api::Machine& machine) { return machine.metadata.creation_timestamp.value_or(WallTime{}); }

}  // namespace

CreationEvidence::CreationEvidence(const RepairSnapshot& s) : now_(s.now) {
  for (const auto& m : s.machines) {
    if (m->metadata.deleting()) continue;
    auto& attempts = by_revision_[desired_revision(*m)];
    if (was_in_service(*m)) {
      attempts.last_in_service = std::max(attempts.last_in_service, created_at(*m));
    } else if (has_failed_creation(*m)) {
      ++attempts.failed;
      attempts.first_failed = std::min(attempts.first_failed, created_at(*m));
    } else {
      attempts.pending += m->status.host_ref.has_value();
    }
  }
  for (const auto& r : s.repairs) {
    if (r->spec.failed_revision.empty()) continue;
    auto& attempts = by_revision_[r->spec.failed_revision.str()];
    const auto& status = r->status;
    if (is_replacing(*r)) attempts.replacing = r->spec.subject.uid;
    if (status.phase != api::RepairPhase::replaced || status.end_time < attempts.replaced_until) continue;
    attempts.replaced_until = status.end_time;
    // The Machine may have gone before a pass has seen its deletion, and its successor may be there already.
    const bool was_seen = !status.history.empty() && status.history.back().result != api::StepResult::skipped;
    attempts.replaced_from = was_seen ? status.history.back().start_time : status.end_time - successor_comes;
  }
}

const CreationEvidence::Attempts& CreationEvidence::attempts_of(const api::Machine& machine) const {
  static const Attempts none{};
  const auto at = by_revision_.find(desired_revision(machine));
  return at == by_revision_.end() ? none : at->second;
}

std::optional<CreationDoubt> CreationEvidence::doubt(const api::Machine& machine, bool replaces) const {
  const auto& attempts = attempts_of(machine);
  const auto because = [&](const std::string& what, bool can_end) {
    return CreationDoubt{blocked_by("Machine", machine.metadata.name, api::reason::creations_fail,
                                    "revision " + desired_revision(machine) + " may be the cause, and not the Host: " + what),
                         can_end};
  };
  if (attempts.failed >= fewest_ill && attempts.last_in_service + together < attempts.first_failed)
    return because(std::to_string(attempts.failed) + " new Machines have failed with it, and none has come into service",
                   attempts.pending > 0);
  if (!replaces || attempts.replacing == api::identity_of(machine.metadata)) return std::nullopt;
  if (!attempts.replacing.empty()) return because("another new Machine has failed with it, and is being replaced", true);
  if (attempts.replaced_until == WallTime{} || attempts.last_in_service >= attempts.replaced_from) return std::nullopt;
  const bool is_successor = created_at(machine) >= attempts.replaced_from;
  return because("another new Machine has failed with it and was replaced, and none has come into service since then",
                 attempts.pending > 0 || (!is_successor && now_ - attempts.replaced_until < successor_comes));
}

bool CreationEvidence::works_elsewhere(const api::Machine& machine) const {
  return attempts_of(machine).last_in_service + together >= created_at(machine);
}

void CreationEvidence::add_replacement(const api::Machine& machine) {
  by_revision_[desired_revision(machine)].replacing = api::identity_of(machine.metadata);
}

}  // namespace endstate::repair
