#include "src/agent/packages/slot_programs.hpp"

#include <sstream>

#include "apis/v1alpha1/kubeadm.hpp"
#include "src/agent/packages/system_packages.hpp"

namespace endstate::agent {
namespace {

// dpkg knows a file by just one of its two paths.
void add_with_usr(const std::string& path, std::set<std::string>& paths) {
  paths.insert(path);
  paths.insert(path.starts_with("/usr/") ? path.substr(4) : "/usr" + path);
}

// A setting may have the name of a program, such as sysctl.
bool names_program(const api::MachinePackageVersionSpec& spec) {
  if (spec.install || spec.package_name == "sysctl") return false;
  return spec.package_name == api::kubeadm::package || spec.package_name == "kubelet" ||
         (spec.files.empty() && spec.sysctls.empty() && spec.kernel_modules.empty());
}

// A line is like "kubelet, other:amd64: /usr/bin/kubelet".
void add_dpkg_owners(const std::string& line, PackageNames& owners) {
  const auto end = line.find(": /");
  if (end == std::string::npos || line.find("diversion ") < end) return;
  std::istringstream names(line.substr(0, end));
  for (std::string name; names >> name;) owners.insert(name.substr(0, name.find_first_of(":,")));
}

}  // namespace

void add_program_paths(const api::MachinePackageVersionSpec& spec, std::set<std::string>& paths) {
  if (spec.install && !spec.install->path.empty()) add_with_usr(spec.install->path.str(), paths);
  if (!names_program(spec)) return;
  for (const char* folder : {"/bin/", "/sbin/"}) add_with_usr(folder + spec.package_name.str(), paths);
  if (spec.service && spec.service->content.empty()) add_with_usr("/lib/systemd/system/" + spec.service->unit.str(), paths);
}

void add_program_paths(const PackageManifest& manifest, std::set<std::string>& paths) {
  for (const auto& entry : manifest.entries)
    if (entry.path.view().find("bin/") != std::string_view::npos) add_with_usr(entry.path.str(), paths);
}

Result<PackageNames> packages_with(HostSystem& host, const std::set<std::string>& paths) {
  const bool is_dpkg = has_apt(host);
  auto argv = is_dpkg ? std::vector<std::string>{"dpkg-query", "--search"} : std::vector<std::string>{"rpm", "-qf", "--qf", ">%{NAME}\\n"};
  const auto words = argv.size();
  for (const auto& path : paths)
    if (const auto info = host.look(path); !info || *info) argv.push_back(path);
  PackageNames owners;
  if (argv.size() == words) return owners;
  // Both fail for a file that is in no package; rpm's exit code counts those.
  const auto said = host.run({.argv = std::move(argv), .keep = std::size_t{1} << 20U, .environment = {"LC_ALL=C"}});
  if (!said) return fail(said.error());
  if (said->timed_out || (is_dpkg && said->code > 1))
    return fail(patch_error("the package manager doesn't say which packages have the programs of other slots"));
  if (is_dpkg)
    for (const auto& line : lines_of(said->output)) add_dpkg_owners(line, owners);
  else
    for (const auto& name : answers_of(said->output)) owners.insert(name);
  return owners;
}

}  // namespace endstate::agent
