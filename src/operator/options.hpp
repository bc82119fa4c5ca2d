// The operator's command line. Wrong input results in a one-line message and exit code 2.
#pragma once
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "controllers/backup/options.hpp"
#include "controllers/cluster/hosted/children/hosted_network.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/transport/curl_options.hpp"

namespace endstate {

struct OperatorOptions {
  std::string kubeconfig{};                            // "": the pod's ServiceAccount
  std::string context{};                               // context of the kubeconfig; "": its current-context
  std::string name_space{v1alpha1::system_namespace};  // of the Lease
  std::string lease_name{v1alpha1::operator_lease};
  std::string identity{};  // --identity, else $POD_NAME, else the host's name
  std::string http_address = "127.0.0.1:8080";
  std::string address{};  // http_address as others can reach it: with the pod's address ($POD_IP) if it means all addresses
  reconcile::Level log_level = reconcile::Level::info;
  bool hosted_control_planes = false;  // Clusters of type Hosted; needs the rights of manifests/rbac/operator-hosted.yaml
  cluster::HostedNetwork network{};    // of Hosted control planes
  // --bmc-ranges: the networks in which baseboard management controllers are, as CIDRs. Empty: no BMC is ever called.
  std::vector<std::string> bmc_ranges{};
  backup::JobOptions jobs{};
  bool restoring = false;    // `restore --from` is still creating Machines and Hosts, so only control planes are looked after
  int workers = 1;           // number of threads that run plans
  std::string change_log{};  // a file; "": the standard output
  std::size_t memory = 0;    // in bytes: what this process may use
  reconcile::CacheLimits cache_limits{};
};

// Returns the limits for a process with this much memory. `total_mib` and `cluster_mib` replace them unless they are 0.
reconcile::CacheLimits cache_limits_for(std::size_t memory, std::size_t total_mib, std::size_t cluster_mib);

// Returns the options, or an exit code if the program must end now (0 for --help and --version, 2 after an error message).
std::variant<OperatorOptions, int> parse_options(int argc, const char* const* argv);

// Returns whether --bmc-ranges allows an address (controllers/bmc/ranges.hpp), for CurlEnvOptions::may_connect. Null if there are no
// ranges. `api_server` is the URL of the meta cluster's API server.
reconcile::CurlEnvOptions::MayConnect is_in_ranges(std::vector<std::string> ranges, std::string_view api_server);

}  // namespace endstate
