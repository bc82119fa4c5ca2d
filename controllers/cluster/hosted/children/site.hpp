// Site: the input for a Hosted cluster's children: its names, sizes and addresses. Pure data, filled from the Cluster and from what the
// meta cluster reports (the addresses of its Services).
#pragma once
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/cluster/hosted/children/hosted_network.hpp"
#include "controllers/common/network.hpp"
#include "controllers/pki/rotation.hpp"

namespace endstate::cluster {

enum class ControlPlanePart : std::uint8_t { etcd, api_server, controller_manager, scheduler };
inline constexpr ControlPlanePart all_parts[] = {ControlPlanePart::etcd, ControlPlanePart::api_server, ControlPlanePart::controller_manager,
                                                 ControlPlanePart::scheduler};
// The suffix of the children's names: "<cluster>-apiserver".
constexpr std::string_view suffix(ControlPlanePart part) {
  constexpr std::string_view names[] = {"etcd", "apiserver", "controller-manager", "scheduler"};
  return names[static_cast<std::size_t>(part)];
}
// The name in a ClusterPackageVersion and in status.
constexpr std::string_view component_name(ControlPlanePart part) {
  constexpr std::string_view names[] = {"etcd", "kubeAPIServer", "kubeControllerManager", "kubeScheduler"};
  return names[static_cast<std::size_t>(part)];
}
const v1alpha1::Component& component(const v1alpha1::Components& all, ControlPlanePart part);

// A StatefulSet's pods carry "<its name>-<hash>" in a label of 63 characters, a Deployment is "<cluster>-controller-manager".
inline constexpr std::size_t max_hosted_name = 40;

// Secrets, without the cluster's name: the operator's kubeconfig for an exposed control plane, and the certificate of the tunnel's server.
inline constexpr std::string_view inner_kubeconfig = "kubeconfig-inner", tunnel_leaf = "tunnel";
// The group of the administrator's kubeconfig, and the name of its ClusterRoleBinding (controllers/cluster/admins.hpp).
inline constexpr std::string_view admins_group = "endstate:cluster-admins";

std::string usual_signing_duration();  // as the flag's value

struct SnapshotSite {
  bool enabled = true;
  std::chrono::seconds interval{3600};
  std::int64_t keep = 5;
  std::string storage_class, size = "10Gi";
};

struct Site {
  std::string name, name_space, uid;
  std::int64_t replicas = 3, members = 3;
  // While etcd grows (controllers/cluster/etcd/growth.hpp): how many members are prepared beyond `members`, and how many of the last
  // members have no vote yet.
  std::int64_t prepared = 0, joining = 0;
  std::string storage_class, storage_size = "10Gi";
  // The database from which the quota, the volumes and the memory limits follow (sizes.hpp), in bytes. 0: it was created without.
  std::int64_t sized_for = 0;
  bool keep_data = true;  // when the Cluster is deleted
  SnapshotSite snapshots;
  std::chrono::seconds soak{30}, progress_deadline{300};
  std::string pod_range, service_range = "10.96.0.0/16", service_domain = "cluster.local";  // of the business cluster
  std::string more_ranges;  // a field of clusterNetwork with two ranges: refused until dual stack is supported
  std::string endpoint;     // host that clients use; empty: service_address
  int port = 6443;
  std::vector<std::string> endpoint_addresses{};  // to which pods are led; empty: those of the endpoint
  std::optional<v1alpha1::Exposure> exposure{};
  bool awaits_balancer = false;  // the endpoint will be the address of a load balancer, which has none yet
  // The tunnel (reach/tunnel.hpp).
  int tunnel_port = 0;              // that the API servers are to serve; 0: none
  std::vector<int> tunnel_ports{};  // that the Services must have: the wanted one first, then the one that agents use now
  bool tunnel_only = false;         // every API server reaches the kubelets through it
  v1alpha1::Placement placement;
  HostedNetwork network;
  bool created = false;  // it has been Ready once
  // What a running Cluster keeps from earlier versions of endstate (former.hpp).
  bool members_apart = true;          // members of etcd never share a node
  bool former_pods = false;           // their template is the one from before there were placements
  bool former_admission = false;      // the package's admission plugins replace ours
  bool former_api_server = false;     // its API servers have the template with which they write the endpoints of their Service themselves
  bool former_egress = false;         // its API servers may call anything
  bool several_signing_keys = false;  // their Secret lists the trusted keys (ca.crt) beside the one that signs
  // The API server accepts a kubelet's serving certificate only from the cluster's CA. A Cluster that was created without this rule stays
  // without it, since its kubelets may serve with certificates of their own.
  bool verify_kubelets = true;
  // Of the controller manager. It is empty for a Cluster that was created without one, which signs for a year.
  std::string signing_duration = usual_signing_duration();
  // The API server's files (server_files.hpp); empty: it has none.
  std::string settings{}, encryption_file{};
  std::vector<int> former_ports{};  // its earlier ports, on which it is still reached (former_endpoint.hpp)
  std::vector<int> former_tunnel_ports{};
  // Where its API servers listen, and the address that they advertise (empty or a name: none).
  struct Served {
    std::string address;
    int port = 0;
  };
  std::optional<Served> former_served{};  // the earlier one, until the new endpoint was reached (former_endpoint.hpp)
  // Set while a Service exposes it: the operator connects to service_address, and hosts get this endpoint (reach/endpoint.hpp).
  std::optional<Served> offered{};
  // Addresses of Services in the meta cluster; empty until they have one.
  std::string service_address;
  std::vector<std::string> member_addresses;
  std::string etcd_token{};  // with which the running etcd was created; empty: the Cluster's uid

