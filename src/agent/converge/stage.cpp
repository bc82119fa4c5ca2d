#include "src/agent/converge/stage.hpp"

#include <algorithm>
#include <map>

#include "apis/v1alpha1/proxy.hpp"
#include "apis/v1alpha1/secret_files.hpp"
#include "reconcile/json/encode.hpp"
#include "src/agent/packages/patches.hpp"
#include "src/agent/packages/slot_programs.hpp"
#include "src/agent/state/own_version.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

// Creates the folders of `path` below `base`, which must exist.
Result<void> make_way(HostSystem& host, const std::string& base, const std::string& path) {
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
    if (auto made = host.make_folder(base + path.substr(0, end), 0755); !made) return made;
  return {};
}

std::string in_mebibytes(std::uint64_t bytes) { return std::to_string((bytes + (std::uint64_t{1} << 20U) - 1) >> 20U) + " MiB"; }

// Fails unless `bytes` more fit on the disk while to_keep_free() stays free.
Result<void> must_have_room(HostSystem& host, std::uint64_t bytes, const std::string& what) {
  auto disk = host.disk_space(state_path("blobs"));
  if (!disk) return fail(disk.error());
  const auto keep = to_keep_free(*disk);
  if (disk->free >= bytes + keep) return {};
  return fail(Error{Code::unavailable,
                    what + " needs " + in_mebibytes(bytes) + "; the disk of " + std::string(state_folder) + " has " +
                        in_mebibytes(disk->free) + " free, and the last " + in_mebibytes(keep) + " of it are left to what runs here",
                    {},
                    std::string(reason::disk_full)});
}

// Returns whether a link into the state folder, which is on `disk`, wouldn't work at this path.
bool needs_copy(std::string_view path, const DiskSpace& disk) {
  const auto is_below = [&](std::initializer_list<std::string_view> folders) {
    return std::any_of(folders.begin(), folders.end(), [&](std::string_view folder) { return path.starts_with(folder); });
  };
  if (disk.no_exec) return true;  // not only programs: they find their libraries and files beside themselves
  // The pods of networks and GPU toolkits mount these, and not the state folder.
  if (is_below({"/opt/cni/", "/etc/cni/", "/etc/containerd/conf.d/"})) return true;
  return disk.apart && is_below({"/etc/systemd/", "/etc/sysctl.d/", "/etc/modules-load.d/", "/etc/modprobe.d/"});  // read early in the boot
}

class Staging {
 public:
  Staging(HostSystem& host, const TargetSlot& slot, const std::string& id, std::string_view arch, const SecretContents& secrets)
      : host_(host), slot_(slot), secrets_(secrets), part_(part_path(id)), root_(part_ + "/root"), arch_(arch) {}

  Result<void> run(const std::string& whole) {
    auto disk = host_.disk_space(state_path("generations"));
    if (!disk) return fail(disk.error());
    disk_ = *disk;
    if (disk_.no_exec && slot_.slot == agent_slot)  // the first version starts the others from there (own_version.hpp)
      return fail(Error{Code::invalid,
                        std::string(state_folder) + " is mounted with noexec, so no agent can run from there: mount it with exec",
                        {},
                        std::string(reason::install_failed)});
    if (auto done = host_.remove_tree(part_); !done) return done;
    for (const auto& folder : {part_, root_})
      if (auto done = host_.make_folder(folder, 0755); !done) return done;
    if (auto done = take_artifact(); !done) return done;
    if (auto done = write_files(); !done) return done;
    if (auto done = write_manifest(); !done) return done;
    if (auto done = host_.sync(state_path("generations")); !done) return done;
    return host_.rename(part_, whole);
  }

 private:
  Result<void> take_artifact() {
    if (!slot_.artifact) return {};
    if (is_from_distribution(slot_.spec)) return take_patches();
    auto taken = slot_.format ? take_package() : slot_.program.empty() ? unpack() : take_program();
    for (auto& [path, entry] : entries_) entry.editable = slot_.spec.install->keep_edits.value_or(false);
    return taken;
  }

  Result<void> take_patches() {
    patches_ = read_patch_plan(host_, slot_.artifact->sha256);
    if (patches_) return {};
    if (auto gone = host_.remove(blob_path(slot_.artifact->sha256)); !gone) return gone;
    return fail(patch_error("the list of patches was damaged on the disk, and is made again"));
  }

