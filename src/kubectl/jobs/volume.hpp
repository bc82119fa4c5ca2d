// What a restore does in the volume of a member of etcd. Each function can be interrupted at any point, and called again.
#pragma once
#include <filesystem>
#include <string>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

class MemberVolume {
 public:
  MemberVolume(std::filesystem::path root, const std::string& restore_id);

  const std::filesystem::path& download() const { return download_; }
  // Removes what an earlier try has left, and fails unless a snapshot of this size fits twice, with room for the running member.
  reconcile::Result<void> make_room(std::int64_t bytes) const;
  reconcile::Result<void> end_filling() const;
  reconcile::Result<void> swap() const;
  reconcile::Result<void> swap_back() const;
  reconcile::Result<void> clean() const;
  // Removes the restored data after swap_back(), which makes room for the former data's own restore.
  reconcile::Result<void> drop_restored() const;

 private:
  std::filesystem::path root_, data_, next_, former_, download_;
};

}  // namespace endstate::kubectl
