#include "src/agent/converge/kernel_trial.hpp"

#include <algorithm>

#include "src/agent/packages/boot_once.hpp"
#include "src/agent/packages/kernel.hpp"

namespace endstate::agent {
namespace {

bool has_kernel(const PackageManifest& manifest) { return manifest.patches || !kernel_in(manifest).empty(); }

bool boots_new_kernel(HostSystem& host, const PhaseContext& context) {
  if (context.to == nullptr) return false;
  const auto* patches = patches_to_apply(context);
  return (patches != nullptr ? brings_kernel(*patches) : !kernel_in(*context.to).empty()) && needs_boot(host, context);
}

}  // namespace

std::string pinned_kernel(const Journal& journal, const Seen& seen) {
  for (const auto& slot : journal.slots)
    if (const auto good = seen.generations.find(slot.good.view()); good != seen.generations.end())
      if (auto release = kernel_in(*good->second.manifest); !release.empty()) return release;
  return {};
}

bool returns_to_former_kernel(HostSystem& host, const PhaseContext& context) {
  return context.to != nullptr && context.to->patches && patches_to_apply(context) == nullptr && keeps_former_kernel(host);
}

bool are_others_booted(const Journal& journal, const SlotRecord& record) {
  return std::ranges::all_of(journal.slots, [&](const auto& r) { return r.slot == record.slot || r.installed_in_boot.empty(); });
}

std::string why_no_way_back(HostSystem& host, const PhaseContext& context) {
  return boots_new_kernel(host, context) && !keeps_former_kernel(host) ? why_no_boot_once(host) : "";
}

Result<void> before_kernel_change(HostSystem& host, const PhaseContext& context) {
  return boots_new_kernel(host, context) ? keep_running_kernel(host) : Result<void>();
}

Result<void> after_kernel_change(HostSystem& host, const PhaseContext& context, const Journal& journal, const Seen& seen) {
  if (context.record.attempt->work == Work::repair || std::ranges::none_of(context.all, [](const auto* m) { return has_kernel(*m); }))
    return {};
  // A kernel's own scripts write the menu and the ramdisk, and don't sync them.
  if (auto synced = host.look("/boot").value_or(std::nullopt) ? host.sync("/boot") : Result<void>(); !synced) return synced;
  if (needs_boot(host, context) && !returns_to_former_kernel(host, context)) {
    const auto wanted = wanted_kernel(host, *context.to, pinned_kernel(journal, seen));
    if (!wanted) return fail(wanted.error());
    if (!wanted->empty() && (*wanted != host.sysctl("kernel.osrelease").value_or("") || keeps_former_kernel(host)))
      return boot_once(host, *wanted);
  }
  return are_others_booted(journal, context.record) ? end_boot_trial(host, false) : Result<void>();
}

}  // namespace endstate::agent
