// The only recursive deletion in endstate's programs and hooks (hack/checks/deletions.sh). Blocking.
//
// The way to `path` is resolved as usual, so a folder above it may be a link or another disk. From its last name on, no link is followed
// and no mount is entered, not even a bind mount of the same file system. The kernel decides that for each entry: no paths are compared.
#pragma once
#include <filesystem>

#include "reconcile/base/result.hpp"

namespace endstate {

struct TreeRemoval {
  // Only the contents of the folder go, except for lost+found. The folder itself may be a mount point.
  bool keeps_folder = false;
  // If `path` is a link to a folder, it stays, and files behind it count as left. Otherwise the link is deleted. Implied by `keeps_folder`.
  bool minds_link = false;
  // Mounts below `path` are detached, and so is a file that is mounted at it. Their files stay. It needs root and /proc.
  bool unmounts = false;
};

// Succeeds if nothing is left, or nothing was there. Otherwise it deletes all that it can, and the error names the first things that stay.
// An empty mount point at `path` stays, and is no error.
reconcile::Result<void> remove_tree(const std::filesystem::path& path, TreeRemoval how = {});

}  // namespace endstate
