// Gets the archive of a chart from where Helm would get it. A folder gives the same bytes whenever it is packed.
#pragma once
#include "reconcile/base/result.hpp"
#include "src/kubectl/args/addon_args.hpp"

namespace endstate::kubectl {

struct ChartArchive {
  std::string bytes, name, version;
  bool asks_cluster = false;  // a template looks at the cluster's APIs or objects
};
reconcile::Result<ChartArchive> fetch_chart(const AddonSource& source);

}  // namespace endstate::kubectl
