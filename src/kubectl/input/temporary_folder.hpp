// A folder that only this user can read, and that is removed with all its files, however the program ends.
//
// A process of its own removes it as soon as this one closes a pipe, which it also does by dying. The destructor waits for that, and so
// does a handler of the signals that end a program from outside, before it lets them end this one. After SIGKILL nobody waits.
#pragma once
#include <sys/types.h>

#include <atomic>
#include <filesystem>
#include <utility>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

class TemporaryFolder {
 public:
  struct alignas(8) Remover {
    pid_t pid = 0;  // 0: none
    int pipe = 0;
  };

  TemporaryFolder() = default;  // has none
  TemporaryFolder(TemporaryFolder&& other) noexcept { *this = std::move(other); }
  TemporaryFolder& operator=(TemporaryFolder&& other) noexcept {
    std::swap(path_, other.path_);
    std::swap(remover_, other.remover_);
    return *this;
  }
  ~TemporaryFolder();

  static reconcile::Result<TemporaryFolder> make();  // at most 32 at once
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
  std::atomic<Remover>* remover_ = nullptr;
};

}  // namespace endstate::kubectl
