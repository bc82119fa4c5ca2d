#include "src/kubectl/restore/expectation.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::kubectl {

std::string how_host_differs(const v1alpha1::Machine& saved, const v1alpha1::HostAssignment* assignment, bool is_heard) {
  if (saved.status.operation) return "it was being changed";
  if (!saved.status.host_ref) return {};
  if (!assignment) return "its host has no HostAssignment";
  const auto& kept = assignment->status.kept;
  const auto& runs = kept ? kept->machine_uid : assignment->spec.machine_uid;
  if (runs != v1alpha1::identity_of(saved.metadata) || (!kept && assignment->spec.state != v1alpha1::AssignmentState::active))
    return "its host was given back since";
  // One that was silent then can't have been changed since.
  if (!is_heard && !verdict_of(saved).causes.has(MachineCause::agent_silent)) return "its agent hasn't reported";
  const auto& has = assignment->status.observed_revision;
  return has == saved.status.revision ? "" : "its host has the revision " + has.str() + ", and the backup " + saved.status.revision.str();
}

}  // namespace endstate::kubectl
