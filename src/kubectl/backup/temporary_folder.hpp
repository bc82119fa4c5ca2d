// A folder that only this user can read, and that is removed with all its files.
#pragma once
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "reconcile/base/result.hpp"
#include "src/common/remove_tree.hpp"

namespace endstate::kubectl {

class TemporaryFolder {
 public:
  TemporaryFolder() = default;  // has none
  TemporaryFolder(TemporaryFolder&& other) noexcept : path_(std::exchange(other.path_, {})) {}
  TemporaryFolder& operator=(TemporaryFolder&& other) noexcept {
    std::swap(path_, other.path_);
    return *this;
  }
  ~TemporaryFolder() {
    if (!path_.empty()) (void)remove_tree(path_);
  }

  static reconcile::Result<TemporaryFolder> make() {
    std::error_code ignored;  // the next step then fails
    auto name = (std::filesystem::temp_directory_path(ignored) / "endstate-XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr)
      return reconcile::fail(reconcile::Code::invalid, "no folder can be made like " + name + ": set TMPDIR");
    TemporaryFolder out;
    out.path_ = name;
    return out;
  }
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

}  // namespace endstate::kubectl
