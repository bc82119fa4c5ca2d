// `backup setup`: makes the key file, and the objects of a BackupTarget. It can be run again, also to replace the credentials.
#pragma once
#include "src/catalog/fields.hpp"
#include "src/kubectl/archive/bucket.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Nothing is stored unless the bucket takes a file. `server` is the meta cluster's address.
Result<void> set_up_target(const Session& session, const BackupArgs& args, const std::string& server);

}  // namespace endstate::kubectl
