// Says what the operator would make of an edit of a Cluster's version, class or pools, for `diff`.
#pragma once
#include "src/kubectl/client/world.hpp"
#include "src/kubectl/text/changes.hpp"

namespace endstate::kubectl {

struct ClusterEffects {
  struct Object {
    const reconcile::Kind* kind;
    std::string name_space, name, before, after;  // JSON; `before` is empty if it would be created
  };
  std::string cluster{};            // with the status.resolved that it would get
  std::vector<Change> effective{};  // the changes of its effective spec
  std::vector<Object> objects{};    // the sets and packages that would be written, once the control plane has its version
  std::vector<std::string> notes{};
};
// `before` is empty for a new Cluster.
Result<ClusterEffects> effects_of_cluster(Client& client, const std::string& before, const std::string& after, const Overrides& files);

}  // namespace endstate::kubectl
