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
  if (site.members == 1) return false;
  // If the cluster existed but its StatefulSet was deleted, the nodes of its volumes are unknown.
  if (!there) return !site.created;
  return !at(pods(there->spec), "/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution").empty();
}

ChildObject note(ChildObject child, std::string_view package, std::string_view key = former_package) {
  child.metadata.annotations.set(key, package);
  return child;
}

}  // namespace

// Compares features of both templates, so that a manually edited new template isn't mistaken for a former one.
bool has_former_pods(const reconcile::Workload& there) {
  const auto now = pods(there.spec);
  return at(now, "/spec/topologySpreadConstraints").empty() &&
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

namespace {

ChildObject with_former_pods(const Site& site, ControlPlanePart part, const PartVersion& version, const reconcile::Workload* there) {
  if (!there || !(site.placement == api::Placement{})) return workload(site, part, version);
  auto former_site = site;
  former_site.former_pods = true;
  const auto package = there->metadata.annotations.get(api::annotation::package_version);
  if (has_former_pods(*there)) {
    auto former = workload(former_site, part, version);
    const bool replaced = package != version.package && !covers(pods(there->spec).dump(), pods(former.spec).dump());
    return replaced ? note(workload(site, part, version), package) : former;
  }
  const auto noted = there->metadata.annotations.get(former_package);
  if (noted.empty()) return workload(site, part, version);
  return note(workload(noted == version.package ? former_site : site, part, version), noted);
}

ChildObject api_server_after(const Site& site, const PartVersion& version, const reconcile::Workload& there) {
  constexpr auto part = ControlPlanePart::api_server;
  if (version.tunnel_server || !site.endpoint_addresses.empty() || (!site.created && there.status.ready_replicas == 0))
    return workload(site, part, version);
  auto former_site = site;
  former_site.former_api_server = true;
  auto present = with_former_pods(site, part, version, &there), former = with_former_pods(former_site, part, version, &there);
  // The hash tells a present template whose annotation was removed by hand.
  if (pod_annotation(there.spec, template_generation).empty() &&
      there.metadata.annotations.get(spec_hash) != reconcile::hash_of(present.spec.raw)) {
    const auto package = there.metadata.annotations.get(api::annotation::package_version);
    const bool replaced = package != version.package && !covers(pods(there.spec).dump(), pods(former.spec).dump());
    return replaced ? note(std::move(present), package, former_api_server_package) : former;
  }
  const auto noted = there.metadata.annotations.get(former_api_server_package);
  if (noted.empty()) return present;
  return note(noted == version.package ? std::move(former) : std::move(present), noted, former_api_server_package);
}

}  // namespace

bool has_former_admission(const reconcile::Workload& api_server) {
  const auto plugins = flag_of(api_server, admission_flag);
  return plugins && !lists(*plugins, node_restriction);
}

ChildObject workload_after(Site site, ControlPlanePart part, const PartVersion& version, const reconcile::Workload* there) {
  site.former_admission = part == ControlPlanePart::api_server && there && has_former_admission(*there) &&
                          there->metadata.annotations.get(api::annotation::package_version) == version.package;
  constexpr std::string_view former_signing_duration = "168h";
  if (part == ControlPlanePart::controller_manager && there && site.signing_duration == usual_signing_duration() &&
      flag_of(*there, "--cluster-signing-duration") == former_signing_duration &&
      there->metadata.annotations.get(api::annotation::package_version) == version.package)
    site.signing_duration = former_signing_duration;
  if (part == ControlPlanePart::etcd) site.members_apart = must_be_apart(site, there);
  if (part == ControlPlanePart::api_server && there) return api_server_after(site, version, *there);
  return with_former_pods(site, part, version, there);
}

}  // namespace endstate::cluster
