#include "controllers/cluster/members/settings_package.hpp"

#include <format>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/kubeadm_node.hpp"
#include "controllers/cluster/hosted/children/own_settings.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {
namespace {

// The unit does nothing, but with it the agent runs the hook PreStart also when it goes back to the former version.
constexpr std::string_view member_settings_unit = R"([Unit]
Description=The Cluster's own settings of this member of the control plane

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true

[Install]
WantedBy=multi-user.target
)";

std::string static_pod_of(ControlPlanePart part) { return (part == ControlPlanePart::etcd ? "" : "kube-") + std::string(suffix(part)); }

std::string patch_of_member(ControlPlanePart part, const nlohmann::json& args, bool has_files) {
  using nlohmann::json;
  namespace node = v1alpha1::kubeadm;
  json out, container{{"name", static_pod_of(part)}, {"args", args}};
  out["metadata"]["annotations"][std::string(node::own_args_note)] = args.dump();
  if (has_files) {
    container["volumeMounts"] =
        json::array({json{{"name", node::server_files_volume}, {"mountPath", node::server_files}, {"readOnly", true}}});
    out["spec"]["volumes"] = json::array({json{{"name", node::server_files_volume}, {"hostPath", {{"path", node::server_files}}}}});
  }
  out["spec"]["containers"] = json::array({container});
  return out.dump();
}

}  // namespace

v1alpha1::MachinePackageVersion member_settings_package(std::string_view cluster, const v1alpha1::ClusterComponents& components,
                                                        const ServerSettingsRequest& files, const std::string& encryption_file) {
  namespace node = v1alpha1::kubeadm;
  v1alpha1::MachinePackageVersion out;
  auto& spec = out.spec;
  const auto id = settings_id(files);
  auto server = files_of_settings(id, std::format("{}/{}-", node::server_files, id));
  if (!encryption_file.empty())
    server.flags.push_back(std::format("--encryption-provider-config={}/{}", node::server_files, encryption_file));
  for (const auto part : all_parts) {
    const bool has_files = part == ControlPlanePart::api_server && !server.flags.empty();
    std::vector<reconcile::Text> args;
    if (has_files) args.assign(server.flags.begin(), server.flags.end());
    auto all = nlohmann::json::array();
    for (const auto& flag : with_own_args(std::move(args), own_part(components, part).args)) all.push_back(flag.view());
    if (!all.empty())
      spec.files.push_back({.path = std::format("{}/{}{}", node::patches_folder, static_pod_of(part), node::own_patch_suffix),
                            .content = patch_of_member(part, all, has_files)});
  }
  for (const auto& name : server.names) {
    auto& file = spec.files.emplace_back();
    file.path = std::format("{}/{}-{}", node::given_server_files, id, name);
    if (name == audit_webhook_file)
      file.secret_ref = {std::format("{}-{}{}", cluster, settings_prefix, id), name};
    else
      file.content = name == authentication_file ? files.authentication : files.audit_policy;
  }
  if (!encryption_file.empty()) {
    auto& file = spec.files.emplace_back();
    file.path = std::format("{}/{}", node::given_server_files, encryption_file);
    file.secret_ref = {std::format("{}-{}", cluster, encryption_suffix), encryption_file};
  }
  spec.package_name = node::own_settings_slot;
  spec.version = "1";
  spec.disruption = v1alpha1::Disruption::restart_service;
  spec.service = {.unit = "endstate-control-plane-settings.service", .content = member_settings_unit};
  const auto step = [](const std::string& name, v1alpha1::HookPoint point) -> v1alpha1::Hook {
    return {.name = name,
            .point = point,
            .command = {"/bin/sh", "-c", R"(exec "$ENDSTATE_AGENT" --kubeadm )" + name},
            .timeout = std::chrono::minutes(40)};
  };
  // A removal changes no manifest, because it can't be rolled back, and comes before the reset of a member that may be broken.
  spec.hooks = {step("settings", v1alpha1::HookPoint::pre_start), step("end-settings", v1alpha1::HookPoint::post_uninstall)};
  out.metadata.name = std::format("{}-{}", node::own_settings_slot, reconcile::hash_of(reconcile::encode(spec)));
  return out;
}

std::string_view encryption_file_in(const v1alpha1::MachinePackageVersion& package) {
  for (const auto& file : package.spec.files)
    if (file.secret_ref && file.secret_ref->key.view().starts_with(encryption_suffix)) return file.secret_ref->key.view();
  return {};
}

bool is_unused(const EncryptionState& state) { return state.stage == v1alpha1::EncryptionStage::trust && state.writer.empty(); }

bool is_called_off(const v1alpha1::Cluster& cluster, const EncryptionState& state) {
  const auto& wanted = cluster.spec.control_plane.encryption;
  return is_unused(state) && (!wanted || v1alpha1::encrypted_resources(*wanted).empty());
}

std::string fault_for_members(const v1alpha1::ClusterComponents& components, const ServerSettingsRequest& files) {
  constexpr std::size_t longest_file = 64 << 10;
  if (files.authentication.size() > longest_file) return "controlPlane.authentication: members take at most 64 KiB";
  if (files.audit_policy.size() > longest_file) return "controlPlane.audit: members take a Policy of at most 64 KiB";
  for (const auto part : all_parts)
    if (own_part(components, part).resources != v1alpha1::ComponentResources{})
      return std::format("controlPlane.components.{}.resources: members get these from a patch of kubeadm", component_name(part));
  return fault_in(components);
}

}  // namespace endstate::cluster
