// FileWatch reports changes of files soon after they happen, by inotify(7): it watches the folders of the files, and ignores events for
// other names. It may report a change that didn't happen. It may also miss one (if a folder above is moved, or the kernel's queue
// overflows), so the files must also be checked at longer intervals.
#pragma once
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "src/agent/host/tree.hpp"

namespace endstate::agent {

inline constexpr std::size_t max_watched_folders = 1024;

class FileWatch {
 public:
  // `changed` is called on a thread of FileWatch, at most once each `calm`.
  FileWatch(std::string root, std::function<void()> changed, std::chrono::milliseconds calm = std::chrono::milliseconds(300));
  ~FileWatch();
  FileWatch(const FileWatch&) = delete;
  FileWatch& operator=(const FileWatch&) = delete;

  // Replaces the set of watched files. Files whose folder doesn't exist are left out, so call it again to find folders that were created
  // since. Returns false if not all of them can be watched, because there are too many folders or a limit of the kernel is reached. Must
  // not be called by two threads at a time.
  bool watch(const std::vector<std::string>& paths);

 private:
  void run();
  bool read_events();

  FileTree tree_;
  std::function<void()> changed_;
  std::chrono::milliseconds calm_;
  Fd notify_, stop_;
  std::mutex mutex_;
  std::map<int, std::set<std::string>> names_;  // by watch descriptor
  std::thread thread_;
};

}  // namespace endstate::agent
