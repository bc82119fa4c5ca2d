// What the Jobs of backups and restores need from the operator's flags. Pure data.
#pragma once
#include <string>
#include <vector>

namespace endstate::backup {

struct JobOptions {
  std::string image{};    // that has the plugin, tar, age and rclone; empty: there are no backups and restores
  std::string pod{};      // a JSON object with fields for the spec of their pods in endstate-system; may be empty
  std::string etcdutl{};  // the repository of images with etcdutl, whose tags are the versions of etcd; empty: etcd's own image has it
};

// Returns what is wrong with JobOptions::pod, or "".
std::string refusal(const JobOptions& options);
std::vector<std::string> pull_secrets(const JobOptions& options);  // their names

}  // namespace endstate::backup
