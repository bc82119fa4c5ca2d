// Tells a HostAssignment that a restore of etcd has brought back from a new one. The agent and the simulated agents both go by this.
#pragma once
#include <cstdint>
#include <optional>

#include "reconcile/base/text.hpp"
#include "reconcile/base/time.hpp"

namespace endstate {

struct AssignmentAge {
  std::optional<std::int64_t> sequence;  // spec.sequence
  reconcile::Text uid;
  std::int64_t generation = 0;
  reconcile::WallTime created{};  // zero: not known
};

// Returns whether `seen` was written before `followed`. Older versions of endstate and of its CRDs drop the sequence, also after a
// downgrade. So a spec without one isn't old for that reason, and the API server's own numbers decide.
inline bool is_earlier(const AssignmentAge& seen, const AssignmentAge& followed) {
  if (seen.sequence && *seen.sequence != followed.sequence.value_or(0)) return *seen.sequence < followed.sequence.value_or(0);
  if (seen.uid == followed.uid) return seen.generation < followed.generation;
  return seen.created != reconcile::WallTime{} && seen.created < followed.created;
}

}  // namespace endstate
