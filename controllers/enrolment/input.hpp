// The input of the plan for a Host's credentials. Plain data.
#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/enrolment/rules.hpp"
#include "controllers/enrolment/serving.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/certificates.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/rbac.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::enrolment {

namespace api = v1alpha1;
using reconcile::Ref, reconcile::Text, reconcile::WallTime;

inline constexpr std::size_t max_requests = 32;  // pending requests of one host, and as many approved ones

struct EnrolmentRequest {
  std::string connection;
  Ref<reconcile::CertificateSigningRequest> object;
  std::optional<RequestFacts> facts;  // nullopt if the request can't be read
  std::string problem;                // then: why
};

// Whether the business cluster has the policy that keeps agents apart (isolation_query).
enum class Isolation : std::uint8_t { unknown, there, missing, unreadable };

struct EnrolmentInput {
  reconcile::Now now;
  Ref<api::Host> host;
  Ref<api::Host> twin;                      // another Host of the same server, which prevails; usually null
  Ref<reconcile::Secret> token, hand_over;  // the two Secrets in endstate-system, or null
  std::vector<EnrolmentRequest> requests;   // the approved ones, then the pending ones by their creation
  bool sees_meta_roles = false;
  Ref<reconcile::Role> role;  // lets the host read its hand-over in endstate-system
  Ref<reconcile::RoleBinding> binding;

  // ---- the Machine that uses the Host, and its cluster: all empty while the Host is free, or while that cluster can't be seen ----
  Text machine_uid;
  std::string cluster, connection;  // "<namespace>/<name>" of the Cluster, and its connection
  Ref<api::HostAssignment> assignment;
  bool unseen = false;            // the Host is claimed, but its cluster can't be seen now, so the hand-over stays
  std::string kubeconfig_secret;  // in the Cluster's namespace; empty for the meta cluster itself
  std::string kubeconfig_namespace;
  std::string reached;                   // the hash of the endpoint by which hosts reach that cluster now; empty if that isn't known
  std::optional<WallTime> silent_since;  // since when the agent is silent, as the Machine's status says

  // ---- in that cluster ----
  bool sees_roles = false;  // if false, the two roles are null
  Ref<reconcile::ClusterRole> cluster_role;
  Ref<reconcile::ClusterRoleBinding> cluster_binding;
  std::set<std::string> secret_files;  // the keys that its packages refer to (apis/v1alpha1/secret_files.hpp)
  Isolation isolation{};
  std::string isolation_error;

  // ---- for the certificates of the Host's Node ----
  Text host_ref, node_ref;    // the uids in the Machine's status, or empty
  Text adopted;               // the uid of the Node that a user lets the Machine take over, or empty
  Ref<reconcile::Node> node;  // the Node that has the name in the assignment
  bool name_shared = false;   // another active assignment has that name, too
  bool seen = false;          // the cluster is in sight
  std::string name_owner;     // what else has that name (owner_of_name); empty: nothing
  AddressOwner address;       // what else has the Host's spec.address
};

inline constexpr std::string_view isolation_query = "isolation";  // Query::id

}  // namespace endstate::enrolment
