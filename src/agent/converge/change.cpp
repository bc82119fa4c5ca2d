#include "src/agent/converge/change.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <sstream>

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/agent/converge/package_change.hpp"
#include "src/agent/converge/phases.hpp"
#include "src/agent/packages/patches.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

Error refused(std::string message) { return {Code::invalid, std::move(message), {}, std::string(reason::install_failed)}; }

class Changing {
 public:
  Changing(HostSystem& host, SlotRecord& record, const Seen& seen, const std::function<Result<void>()>& save)
      : host_(host), record_(record), seen_(seen), save_(save) {}

  Result<void> run() {
    if (auto read = read_manifests(); !read) return read;
    if (auto stopped = stop_other_units(); !stopped) return stopped;
    if (auto loaded = load_modules(); !loaded) return loaded;
    PackageChange package(host_, record_, seen_, save_);
    if (auto done = package.bring_in(); !done) return done;
    if (const auto* patches = patches_to_apply(context_of(record_, seen_)))
      if (auto done = apply_patches(host_, *patches); !done) return done;
    if (auto done = begin_trial(); !done) return done;
    if (auto surveyed = survey(); !surveyed) return surveyed;
    const bool fresh = seen_.slots.contains(record_.slot.str()) ? seen_.slots.at(record_.slot.str()).current.empty() : true;
    // The first version of a slot has no links yet. So current/SLOT is created first, and each link then leads to its file at once: a host
    // file that a link replaces is never missing.
    if (to_ != nullptr && fresh)
      if (auto done = switch_over(); !done) return done;
    if (auto done = bring_in(); !done) return done;
    if (to_ != nullptr && !fresh)
      if (auto done = switch_over(); !done) return done;
    if (auto done = take_away(); !done) return done;
    auto removed = package.take_away();
    if (!removed) return fail(removed.error());
    return *removed ? bring_in() : Result<void>();  // the removal may have deleted a link at the path of a configuration file
  }

 private:
  Result<void> read_manifests() {
    for (const auto& [id, generation] : seen_.generations) {
      if (generation.manifest->slot != record_.slot) continue;
      all_.push_back(generation.manifest.get());
      if (record_.attempt->to == id) to_ = generation.manifest.get();
      if (const auto& system = generation.manifest->system; system && !reconcile::is_known(system->format))
        return fail(refused("package " + system->name.str() + " is of a kind that only a newer agent knows"));
    }
    if (record_.attempt->to.empty()) return {};
    if (to_ == nullptr) return fail(refused("the generation " + record_.attempt->to.str() + " is gone from " + std::string(state_folder)));
    auto damage = damage_of(host_, record_.attempt->to.str(), *to_);
    if (!damage) return fail(damage.error());
    if (!damage->empty()) return fail(refused("the staged version is damaged: " + *damage));
    for (const auto& e : to_->entries) wanted_.insert(e.path.view());
    for (const auto& f : to_->folders) folders_.emplace(f.path.view(), static_cast<std::uint32_t>(f.mode));
    auto spec = spec_of(*to_);
    if (!spec) return fail(spec.error());
    spec_ = std::move(*spec);
    return {};
  }

  static Result<api::MachinePackageVersionSpec> spec_of(const PackageManifest& manifest) {
    reconcile::Pool pool;
    // Unknown values are accepted, because a newer agent may have left this version, and it must be possible to revert or remove it. A
    // desired version has been decoded strictly before (target.cpp).
    return reconcile::decode<api::MachinePackageVersionSpec>(manifest.spec.raw, pool, reconcile::UnknownWords::kept);
  }

