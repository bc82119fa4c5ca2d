#include "src/kubectl/jobs/volume.hpp"

#include <fcntl.h>
#include <unistd.h>

#include "controllers/backup/report.hpp"
#include "controllers/model/cluster_size.hpp"
#include "src/common/programs.hpp"
#include "src/common/remove_tree.hpp"

namespace endstate::kubectl {
namespace {

namespace fs = std::filesystem;

// `work` returns why it refuses, or "". What it has done is on the disk afterwards.
template <class Work>
Result<void> on_disk(const fs::path& root, const Work& work) {
  try {
    if (std::string refusal = work(); !refusal.empty()) return reconcile::fail(reconcile::Code::invalid, std::move(refusal));
  } catch (const fs::filesystem_error& error) {
    return reconcile::fail(reconcile::Code::unavailable, error.what());
  }
  const OpenFile folder(::open(root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (::syncfs(folder.descriptor()) != 0) return reconcile::fail(reconcile::Code::unavailable, "the volume can't be written to its disk");
  return {};
}

// Returns what is left of it, as a refusal for on_disk().
std::string left_of(const fs::path& path) {
  const auto gone = remove_tree(path);
  return gone ? "" : gone.error().message;
}

}  // namespace

MemberVolume::MemberVolume(fs::path root, const std::string& id)
    : root_(std::move(root)),
      data_(root_ / "data"),
      next_(root_ / backup::next_data(id)),
      former_(root_ / backup::former_data(id)),
      download_(root_ / backup::fetched_snapshot(id)) {}

Result<void> MemberVolume::make_room(std::int64_t bytes) const {
  return on_disk(root_, [&]() -> std::string {
    if (auto left = left_of(next_); !left.empty()) return left;
    fs::remove(download_);
    const auto needed = sizing::room_for_restore(bytes), free = static_cast<std::int64_t>(fs::space(root_).available);
    if (free >= needed) return {};
    return "its volume has " + std::to_string(free >> 20U) + " MiB free, and the restore needs " + std::to_string(needed >> 20U) +
           ": expand the claim, or delete an earlier ClusterRestore that still keeps data there";
  });
}

Result<void> MemberVolume::end_filling() const {
  return on_disk(root_, [&] {
    fs::remove(download_);
    return fs::exists(next_ / "member") ? "" : "etcdutl has left no data";
  });
}

// A member without data gets an empty folder, which says that the swap has begun.
Result<void> MemberVolume::swap() const {
  return on_disk(root_, [&] {
    if (!fs::exists(next_)) return fs::exists(former_) ? "" : "the restored data is gone from the volume";
    if (!fs::exists(former_) && fs::exists(data_)) fs::rename(data_, former_);
    fs::create_directory(former_);
    fs::rename(next_, data_);
    return "";
  });
}

Result<void> MemberVolume::swap_back() const {
  return on_disk(root_, [&] {
    if (!fs::exists(former_)) return "";
    if (fs::exists(data_)) fs::rename(data_, next_);
    fs::rename(former_, data_);
    return "";
  });
}

Result<void> MemberVolume::drop_restored() const {
  return on_disk(root_, [&] { return fs::exists(former_) ? "" : left_of(next_); });
}

Result<void> MemberVolume::clean() const {
  return on_disk(root_, [&]() -> std::string {
    if (fs::exists(former_) && !fs::exists(data_)) return "the member has no other data than that from before the restore";
    for (const auto* path : {&download_, &next_, &former_})
      if (auto left = left_of(*path); !left.empty()) return left;
    return "";
  });
}

}  // namespace endstate::kubectl
