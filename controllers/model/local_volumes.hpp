// Which nodes have the data of claimed PersistentVolumes on their own disks, whichever provisioner has made them. Pure.
//
// A volume is local to a node that its node affinity selects if it is of the type local or hostPath, or if that affinity names single
// nodes, as those of TopoLVM, OpenEBS and LINSTOR do. A volume that is bound to a zone or a rack isn't.
#pragma once
#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate {

inline constexpr std::string_view local_volumes_query = "local-volumes";  // Query::id

// With the metadata of a Node, the answer has only the volumes of that node.
reconcile::Query ask_for_local_volumes(std::string connection, std::chrono::milliseconds max_age,
                                       const reconcile::ObjectMeta* node = nullptr);

// Returns the metadata that a kubelet gives its Node, for one that is gone.
reconcile::ObjectMeta node_named(const reconcile::Text& name);

struct PlacedVolume;

class LocalVolumeIndex {
 public:
  explicit LocalVolumeIndex(const reconcile::Fact& answer);  // which must live longer

  // Returns "<namespace>/<name>" of one claim whose volume is local to the Node, or "".
  std::string claim_on(const reconcile::ObjectMeta& node) const;

 private:
  // By a label that the node must have, so that 10,000 nodes aren't each compared with 10,000 volumes.
  std::multimap<std::pair<std::string_view, std::string_view>, const PlacedVolume*> by_label_;
  std::vector<const PlacedVolume*> others_;
};

}  // namespace endstate
