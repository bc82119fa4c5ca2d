// The arguments of the commands `backup` and `restore`.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "src/kubectl/args/hosts_args.hpp"

namespace endstate::kubectl {

struct BucketArgs {
  std::string url;  // s3://BUCKET/PREFIX
  std::string endpoint, region, ca_file;
};

enum class BackupVerb : std::uint8_t { setup, now, list, verify };
struct BackupArgs {
  BackupVerb verb{};
  std::string target{};   // empty: the only one; setup: "default"
  std::string cluster{};  // empty: the state and all clusters
  BucketArgs bucket{};
  std::string key_file{}, output{};
  std::optional<std::chrono::seconds> interval{};
  bool drill = false;
  std::chrono::seconds timeout{0};  // 0: it doesn't wait
};

// One container of a Job (controllers/backup/jobs.hpp, controllers/restore/jobs.hpp).
struct BackupStepArgs {
  std::string step, target, subject, backup, proven, id, url;
};

struct RestoreClusterArgs {
  std::string cluster, backup, snapshot, target;
  bool confirmed = false;
  std::chrono::seconds timeout{0};
  bool by_ssh = false;
  SetupArgs ssh{};
};

struct RestoreMetaArgs {
  BucketArgs bucket;
  std::string key_file, state;
  std::string host_server, host_tls_server_name;  // as for enrol
  bool old_meta_is_off = false;
  std::chrono::seconds timeout{0};
};

}  // namespace endstate::kubectl
