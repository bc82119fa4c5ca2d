#include "controllers/cluster/addons/kubernetes_service.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/cluster/addons/conditions.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/common/network.hpp"

namespace endstate::addons {
namespace {

// What the endpoint's name last resolved to, with commas. It is on both objects, so it outlasts the operator and an edit of the addresses.
constexpr std::string_view resolved_annotation = "endstate.dev/resolved";
constexpr std::size_t most_served_addresses = 16;  // as in the CRD

class KubernetesServicePlanner {
 public:
  explicit KubernetesServicePlanner(const KubernetesServiceSnapshot& s)
      : s_(s),
        endpoint_(*s.cluster->status.control_plane.endpoint),
        name_(name_to_resolve(*s.cluster)),
        six_(cluster::site_of(*s.cluster).service_range.find(':') != std::string::npos) {}

  reconcile::Plan run() {
    using namespace std::chrono_literals;
    if (name_.empty())
      take_given();
    else
      take_resolved();
    if (!addresses_.empty()) {
      write_slice();
      write_endpoints();
    }
    if (!name_.empty()) reconcile::look_again(out_.again, s_.name.asking ? 500ms : resolve_period);
    if (s_.server_reconciles) reconcile::look_again(out_.again, 1min);  // a release may switch it off
    report();
    return std::move(out_);
  }

 private:
  // ---- addresses ----

  // The API server refuses loopback and link-local addresses, and kube-proxy ignores those of another family than the Service's.
  void offer(std::string_view text) {
    const auto address = canonical_address(text);
    if (!address || !is_global_unicast(*address) || (address->find(':') != std::string::npos) != six_) {
      skipped_.append(skipped_.empty() ? "" : ", ").append(text);
      return;
    }
    addresses_.insert(*address);
    if (addresses_.size() > most_served_addresses) addresses_.erase(std::prev(addresses_.end()));
  }
  std::string family() const { return six_ ? "IPv6" : "IPv4"; }
  std::string unusable() const {
    return "pods can't use " + skipped_ + ": they need an " + family() + " address that is neither loopback nor link-local";
  }
  void take_given() {
    for (const auto& address : endpoint_.addresses) offer(address.view());
    if (endpoint_.addresses.empty()) offer(endpoint_.host.view());
    if (!skipped_.empty()) problem_ = unusable();
  }
  void take_resolved() {
    for (const auto& address : s_.name.addresses) offer(address);
    if (!s_.name.error.empty())
      problem_ = "the operator can't resolve " + name_ + ": " + s_.name.error;
    else if (addresses_.empty() && !skipped_.empty())
      problem_ = name_ + " has only addresses that don't fit; " + unusable();
    if (addresses_.empty() && s_.slice) take_recorded(s_.slice->metadata);
    if (addresses_.empty() && s_.endpoints) take_recorded(s_.endpoints->metadata);
    // The endpoint was an address before it became this name.
    if (addresses_.empty() && s_.slice)
      for (const auto& e : s_.slice->endpoints)
        for (const auto& address : e.addresses) offer(address.view());
  }
  void take_recorded(const reconcile::ObjectMeta& meta) {
    for (auto rest = meta.annotations.get(resolved_annotation); !rest.empty();) {
      const auto end = std::min(rest.find(','), rest.size());
      offer(rest.substr(0, end));
      rest.remove_prefix(std::min(end + 1, rest.size()));
    }
  }
  std::string joined(std::string_view between) const {
    std::string out;
    for (const auto& address : addresses_) out.append(out.empty() ? "" : between).append(address);
    return out;
  }

  // ---- objects ----

  reconcile::ObjectMeta meta(std::string_view label, std::string_view value) const {
    reconcile::ObjectMeta out{.name = "kubernetes", .name_space = "default", .labels = {{label, value}}};
    if (!name_.empty()) out.annotations.set(resolved_annotation, joined(","));
    return out;
  }
  static bool has_meta(const reconcile::ObjectMeta& there, const reconcile::ObjectMeta& wanted) {
    return there.labels.contains(wanted.labels) && there.annotations.contains(wanted.annotations);
  }
  std::vector<ServedPort> ports() const { return {{.name = "https", .protocol = "TCP", .port = api::port(endpoint_)}}; }

