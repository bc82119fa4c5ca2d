// Kind is everything that the generic runtime needs to know about a C++ type that mirrors a Kubernetes object. The described type is also
// the cached record: fields that it doesn't name are never decoded or kept.
//
// A type T needs `ObjectMeta metadata`, a describe() and
//   constexpr Resource resource(const T*) { return {"endstate.dev", "v1alpha1", "machines", "Machine"}; }
#pragma once
#include <memory>

#include "reconcile/base/describe.hpp"
#include "reconcile/base/resource.hpp"
#include "reconcile/kube/meta.hpp"

namespace reconcile {

template <class T>
using Ref = std::shared_ptr<const T>;  // objects are immutable and shared

struct Kind {
  const Resource* resource;
  const Type* type;
  std::shared_ptr<void> (*make)();
  const ObjectMeta& (*meta)(const void*);
  void (*complete)(void*);  // to be called after the object is decoded
};

template <class T>
inline constexpr Resource resource_of = resource(static_cast<const T*>(nullptr));  // found by ADL

template <class T>
inline constexpr Kind kind_of{
    .resource = &resource_of<T>,
    .type = &type_of<T>,
    .make = []() -> std::shared_ptr<void> { return std::make_shared<T>(); },
    .meta = [](const void* o) -> const ObjectMeta& { return static_cast<const T*>(o)->metadata; },
    .complete = [](void* o) { complete_decoded(*static_cast<T*>(o)); },
};

// Returns the apiVersion, such as "apps/v1" or "v1".
inline std::string api_version(const Resource& r) {
  return r.group.empty() ? std::string(r.version) : std::string(r.group).append("/").append(r.version);
}

}  // namespace reconcile
