#include "controllers/enrolment/loop/loop.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/cluster_info/cluster_info.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/network.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/enrolment/loop/request.hpp"
#include "controllers/enrolment/plan.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/tls/server_info.hpp"

namespace endstate::enrolment {
namespace {

namespace names = api::enrolment;
using reconcile::CertificateSigningRequest, reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::Secret, reconcile::View;

// Calls `uid` or `node` with the host or the Node that a request is about. That is the requester, or else the host whose name a stranger
// requests.
void subjects(const CertificateSigningRequest& r, const std::function<void(std::string_view)>& uid,
              const std::function<void(std::string_view)>& node) {
  if (const auto by = host_uid_of(r)) return uid(*by);
  if (const auto by = node_of(r)) return node(*by);
  if (!(r.spec.signer_name == names::client_signer)) return;
  const auto facts = read_request(r.spec.request);
  if (facts && facts->common_name.starts_with(names::user_prefix))
    uid(std::string_view(facts->common_name).substr(names::user_prefix.size()));
}

constexpr std::string_view node_mark = "node/";
// Value: the uid of a host, or "node/" and the name of a Node.
constexpr reconcile::Index requests_by_subject =
    reconcile::index<CertificateSigningRequest>("subject", [](const CertificateSigningRequest& r, auto& emit) {
      subjects(
          r, [&](std::string_view uid) { emit(uid); }, [&](std::string_view node) { emit(std::string(node_mark).append(node)); });
    });

// Value: "<namespace>/<name>" of the Host, from the annotation that objects in endstate-system have.
template <class T>
constexpr reconcile::Index by_host = reconcile::index<T>("host", [](const T& object, auto& emit) {
  if (const auto host = object.metadata.annotations.get(names::host); !host.empty()) emit(host);
});
// Value: the name of the Node, if the assignment is active.
constexpr reconcile::Index assignments_by_node =
    reconcile::index<api::HostAssignment>("node", [](const api::HostAssignment& a, auto& emit) {
      if (a.spec.state == api::AssignmentState::active) emit(a.spec.node_name.view());
    });
// Value: each of its addresses, in canonical form.
constexpr reconcile::Index nodes_by_address = reconcile::index<reconcile::Node>("address", [](const reconcile::Node& n, auto& emit) {
  for (const auto& a : n.status.addresses)
    if (const auto address = canonical_address(a.address)) emit(*address);
});

// ---- observe ----

void add_requests(const View& view, const std::string& connection, const std::string& subject, EnrolmentInput& in) {
  for (auto& r : view.by_index<CertificateSigningRequest>(connection, requests_by_subject, subject))
    in.requests.push_back({.connection = connection, .object = std::move(r), .facts = {}, .problem = {}});
}

// Keeps the pending requests, the oldest first, because the first of two requests with the same token gets the certificate. Also keeps the
// latest approved requests, which show that a token was used. Denied requests are dropped, so that a host can't crowd out its good requests
// with bad ones.
void keep(std::vector<EnrolmentRequest>& all) {
  const auto made = [](const EnrolmentRequest& r) { return r.object->metadata.creation_timestamp.value_or(WallTime{}); };
  std::stable_sort(all.begin(), all.end(), [&](const EnrolmentRequest& a, const EnrolmentRequest& b) { return made(a) < made(b); });
  std::vector<EnrolmentRequest> waiting, approved;
  for (auto& r : all) {
    if (is_pending(*r.object)) {
      if (waiting.size() < max_requests) waiting.push_back(std::move(r));
    } else if (is_approved(*r.object)) {
      approved.push_back(std::move(r));
    }
  }
  if (approved.size() > max_requests) approved.erase(approved.begin(), approved.end() - static_cast<std::ptrdiff_t>(max_requests));
  all = std::move(approved);
  std::move(waiting.begin(), waiting.end(), std::back_inserter(all));
}

// Reads the answer to the last query for the policy that keeps agents apart.
void read_isolation(const reconcile::Snapshot& s, EnrolmentInput& in) {
  const auto fact = s.memory.facts.find(isolation_query);
  if (fact == s.memory.facts.end()) return;
  if (const auto& body = fact->second.body; body) {
    in.isolation = Isolation::there;
  } else {
    in.isolation = body.error().code == reconcile::Code::not_found ? Isolation::missing : Isolation::unreadable;
    in.isolation_error = body.error().message;
  }
}

// Returns the hosts by which clients reach the API server: the one in the Cluster object, and those that endstate itself uses.
std::vector<std::string> hosts_of_api_server(const reconcile::Snapshot& s, const std::string& connection, const api::Cluster& cluster) {
  std::vector<std::string> out;
  if (const auto& endpoint = cluster.spec.control_plane.endpoint) out.push_back(endpoint->host.str());
  const auto reached = s.connection ? s.connection(connection).server : nullptr;
  if (!reached) return out;
  if (const auto server = reconcile::parse_server(reached->server)) out.push_back(server->host);
  out.push_back(reached->tls_server_name);
  return out;
}

// Finds out what else has the host's address: another Node, the API server, or a Service.
AddressOwner who_has(const reconcile::Snapshot& s, const std::string& connection, const api::Cluster& cluster, const api::Host& host,
                     std::string_view node_name, const std::vector<std::string>& api_server) {
  const auto address = canonical_address(host.spec.address);
  if (!address) return {};
  for (const auto& node : s.view.by_index<reconcile::Node>(connection, nodes_by_address, *address))
    if (!(node->metadata.name == node_name)) return {.owner = "the address of Node " + node->metadata.name.str()};
  if (auto owner = owner_of_address(*address, cluster, api_server); !owner.empty()) return {.owner = std::move(owner)};
  return owner_from_facts(s.memory, *address);
}

// Reads what decides about the certificates of the Host's Node: our own records, and other owners of its name and address.
void read_node(const reconcile::Snapshot& s, const api::Machine& machine, const api::Cluster& cluster, EnrolmentInput& in) {
  const auto& name = in.assignment->spec.node_name;
  in.seen = cluster_sight(s, in.connection).seen && s.view.synced<reconcile::Node>(in.connection);
  if (machine.status.host_ref) in.host_ref = machine.status.host_ref->uid;
  if (machine.status.node_ref) in.node_ref = machine.status.node_ref->uid;
  in.adopted = adopted_node(machine, in.host.get());
  in.node = s.view.get<reconcile::Node>(in.connection, {}, name);
  in.name_shared = s.view.by_index<api::HostAssignment>(in.connection, assignments_by_node, name).size() > 1;
  const auto api_server = hosts_of_api_server(s, in.connection, cluster);
  in.name_owner = owner_of_name(name, api_server);
  in.address = who_has(s, in.connection, cluster, *in.host, name, api_server);
}

void read_roles(const reconcile::Snapshot& s, EnrolmentInput& in) {
  const auto name = names::role(api::identity_of(in.host->metadata));
  in.sees_roles = s.view.synced<reconcile::ClusterRole>(in.connection) && s.view.synced<reconcile::ClusterRoleBinding>(in.connection);
  if (!in.sees_roles) return;
  in.cluster_role = s.view.get<reconcile::ClusterRole>(in.connection, {}, name);
  in.cluster_binding = s.view.get<reconcile::ClusterRoleBinding>(in.connection, {}, name);
}

std::set<std::string> secret_files_of(const api::HostAssignment& a) {
  return api::secret_files::keys_for(a.spec.packages, [](std::string_view text) {
    reconcile::Pool pool;
    return reconcile::decode<api::MachinePackageVersionSpec>(text, pool, reconcile::UnknownWords::kept);
  });
}

// A claim counts only if it names a Machine in the Host's own namespace, whatever else the claim or a business cluster says.
void read_claim(const reconcile::Snapshot& s, EnrolmentInput& in) {
  const auto* consumer = claim_of(*in.host);
  if (!consumer) return;
  in.unseen = true;
  const auto machine = s.view.get<api::Machine>("", consumer->name_space, consumer->name);
  if (!machine || !(api::identity_of(machine->metadata) == consumer->uid)) return;
  const auto cluster = s.view.get<api::Cluster>("", consumer->name_space, machine->spec.cluster_name);
  if (!cluster) return;
  in.connection = connection_of(*cluster);
  if (!s.view.synced<api::HostAssignment>(in.connection) || !s.view.synced<CertificateSigningRequest>(in.connection)) return;
  in.unseen = false;
  in.machine_uid = api::identity_of(machine->metadata);
  in.cluster = cluster->metadata.key().str();
  in.assignment = s.view.get<api::HostAssignment>(in.connection, {}, api::identity_of(in.host->metadata));
  if (in.assignment && !(in.assignment->spec.machine_uid == in.machine_uid)) in.assignment = nullptr;
  if (in.assignment) {
    read_node(s, *machine, *cluster, in);
    read_roles(s, in);
    read_isolation(s, in);
    in.secret_files = secret_files_of(*in.assignment);
  }
  if (in.connection.empty()) return;
  if (const auto info = s.connection ? cluster_info(*cluster, s.connection(in.connection)) : std::nullopt) in.reached = info->hash.str();
  if (verdict_of(*machine).causes.has(MachineCause::agent_silent))
    in.silent_since = reconcile::find_condition(machine->status.conditions, api::condition::agent_alive)->last_transition_time;
  const auto& plane = cluster->spec.control_plane;
  in.kubeconfig_namespace = cluster->metadata.name_space.str();
  in.kubeconfig_secret = plane.kubeconfig_secret ? plane.kubeconfig_secret->name.str() : cluster->metadata.name.str() + "-kubeconfig";
}

void read_facts(EnrolmentInput& in) {
  for (auto& r : in.requests) {
    auto facts = read_request(r.object->spec.request);
    if (facts)
      r.facts = std::move(*facts);
    else
      r.problem = facts.error().message;
  }
}

// ---- sources ----

// Whether a Host is a duplicate depends on its twins, so they are woken, too.
void enqueue_twins(const View& view, const api::Host* before, const api::Host* after, const Enqueue& enqueue) {
  const auto is_same = [](const api::Host& a, const api::Host& b) {
    return a.metadata.uid == b.metadata.uid && a.spec.address == b.spec.address && a.spec.network == b.spec.network &&
           a.status.phase == b.status.phase && is_established(a) == is_established(b);
  };
  if (before && after && is_same(*before, *after)) return;
  for (const auto* host : {before, after}) {
    if (!host) continue;
    const auto twins = hosts_of_server(view, *host);
    for (const auto& twin : twins)
      if (duplicate_mark(*twin) || (twins.size() > 1 && !is_established(*twin))) enqueue(twin->metadata.key());
  }
}

void itself(const View& view, std::string_view, const api::Host* before, const api::Host* after, const Enqueue& enqueue) {
  enqueue_twins(view, before, after, enqueue);
  for (const auto* host : {before, after})
    if (host && is_managed(*host)) return enqueue(host->metadata.key());
}

// `text` is the "<namespace>/<name>" in an annotation.
void enqueue_host(std::string_view text, const Enqueue& enqueue) {
  const auto slash = text.find('/');
  if (slash != std::string_view::npos) enqueue({text.substr(0, slash), text.substr(slash + 1)});
}
// For objects in endstate-system that belong to a Host. Those in the Host's own namespace don't count, because users can write them.
template <class T>
void of_host_changed(const View&, std::string_view, const T* before, const T* after, const Enqueue& enqueue) {
  const auto& meta = (after ? after : before)->metadata;
  if (meta.name_space == api::system_namespace) enqueue_host(meta.annotations.get(names::host), enqueue);
}

// For roles in a business cluster, whose names contain the uid of the host.
template <class T>
void cluster_role_changed(const View& view, std::string_view connection, const T* before, const T* after, const Enqueue& enqueue) {
  const auto name = (after ? after : before)->metadata.name.view();
  if (!name.starts_with(names::user_prefix)) return;
  for (const auto& host : hosts_named(view, connection, name.substr(names::user_prefix.size()))) enqueue(host->metadata.key());
}

void request_changed(const View& view, std::string_view connection, const CertificateSigningRequest* before,
                     const CertificateSigningRequest* after, const Enqueue& enqueue) {
  subjects(
      *(after ? after : before),
      [&](std::string_view uid) {
        for (const auto& host : hosts_named(view, connection, uid)) enqueue(host->metadata.key());
      },
      [&](std::string_view node) {
        for (const auto& host : view.by_index<api::Host>("", hosts_by_name, node))
          if (is_managed(*host) && may_speak_of(connection, host->metadata.name_space)) enqueue(host->metadata.key());
      });
}

// Wakes the Host only if something has changed that matters to its credentials: the assignment itself, its machine, its state, its Secrets,
// or that its agent has reported.
void assignment_changed(const View& view, std::string_view connection, const api::HostAssignment* before, const api::HostAssignment* after,
                        const Enqueue& enqueue) {
  if (before && after && before->spec.machine_uid == after->spec.machine_uid && before->spec.state == after->spec.state &&
      before->status.agent.has_value() == after->status.agent.has_value() &&
      (before->spec.revision == after->spec.revision || secret_files_of(*before) == secret_files_of(*after)))
    return;
  for (const auto& host : hosts_named(view, connection, (after ? after : before)->metadata.name))
    if (is_managed(*host)) enqueue(host->metadata.key());
}

// Wakes the Host if the Machine has got another Host or Node, or if its agent has become silent or has come back.
void machine_changed(const View& view, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  if (!after || !after->status.host_ref) return;
  const auto adopted = [](const api::Machine& m) { return m.metadata.annotations.get(api::annotation::adopt_node); };
  if (before && before->status.host_ref == after->status.host_ref && before->status.node_ref == after->status.node_ref &&
      adopted(*before) == adopted(*after) &&
      verdict_of(*before).causes.has(MachineCause::agent_silent) == verdict_of(*after).causes.has(MachineCause::agent_silent))
    return;
  const Key key{after->metadata.name_space, after->status.host_ref->name};
  if (const auto host = view.get<api::Host>("", key.name_space, key.name); host && is_managed(*host)) enqueue(key);
}
// Wakes the Host only if the Node was created or deleted.
void node_changed(const View& view, std::string_view connection, const reconcile::Node* before, const reconcile::Node* after,
                  const Enqueue& enqueue) {
  if (before && after) return;
  for (const auto& host : view.by_index<api::Host>("", hosts_by_name, (after ? after : before)->metadata.name))
    if (is_managed(*host) && may_speak_of(connection, host->metadata.name_space)) enqueue(host->metadata.key());
}

// Returns the objects in endstate-system that were created for a Host with this key, but not for the present one.
template <class T>
std::vector<reconcile::Ref<T>> left_of(const View& view, const Key& key, const api::Host* host) {
  std::vector<reconcile::Ref<T>> out;
  for (auto& object : view.by_index<T>("", by_host<T>, key.str())) {
    const bool own = host && object->metadata.name.view().ends_with(api::identity_of(host->metadata).view());
    if (!own && object->metadata.name_space == api::system_namespace) out.push_back(std::move(object));
  }
  return out;
}
std::function<reconcile::Plan()> observe_remains(const reconcile::Snapshot& s, const Key& key, const api::Host* host) {
  if (!s.view.synced<api::Host>("")) return nullptr;
  HostRemains remains{.secrets = left_of<Secret>(s.view, key, host),
                      .roles = left_of<reconcile::Role>(s.view, key, host),
                      .bindings = left_of<reconcile::RoleBinding>(s.view, key, host)};
  if (remains.empty()) return nullptr;
  return [remains = std::move(remains)] { return plan_remains(remains); };
}

}  // namespace

const reconcile::Kind& EnrolmentLoop::kind() const { return kind_of<api::Host>; }

std::function<reconcile::Plan()> EnrolmentLoop::observe(const reconcile::Snapshot& s, const Key& key) const {
  EnrolmentInput in;
  in.now = s.now;
  in.host = s.view.get<api::Host>("", key.name_space, key.name);
  if (!s.view.synced<Secret>("") || !s.view.synced<CertificateSigningRequest>("")) return nullptr;
  if (auto remains = observe_remains(s, key, in.host.get())) return remains;
  if (!in.host) return nullptr;
  if (!is_established(*in.host)) in.twin = prevailing_twin(*in.host, hosts_of_server(s.view, *in.host));
  const auto& uid = api::identity_of(in.host->metadata);
  in.token = s.view.get<Secret>("", api::system_namespace, names::token_secret(uid));
  in.hand_over = s.view.get<Secret>("", api::system_namespace, names::hand_over_secret(uid));
  in.sees_meta_roles = s.view.synced<reconcile::Role>("") && s.view.synced<reconcile::RoleBinding>("");
  in.role = s.view.get<reconcile::Role>("", api::system_namespace, names::role(uid));
  in.binding = s.view.get<reconcile::RoleBinding>("", api::system_namespace, names::role(uid));
  read_claim(s, in);
  std::set<std::string> connections{""};
  if (in.assignment) connections.insert(in.connection);
  for (const auto& connection : connections) {
    add_requests(s.view, connection, uid.str(), in);
    if (in.assignment && connection == in.connection)
      add_requests(s.view, connection, std::string(node_mark) + in.assignment->spec.node_name, in);
  }
  keep(in.requests);
  if (!is_managed(*in.host) && !in.twin && !in.token && !in.hand_over && in.requests.empty()) return nullptr;
  return [in = std::move(in)]() mutable {
    read_facts(in);
    return plan(in);
  };
}

std::vector<reconcile::Source> EnrolmentLoop::sources() const {
  using reconcile::ClusterRole, reconcile::ClusterRoleBinding, reconcile::Role, reconcile::RoleBinding, reconcile::source;
  const std::string system(api::system_namespace), labelled = "labelSelector=endstate.dev%2Fcomponent";
  return {source<api::Host>(itself),
          source<Secret>(of_host_changed<Secret>, {.name_space = options_.hosted ? "" : system, .selector = labelled}),
          source<Role>(of_host_changed<Role>, {.name_space = system, .selector = labelled}),
          source<RoleBinding>(of_host_changed<RoleBinding>, {.name_space = system, .selector = labelled}),
          source<ClusterRole>(cluster_role_changed<ClusterRole>, {.remote = true, .selector = labelled}),
          source<ClusterRoleBinding>(cluster_role_changed<ClusterRoleBinding>, {.remote = true, .selector = labelled}),
          source<CertificateSigningRequest>(request_changed, {.remote = true}),
          source<api::HostAssignment>(assignment_changed, {.remote = true}),
          source<reconcile::Node>(node_changed, {.remote = true}),
          source<api::Machine>(machine_changed),
          reconcile::watched<api::Cluster>()};
}

}  // namespace endstate::enrolment