  // Units must be stopped before their unit files are removed, because systemd needs the files to stop them.
  Result<void> stop_other_units() {
    for (const auto* manifest : all_) {
      auto spec = spec_of(*manifest);
      if (!spec || !spec->service || (to_ != nullptr && spec_.service && spec_.service->unit == spec->service->unit)) continue;
      if (record_.attempt->work == Work::revert && names_only(*spec)) continue;
      auto unit = host_.unit(spec->service->unit.str());
      if (!unit) return fail(unit.error());
      const bool runs = unit->state == UnitState::active || unit->state == UnitState::starting || unit->state == UnitState::stopping;
      if (!runs) continue;
      if (auto stopped = host_.unit_job(spec->service->unit.str(), UnitJob::stop); !stopped) return stopped;
    }
    return {};
  }

  // Runs before sysctls are read, because modules add some. A module stays loaded until the next boot when the package is removed, because
  // others may use it by then.
  Result<void> load_modules() {
    if (to_ == nullptr) return {};
    for (const auto& m : spec_.kernel_modules) {
      auto there = host_.module_loaded(m.name.str());
      if (!there) return fail(there.error());
      if (*there) continue;
      std::istringstream words(m.parameters.str());
      if (auto loaded = host_.load_module(m.name.str(), {std::istream_iterator<std::string>(words), {}}); !loaded) return loaded;
    }
    return {};
  }

  static const ManifestEntry* entry_at(const PackageManifest& manifest, std::string_view path) {
    const auto at = std::ranges::lower_bound(manifest.entries, path, {}, [](const ManifestEntry& e) { return e.path.view(); });
    return at != manifest.entries.end() && at->path == path ? &*at : nullptr;
  }

  // Returns the good version's entry for the path if others may have edited its file, and else null.
  const ManifestEntry* editable_at(std::string_view path) const {
    const auto good = seen_.generations.find(record_.good.view());
    const auto* entry = good != seen_.generations.end() ? entry_at(*good->second.manifest, path) : nullptr;
    return entry != nullptr && entry->editable ? entry : nullptr;
  }

  bool is_ours(const std::string& path, const FileInfo& info) const {
    if (info.kind == FileKind::file && editable_at(path) != nullptr) return true;
    if (info.kind == FileKind::link && info.target.starts_with(current_path(record_.slot) + "/")) return true;
    return std::any_of(all_.begin(), all_.end(), [&](const PackageManifest* manifest) {
      const auto* entry = entry_at(*manifest, path);
      return entry != nullptr && is_copy_of(info, *entry);
    });
  }

  // Returns the other slot whose link or copy is at the path, or "".
  std::string owner_of(const std::string& path, const FileInfo& there) const {
    const auto current = state_path("current/");
    if (there.kind == FileKind::link && there.target.starts_with(current))
      return there.target.substr(current.size(), there.target.find('/', current.size()) - current.size());
    for (const auto& [id, generation] : seen_.generations) {
      const auto& manifest = *generation.manifest;
      const auto* entry = manifest.slot != record_.slot && seen_.in_use.contains(id) ? entry_at(manifest, path) : nullptr;
      if (entry != nullptr && entry->copied) return manifest.slot.str();
    }
    return {};
  }

  // Records and stores all that is needed to undo the change, with copies of the files that links will replace, before any of them is
  // touched.
  Result<void> survey() {
    const auto before = record_;
    if (to_ == nullptr) return {};
    for (const auto& e : to_->entries) {
      if (auto looked = survey_path(e.path.str()); !looked) return looked;
      if (auto looked = survey_folders(e.path.str()); !looked) return looked;
    }
    for (const auto& [folder, mode] : folders_)
      if (auto looked = survey_folders(std::string(folder) + "/"); !looked) return looked;
    for (const auto& s : spec_.sysctls) {
      if (std::any_of(record_.sysctls.begin(), record_.sysctls.end(), [&](const SysctlBefore& b) { return b.name == s.name; })) continue;
      auto value = host_.sysctl(s.name.str());
      if (!value) return fail(refused("sysctl " + s.name.str() + " is not there: " + value.error().message));
      record_.sysctls.push_back({s.name, Text(*value)});
    }
    return record_ == before ? Result<void>() : save_();
  }

