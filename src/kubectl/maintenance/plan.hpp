// Decides what `maintenance start` and `end` write. A Host has one maintenance for each reason, and each belongs to whoever began it. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"
#include "src/kubectl/args/args.hpp"

namespace endstate::kubectl {

struct MaintenanceRequest {
  MaintenanceArgs args;
  std::string user{};          // who runs the command; empty if that isn't known
  reconcile::WallTime time{};  // zero in a dry run, whose result may become a manifest: then neither it nor the user is written
};

// Returns the Hosts that the command is about. Fails if it is refused for one of them, so that nothing is written.
reconcile::Result<std::vector<reconcile::Ref<v1alpha1::Host>>> hosts_to_maintain(const std::vector<reconcile::Ref<v1alpha1::Host>>& listed,
                                                                                 const MaintenanceRequest& request);

struct MaintenanceWrite {
  std::string patch;  // a merge patch with the Host's resourceVersion; empty: there is nothing to write
  std::string said;   // a line for the user
};
reconcile::Result<MaintenanceWrite> plan_maintenance(const v1alpha1::Host& host, const MaintenanceRequest& request);

// Returns why the drain that the command asks for can't happen on this Host, or "".
std::string why_not_drainable(const v1alpha1::Host& host, const MaintenanceArgs& args);

}  // namespace endstate::kubectl
