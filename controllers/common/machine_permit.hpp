// The request for the guard's permit of an operation on a Machine. Its id depends on what is passed here, so it must be the same wherever
// the same operation is asked for: by the machine loop, by the loop of its BMC, and by previews.
#pragma once
#include <cstdint>
#include <string_view>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate {

// `host` is the one that the Machine has or may get; null: none is known.
inline reconcile::PermitRequest machine_permit(const v1alpha1::Machine& m, const v1alpha1::Host* host, std::string_view operation,
                                               std::string_view revision, std::int64_t attempt, reconcile::WallTime begins) {
  return {.cluster = {m.metadata.name_space, m.spec.cluster_name},
          .operation = operation,
          .subject = m.metadata.key(),
          .subject_uid = v1alpha1::identity_of(m.metadata),
          .revision = revision,
          .attempt = attempt,
          .domain = host ? reconcile::Text(v1alpha1::failure_domain(host->spec.hardware)) : m.status.failure_domain,
          .begins = begins};
}

}  // namespace endstate
