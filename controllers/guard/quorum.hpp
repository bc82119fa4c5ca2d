// The quorum rule for the members of a control plane on machines. It needs no budget, and neither break-glass nor a forced deletion
// lifts it. Pure.
//
// - One member at a time is created, changed, defragmented or deleted.
// - That needs all others healthy, by what etcd and the API server on their hosts answer. A member that is broken itself needs only that
//   no other is being worked on.
// - Of two members none is restarted, because each is needed for the quorum.
// - The last member is never deleted or reinstalled.
#pragma once
#include <optional>

#include "controllers/guard/account.hpp"

namespace endstate::guard {

std::optional<reconcile::Refused> against_quorum(const Account& account, const reconcile::PermitRequest& request);

}  // namespace endstate::guard
