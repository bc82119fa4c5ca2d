#include "src/agent/packages/patches.hpp"

#include "apis/v1alpha1/proxy.hpp"
#include "src/agent/host/last_lines.hpp"
#include "src/agent/packages/kernel.hpp"
#include "src/agent/packages/system_packages.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

constexpr std::chrono::minutes package_manager_limit{60};
constexpr std::size_t package_manager_output = std::size_t{4} << 20U;

bool is_on_host(HostSystem& host, const std::string& path) {
  const auto info = host.look(path);
  return info && *info;
}

std::uint64_t largest_in_boot(HostSystem& host, std::string_view prefix) {
  std::uint64_t size = 0;
  for (const auto& name : host.list("/boot").value_or(std::vector<std::string>()))
    if (const auto info = host.look("/boot/" + name); name.starts_with(prefix) && info && *info) size = std::max(size, (*info)->size);
  return size;
}

// Many packages have the initial ramdisk built again, beside the old one. New files may be a fifth larger.
Result<void> check_room_in_boot(HostSystem& host, const PatchPlan& plan) {
  auto need = largest_in_boot(host, "initr");
  if (brings_kernel(plan)) need += largest_in_boot(host, "vmlinuz-") + largest_in_boot(host, "System.map-");
  need += need / 5;
  if (need == 0) return {};
  const auto disk = host.disk_space("/boot");
  if (!disk) return fail(disk.error());
  if (disk->free >= need) return {};
  return fail(Error{Code::unavailable,
                    "/boot has " + std::to_string(disk->free >> 20U) + " MiB free, and the patches need " +
                        std::to_string((need >> 20U) + 1) + " MiB: remove old kernels",
                    {},
                    std::string(reason::disk_full)});
}

}  // namespace

Error patch_error(std::string message) { return {Code::unavailable, std::move(message), {}, std::string(reason::patch_failed)}; }

// The shell reads the proxy's file, because systemd shows a unit's environment to every user, and the proxy may have a password.
Result<std::string> run_package_manager(HostSystem& host, std::vector<std::string> argv) {
  const auto tool = argv.front();
  argv.insert(argv.begin(), {"/bin/sh", "-c", R"(set -a; [ ! -f "$0" ] || . "$0"; exec "$@")", std::string(api::proxy_file)});
  // needrestart would restart the runtime and the agent in the middle of the work.
  auto ended =
      host.run({.argv = std::move(argv),
                .timeout = package_manager_limit,
                .keep = package_manager_output,
                .environment = {"LC_ALL=C", "DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1", "APT_LISTCHANGES_FRONTEND=none"},
                .finishes = true});
  if (!ended) return fail(ended.error());
  if (ended->timed_out) return fail(patch_error(tool + " did not end within " + std::to_string(package_manager_limit.count()) + " min"));
  if (ended->code != 0)
    return fail(patch_error(tool + " ended with " + std::to_string(ended->code) + ": " + last_lines(ended->output, 8, 700)));
  return std::move(ended->output);
}

Result<PatchPlan> plan_patches(HostSystem& host, const api::Install& wanted, const PackageNames& left_alone) {
  for (const auto& package : wanted.packages)
    if (left_alone.contains(package.name.view())) return fail(patch_error("package " + package.name.str() + " belongs to another slot"));
  const bool is_apt = has_apt(host);
  if (!is_apt && !is_on_host(host, "/usr/bin/dnf")) return fail(patch_error("the host has neither apt-get nor dnf"));
  auto plan = is_apt ? plan_with_apt(host, wanted, left_alone) : plan_with_dnf(host, wanted, left_alone);
  if (!plan) return plan;
  plan->owes_reboot = wants_reboot(host);
  if (plan->arguments.empty()) return plan;
  if (auto room = check_room_in_boot(host, *plan); !room) return fail(room.error());
  auto download = is_apt ? apt_install(*plan) : dnf_install(*plan);
  download.emplace_back(is_apt ? "--download-only" : "--downloadonly");
  if (auto done = run_package_manager(host, std::move(download)); !done) return fail(done.error());
  return plan;
}

Result<void> apply_patches(HostSystem& host, const PatchPlan& plan) {
  if (plan.arguments.empty()) return {};
  const bool is_apt = plan.format == PackageFormat::deb;
  // After an interruption, apt does nothing before this. If it fails, apt says why.
  if (is_apt) (void)run_package_manager(host, {"dpkg", "--force-confdef,confold", "--configure", "--pending"});
  if (auto done = run_package_manager(host, is_apt ? apt_install(plan) : dnf_install(plan)); !done) return fail(done.error());
  return {};
}

bool wants_reboot(HostSystem& host) {
  if (is_on_host(host, "/run/reboot-required")) return true;
  if (const auto running = host.sysctl("kernel.osrelease"))
    if (const auto newest = newest_kernel(host, *running); !newest || (!newest->empty() && *newest != *running)) return true;
  if (!is_on_host(host, "/usr/bin/dnf")) return false;
  // Its exit code is also 1 if the host lacks the plugin.
  const auto said = host.run({.argv = {"dnf", "needs-restarting", "-r"}, .timeout = std::chrono::minutes(5), .environment = {"LC_ALL=C"}});
  return said && said->output.find("Reboot is required") != std::string::npos;
}

}  // namespace endstate::agent
