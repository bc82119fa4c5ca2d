// Waits until an upgrade has reached the control plane, the machines and the add-ons.
#pragma once
#include "src/kubectl/client/session.hpp"
#include "src/kubectl/text/progress.hpp"
#include "src/kubectl/upgrade/preview.hpp"

namespace endstate::kubectl {

// With a cause that may go away by itself, and with an operator that hasn't seen an edit.
inline constexpr std::chrono::seconds upgrade_patience{60};

Result<topology::TopologySnapshot> read_upgraded(const Session& s, const std::string& name);  // the Cluster and its sets
Result<void> read_versions(Client& client, topology::TopologySnapshot& in);
Progress progress_of_addons(const v1alpha1::Cluster& cluster, reconcile::WallTime now);    // pure
int follow_upgrade(const Session& s, const UpgradeArgs& args, const std::string& number);  // returns the exit code

}  // namespace endstate::kubectl
