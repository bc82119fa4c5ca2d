// What the makers of children (children.hpp) share. It brings nlohmann, so few files should include it.
#pragma once
#include <nlohmann/json.hpp>

#include "controllers/cluster/hosted/children/children.hpp"

namespace endstate::cluster {

// Specs are built as JSON, not as described types (child.hpp). The order of members is a part of a spec's text: keep it, or drift in
// running clusters is taken for an update. A real API server checks the names and types of fields (e2e/conformance/hosted_test.cpp).
using Object = nlohmann::ordered_json;

struct KeyFile {
  std::string secret, key, path;  // secret: without the cluster's name
};
inline constexpr std::string_view key_folder = "/etc/kubernetes/pki";
std::string key_path(std::string_view file);
// A certificate and its key as "<path>.crt", "<path>.key".
void add_pair(std::vector<KeyFile>& files, std::string_view secret, std::string_view path);

reconcile::ObjectMeta metadata(const Site& site, std::string_view name, std::string_view component, bool owned = true);
ChildObject child(const reconcile::Kind& kind, reconcile::ObjectMeta meta, const Object& spec);
Object object_of(const reconcile::Labels& labels);  // also of quantities
Object selector(const Site& site, std::string_view component);

// One read-only folder with files of several Secrets.
Object key_volume(const Site& site, const std::vector<KeyFile>& files);
Object host_aliases(const Site& site, std::int64_t members);  // the addresses of etcd's first members, by their names
Object pod_security();
Object container_security();

struct PodSketch {
  ControlPlanePart part{};
  std::vector<std::string> flags;
  std::vector<KeyFile> files;
  Object ports, startup, liveness, readiness, mounts = Object::array(), volumes = Object::array(), environment = Object::array();
  std::chrono::seconds grace{30};
  const char *cpu = "100m", *memory = "128Mi";  // requested if the package requests nothing
};
Object resources(const Site& site, const v1alpha1::ComponentResources& given, const PodSketch& sketch);
// The pod template: non-root, without privileges, with a read-only root file system, and with keys as files that only this pod gets.
Object pod_template(const Site& site, const PartVersion& version, const PodSketch& sketch);

// A NetworkPolicyPeer for a range (hosted_network.hpp).
Object ip_block(const std::string& range);

// Adds where the pods run, from the Cluster's placement. Fields that it doesn't set are written empty, so that earlier values are removed.
void place(const Site& site, Object& pod_spec);

Object http_probe(std::string_view path, int port, bool tls);
Object with(Object probe, int period, int failures, int timeout = 5);

}  // namespace endstate::cluster
