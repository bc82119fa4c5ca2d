// then(first, step...) runs each step only if all before it have succeeded, and returns the last result that it got.
#pragma once
#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

template <class Step, class... Later>
auto then(const reconcile::Result<void>& first, const Step& step, const Later&... later) {
  if constexpr (sizeof...(later) > 0)
    return then(then(first, step), later...);
  else
    return first ? step() : decltype(step())(reconcile::fail(first.error()));
}

}  // namespace endstate::kubectl
