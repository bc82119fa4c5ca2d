// Reads a Cluster's own settings for their release (release/settings_release.hpp), and keeps the Secrets with the API server's files
// (children/server_files.hpp). Settings that can't be read or used change nothing. Pure; a part of plan_hosted.
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/hosted/former.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/reach/tunnel.hpp"
#include "controllers/cluster/hosted/server/sources.hpp"
#include "controllers/common/marks.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

void create_files(HostedPass& pass, const std::string& name, ServerSettingsRequest files) {
  std::vector<reconcile::Key> secrets;
  const auto& audit = pass.in.cluster.spec.control_plane.audit;
  if (audit && audit->webhook_secret_ref) secrets.push_back({pass.site.name_space, audit->webhook_secret_ref->name});
  files.metadata = secret_metadata(pass.site, name, true);
  auto action =
      secret_action(pass.site, name, nullptr, {.what = std::move(files), .secrets = std::move(secrets)}, "these settings are new");
  action.stage = last_stage;
  pass.out.actions.push_back(std::move(action));
}

void remove_unused_files(HostedPass& pass, const OwnSettings& wanted) {
  if (pass.out.status.settings.value_or(v1alpha1::ServerSettingsStatus{}).current != wanted.id() || pass.site.settings != wanted.files ||
      !pass.rolled_out(ControlPlanePart::api_server, Readiness::available))
    return;
  for (const auto& [name, secret] : pass.in.facts.secrets) {
    if (!name.starts_with(settings_prefix) || name == std::string(settings_prefix) + wanted.files || secret->metadata.deleting()) continue;
    auto action = reconcile::write::remove(reconcile::kind_of<reconcile::Secret>, secret->metadata, "no API server has these settings");
    action.stage = last_stage;
    action.mark = unused_settings_mark;
    pass.out.actions.push_back(std::move(action));
  }
}

}  // namespace

std::optional<OwnSettings> read_own_settings(HostedPass& pass) {
  auto read = wanted_settings(pass.in.cluster, pass.in.facts.settings, &pass.site);
  if (!read.queries.empty()) pass.look_again_after(read.files || read.problem ? settings_poll : std::chrono::seconds(1));
  for (auto& query : read.queries) pass.out.queries.push_back(std::move(query));
  OwnSettings out{.components = pass.in.cluster.spec.control_plane.components.value_or(v1alpha1::ClusterComponents{})};
  if (auto fault = fault_in(out.components); !fault.empty())
    read.problem = HostedProblem{v1alpha1::reason::settings_invalid, "Cluster", pass.site.name, std::move(fault)};
  pass.settings_problem = read.problem;
  pass.awaits_settings = read.problem || !read.files;
  if (pass.awaits_settings) return std::nullopt;
  out.files = settings_id(*read.files);
  const auto name = std::string(settings_prefix) + out.files;
  pass.awaits_settings = !out.files.empty() && !pass.in.facts.secrets.contains(name);
  if (pass.in.paused) return out;
  if (pass.awaits_settings) create_files(pass, name, std::move(*read.files));
  remove_unused_files(pass, out);
  return out;
}

OwnSettings running_settings(const HostedInput& in, const Site& site) {
  auto spec = in.cluster.spec.control_plane.components.value_or(v1alpha1::ClusterComponents{});
  if (!fault_in(spec).empty()) spec = {};
  OwnSettings out;
  for (const auto part : all_parts) {
    const auto* there = find_workload(in.facts, site, part);
    settings_in(out.components, part) = there != nullptr ? noted_settings(there->metadata) : own_part(spec, part);
    if (there != nullptr && part == ControlPlanePart::api_server) out.files = mounted_files(site, there->spec).settings;
  }
  return out;
}

ChildObject released_workload(const HostedPass& pass, ControlPlanePart part, const v1alpha1::ClusterPackageVersion& package) {
  const auto own = own_part(pass.settings->target(part).components, part);
  const auto* there = pass.found(part);
  const auto& target = pass.decision.targets[static_cast<std::size_t>(part)];
  auto version = part_version(pass.in.facts, pass.site, part, target, with_released_args(pass, package.spec.components));
  version.own_resources = own.resources;
  auto out = workload_after(pass.site, part, version, there);
  if (own != v1alpha1::ComponentSettings{} || (there != nullptr && there->metadata.annotations.has(own_settings_note)))
    out.metadata.annotations.set(own_settings_note, reconcile::encode(own));
  return out;
}

bool has_released_settings(const HostedPass& pass, ControlPlanePart part) {
  return running_settings(pass.in, pass.site).agrees_in(part, pass.settings->target(part));
}

v1alpha1::Components with_released_args(const HostedPass& pass, v1alpha1::Components package) {
  const std::array all{&package.etcd, &package.kube_api_server, &package.kube_controller_manager, &package.kube_scheduler};
  for (const auto part : all_parts) {
    auto& args = all[static_cast<std::size_t>(part)]->args;
    args = with_own_args(std::move(args), own_part(pass.settings->target(part).components, part).args);
  }
  return package;
}

}  // namespace endstate::cluster
