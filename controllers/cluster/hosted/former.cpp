#include "controllers/cluster/hosted/former.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "controllers/cluster/hosted/children/covers.hpp"
#include "controllers/cluster/hosted/children/safeguards.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;

namespace {

Object parsed(std::string_view text) { return Object::parse(text, nullptr, false); }

Object at(const Object& object, const char* path) {
  const auto where = Object::json_pointer(path);
  return object.is_object() && object.contains(where) ? object[where] : Object();
}
Object pods(const reconcile::Json& spec) { return at(parsed(spec.raw.view()), "/template"); }

bool must_be_apart(const Site& site, const reconcile::Workload* there) {
  if (site.placement.etcd_anti_affinity) return *site.placement.etcd_anti_affinity == api::AntiAffinity::required;
  if (site.members == 1) return site.prepared > 0;
  // If the cluster existed but its StatefulSet was deleted, the nodes of its volumes are unknown.
  if (!there) return !site.created;
  return !at(pods(there->spec), "/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution").empty();
}

// API servers that never became ready have nothing to keep, and a tunnel or endpoint.addresses needs the present template.
bool may_keep_api_server(const Site& site, const PartVersion& version, const reconcile::Workload& there) {
  return !version.tunnel_server && site.endpoint_addresses.empty() && (site.created || there.status.ready_replicas > 0);
}

}  // namespace

// Compares features of both templates, so that a manually edited new template isn't mistaken for a former one. A rollback by 0.2.0, which
// has set the annotation, may have left the constraints of the new one.
bool has_former_pods(const reconcile::Workload& there) {
  const auto now = pods(there.spec);
  return (at(now, "/spec/topologySpreadConstraints").empty() || there.metadata.annotations.has("endstate.dev/former-package")) &&
         at(now, "/spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution").size() == 2;
}

// The operator's kubeconfig of an exposed control plane follows the administrator's, whose group decides whether there is a binding.
void keep_masters(std::vector<WantedLeaf>& wanted, const std::map<std::string, LeafState, std::less<>>& leaves) {
  constexpr std::string_view masters = "system:masters";
  const auto admin = leaves.find("kubeconfig");
  if (admin == leaves.end() || !admin->second.certificate || admin->second.certificate->organization != masters) return;
  for (auto& leaf : wanted)
    if (leaf.spec.organization == admins_group) leaf.spec.organization = masters;
}

void keep_egress(const HostedFacts& facts, Site& site) {
  const auto* there = find_child(facts, reconcile::kind_of<reconcile::NetworkPolicy>, site.child(suffix(ControlPlanePart::api_server)));
  if (!there) return;
  const auto types = at(parsed(there->spec.raw.view()), "/policyTypes");
  site.former_egress = !types.empty() && std::find(types.begin(), types.end(), "Egress") == types.end();
}

bool has_former_admission(const reconcile::Workload& api_server) {
  const auto plugins = flag_of(api_server, admission_flag);
  return plugins && !lists(*plugins, node_restriction);
}

ChildObject workload_after(Site site, ControlPlanePart part, const PartVersion& version, const reconcile::Workload* there) {
  if (part == ControlPlanePart::etcd) site.members_apart = must_be_apart(site, there);
  if (!there) return workload(site, part, version);
  const bool is_api_server = part == ControlPlanePart::api_server;
  const bool same_package = there->metadata.annotations.get(api::annotation::package_version) == version.package;
  site.former_admission = is_api_server && same_package && has_former_admission(*there);
  constexpr std::string_view former_signing_duration = "168h";
  if (part == ControlPlanePart::controller_manager && same_package && site.signing_duration == usual_signing_duration() &&
      flag_of(*there, "--cluster-signing-duration") == former_signing_duration)
    site.signing_duration = former_signing_duration;

  auto present = workload(site, part, version);
  if (is_api_server && !may_keep_api_server(site, version, *there)) return present;
  site.former_pods = site.placement == api::Placement{} && has_former_pods(*there);
  // The hash tells a present template whose annotation was removed by hand.
  site.former_api_server = is_api_server && pod_annotation(there->spec, template_generation).empty() &&
                           there->metadata.annotations.get(spec_hash) != reconcile::hash_of(present.spec.raw);
  if (!site.former_pods && !site.former_api_server) return present;
  auto former = workload(site, part, version);
  return same_package || covers(pods(there->spec).dump(), pods(former.spec).dump()) ? std::move(former) : std::move(present);
}

}  // namespace endstate::cluster
