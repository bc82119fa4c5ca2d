#include "src/agent/converge/package_change.hpp"

#include <algorithm>

#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

Error not_ours(std::string message) { return {Code::invalid, std::move(message), {}, std::string(reason::install_failed)}; }

bool is_same(const SystemPackage& a, const SystemPackage& b) { return a.format == b.format && a.name == b.name; }

}  // namespace

Result<void> PackageChange::bring_in() {
  if (context_.to == nullptr || !context_.to->system) return {};
  const auto& wanted = *context_.to->system;
  for (const auto& [id, generation] : seen_.generations) {
    const auto& m = *generation.manifest;
    if (m.slot != record_.slot && m.system && is_same(*m.system, wanted) && seen_.in_use.contains(id))
      return fail(not_ours("package " + wanted.name.str() + " belongs to slot " + m.slot.str()));
  }
  auto there = host_.installed_package(wanted.format, wanted.name.str());
  if (!there) return fail(there.error());
  if (auto remembered = remember(wanted, *there); !remembered) return remembered;
  const bool whole = *there && (*there)->whole;
  if (whole && (*there)->version == wanted.version.view()) {
    if (record_.attempt->work != Work::repair) return {};
    auto wrong = host_.verify_package(wanted.format, wanted.name.str());
    if (!wrong) return fail(wrong.error());
    if (wrong->empty() && !is_requested(*record_.attempt)) return {};
  } else if (whole && !is_ours(wanted, (*there)->version)) {
    return fail(not_ours("package " + wanted.name.str() + " is installed as " + (*there)->version +
                         ", of which there is no file to go back to: order that version first, or remove it"));
  }
  return host_.install_package(wanted.format, package_path(record_.attempt->to));
}

// Runs once, before the package is changed. If an older agent installed it without recording its state, it counts as installed by the slot.
Result<void> PackageChange::remember(const SystemPackage& package, const std::optional<InstalledPackage>& there) {
  if (before(package) != nullptr) return {};
  const bool had = context_.good != nullptr && context_.good->system && is_same(*context_.good->system, package);
  record_.packages.push_back({package.format, package.name, there && !had ? Text(there->version) : Text()});
  return save_();
}

const PackageBefore* PackageChange::before(const SystemPackage& package) const {
  const auto at = std::find_if(record_.packages.begin(), record_.packages.end(),
                               [&](const PackageBefore& b) { return b.format == package.format && b.name == package.name; });
  return at == record_.packages.end() ? nullptr : &*at;
}

// Returns whether the installed package belongs to the slot: a staged generation has this version, or the good one has this package.
bool PackageChange::is_ours(const SystemPackage& package, std::string_view version) const {
  return std::any_of(context_.all.begin(), context_.all.end(), [&](const PackageManifest* m) {
    return m->system && is_same(*m->system, package) && (m->system->version == version || m == context_.good);
  });
}

Result<bool> PackageChange::take_away() {
  const auto* wanted = context_.to != nullptr && context_.to->system ? &*context_.to->system : nullptr;
  bool any = false;
  for (const auto* manifest : context_.all) {
    if (!manifest->system) continue;
    const auto& old = *manifest->system;
    if (wanted != nullptr && is_same(*wanted, old)) continue;
    auto there = host_.installed_package(old.format, old.name.str());
    if (!there) return fail(there.error());
    if (!*there || ((*there)->whole && !is_ours(old, (*there)->version))) continue;
    if (const auto* b = before(old); b != nullptr && !b->version.empty()) continue;  // the host had it before: it stays
    if (auto gone = host_.remove_package(old.format, old.name.str()); !gone) return fail(gone.error());
    any = true;
  }
  std::erase_if(record_.packages,
                [&](const PackageBefore& b) { return wanted == nullptr || wanted->format != b.format || wanted->name != b.name; });
  return any;
}

}  // namespace endstate::agent
