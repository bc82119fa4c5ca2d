#include "controllers/topology/member_settings.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm_node.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/members/settings_package.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/topology/pool_set.hpp"

namespace endstate::topology {
namespace {

using api::kubeadm::own_settings_slot;

constexpr std::string_view settings_component = "settings";  // manifests/policies/operator.yaml lets the operator write such Secrets

std::string secret_in(const api::MachinePackageVersion& package) {
  for (const auto& file : package.spec.files)
    if (file.secret_ref && file.secret_ref->key == cluster::audit_webhook_file) return file.secret_ref->name.str();
  return {};
}

// Returns null until there is an answer. One that is as it should be is asked for again seldom.
const std::optional<reconcile::ObjectMeta>* stored_secret(TopologyPass& p, const std::string& name, bool is_wanted) {
  using namespace std::chrono_literals;
  const auto found = p.s.stored_settings.find(name);
  const bool is_known = found != p.s.stored_settings.end(), is_settled = is_known && found->second.has_value() == is_wanted;
  p.plan.queries.push_back({.id = std::string(stored_settings_query) + name,
                            .resource = &reconcile::resource_of<reconcile::Secret>,
                            .name_space = p.cluster.metadata.name_space.str(),
                            .name = name,
                            .max_age = !is_settled ? 1s
                                       : is_wanted ? cluster::settings_poll
                                                   : 3600s});
  if (!is_settled) reconcile::look_again(p.plan.again, 2s);
  return is_known ? &found->second : nullptr;
}

void write_settings_secret(TopologyPass& p, const std::string& name, cluster::ServerSettingsRequest files, bool exists) {
  namespace write = reconcile::write;
  const auto& of = p.cluster.metadata;
  for (const auto& failure : p.s.failures)
    if (failure.key.name == name && failure.error.code == reconcile::Code::forbidden)
      p.problem(api::reason::settings_invalid, "Secret", name, failure.error.message);
  files.metadata = {.name = name, .name_space = of.name_space};
  files.metadata.labels.set(api::label::cluster_name, of.name);
  files.metadata.labels.set(api::label::component, settings_component);
  files.metadata.labels.set(api::secret_files::label, "true");
  files.metadata.owner_references = {owner_of_pools(p.cluster)};
  std::vector<reconcile::Key> secrets;
  if (const auto& audit = p.written.control_plane.audit; audit && audit->webhook_secret_ref)
    secrets.push_back({of.name_space, audit->webhook_secret_ref->name});
  p.plan.actions.push_back({.operation = exists ? write::Operation(write::Patch{}) : write::Operation(write::Create{.or_exists = true}),
                            .kind = &reconcile::kind_of<reconcile::Secret>,
                            .name_space = of.name_space,
                            .name = name,
                            .why = exists ? "it has no owner" : "these settings are new",
                            .secret_request = reconcile::SecretRequest{.what = std::move(files), .secrets = std::move(secrets)}});
}

// Returns whether it exists. A restore brings it back without its owner.
bool keep_secret(TopologyPass& p, const std::string& name, cluster::ServerSettingsRequest files) {
  const auto* found = stored_secret(p, name, true);
  if (found == nullptr) return false;
  if (!*found || (*found)->owner_references.empty()) write_settings_secret(p, name, std::move(files), found->has_value());
  return found->has_value();
}

// Returns the file that the cluster loop has recorded in the status: "" for none, and nullopt while that isn't known.
std::optional<std::string> encryption_file_for(TopologyPass& p, const Slots& present) {
  using namespace std::chrono_literals;
  const auto& status = p.cluster.status.control_plane.encryption;
  const auto* package = stored_version(p.s.packages, settings_among(present));
  if (!status && (package == nullptr || cluster::encryption_file_in(*package).empty())) return "";
  const auto& state = p.s.encryption;
  const bool is_called_off = !status && state && cluster::is_called_off(p.cluster, *state);
  const bool is_recorded =
      state && status && status->key == state->keys.front().name && status->stage == state->stage && status->start_time == state->since;
  const auto age = is_recorded ? 3600s : 2s;
  p.plan.queries.push_back({.id = std::string(cluster::encryption_suffix),
                            .resource = &reconcile::resource_of<reconcile::Secret>,
                            .name_space = p.cluster.metadata.name_space.str(),
                            .name = p.cluster.metadata.name.str() + "-" + std::string(cluster::encryption_suffix),
                            .max_age = age});
  reconcile::look_again(p.plan.again, age);
  if (is_called_off) return "";
  return is_recorded ? std::optional(cluster::config_file(*state)) : std::nullopt;
}

// No cache has Secrets, but the packages name all that there ever were.
void remove_former_secrets(TopologyPass& p, const std::string& wanted) {
  const auto prefix = p.cluster.metadata.name.str() + "-" + std::string(cluster::settings_prefix);
  std::set<std::string> former;
  for (const auto& package : p.s.packages)
    if (package->spec.package_name == own_settings_slot) former.insert(secret_in(*package));
  for (const auto& name : former) {
    const auto* found = name != wanted && name.starts_with(prefix) ? stored_secret(p, name, false) : nullptr;
    if (found == nullptr || !*found) continue;
    const auto& labels = (*found)->labels;
    if (labels.get(api::label::component) != settings_component || p.cluster.metadata.name != labels.get(api::label::cluster_name))
      continue;
    p.plan.actions.push_back(reconcile::write::remove(reconcile::kind_of<reconcile::Secret>, **found, "no member has these settings"));
    p.plan.actions.back().mark = unused_settings_mark;
  }
}

}  // namespace

std::string_view settings_among(const Slots& slots) {
  const auto slot = std::ranges::find(slots, Text(own_settings_slot), &api::TemplateSlot::name);
  return slot == slots.end() ? "" : slot->version_ref.name.view();
}

std::optional<Slots> slots_with_settings(TopologyPass& p, const api::MachineSet& members) {
  const auto& present = members.spec.template_.spec.packages;
  const auto components = p.written.control_plane.components.value_or(api::ClusterComponents{});
  auto read = cluster::wanted_settings(p.cluster, *p.s.settings_sources, nullptr);
  if (!read.queries.empty())
    reconcile::look_again(p.plan.again, read.files || read.problem ? cluster::settings_poll : std::chrono::seconds(1));
  p.plan.queries.append_range(read.queries);
  if (auto fault = cluster::fault_for_members(components, read.files.value_or(cluster::ServerSettingsRequest())); !fault.empty())
    read.problem = cluster::HostedProblem{api::reason::settings_invalid, "Cluster", p.cluster.metadata.name.str(), std::move(fault)};
  if (read.problem) return p.problem(read.problem->reason, read.problem->kind, read.problem->name, read.problem->message), std::nullopt;
  if (!read.files) return p.progress("the settings of the control plane are being read"), std::nullopt;
  const auto& name = p.cluster.metadata.name;
  const auto keys = encryption_file_for(p, present);
  if (!keys) return p.progress("the keys of the control plane are being read"), std::nullopt;
  auto package = cluster::member_settings_package(name.view(), components, *read.files, *keys);
  const auto empty = cluster::member_settings_package(name.view(), {}, {});
  const auto has = settings_among(present);
  const bool is_noted = members.metadata.annotations.has(rolled_out_settings);
  if (!is_noted && has.empty() && package.spec.files.empty()) return present;
  if (!is_noted && (has.empty() || empty.metadata.name == has)) package = empty;
  const auto secret = secret_in(package);
  if (!secret.empty() && !keep_secret(p, secret, std::move(*read.files)))
    return p.progress("the settings of the control plane are being stored"), std::nullopt;
  create_package(p, package);
  auto slots = present;
  auto place = std::ranges::find(slots, Text(own_settings_slot), &api::TemplateSlot::name);
  place = place != slots.end() ? slots.erase(place) : std::ranges::find(slots, Text("kubeadm"), &api::TemplateSlot::name);
  slots.insert(place, {own_settings_slot, {package.metadata.name}});
  if (slots == present && is_rolled_out(members)) remove_former_secrets(p, secret);
  return slots;
}

}  // namespace endstate::topology
