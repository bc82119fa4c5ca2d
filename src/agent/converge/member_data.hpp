// Keeps etcd's data and the keys of a control plane from the hooks of a package that is removed, whatever the operator has assigned.
#pragma once
#include <functional>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

// On a member, the hooks run only after a copy is in /var/lib/endstate-kept. It stays if they delete the originals, unless they have
// created /run/endstate-member-left: the member has left a cluster that lives on. With Code::conflict, the host is still a member, and
// keeps the package.
Result<void> keeping_member_data(HostSystem& host, const std::function<Result<void>()>& hooks);

}  // namespace endstate::agent
