// `restore --from --exercise`. The operator never sees an object of the state, so it can't reach what they name. The API server only
// checks them, and each cluster's newest backup runs as a copy that calls nothing (controllers/backup/copy.hpp).
#pragma once
#include "src/kubectl/restore/target.hpp"

namespace endstate::kubectl {

// Deletes what an exercise has made, also one that was interrupted.
Result<void> remove_exercise(Client& client);

// Returns the exit code. `credentials` are those of the session.
int exercise_restore(const Session& session, const reconcile::Credentials& credentials, const SavedState& state, const SourceTarget& source,
                     const BucketAccess& given, reconcile::MonoTime end);

}  // namespace endstate::kubectl
