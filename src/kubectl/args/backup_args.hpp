// The arguments of the commands `backup` and `restore`.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "src/kubectl/args/hosts_args.hpp"

namespace endstate::kubectl {

struct BucketArgs {
  std::string url;  // s3://BUCKET/PREFIX
  std::string endpoint, region, ca_file;
  std::vector<std::string> options{};
  std::string proxy{};
};

enum class BackupVerb : std::uint8_t { setup, now, list, verify, open, close };
struct BackupArgs {
  BackupVerb verb{};
  std::string target{};   // empty: the only one; setup: "default"
  std::string cluster{};  // empty: the state and all clusters
  BucketArgs bucket{};
  std::string key_file{}, output{};
  std::optional<std::chrono::seconds> interval{};
  bool drill = false;
  std::chrono::seconds timeout{0};  // 0: it doesn't wait
  std::string at{};                 // open: empty for the newest backup
  std::chrono::seconds lasts{0};    // open
};

// One container of a Job (controllers/backup/jobs.hpp, controllers/restore/jobs.hpp).
struct BackupStepArgs {
  std::string step, target, subject, backup, proven, id, url;
  std::string image{}, kubernetes{}, package{}, reader_ca{};
  std::vector<std::string> pull_secrets{};
  std::int64_t seconds = 0;
};

struct RestoreClusterArgs {
  std::string cluster, backup, snapshot, target;
  bool confirmed = false;
  std::chrono::seconds timeout{0};
  bool by_ssh = false;
  SetupArgs ssh{.form = EnrolForm::ssh};
  std::string onto{}, meta_server{};  // the address of an empty server, if all members are lost; and as for adopt
  bool takes_back_changes = false;    // of the meta cluster
  bool only_keys = false;             // `restore keys`
};

struct RestoreMetaArgs {
  BucketArgs bucket;
  std::string key_file, state;
  std::string host_server, host_tls_server_name;  // as for enrol
  bool old_meta_is_off = false, is_exercise = false;
  std::chrono::seconds timeout{0};
};

}  // namespace endstate::kubectl
