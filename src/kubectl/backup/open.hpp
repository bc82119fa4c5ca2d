// `backup open` and `backup close`.
#pragma once
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_backup_open(const Session& session, const BackupArgs& args, const Common& flags);
int run_backup_close(const Session& session, const BackupArgs& args);

// Reads --at. A time without a zone is local, and one without a date is the last such time up to `now`.
std::optional<reconcile::WallTime> parse_moment(const std::string& text, reconcile::WallTime now);

}  // namespace endstate::kubectl
