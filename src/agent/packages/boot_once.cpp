#include "src/agent/packages/boot_once.hpp"

#include <format>

#include "src/agent/host/process.hpp"
#include "src/agent/packages/kernel.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

constexpr const char *grub_folder = "/etc/default/grub.d", *grub_choice = "/etc/default/grub.d/zz-endstate.cfg",
                     *grub_environment = "/boot/grub/grubenv";

constexpr std::string_view passed_mark = "# A rollout has brought it.\n";

std::string grub_menu(HostSystem& host) { return host.read("/boot/grub/grub.cfg", std::size_t{4} << 20U).value_or(""); }

Result<std::string> run_grub(HostSystem& host, std::vector<std::string> argv) {
  const auto program = argv.front();
  auto ended = host.run({.argv = std::move(argv), .timeout = std::chrono::minutes(5)});
  if (!ended) return fail(ended.error());
  if (ended->code == 0) return std::move(ended->output);
  return fail(Error{Code::unavailable, program + " has failed: " + last_words(ended->output), {}, std::string(reason::install_failed)});
}

// Returns the id that begins so, as grub-mkconfig's 10_linux writes it, or "". It goes into a script, so it may have nothing but a name.
std::string grub_id(const std::string& menu, const std::string& prefix) {
  const auto at = menu.find("'" + prefix);
  if (at == std::string::npos) return {};
  const auto end = menu.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.+~/", at + 1);
  return end != std::string::npos && menu[end] == '\'' ? menu.substr(at + 1, end - at - 1) : "";
}

std::string grub_entry(HostSystem& host, const std::string& release) {
  const auto menu = grub_menu(host);
  const auto submenu = grub_id(menu, "gnulinux-advanced-"), entry = grub_id(menu, "gnulinux-" + release + "-advanced-");
  return submenu.empty() || entry.empty() ? entry : submenu + ">" + entry;
}

Result<void> tell_grub(HostSystem& host, std::vector<std::string> argv) {
  const auto said = run_grub(host, std::move(argv));
  return said ? Result<void>() : fail(said.error());
}

// The program doesn't sync the menu, and GRUB reads no journal.
Result<void> update_grub(HostSystem& host) {
  if (auto updated = tell_grub(host, {"update-grub"}); !updated) return updated;
  return host.sync("/boot/grub");
}

Result<void> choose_kernel(HostSystem& host, const std::string& release, bool has_passed) {
  const auto entry = grub_entry(host, release);
  if (entry.empty()) return {};
  const auto text = std::format(
      "# endstate-agent keeps this kernel as the default until a newer one has passed its probes.\n{}GRUB_DEFAULT='{}'\n"
      "GRUB_CMDLINE_LINUX=\"panic=10 $GRUB_CMDLINE_LINUX\"\n",
      has_passed ? passed_mark : "", entry);
  if (auto made = host.make_folder(grub_folder, 0755); !made) return made;
  return host.write(grub_choice, text, 0644);
}

}  // namespace

std::string why_no_boot_once(HostSystem& host) {
  if (grub_entry(host, host.sysctl("kernel.osrelease").value_or("")).empty() || !host.look("/usr/sbin/update-grub").value_or(std::nullopt))
    return "the running kernel isn't in a menu of Debian's or Ubuntu's GRUB";
  // Where GRUB can't write, it would boot the new kernel again and again.
  for (const auto* target : {"--target=abstraction", "--target=fs"}) {
    const auto said = run_grub(host, {"grub-probe", target, grub_environment});
    if (!said) return said.error().message;
    for (const std::string_view kind : {"lvm", "diskfilter", "cryptodisk", "btrfs", "zfs"})
      if (said->contains(kind)) return "GRUB can't write to /boot, which is on LVM, RAID, Btrfs, ZFS or an encrypted disk";
  }
  return {};
}

bool keeps_former_kernel(HostSystem& host) { return host.look(grub_choice).value_or(std::nullopt).has_value(); }

Result<void> keep_running_kernel(HostSystem& host) {
  if (keeps_former_kernel(host) || !why_no_boot_once(host).empty()) return {};
  return choose_kernel(host, host.sysctl("kernel.osrelease").value_or(""), false);
}

Result<void> boot_once(HostSystem& host, const std::string& release) {
  if (auto kept = keep_running_kernel(host); !kept || !keeps_former_kernel(host)) return kept;
  if (auto updated = update_grub(host); !updated) return updated;
  const auto entry = grub_entry(host, release);
  if (entry.empty()) return {};  // the host will boot its former kernel, and say so
  return tell_grub(host, {"grub-reboot", entry});
}

Result<void> end_boot_trial(HostSystem& host, bool has_passed) {
  if (!keeps_former_kernel(host)) return {};
  const auto running = host.sysctl("kernel.osrelease");
  if (!running) return fail(running.error());
  const auto newest = newest_kernel(host, *running);
  if (!newest) return fail(newest.error());
  if (auto unset = tell_grub(host, {"grub-editenv", grub_environment, "unset", "next_entry"}); !unset) return unset;
  if (auto chosen = has_passed ? choose_kernel(host, *running, true) : Result<void>(); !chosen) return chosen;
  const auto choice = host.read(grub_choice, 4096);
  if (!choice) return fail(choice.error());
  if (choice->contains("gnulinux-" + *newest + "-advanced-")) {
    if (auto removed = host.remove(grub_choice); !removed) return removed;
    if (auto updated = update_grub(host); !updated) return updated;
    // Only the first entry is known to be the newest kernel. The administrator's own default gives way only to a kernel of a rollout.
    if (grub_menu(host).contains("set default=\"0\"") || !choice->contains(passed_mark)) return {};
    if (auto chosen = host.write(grub_choice, *choice, 0644); !chosen) return chosen;
  }
  return update_grub(host);
}

}  // namespace endstate::agent
