#include "src/agent/packages/kernel.hpp"

#include <cctype>
#include <cstring>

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

std::string newest_kernel(HostSystem& host) {
  std::string newest;
  for (const auto& name : host.list("/boot").value_or(std::vector<std::string>()))
    if (const std::string release(release_after(name, "vmlinuz-")); ::strverscmp(release.c_str(), newest.c_str()) > 0) newest = release;
  return newest;
}

Result<void> check_kernel(HostSystem& host, const PackageManifest& manifest) {
  const auto wanted = manifest.patches && brings_kernel(*manifest.patches) ? newest_kernel(host) : kernel_in(manifest);
  if (wanted.empty()) return {};
  const auto running = host.sysctl("kernel.osrelease");
  if (!running) return fail(running.error());
  if (*running == wanted || running->starts_with(wanted + ".")) return {};  // Red Hat appends the architecture
  return fail(Error{Code::invalid,
                    "the host has booted kernel " + *running + ", not " + wanted + ": look at the default entry of its boot loader",
                    {},
                    std::string(reason::other_kernel_booted)});
}

}  // namespace endstate::agent
