// The arguments of the commands that set up a cluster: catalog, create cluster, upgrade cluster and verify.
#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "src/catalog/options.hpp"

namespace endstate::kubectl {

// What a command that creates objects does with them.
enum class Delivery : std::uint8_t { create, dry_run_client, dry_run_server, yaml };

enum class CatalogVerb : std::uint8_t { sources, lock, add, export_, list };
struct CatalogArgs {
  CatalogVerb verb{};
  CatalogOptions source;
  std::string folder;                    // export
  Delivery delivery = Delivery::create;  // add, export
  std::string output;                    // list: "", json
  std::string selector{};                // list
};

struct CreateClusterArgs {
  std::string name;
  CatalogOptions source;
  std::int64_t workers = 0;
  std::string expose;  // LoadBalancer, NodePort; "": node ports on the address of a meta cluster that `bootstrap` has made
  std::string endpoint, host_selector, pod_cidr, service_cidr, storage_class, kubeconfig_out;
  std::optional<std::int64_t> tunnel_port, control_plane_replicas, etcd_replicas;
  std::vector<std::string> addons, values;  // NAME=off; ADDON.VALUE=TEXT
  std::chrono::seconds timeout{1200};
  bool wait = true, verify = true;
  Delivery delivery = Delivery::create;
  bool encryption = true, audit = false;
  std::string oidc_issuer{}, oidc_client_id{}, oidc_ca{};  // oidc_ca: a file
  bool local_storage = false;
  std::string load_balancer{}, load_balancer_chart{};  // its addresses; where MetalLB's chart is
  std::int64_t expected_nodes = 0;
  bool reuse_data = false;

  std::int64_t nodes() const { return std::max(workers, expected_nodes); }
};

struct UpgradeArgs {
  std::string cluster;
  CatalogOptions source;
  Delivery delivery = Delivery::create;  // never yaml
  bool wait = true;
  std::chrono::seconds timeout{0};  // 0: no limit
  bool only_rehearses = false;
};

struct VerifyArgs {
  std::string cluster;
  std::string image;  // "": that of the cluster's package version
  std::chrono::seconds timeout{180};
  std::string output;  // "", json
  std::string from_kubeconfig{};
};

}  // namespace endstate::kubectl