  void write_slice() {
    KubernetesSlice wanted{.metadata = meta("kubernetes.io/service-name", "kubernetes"), .address_type = family(), .ports = ports()};
    for (const auto& address : addresses_) wanted.endpoints.push_back({.addresses = {reconcile::Text(address)}, .conditions = {true}});
    const auto* there = s_.slice.get();
    if (there && s_.server_reconciles && !there->endpoints.empty()) return;
    if (there && there->address_type != wanted.address_type)
      return add(reconcile::write::remove(reconcile::kind_of<KubernetesSlice>, there->metadata, "its addressType can't be changed"));
    if (!there || !has_meta(there->metadata, wanted.metadata) || there->endpoints != wanted.endpoints || there->ports != wanted.ports)
      apply(wanted);
  }
  void write_endpoints() {
    // Without this label, kube-controller-manager would make a second EndpointSlice of it.
    KubernetesEndpoints wanted{.metadata = meta("endpointslice.kubernetes.io/skip-mirror", "true")};
    auto& subset = wanted.subsets.emplace_back(ServedSubset{.ports = ports()});
    for (const auto& address : addresses_) subset.addresses.push_back({address});
    const auto* there = s_.endpoints.get();
    if (there && s_.server_reconciles && !there->subsets.empty()) return;
    if (!there || !has_meta(there->metadata, wanted.metadata) || there->subsets != wanted.subsets) apply(wanted);
  }
  template <class T>
  void apply(const T& wanted) {
    add({.operation = reconcile::write::Apply{wanted},
         .kind = &reconcile::kind_of<T>,
         .name_space = wanted.metadata.name_space,
         .name = wanted.metadata.name,
         .why = "pods reach their API server by it"});
  }
  void add(reconcile::Action action) {
    action.cluster = connection_of(*s_.cluster);
    action.mark = std::string(addon_mark) + "kubernetes";
    out_.actions.push_back(std::move(action));
  }

  // ---- the condition ----

  void report() {
    const auto refused = std::find_if(s_.failures.begin(), s_.failures.end(), [](const reconcile::Outcome& f) {
      return f.verb == reconcile::Verb::apply && f.resource && f.resource->cache == "kubernetes" &&
             f.error.code != reconcile::Code::conflict;
    });
    const std::string remedy = "Correct that, or list the load balancer's addresses in spec.controlPlane.endpoint.addresses";
    if (!out_.actions.empty()) {  // the next pass knows how it went
      if (refused != s_.failures.end()) set(false, api::reason::endpoints_refused, refused->what + ": " + refused->error.message);
    } else if (addresses_.empty()) {
      if (!problem_.empty()) set(false, api::reason::endpoint_not_resolved, problem_ + ". " + remedy);
    } else if (!problem_.empty()) {
      set(true, api::reason::endpoint_not_resolved, problem_ + ". Pods use " + joined(", ") + ". " + remedy);
    } else if (name_.empty() || !s_.name.addresses.empty()) {
      set(true, api::reason::ready,
          s_.server_reconciles ? "kube-apiserver sets the addresses until the cluster's next upgrade" : "pods use " + joined(", "));
    }
  }
  void set(bool ready, std::string_view why, const std::string& message) {
    const auto c = cluster_condition(*s_.cluster, api::condition::kubernetes_service_ready,
                                     ready ? api::ConditionStatus::true_ : api::ConditionStatus::false_, why, message, s_.now);
    const auto* old = reconcile::find_condition(s_.cluster->status.conditions, c.type.view());
    if (s_.cluster->metadata.deleting() || (old && *old == c)) return;
    out_.status = reconcile::new_status(reconcile::kind_of<api::Cluster>, s_.cluster->metadata, ClusterAddonsStatus{{}, {c}}, true);
  }

  const KubernetesServiceSnapshot& s_;
  const api::Endpoint& endpoint_;
  std::string name_;
  bool six_;  // the Service's family
  std::set<std::string> addresses_;
  std::string skipped_, problem_;
  reconcile::Plan out_;
};

}  // namespace

std::string name_to_resolve(const api::Cluster& cluster) {
  const auto& endpoint = *cluster.status.control_plane.endpoint;
  return endpoint.addresses.empty() && !canonical_address(endpoint.host.view()) ? endpoint.host.str() : std::string();
}

reconcile::Plan plan_kubernetes_service(const KubernetesServiceSnapshot& snapshot) { return KubernetesServicePlanner(snapshot).run(); }

}  // namespace endstate::addons