  std::int64_t named_members() const { return members + prepared; }  // they have a Service, and are in etcd's certificates
  std::int64_t voters() const { return members - joining; }
  std::string child(std::string_view what) const { return name + "-" + std::string(what); }
  std::string member(std::int64_t i) const { return child("etcd") + "-" + std::to_string(i); }
  // The stable name of a member. Pods know its address from hostAliases, so that nothing depends on the meta cluster's DNS.
  std::string member_host(std::int64_t i) const { return member(i) + "." + child("etcd") + "." + name_space + ".svc"; }
  std::string client_url(std::int64_t i) const { return "https://" + member_host(i) + ":2379"; }
  std::string peer_url(std::int64_t i) const { return "https://" + member_host(i) + ":2380"; }
  const std::string& client_endpoint() const { return endpoint.empty() ? service_address : endpoint; }
  Served served() const { return former_served.value_or(Served{client_endpoint(), port}); }
  std::string server_url(std::string_view host) const { return https_url(host, port); }
  bool has_addresses() const;
};

Site site_of(const v1alpha1::Cluster& cluster);
// The number of etcd members, if the status has it.
std::optional<std::int64_t> recorded_members(const v1alpha1::ControlPlaneStatus& status);

// Why this spec can't be carried out, for people; empty: it can. The schema has checked what it can.
std::string refusal(const Site& site);

// The other Cluster that has this one's endpoint (`spec.controlPlane.endpoint`, host and port), for people; of another namespace without
// its name; empty: none. Two API servers can't share an address. Only a Hosted Cluster that endstate runs can have one: not an External
// Cluster, whose endpoint is only information, not one that is being deleted, and not a paused one whose creation never began. Of two
// Clusters the one whose creation has begun has it, else the older one.
std::string endpoint_holder(const v1alpha1::Cluster& cluster, const std::vector<std::shared_ptr<const v1alpha1::Cluster>>& all);

// Every certificate that the control plane needs. The site must have its addresses. `trusted`: fingerprints of the cluster CA's bundle,
// which a kubeconfig contains.
std::vector<WantedLeaf> wanted_leaves(const Site& site, std::string_view trusted);

}  // namespace endstate::cluster
