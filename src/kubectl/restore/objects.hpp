// Creates the objects of a saved state, with their statuses and the owners of their fields. It can be repeated.
#pragma once
#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Control planes need only the first part, whose size doesn't grow with the number of machines.
enum class StatePart : std::uint8_t { control_planes, machines };
bool has_objects(const SavedState& state, StatePart part);

// `credentials` are those of the session. With `only_tries`, the API server checks each object and stores none.
Result<void> create_saved_objects(const Session& session, const reconcile::Credentials& credentials, const SavedState& state,
                                  StatePart part, bool only_tries = false);
// The same for one object, which `SavedState::restored` has made. Returns its uid.
Result<std::string> create_restored(Client& client, const Json& wanted);
Result<void> resume_deletions(Client& client, const SavedState& state);

}  // namespace endstate::kubectl
