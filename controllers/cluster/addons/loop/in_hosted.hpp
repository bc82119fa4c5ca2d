// A source for one object that a loop watches in each Hosted cluster.
#pragma once
#include <string>

#include "reconcile/run/loop.hpp"

namespace endstate::addons {

// A change of the object enqueues its Cluster.
template <class T>
reconcile::Source in_hosted_clusters(const std::string& name_space, const std::string& name) {
  return reconcile::source<T>(
      [](const reconcile::View&, std::string_view connection, const T*, const T*, const reconcile::Enqueue& enqueue) {
        const auto slash = connection.find('/');  // connection_of()
        enqueue({connection.substr(0, slash), connection.substr(slash + 1)});
      },
      {.remote = true, .name_space = name_space, .selector = "fieldSelector=metadata.name%3D" + name, .issued_only = true});
}

}  // namespace endstate::addons
