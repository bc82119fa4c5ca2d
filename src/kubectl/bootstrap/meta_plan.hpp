// What a meta cluster of bare servers consists of. Pure.
#pragma once
#include "controllers/topology/ranges.hpp"
#include "src/catalog/packages.hpp"
#include "src/kubectl/args/ground_args.hpp"
#include "src/kubectl/helm/release.hpp"
#include "src/kubectl/inventory/inventory.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {

inline constexpr const char* meta_set_name = "meta-control-plane";

struct MetaRequest {
  BootstrapArgs args;
  std::vector<InventoryHost> members{}, spares{}, others{};
  std::string address{};  // of all control planes
  ClusterRanges ranges{};
  std::vector<Json> own_config{};          // the documents of --kubeadm-config
  std::vector<std::string> value_files{};  // the contents of --values

  std::string endpoint() const { return address + ":6443"; }
};
// The error has a line for each thing that is wrong.
reconcile::Result<MetaRequest> read_meta_request(const BootstrapArgs& args, const std::vector<InventoryHost>& hosts,
                                                 std::string_view kubeadm_config);

// Returns the documents for kubeadm init on that host; the second is the ClusterConfiguration.
std::vector<Json> init_configuration(const MetaRequest& request, const InventoryHost& first);

// endstate's image, which is named by the checksum of its archive.
struct OwnImage {
  std::string tag;
  std::string name() const { return bootstrap_repository + (":" + tag); }
  std::string archive() const { return "/var/lib/endstate-images/" + tag + ".tar"; }
};
Json image_package(const OwnImage& image);

struct MetaSources {
  CatalogPackages catalog;
  CatalogRelease programs;  // with the layout kubeadm
  OwnImage image;
};
// In the order of installation. The first host gets them without the name of the keys' Secret.
std::vector<Json> member_packages(const MetaRequest& request, const MetaSources& sources, const std::string& keys_secret);
// Returns the spec of a HostAssignment for `endstate-agent --seed`. A version that has failed is tried again with another `attempt`.
Json seed_assignment(const std::vector<Json>& packages, const InventoryHost& first, const std::string& attempt);

// `earlier` are those of the release.
ChartValues chart_values(const MetaRequest& request, const OwnImage& image, const Json& earlier);
// The Hosts of the inventory. Members and spares are reserved for that set, and the others are in that namespace.
std::vector<Json> meta_hosts(const MetaRequest& request, const std::string& name_space, const std::string& reserved);
// What makes the meta cluster a Cluster of its own operator. The last one is the set of its members, with one replica.
std::vector<Json> member_objects(const MetaRequest& request, const MetaSources& sources, const Json& config, const std::string& keys);

}  // namespace endstate::kubectl
