#include "src/agent/state/seen.hpp"

#include <algorithm>

#include "reconcile/parse/decode.hpp"
#include "src/agent/kubeadm/paths.hpp"
#include "src/agent/state/resolv_conf.hpp"

namespace endstate::agent {
namespace {

using reconcile::UnknownWords;
constexpr std::size_t max_manifest = std::size_t{16} << 20U;

bool same_values(std::string_view a, std::string_view b) {  // "4096 87380  6291456": differences in blanks are ignored
  const auto next = [](std::string_view& text) {
    const auto from = text.find_first_not_of(" \t\n");
    if (from == std::string_view::npos) return text = {}, std::string_view();
    text.remove_prefix(from);
    const auto word = text.substr(0, text.find_first_of(" \t\n"));
    text.remove_prefix(word.size());
    return word;
  };
  while (!a.empty() || !b.empty())
    if (next(a) != next(b)) return false;
  return true;
}

bool is_kept(const Journal& journal, const std::string& path) {
  return std::any_of(journal.slots.begin(), journal.slots.end(), [&](const SlotRecord& r) {
    return std::any_of(r.displaced.begin(), r.displaced.end(), [&](const Displaced& d) { return d.kept == path; });
  });
}

}  // namespace

Result<std::string> damage_of(HostSystem& host, const std::string& id, const PackageManifest& manifest) {
  for (const auto& e : manifest.entries) {
    auto info = host.look(generation_path(id, "root" + e.path.str()));
    if (!info) return fail(info.error());
    const auto& there = *info;
    const bool same = there && (e.target.empty() ? there->kind == FileKind::file && there->size == static_cast<std::uint64_t>(e.size) &&
                                                       there->mode == static_cast<std::uint32_t>(e.mode) && there->changed == e.changed
                                                 : there->kind == FileKind::link && there->target == e.target.view());
    if (!same) return e.path.str() + (there ? " was changed" : " was removed");
  }
  if (manifest.system) {
    auto file = host.look(package_path(id));
    if (!file) return fail(file.error());
    if (!*file || (*file)->size != static_cast<std::uint64_t>(manifest.system->size) || (*file)->changed != manifest.system->changed)
      return std::string(*file ? "its package file was changed" : "its package file was removed");
  }
  return std::string();
}

bool is_copy_of(const FileInfo& there, const ManifestEntry& entry) {
  if (!entry.copied) return false;
  if (!entry.target.empty()) return there.kind == FileKind::link && there.target == entry.target.view();
  const auto whole_seconds = entry.changed - entry.changed % 1'000'000'000;  // some file systems store no more
  return there.kind == FileKind::file && there.size == static_cast<std::uint64_t>(entry.size) &&
         there.mode == static_cast<std::uint32_t>(entry.mode) && (there.changed == entry.changed || there.changed == whole_seconds);
}

// Creates the folders that are missing, at the first start or because a user has removed them.
Result<void> Observer::make_state_folders() {
  const std::string own(state_folder);
  // Only root may list the state folder. Others may pass through it, because the files of packages are links into it.
  const std::pair<std::string, std::uint32_t> folders[] = {{"/var", 0755U},
                                                           {"/var/lib", 0755U},
                                                           {own, 0711U},
                                                           {state_path("blobs"), 0700U},
                                                           {state_path("generations"), 0755U},
                                                           {state_path("current"), 0755U},
                                                           {state_path("displaced"), 0700U}};
  for (const auto& [path, mode] : folders) {
    auto there = host_.look(path);
    if (!there) return fail(there.error());
    if (*there) continue;
    if (auto made = host_.make_folder(path, mode); !made) return made;
  }
  return {};
}

Result<void> Observer::look_at_generations(Seen& seen) {
  auto names = host_.list(state_path("generations"));
  if (!names) return fail(names.error());
  std::erase_if(manifests_, [&](const auto& m) { return !std::binary_search(names->begin(), names->end(), m.first); });
  std::erase_if(verified_, [&](const auto& v) { return !std::binary_search(names->begin(), names->end(), v.first); });
  for (const auto& id : *names) {
    auto& known = manifests_[id];
    if (!known) {
      auto text =
          id.ends_with(".part") ? Result<std::string>(std::string()) : host_.read(generation_path(id, "manifest.json"), max_manifest);
      reconcile::Pool pool;
      auto manifest = text && !text->empty() ? reconcile::decode<PackageManifest>(*text, pool, UnknownWords::kept)
                                             : Result<PackageManifest>(fail(Code::invalid, ""));
      if (!manifest) {
        manifests_.erase(id);
        seen.leftovers.insert("generations/" + id);
        continue;
      }
      known = std::make_shared<const PackageManifest>(std::move(*manifest));
    }
    seen.generations[id].manifest = known;
  }
  return {};
}

// Verifies a distribution package with its own tool, but only if the package database or one of its files has changed since the last time.
Result<std::string> Observer::package_off(const std::string& id, const SystemPackage& package) {
  auto stamp = host_.package_stamp(package.format);
  if (!stamp) return fail(stamp.error());
  const auto known = verified_.find(id);
  if (known == verified_.end() || known->second.stamp != *stamp) return look_at_package(id, package, *stamp);
  for (const auto& [path, before] : known->second.files) {
    auto now = host_.look(path);
    if (!now) return fail(now.error());
    if (!(*now == before)) return look_at_package(id, package, *stamp);
  }
  return std::string();
}

Result<std::string> Observer::look_at_package(const std::string& id, const SystemPackage& package, std::int64_t stamp) {
  verified_.erase(id);
  const auto name = package.name.str();
  auto there = host_.installed_package(package.format, name);
  if (!there) return fail(there.error());
  if (!*there) return "package " + name + " was removed";
  if (!(*there)->whole) return "package " + name + " is not whole";
  if ((*there)->version != package.version.view()) return "package " + name + " is " + (*there)->version + ", not " + package.version.str();
  Verified now{.stamp = stamp};
  auto files = host_.package_files(package.format, name);
  if (!files) return fail(files.error());
  for (auto& path : *files) {  // before they are verified, so that a change in between is seen the next time
    auto info = host_.look(path);
    if (!info) return fail(info.error());
    now.files.emplace_back(std::move(path), std::move(*info));
  }
  auto wrong = host_.verify_package(package.format, name);
  if (wrong && wrong->empty()) verified_[id] = std::move(now);
  return wrong;
}

Result<void> Observer::look_at_slot(const SlotRecord& record, Seen& seen) {
  auto& slot = seen.slots[record.slot.str()];
  auto current = host_.look(current_path(record.slot));
  if (!current) return fail(current.error());
  if (*current && (*current)->kind == FileKind::link) slot.current = Text((*current)->target.substr((*current)->target.rfind('/') + 1));
  const auto generation = seen.generations.find(record.good.view());
  if (generation == seen.generations.end()) return {};
  const PackageManifest& manifest = *generation->second.manifest;
  reconcile::Pool pool;
  // A newer agent may have staged this version. What this agent doesn't know of it is not checked.
  const auto spec = reconcile::decode<api::MachinePackageVersionSpec>(manifest.spec.raw, pool, UnknownWords::kept);
  if (!spec) return fail(spec.error());
  slot.spec = *spec;
  if (spec->service) {
    slot.unit_name = spec->service->unit.str();
    auto unit = host_.unit(spec->service->unit.str());
    if (unit)
      slot.unit = std::move(*unit);
    else
      slot.unit_unknown = true;
  }
  // While a slot is being changed, its drift is not checked. But the version that a Revert restores must be complete.
  const bool comes_back = record.attempt && record.attempt->work == Work::revert && record.attempt->to == record.good;
  if (record.attempt && !comes_back) return {};
  auto damage = damage_of(host_, record.good.str(), manifest);
  if (!damage) return fail(damage.error());
  generation->second.damage = std::move(*damage);
  if (record.attempt) return {};
  for (const auto& e : manifest.entries) {
    auto info = host_.look(e.path.str());
    if (!info) return fail(info.error());
    const auto& there = *info;
    if (there && there->kind == FileKind::link && there->target == link_target(record.slot, e.path)) continue;
    if (there && (is_copy_of(*there, e) || (e.editable && there->kind == FileKind::file))) continue;
    slot.off = e.path.str() + (there ? " was replaced" : " was removed");
    slot.file_off = true;
    return {};
  }
  for (const auto& f : manifest.folders) {  // the package may change its mode
    auto info = host_.look(f.path.str());
    if (!info) return fail(info.error());
    if (*info) continue;
    slot.off = f.path.str() + " was removed";
    return {};
  }
  if (manifest.system && reconcile::is_known(manifest.system->format)) {
    auto off = package_off(record.good.str(), *manifest.system);
    if (!off) return fail(off.error());
    slot.off = std::move(*off);
    slot.file_off = !slot.off.empty();
    if (slot.file_off) return {};
  }
  for (const auto& m : spec->kernel_modules) {
    auto there = host_.module_loaded(m.name.str());
    if (there && *there) continue;
    slot.off = "kernel module " + m.name.str() + (there ? " is not loaded" : " can't be looked for: " + there.error().message);
    return {};
  }
  for (const auto& s : spec->sysctls) {
    auto value = host_.sysctl(s.name.str());
    if (value && same_values(*value, s.value)) continue;
    slot.off = "sysctl " + s.name.str() + (value ? " is " + *value + ", not " + s.value.str() : " can't be read: " + value.error().message);
    return {};
  }
  return {};
}

std::vector<std::string> Observer::owned_paths(const Journal& journal) const {
  std::vector<std::string> paths;
  for (const auto& record : journal.slots) {
    const auto manifest = manifests_.find(record.good.view());
    if (manifest == manifests_.end()) continue;
    paths.push_back(current_path(record.slot));
    for (const auto& e : manifest->second->entries) {
      paths.push_back(e.path.str());
      paths.push_back(generation_path(record.good, "root" + e.path.str()));
    }
    const auto verified = verified_.find(record.good.view());
    if (verified == verified_.end()) continue;
    for (const auto& [path, info] : verified->second.files) paths.push_back(path);
  }
  return paths;
}

std::optional<PatchPlan> read_patch_plan(HostSystem& host, std::string_view blob) {
  const auto text = host.read(blob_path(blob), max_manifest);
  reconcile::Pool pool;
  auto plan = reconcile::decode<PatchPlan>(text.value_or(""), pool);
  return plan ? std::optional(std::move(*plan)) : std::nullopt;
}

std::string member_data_on(HostSystem& host) {
  for (const char* path : {"/var/lib/etcd/member", "/etc/kubernetes/manifests/etcd.yaml", "/etc/kubernetes/pki/ca.key"})
    if (const auto info = host.look(path); !info || info->has_value()) return path;
  return {};
}

Result<std::optional<Trial>> read_trial(HostSystem& host) {
  auto text = host.read(trial_path(), 4096);
  if (!text && text.error().code == Code::not_found) return std::optional<Trial>();
  if (!text) return fail(text.error());
  reconcile::Pool pool;
  auto trial = reconcile::decode<Trial>(*text, pool);
  return trial ? std::optional(std::move(*trial)) : std::optional(Trial());
}

// If no attempt belongs to a trial, it is over and its files can be deleted.
Result<void> Observer::look_at_agent(const Journal& journal, Seen& seen) {
  auto program = host_.program();
  if (!program) return fail(program.error());
  seen.agent_generation = generation_of_program(*program);
  auto trial = read_trial(host_);
  if (!trial) return fail(trial.error());
  if (!*trial) return {};
  if (!(*trial)->to.empty()) seen.trial = std::move(*trial);
  const auto* record = find_slot(journal, agent_slot);
  if (record == nullptr || !record->attempt) seen.leftovers.insert({"trial.json", "journal.before.json"});
  return {};
}

Result<Seen> Observer::look(const Journal& journal) {
  Seen seen;
  if (auto made = make_state_folders(); !made) return fail(made.error());
  if (auto looked = look_at_generations(seen); !looked) return fail(looked.error());
  for (const auto& record : journal.slots)
    if (auto looked = look_at_slot(record, seen); !looked) return fail(looked.error());
  for (const auto& request : journal.requests) {
    const auto condemned = is_recovery(request) ? seen.generations.find(request.condemned.view()) : seen.generations.end();
    if (condemned != seen.generations.end()) condemned->second.damage = "it was requested to unpack the package again";
  }
  for (const auto& record : journal.slots) {
    seen.in_use.insert(record.good.str());
    if (record.attempt) seen.in_use.insert(record.attempt->to.str());
  }
  auto blobs = host_.list(state_path("blobs"));
  if (!blobs) return fail(blobs.error());
  for (auto& name : *blobs) {
    const bool part = name.ends_with(".part");
    if (const auto plan = name.starts_with(patch_plan_prefix) ? read_patch_plan(host_, name) : std::nullopt; plan && plan->is_idle())
      seen.idle_patches.insert(name);
    (part ? seen.leftovers : seen.blobs).insert(part ? "blobs/" + name : name);
  }
  auto displaced = host_.list(state_path("displaced"));
  if (!displaced) return fail(displaced.error());
  for (const auto& name : *displaced)
    if (!is_kept(journal, state_path("displaced/" + name))) seen.leftovers.insert("displaced/" + name);
  if (auto looked = look_at_agent(journal, seen); !looked) return fail(looked.error());
  auto boot = host_.boot_id();
  if (!boot) return fail(boot.error());
  seen.boot_id = std::move(*boot);
  seen.resolv_conf = resolv_conf_for_pods(host_);
  auto disk = host_.disk_space(std::string(state_folder));
  if (!disk) return fail(disk.error());
  seen.free_bytes = disk->free;
  auto reserve = host_.look(state_path("reserve"));
  if (!reserve) return fail(reserve.error());
  seen.reserve = reserve->has_value();
  seen.member_data = member_data_on(host_);
  const auto copies = host_.list(std::string(kubeadm::at::kept));
  seen.has_kept_copies = !copies || !copies->empty();
  return seen;
}

}  // namespace endstate::agent
