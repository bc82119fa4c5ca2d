#include "src/agent/converge/give_back.hpp"

#include <algorithm>

namespace endstate::agent {
namespace {

Result<void> leave_entry(HostSystem& host, const SlotRecord& record, const ManifestEntry& entry, bool is_secret) {
  const auto path = entry.path.str();
  const auto there = host.look(path);
  if (!there) return fail(there.error());
  if (!*there) return {};
  if (is_secret) return host.remove(path);
  const bool is_link = (*there)->kind == FileKind::link && (*there)->target == link_target(record.slot, path);
  if (!is_link) return {};
  // The host's own link that enables a unit knows where that is.
  const auto kept = std::ranges::find(record.displaced, entry.path, &Displaced::path);
  const bool enables = !entry.target.empty() && path.find(".wants/") != std::string::npos && kept != record.displaced.end();
  return host.copy(enables ? kept->kept.str() : generation_path(record.good, "root" + path), path);
}

}  // namespace

Result<void> leave_installed(HostSystem& host, const SlotRecord& record, const Seen& seen) {
  const auto good = seen.generations.find(record.good.view());
  const auto slot = seen.slots.find(record.slot.view());
  if (good != seen.generations.end())
    for (const auto& entry : good->second.manifest->entries) {
      const bool is_secret = slot != seen.slots.end() && std::ranges::any_of(slot->second.spec.files, [&](const api::PackageFile& f) {
                               return f.secret_ref && f.path == entry.path;
                             });
      if (auto left = leave_entry(host, record, entry, is_secret); !left) return left;
    }
  return host.remove(current_path(record.slot));
}

}  // namespace endstate::agent
