// Deterministic names. If a create is repeated because its reply was lost, it finds the object that it made, and doesn't make a second one.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/machine_set.hpp"

namespace endstate::machine_set {

// "<set>-<5 characters>" of the set's uid and an ordinal.
std::string machine_name(std::string_view set_name, std::string_view set_uid, std::uint64_t ordinal);

struct FoundNames {
  std::vector<reconcile::Text> free;
  std::int64_t next_ordinal = 0;  // for the status
};
// Ordinals are tried from status.nextOrdinal on, and those in use are skipped. So a cache that has not seen the last creations yet proposes
// the very same names again, and a Machine never gets the name of one that is gone: a command that is repeated would hit its successor.
// `is_full` says that the set lacks no machine.
FoundNames find_names(const v1alpha1::MachineSet& set, std::size_t wanted, bool is_full, reconcile::WallTime now,
                      const std::function<bool(const std::string&)>& is_taken);

std::string revision_name(std::string_view set_name, std::string_view hash);

// Returns the text that a revision's hash is made of: the template's labels, annotations and spec. Absent optional fields aren't encoded,
// so a newer endstate with more fields makes the same text of the same template.
// The hostSelector is left out: it changes no machine that has a host, so it is no part of a revision, and its edit needs no rollout.
std::string canonical_template(const v1alpha1::MachineTemplate& t);

// Returns the template as a ControllerRevision stores it: as Go's encoding/json writes it (keys sorted, no spaces; <, >, &, U+2028 and
// U+2029 escaped). The data is immutable byte for byte, but a strategic merge patch makes the API server decode and encode the whole
// object. The garbage collector removes an owner by such a patch (--cascade=orphan), which succeeds only if the data stays the same.
std::string stored_template(const v1alpha1::MachineTemplate& t);

}  // namespace endstate::machine_set
