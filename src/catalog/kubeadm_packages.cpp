#include "src/catalog/kubeadm_packages.hpp"

#include "apis/v1alpha1/kubeadm_node.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/model/kubeadm_layout.hpp"
#include "reconcile/json/encode.hpp"
#include "src/catalog/embedded.hpp"
#include "src/catalog/packages.hpp"
#include "src/catalog/shell_text.hpp"
#include "src/catalog/templates.hpp"

namespace endstate {
namespace {

enum KubeadmTemplate : std::uint8_t { of_kubeadm, of_kubelet, of_runtime, of_settings };

Json kubeadm_template(KubeadmTemplate which, const TemplateValues& values) {
  return filled(template_documents(kubeadm_packages_yaml()).at(which), values);
}

Json given_file(const std::string& name, std::string_view content) {
  return {{"path", "/etc/endstate/kubeadm/" + name}, {"content", content}};
}

Json program_spec(const KubeadmProgram& program, const std::string& version) {
  auto spec = kubeadm_template(program.name == "kubeadm" ? of_kubeadm : of_kubelet, {{"version", version}});
  if (program.name == "kubeadm") spec["files"].push_back(given_file("steps.sh", script_body(kubeadm_steps_source())));
  if (!program.unit.empty()) spec["service"]["content"] = program.unit;
  return spec;
}

Json program_notes(const KubeadmProgram& program, const std::string& source) {
  return {{v1alpha1::annotation::program, program.path}, {v1alpha1::annotation::catalog_source, source}};
}

std::string settings_text(const KubeadmSettings& settings) {
  v1alpha1::kubeadm::NodeSettings node{join_with(settings.folders, ":").append(usual_program_folders), settings.ignored_checks};
  if (const auto& member = settings.member) {
    auto taints = member->taints;
    taints.push_back({{"key", v1alpha1::taint::not_ready}, {"effect", v1alpha1::taint::no_schedule}});
    node.endpoint = member->endpoint, node.port = member->port, node.shared_address = member->shared_address;
    node.name = "${endstate.nodeName}", node.address = "${endstate.nodeIP}", node.taints = taints.dump();
  }
  std::string out;
  for (const auto& setting : v1alpha1::kubeadm::setting_names)
    if (settings.member || !setting.is_of_member) out += sh_assignment(setting.name, node.*setting.value);
  return out;
}

}  // namespace

Json kubeadm_package(const Json& spec, const Json& annotations) {
  auto version = dig_text(spec, "version");
  std::ranges::replace_if(
      version, [](char c) { return (c < '0' || c > '9') && (c < 'a' || c > 'z') && c != '.'; }, '-');
  Json out{{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "MachinePackageVersion"}, {"spec", spec}};
  out["metadata"]["name"] = join_with({dig_text(spec, "packageName"), version, reconcile::hash_of(spec.dump() + annotations.dump())}, "-");
  out["metadata"]["labels"][std::string(layout_label)] = "kubeadm";
  if (!annotations.is_null()) out["metadata"]["annotations"] = annotations;
  return out;
}

Json slots_of(const std::vector<Json>& packages) { return CatalogPackages{packages, {}}.slots(); }

Json kubeadm_program(const KubeadmProgram& program, const CatalogRelease& lock, const CatalogOptions& options) {
  const auto version = lock.kubernetes.substr(1);
  auto spec = program_spec(program, version);
  if (program.name == "kubelet") spec["requires"][0]["version"] = version;
  spec["install"] = {{"method", "File"}, {"path", program.path}};
  for (const auto& arch : archs_of(lock))
    for (const auto& file : lock.files)
      if (file.key == program.name && file.arch == arch)
        spec["install"]["artifacts"].push_back({{"arch", arch}, {"url", mirrored(file.url, options.mirror)}, {"sha256", file.sha256}});
  return kubeadm_package(spec, program_notes(program, source_of(options, archs_of(lock))));
}

Json found_program(const KubeadmProgram& program, const std::string& version, const std::string& source) {
  return kubeadm_package(program_spec(program, version), program_notes(program, source));
}

Json found_runtime(const std::string& name, const std::string& version) {
  return kubeadm_package(kubeadm_template(of_runtime, {{"runtime", name}, {"version", version}}));
}

Json kubeadm_settings(const KubeadmSettings& settings) {
  auto spec = kubeadm_template(of_settings, {});
  if (!settings.member) spec.erase("service");
  spec["files"].push_back(given_file("settings", settings_text(settings)));
  for (const auto& [name, content] : settings.patches) spec["files"].push_back(given_file("patches/" + name, content));
  if (settings.member && !settings.member->keys_secret.empty())
    spec["files"].push_back(
        {{"path", v1alpha1::kubeadm::keys_file}, {"secretRef", {{"name", settings.member->keys_secret}, {"key", "keys"}}}});
  return kubeadm_package(spec);
}

std::vector<Json> catalog_objects(const CatalogRelease& lock, const CatalogOptions& options) {
  if (layout_of(lock) == Layout::endstate) return catalog_packages(lock, options).objects();
  std::vector<Json> out;
  for (const std::string name : {"kubeadm", "kubelet"}) out.push_back(kubeadm_program({name, "/usr/bin/" + name}, lock, options));
  return out;
}

}  // namespace endstate