  Result<std::string> content_of(const api::PackageFile& file) const {
    if (!file.secret_ref) return file.content.str();
    if (const auto at = secrets_.find(api::secret_files::key_of(*file.secret_ref)); at != secrets_.end()) return at->second;
    return fail(Error{Code::unavailable,
                      "key " + file.secret_ref->key.str() + " of Secret " + file.secret_ref->name.str() +
                          " hasn't reached the host: it must be in the Machine's namespace, be immutable, and have the label " +
                          std::string(api::secret_files::label) + "=true",
                      {},
                      std::string(reason::secret_unavailable)});
  }

  Result<void> unpack() {
    const auto below = slot_.destination + "/";
    if (auto done = make_way(host_, root_, below); !done) return done;
    auto entries = host_.unpack(blob_path(slot_.artifact->sha256), root_ + slot_.destination, {.keep_free = to_keep_free(disk_)});
    if (!entries) return fail(entries.error());
    for (auto& e : *entries) {
      if (e.kind == FileKind::folder) {
        folders_.push_back({Text(below + e.path), e.mode});
        continue;
      }
      ManifestEntry entry;
      entry.path = Text(below + e.path);
      entry.sha256 = Text(e.sha256);
      entry.target = Text(e.target);
      entries_[below + e.path] = entry;
    }
    return {};
  }

  Result<void> take_program() {
    const auto staged = root_ + slot_.program;
    if (auto done = make_way(host_, root_, slot_.program); !done) return done;
    if (auto copied = copy_artifact(staged, "a program"); !copied) return copied;
    // An archive that was damaged on the disk can't be unpacked, but a program could be copied.
    auto digest = host_.sha256(staged);
    if (!digest) return fail(digest.error());
    if (slot_.artifact->sha256 != *digest) {
      if (auto gone = host_.remove(blob_path(slot_.artifact->sha256)); !gone) return gone;
      return fail(Error{Code::unavailable,
                        slot_.artifact->url.str() + " was damaged on the disk, and is downloaded again",
                        {},
                        std::string(reason::artifact_unavailable)});
    }
    entries_[slot_.program] = {.path = Text(slot_.program), .sha256 = slot_.artifact->sha256};
    return host_.set_mode(staged, 0755);
  }

  Result<void> copy_artifact(const std::string& to, const std::string& what) {
    const auto blob = blob_path(slot_.artifact->sha256);
    auto size = host_.look(blob);
    if (!size) return fail(size.error());
    if (auto room = must_have_room(host_, *size ? (*size)->size : 0, what); !room) return room;
    return host_.copy(blob, to);
  }

  // The package file is kept, so that a Revert needs no network: dpkg and rpm can go back to any version whose file they have.
  Result<void> take_package() {
    const auto blob = blob_path(slot_.artifact->sha256);
    auto info = host_.package_file(*slot_.format, blob);
    if (!info) return fail(info.error());
    if (!info->arch.empty() && info->arch != arch_)
      return fail(refused("it is for " + info->arch + ", this host is " + std::string(arch_)));
    if (auto copied = copy_artifact(part_ + "/package", "a package"); !copied) return copied;
    auto file = host_.look(part_ + "/package");
    if (!file) return fail(file.error());
    if (!*file) return fail(refused("its file vanished while it was staged"));
    system_ = SystemPackage{.format = *slot_.format,
                            .name = Text(info->name),
                            .version = Text(info->version),
                            .size = static_cast<std::int64_t>((*file)->size),
                            .changed = (*file)->changed};
    return {};
  }
  Error refused(const std::string& why) const {
    return {Code::invalid, slot_.artifact->url.str() + ": " + why, {}, std::string(reason::artifact_rejected)};
  }

  // A file in the package's spec replaces one of its archive.
  Result<void> write_files() {
    for (const auto& f : slot_.files) {
      const auto path = f.path.str();
      if (auto done = make_way(host_, root_, path); !done) return done;
      const auto content = content_of(f);
      if (!content) return fail(content.error());
      if (auto done = host_.write(root_ + path, *content, static_cast<std::uint32_t>(mode(f))); !done) return done;
      auto digest = host_.sha256(root_ + path);
      if (!digest) return fail(digest.error());
      ManifestEntry entry;
      entry.path = f.path;
      entry.sha256 = Text(*digest);
      entry.editable = f.keep_edits.value_or(false);
      entries_[path] = entry;
    }
    if (!slot_.spec.service) return {};
    // Does what `systemctl enable` would do for "WantedBy=multi-user.target". The link is a file of the package, so it is installed and
    // removed with it.
    const auto unit = slot_.spec.service->unit.str();
    const auto path = "/etc/systemd/system/multi-user.target.wants/" + unit;
    if (auto done = make_way(host_, root_, path); !done) return done;
    if (auto done = host_.link(root_ + path, "../" + unit); !done) return done;
    ManifestEntry entry;
    entry.path = Text(path);
    entry.target = Text("../" + unit);
    entries_[path] = entry;
    return {};
  }