  Result<void> survey_path(const std::string& path) {
    auto info = host_.look(path);
    if (!info) return fail(info.error());
    if (!*info || is_ours(path, **info)) return {};
    const auto& there = **info;
    if (there.kind == FileKind::folder || there.kind == FileKind::other)
      return fail(refused(path + " is a folder, not a file: move it away"));
    if (const auto owner = owner_of(path, there); !owner.empty()) return fail(refused(path + " belongs to the package of slot " + owner));
    if (std::any_of(record_.displaced.begin(), record_.displaced.end(), [&](const Displaced& d) { return d.path == path; })) return {};
    const auto kept = state_path("displaced/" + record_.slot.str() + "-" + reconcile::hash_of(path));
    if (auto copied = host_.copy(path, kept); !copied) return copied;
    record_.displaced.push_back({Text(path), Text(kept)});
    return {};
  }

  Result<void> survey_folders(const std::string& path) {
    for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1)) {
      const auto folder = path.substr(0, end);
      if (!known_folders_.insert(folder).second) continue;
      auto info = host_.look(folder);
      if (!info) return fail(info.error());
      if (*info || std::find(record_.folders.begin(), record_.folders.end(), Text(folder)) != record_.folders.end()) continue;
      record_.folders.push_back(Text(folder));
    }
    return {};
  }

  Result<void> bring_in() {
    if (to_ == nullptr) return {};
    for (const auto& folder : record_.folders)
      if (auto made = bring_in_folder(folder.str()); !made) return made;
    for (const auto& e : to_->entries)
      if (auto placed = bring_in_entry(e); !placed) return placed;
    for (const auto& s : spec_.sysctls)
      if (auto set = host_.set_sysctl(s.name.str(), s.value.str()); !set)
        return fail(refused("sysctl " + s.name.str() + ": " + set.error().message));
    return {};
  }

  // The copy of a version that has failed is no edit.
  bool keeps_edit(const ManifestEntry& e, const std::optional<FileInfo>& there) const {
    const auto* before = e.editable ? editable_at(e.path) : nullptr;
    if (before == nullptr || before->sha256 != e.sha256 || !there || there->kind != FileKind::file || is_requested(*record_.attempt))
      return false;
    return std::ranges::none_of(all_, [&](const PackageManifest* manifest) {
      const auto* other = entry_at(*manifest, e.path);
      return other != nullptr && is_copy_of(*there, *other);
    });
  }

  Result<void> bring_in_entry(const ManifestEntry& e) {
    const auto path = e.path.str();
    auto info = host_.look(path);
    if (!info) return fail(info.error());
    if (e.copied) {
      if (*info && is_copy_of(**info, e)) return {};
      if (keeps_edit(e, *info)) return {};
      auto copied = host_.copy(generation_path(record_.attempt->to, "root" + path), path);
      // A Revert must end on a full disk, too, and a link is better than a file of the version that has failed.
      if (copied || copied.error().reason != reason::disk_full || record_.attempt->work != Work::revert) return copied;
    }
    const auto target = link_target(record_.slot, path);
    if (*info && (*info)->kind == FileKind::link && (*info)->target == target) return {};
    return host_.link(path, target);
  }

  // Creates a folder that is recorded as the package's own, and sets its mode. Folders that existed before are left as they are.
  Result<void> bring_in_folder(const std::string& path) {
    const auto named = folders_.find(path);
    const auto mode = named == folders_.end() ? 0755U : named->second;
    if (auto made = host_.make_folder(path, mode); !made || named == folders_.end()) return made;
    auto info = host_.look(path);
    if (!info) return fail(info.error());
    const bool other = *info && (*info)->kind == FileKind::folder && (*info)->mode != mode;
    return other ? host_.set_mode(path, mode) : Result<void>();
  }

  // Puts a new version of the agent on trial. This is written to the disk before that version can be started.
  Result<void> begin_trial() {
    const auto& to = record_.attempt->to;
    const bool forward = record_.attempt->work == Work::install || record_.attempt->work == Work::update;
    if (record_.slot != agent_slot || !forward) return {};
    const auto& current = seen_.slots.contains(record_.slot.str()) ? seen_.slots.at(record_.slot.str()).current : Text();
    if (current == to || (seen_.trial && seen_.trial->to == to)) return {};
    return host_.write(trial_path(), reconcile::encode(Trial{.to = to, .back = record_.good}), 0600);
  }

  Result<void> switch_over() { return host_.link(current_path(record_.slot), "../generations/" + record_.attempt->to.str()); }

  Result<void> take_away() {
    for (const auto* manifest : all_)
      for (const auto& e : manifest->entries)
        if (!wanted_.contains(e.path.view()))
          if (auto gone = remove_entry(e.path.str()); !gone) return gone;
    if (auto back = put_back(); !back) return back;
    if (to_ == nullptr)
      if (auto gone = host_.remove(current_path(record_.slot)); !gone) return gone;
    return remove_folders();
  }

  Result<void> remove_entry(const std::string& path) {
    auto info = host_.look(path);
    if (!info) return fail(info.error());
    if (!*info || !is_ours(path, **info)) return {};
    // If there was a host file, its copy replaces the link in one step. Otherwise the link is removed.
    const auto kept = std::find_if(record_.displaced.begin(), record_.displaced.end(), [&](const Displaced& d) { return d.path == path; });
    return kept != record_.displaced.end() ? host_.copy(kept->kept.str(), path) : host_.remove(path);
  }

  // Drops the records of host files that were restored, and restores sysctls. The copies of the files are deleted after the record has been
  // stored at the end of the phase.
  Result<void> put_back() {
    std::erase_if(record_.displaced, [&](const Displaced& d) { return !wanted_.contains(d.path.view()); });
    for (auto s = record_.sysctls.begin(); s != record_.sysctls.end();) {
      const bool keep =
          to_ != nullptr && std::any_of(spec_.sysctls.begin(), spec_.sysctls.end(), [&](const auto& w) { return w.name == s->name; });
      if (keep) {
        ++s;
        continue;
      }
      if (auto set = host_.set_sysctl(s->name.str(), s->value.str()); !set && set.error().code != Code::not_found) return set;
      s = record_.sysctls.erase(s);
    }
    return {};
  }

  Result<void> remove_folders() {
    for (auto f = record_.folders.rbegin(); f != record_.folders.rend();) {
      const auto below = f->str() + "/";
      const bool used = std::any_of(wanted_.begin(), wanted_.end(), [&](std::string_view path) { return path.starts_with(below); }) ||
                        std::any_of(folders_.begin(), folders_.end(),
                                    [&](const auto& named) { return named.first == f->view() || named.first.starts_with(below); });
      if (used) {
        ++f;
        continue;
      }
      // If others have put something into the folder, or mounted something there, it stays.
      auto gone = host_.remove(f->str());
      if (!gone && gone.error().code != Code::exists) return gone;
      f = std::make_reverse_iterator(record_.folders.erase(std::next(f).base()));
    }
    return {};
  }

  HostSystem& host_;
  SlotRecord& record_;
  const Seen& seen_;
  const std::function<Result<void>()>& save_;
  std::vector<const PackageManifest*> all_;  // all staged versions of the slot
  const PackageManifest* to_ = nullptr;
  api::MachinePackageVersionSpec spec_;
  std::set<std::string_view> wanted_;
  std::map<std::string_view, std::uint32_t, std::less<>> folders_;  // that the new version names, with their modes
  std::set<std::string> known_folders_;
};

}  // namespace

Result<void> change_over(HostSystem& host, SlotRecord& record, const Seen& seen, const std::function<Result<void>()>& save) {
  return Changing(host, record, seen, save).run();
}

}  // namespace endstate::agent
