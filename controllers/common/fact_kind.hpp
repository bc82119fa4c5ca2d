// The kind of records that a query lists (Query::items). No cache holds them, so they need no metadata.
#pragma once
#include <memory>

#include "reconcile/kube/kind.hpp"

namespace endstate {

template <class T>
constexpr reconcile::Kind fact_kind(const reconcile::Resource* resource) {
  return {.resource = resource,
          .type = &reconcile::type_of<T>,
          .make = []() -> std::shared_ptr<void> { return std::make_shared<T>(); },
          .meta = [](const void*) -> const reconcile::ObjectMeta& {
            static const reconcile::ObjectMeta none;
            return none;
          }};
}

}  // namespace endstate