  Result<void> write_manifest() {
    PackageManifest manifest;
    manifest.slot = slot_.slot;
    manifest.key = slot_.key;
    manifest.version = slot_.version;
    manifest.spec = slot_.raw;
    manifest.system = system_;
    manifest.patches = patches_;
    manifest.folders = folders_;
    for (auto& [path, entry] : entries_) {
      auto info = host_.look(root_ + path);
      if (!info) return fail(info.error());
      if (!*info) return fail(Error{Code::unavailable, path + " vanished while it was staged", {}, std::string(reason::install_failed)});
      entry.mode = (*info)->mode;
      entry.size = static_cast<std::int64_t>((*info)->size);
      entry.changed = (*info)->changed;
      entry.copied = entry.editable || needs_copy(path, disk_);
      manifest.entries.push_back(entry);
    }
    return host_.write(part_ + "/manifest.json", reconcile::encode(manifest), 0600);
  }

  HostSystem& host_;
  const TargetSlot& slot_;
  const SecretContents& secrets_;
  std::string part_, root_;
  std::string_view arch_;
  DiskSpace disk_;
  std::optional<SystemPackage> system_;
  std::optional<PatchPlan> patches_;
  std::map<std::string, ManifestEntry> entries_;
  std::vector<ManifestFolder> folders_;
};

// `part` is the partial download of an earlier try. It is already on the disk, so only the rest needs space. If that doesn't fit, `part` is
// deleted.
Result<void> must_have_room_for(HostSystem& host, const std::string& part, std::uint64_t size) {
  auto there = host.look(part);
  if (!there) return fail(there.error());
  const auto has = *there ? std::min((*there)->size, size) : 0;
  auto room = must_have_room(host, 2 * size - has, "the rest of an artifact of " + in_mebibytes(size) + ", packed and unpacked,");
  if (!room && *there)
    if (auto gone = host.remove(part); !gone) return gone;
  return room;
}

}  // namespace

Result<void> fetch_artifact(HostSystem& host, const api::Artifact& artifact, const ArtifactSources& sources) {
  auto urls = addresses_of(artifact.url.str(), sources);
  if (!urls) return fail(urls.error());
  const auto size = static_cast<std::uint64_t>(artifact.size.value_or(0));
  auto disk = host.disk_space(state_path("blobs"));
  if (!disk) return fail(disk.error());
  if (size != 0)
    if (auto room = must_have_room_for(host, blob_path(artifact.sha256) + ".part", size); !room) return room;
  const auto proxy = host.read(std::string(api::proxy_file), 65'536);
  if (!proxy && proxy.error().code != Code::not_found) return fail(proxy.error());
  return host.fetch({.urls = std::move(*urls),
                     .sha256 = artifact.sha256.str(),
                     .size = size,
                     .keep_free = to_keep_free(*disk),
                     .destination = blob_path(artifact.sha256),
                     .netrc = sources.netrc,
                     .ca = sources.ca,
                     .rules = static_cast<const api::DownloadRules&>(sources),
                     .proxy = proxy.value_or("")});
}

Result<void> fetch_patches(HostSystem& host, const api::Artifact& artifact, const api::Install& wanted, const Seen& seen,
                           const std::vector<TargetSlot>& slots) {
  PackageNames owned;
  std::set<std::string> programs;
  for (const auto& slot : slots) add_program_paths(slot.spec, programs);
  for (const auto& [id, generation] : seen.generations) {
    if (!seen.in_use.contains(id)) continue;
    add_program_paths(*generation.manifest, programs);
    if (const auto& system = generation.manifest->system) owned.insert(system->name.str());
  }
  auto owners = packages_with(host, programs);
  if (!owners) return fail(owners.error());
  owned.merge(*owners);
  const auto plan = wanted.method == api::InstallMethod::distribution ? plan_patches(host, wanted, owned) : PatchPlan{};
  if (!plan) return fail(plan.error());
  return host.write(blob_path(artifact.sha256), reconcile::encode(*plan), 0600);
}

Result<void> stage(HostSystem& host, const TargetSlot& slot, const std::string& id, std::string_view arch, const SecretContents& secrets) {
  return Staging(host, slot, id, arch, secrets).run(generation_path(id, {}));
}

}  // namespace endstate::agent
