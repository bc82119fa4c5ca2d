// The memory that a record uses, for limits on data whose size others control. Pure.
#pragma once
#include <cstddef>

#include "reconcile/base/describe.hpp"

namespace reconcile {

// Returns the size of the record and of the blocks that it owns. Texts in a Pool are shared, so they are left out: Pool::bytes() has them.
std::size_t record_size(const Type& type, const void* record);

}  // namespace reconcile
