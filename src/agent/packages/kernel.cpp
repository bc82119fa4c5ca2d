#include "src/agent/packages/kernel.hpp"

#include <cctype>

#include "src/agent/packages/system_packages.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

// Returns what follows the prefix if that begins with a digit, and else "". "linux-image-amd64" only depends on a kernel.
std::string_view release_after(std::string_view text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return {};
  text.remove_prefix(prefix.size());
  return !text.empty() && std::isdigit(static_cast<unsigned char>(text.front())) != 0 ? text : std::string_view();
}

// Debian and Ubuntu have the release in the name of the package, Red Hat in its version.
std::string_view kernel_of_distribution(const SystemPackage& package) {
  auto name = package.name.view();
  if (name == "kernel" || name == "kernel-core") return package.version.view().substr(package.version.view().find(':') + 1);
  if (name.ends_with("-unsigned")) name.remove_suffix(std::string_view("-unsigned").size());
  const auto release = release_after(name, "linux-image-");
  return release.empty() ? release_after(name, "linux-image-unsigned-") : release;
}

// Returns where the flavour begins: "-cloud-amd64" in 6.1.0-10-cloud-amd64, and ".x86_64+debug" in 5.14.0-362.el9_3.x86_64+debug.
std::size_t flavour_at(const std::string& release) {
  for (const char* architecture : {".x86_64", ".aarch64", ".ppc64le", ".s390x"})
    if (const auto at = release.rfind(architecture); at != std::string::npos) return at;
  for (std::size_t at = 0; at + 1 < release.size(); ++at)
    if (release[at] == '-' && std::isdigit(static_cast<unsigned char>(release[at + 1])) == 0) return at;
  return release.size();
}

Result<bool> is_newer_kernel(HostSystem& host, const std::string& one, const std::string& other) {
  auto a = one.substr(0, flavour_at(one)), b = other.substr(0, flavour_at(other));
  const bool is_dpkg = has_apt(host);
  const auto said =
      host.run(is_dpkg ? HostCommand{.argv = {"dpkg", "--compare-versions", a, "gt", b}}
                       : HostCommand{.argv = {"rpm", "--eval", "%{lua:print(rpm.vercmp(os.getenv('ONE'), os.getenv('OTHER')))}"},
                                     .environment = {"ONE=" + a, "OTHER=" + b}});
  if (!said) return fail(said.error());
  if (said->code > (is_dpkg ? 1 : 0))
    return fail(
        Error{Code::unavailable, "the package manager can't compare " + one + " with " + other, {}, std::string(reason::patch_failed)});
  return is_dpkg ? said->code == 0 : said->output.starts_with('1');
}

}  // namespace

std::string kernel_in(const PackageManifest& manifest) {
  if (manifest.system) return std::string(kernel_of_distribution(*manifest.system));
  for (const auto& entry : manifest.entries)
    if (const auto release = release_after(entry.path, "/boot/vmlinuz-"); !release.empty()) return std::string(release);
  return {};
}

bool brings_kernel(const PatchPlan& plan) {
  return std::ranges::any_of(plan.changes, [](const Text& change) {
    return change.view().starts_with("kernel-core ") || !release_after(change, "linux-image-").empty();
  });
}

Result<std::string> newest_kernel(HostSystem& host, const std::string& running) {
  std::vector<std::string> releases;
  for (const auto& name : host.list("/boot").value_or(std::vector<std::string>()))
    if (const auto release = release_after(name, "vmlinuz-"); !release.empty()) releases.emplace_back(release);
  const auto is_other = [&](const std::string& r) { return r.substr(flavour_at(r)) != running.substr(flavour_at(running)); };
  if (!std::ranges::all_of(releases, is_other)) std::erase_if(releases, is_other);
  std::string newest;
  for (const auto& release : releases) {
    const auto is_newer = newest.empty() ? Result<bool>(true) : is_newer_kernel(host, release, newest);
    if (!is_newer) return fail(is_newer.error());
    if (*is_newer) newest = release;
  }
  return newest;
}

// Patches answer for a kernel that earlier ones have installed, too.
Result<std::string> wanted_kernel(HostSystem& host, const PackageManifest& manifest, const std::string& pinned) {
  if (!manifest.patches) return kernel_in(manifest);
  if (!pinned.empty()) return pinned;
  return newest_kernel(host, host.sysctl("kernel.osrelease").value_or(""));
}

Result<void> check_kernel(HostSystem& host, const PackageManifest& manifest, const std::string& pinned) {
  if (!manifest.patches && kernel_in(manifest).empty()) return {};
  const auto running = host.sysctl("kernel.osrelease");
  if (!running) return fail(running.error());
  const auto found = wanted_kernel(host, manifest, pinned);
  if (!found) return fail(found.error());
  const auto& wanted = *found;
  if (wanted.empty() || *running == wanted || running->starts_with(wanted + ".")) return {};  // Red Hat appends the architecture
  return fail(
      Error{Code::invalid,
            "the host has booted kernel " + *running + ", not " + wanted + ": that one has crashed, or the boot loader hasn't chosen it",
            {},
            std::string(reason::other_kernel_booted)});
}

}  // namespace endstate::agent
