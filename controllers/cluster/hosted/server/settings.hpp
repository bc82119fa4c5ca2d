// Releases a Cluster's authentication and audit to its API servers. Pure; a part of plan_hosted.
//
// The files are checked, copied into a Secret of their own (children/server_files.hpp), and tried. If the API servers don't become
// available with them, they are rejected, and the ones before come back. Files that can't be read or used change nothing. A release of
// another version goes first, so that a failure has one cause.
#pragma once
#include <string>

#include "controllers/cluster/hosted/hosted_pass.hpp"

namespace endstate::cluster {

// Returns the id of the files that the API servers must have now.
std::string plan_server_settings(HostedPass& pass);

}  // namespace endstate::cluster
