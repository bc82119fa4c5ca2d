// Finds what a CRD's schema would refuse in a described value: lengths, counts, ranges, patterns (Rules, reconcile/base/describe.hpp). CEL
// rules aren't evaluated. For tests: the simulated API server accepts everything, but a real one refuses the whole write. A text that is
// too long is no violation, because it is bounded when it is sent (json/bounds.hpp); a list that loses items there is one.
#pragma once
#include <string>

#include "reconcile/base/describe.hpp"

namespace reconcile {

// Returns the first violation, such as "spec.replicas: 9 is more than 7", or "" if there is none.
std::string find_violation(const Type& type, const void* value);
template <class T>
std::string find_violation(const T& value) {
  return find_violation(type_of<T>, &value);
}

}  // namespace reconcile
