#include "controllers/cluster/hosted/release/abort.hpp"

#include "controllers/cluster/hosted/release/release_state.hpp"
#include "controllers/cluster/hosted/release/settings_release.hpp"

namespace endstate::cluster {

std::string why_no_abort(const ReleaseInput& in, std::string_view version) {
  const ReleaseState state(in);
  const bool reverted = in.wanted == in.current;
  if (in.current.empty()) return "the control plane is being created, so there is no version to go back to";
  if (reverted && !state.under_way()) return "no upgrade or update is under way. To go back after an upgrade, edit spec.packageVersion";
  const auto wanted = package_in(in.wanted);
  if (version != wanted && !(reverted && version == package_in(state.last_step()))) return "spec.packageVersion is " + wanted;
  if (in.wanted != in.rejected && state.is_committed())
    return "the API server runs a newer minor version and can't go back. To stop the upgrade where it is, pause the Cluster";
  return {};
}

}  // namespace endstate::cluster
