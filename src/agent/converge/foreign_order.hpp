// A member of a control plane belongs to one Machine. If the server is enrolled as another Host, or its Host is claimed again without a
// wipe, it gets the orders of another one, which would remove its packages. Pure.
#pragma once
#include "src/agent/state/seen.hpp"

namespace endstate::agent {

// Returns whether the host is a member, and `order` isn't for it. Then nothing of the order is carried out.
bool is_foreign(const Order& order, const Journal& journal, const Seen& seen);

}  // namespace endstate::agent
