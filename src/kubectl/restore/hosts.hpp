// The end of a restore: the hosts of a cluster enrol in the new meta cluster, and its sets resume if their hosts are as expected.
//
// Hosts still reach their own cluster, so each gets its token there, in its HostAssignment (annotation::home). Nobody logs in to one.
#pragma once
#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// The new meta cluster, as hosts reach it.
struct NewHome {
  EnrolArgs address;
  const reconcile::Credentials& credentials;
  std::string ca;
};

// How the line about the hosts that haven't answered begins. The restore isn't over then.
inline constexpr const char* late_hosts = "these hosts haven't enrolled here, and work on until they are given back: ";

Result<reconcile::Credentials> admin_of(const Session& session, const Json& cluster);  // in the session's namespace

// Returns what is left for a person, one line each.
Result<std::vector<std::string>> take_back_hosts(const Session& session, const SavedState& state, const Json& cluster, const NewHome& home);

}  // namespace endstate::kubectl
