// The memory that a record uses, for limits on data whose size others control. Pure.
#pragma once
#include <cstddef>

#include "reconcile/base/describe.hpp"

namespace reconcile {

// Texts in a Pool are shared. Whoever has a pool to itself leaves them out, and adds Pool::bytes().
enum class PooledTexts : std::uint8_t { left_out, counted };

// Returns the size of the record and of the blocks that it refers to.
std::size_t record_size(const Type& type, const void* record, PooledTexts pooled = PooledTexts::left_out);

}  // namespace reconcile
