// Compares an inventory with the Hosts that exist, and plans one write for each row that differs. It never removes anything. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"
#include "src/kubectl/args/hosts_args.hpp"
#include "src/kubectl/inventory/inventory.hpp"

namespace endstate::kubectl {

// Returns the Host of a row as JSON. An empty namespace is left out.
std::string host_manifest(const InventoryHost& host, const std::string& name_space, const std::string& bmc_secret,
                          const std::string& network = {});

struct ImportWrite {
  std::size_t row = 0;
  std::string name;
  bool creates = false;
  std::string body;         // a Host, or a merge patch; "": the Host is as the row says
  std::string changes;      // of a patch, for users: "rack r1 -> r2"
  std::string elsewhere{};  // "<namespace>/<name>" of the Host that the server is already; then the row is skipped
};
struct ImportPlan {
  std::vector<ImportWrite> writes;  // one for each row; not to be sent if there are problems
  std::vector<std::string> problems;
  std::size_t others = 0;  // Hosts that aren't in the file
};
// `existing` has the JSON of all Hosts of the namespace, with their managedFields. `foreign` has the Hosts of other namespaces.
ImportPlan plan_import(const std::vector<InventoryHost>& hosts, const std::vector<std::string>& existing, const ImportArgs& args,
                       const std::vector<reconcile::Ref<v1alpha1::Host>>& foreign = {});

}  // namespace endstate::kubectl
