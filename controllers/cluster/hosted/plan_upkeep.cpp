#include "controllers/cluster/hosted/plan_upkeep.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "controllers/cluster/etcd/snapshots.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;

api::Toleration toleration_in(const nlohmann::json& one) {
  api::Toleration out;
  out.key = one.value("key", "");
  out.value = one.value("value", "");
  if (one.value("operator", "") == "Exists") out.op = api::TolerationOperator::exists;
  for (const auto effect : {api::TaintEffect::no_schedule, api::TaintEffect::prefer_no_schedule, api::TaintEffect::no_execute})
    if (one.value("effect", "") == reconcile::name_of(effect)) out.effect = effect;
  return out;
}

api::Placement placement_of(const reconcile::Workload& etcd) {
  using nlohmann::json;
  const auto spec = json::parse(etcd.spec.raw.view(), nullptr, false);
  const auto pod = spec.is_object() ? spec.value(json::json_pointer("/template/spec"), json::object()) : json::object();
  const auto selector = pod.value("nodeSelector", json::object());
  api::Placement out;
  for (const auto& [key, value] : selector.items()) out.node_selector.set(key, value.get<std::string>());
  for (const auto& one : pod.value("tolerations", json::array())) out.tolerations.push_back(toleration_in(one));
  for (const auto& one : pod.value("imagePullSecrets", json::array())) out.image_pull_secrets.push_back({one.value("name", "")});
  out.priority_class_name = pod.value("priorityClassName", "");
  return out;
}

// No snapshot is given up, and no more are kept than the volume has held.
Site site_as_it_runs(const HostedInput& in, Site site, const reconcile::Workload& etcd) {
  constexpr std::int64_t fewest_places = 2;
  if (!recorded_members(in.cluster.status.control_plane)) site.members = replicas_in(etcd);
  site.placement = placement_of(etcd);
  site.snapshots.keep = fewest_places;
  keep_snapshots(in, site);
  const auto& written = in.cluster.spec.control_plane.etcd;
  if (!written || !written->snapshots || !written->snapshots->interval)
    site.snapshots.interval = interval_so_far(in.cluster.status.control_plane, site, in.facts).value_or(site.snapshots.interval);
  fill_from(in.facts, site);
  return site;
}

// A CA isn't replaced, because that restarts the control plane.
void renew_leaves(const HostedInput& in, Site site, UpkeepPlan& out) {
  RotationInput keys;
  keys.cas = in.facts.cas;
  keys.leaves = in.facts.leaves;
  auto recorded = out.status;  // only a copy gets them: plan_hosted recalls a lost status because it has none (past/recall.hpp)
  recorded.certificates = certificate_status(site, in.facts, out.status);
  keys.recorded = recorded_keys(recorded);
  keys.now = in.now;
  for (const auto& [name, leaf] : keys.leaves) {
    if (!leaf.certificate) continue;
    const auto& c = *leaf.certificate;
    for (const auto ca : all_cas)
      if (std::ranges::count(keys.cas[static_cast<std::size_t>(ca)].trusted, c.issuer_key_id, &CertificateFacts::key_id) > 0)
        keys.wanted.push_back({{name, ca, c.common_name, c.organization, c.dns_names, c.addresses, c.server, c.client}, leaf.made_for});
    if (name == inner_kubeconfig) site.offered = {leaf.made_for.substr(leaf.made_for.rfind(' ') + 1)};
  }
  for (const auto& step : plan_rotation(keys).steps)
    if (const auto secret = in.facts.secrets.find(step.leaf); step.step == KeyStep::make_leaf && secret != in.facts.secrets.end())
      out.actions.push_back(key_action(site, step, keys.wanted, keys.leaves.at(step.leaf).certificate->key_type, secret->second.get()));
}

void take_snapshots(const HostedInput& in, const Site& site, UpkeepPlan& out) {
  HostedPlan hosted;
  auto& snapshots = (hosted.status.etcd = out.status.etcd.value_or(api::EtcdStatus()))->snapshots;
  snapshots = snapshots_now(site, in.facts, snapshots, out.queries);
  const ReleaseInput release{};
  const ReleaseDecision decision{};
  const ExposurePlan exposure{};
  HostedPass pass{.in = in, .site = site, .release = release, .decision = decision, .exposure = exposure, .out = hosted};
  plan_backups(pass);
  std::ranges::move(hosted.actions, std::back_inserter(out.actions));
  if (out.status.etcd || !snapshots.empty()) out.status.etcd = std::move(hosted.status.etcd);
  out.backed_up = std::move(hosted.backed_up);
  if (hosted.again) reconcile::look_again(out.again, *hosted.again);
}

}  // namespace

UpkeepPlan plan_upkeep(const HostedInput& in) {
  UpkeepPlan out{.status = in.cluster.status.control_plane};
  const auto guessed = site_of(in.cluster);
  const auto* etcd = find_workload(in.facts, guessed, ControlPlanePart::etcd);
  if (etcd == nullptr || etcd->metadata.deleting() || in.paused || in.facts.restore || !in.facts.taken_secrets.empty()) return out;
  const auto site = site_as_it_runs(in, guessed, *etcd);
  out.again = std::chrono::hours(1);  // no watch event reports that a renewal is due
  renew_leaves(in, site, out);
  for (auto& one : out.status.certificates)
    if (const auto leaf = in.facts.leaves.find(one.name.view()); leaf != in.facts.leaves.end() && leaf->second.certificate)
      one.not_after = leaf->second.certificate->not_after;
  const bool has_volume =
      find_child(in.facts, reconcile::kind_of<reconcile::PersistentVolumeClaim>, site.child("etcd-snapshots")) != nullptr;
  if (site.snapshots.enabled && has_volume && !in.facts.lost_snapshots) take_snapshots(in, site, out);
  return out;
}

}  // namespace endstate::cluster
