// Parses the command line. Wrong input results in a one-line message and exit code 2. --help works at every level and lists the exit codes.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "src/kubectl/args/addon_args.hpp"
#include "src/kubectl/args/backup_args.hpp"
#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/args/global_flags.hpp"
#include "src/kubectl/args/ground_args.hpp"
#include "src/kubectl/args/hosts_args.hpp"
#include "src/kubectl/args/settings_args.hpp"
#include "src/kubectl/args/targets.hpp"

namespace endstate::kubectl {

// Exit codes, the same for all commands. --help and docs/kubectl.md list them.
namespace exit_code {
inline constexpr int good = 0;
inline constexpr int no = 1;       // rollout status: the rollout failed; diff: something would change; other commands: refused
inline constexpr int usage = 2;    // wrong command line, or an invalid input file
inline constexpr int waits = 3;    // rollout status --watch=false: paused, or waiting for a user
inline constexpr int pending = 4;  // rollout status: not finished yet (--timeout or --watch=false); the operator hasn't taken a request
inline constexpr int server = 5;   // the API server can't be reached, or rejected the request
}  // namespace exit_code

// How long a command that steers something waits until the operator has taken its request.
struct WaitArgs {
  bool wanted = true;
  std::chrono::seconds timeout{20};
};

enum class RolloutVerb : std::uint8_t { status, history, pause, resume, promote, retry, undo, abort };
enum class DryRun : std::uint8_t { none, client, server };

struct RolloutArgs {
  RolloutVerb verb{};
  std::vector<ObjectArg> targets;  // MachineSets; pause, resume and abort: also Clusters
  ListScope scope;
  WaitArgs wait;                         // all commands that write
  bool watch = true;                     // status
  std::chrono::seconds timeout{0};       // status; 0: no limit
  std::optional<std::int64_t> revision;  // history --revision, undo --to-revision
  std::string step;                      // promote
  bool force = false;                    // undo
  DryRun dry_run = DryRun::none;         // all commands that write
  std::string output;                    // status, history: "", json
};
enum class ReleaseVerb : std::uint8_t { status, history, approve, reject, pause, resume, undo };
struct ReleaseArgs {
  ReleaseVerb verb{};
  std::string channel;              // "": the only one (status and history)
  bool watch = true;                // status
  std::chrono::seconds timeout{0};  // status; 0: no limit
  std::string output;               // status, history: "", json
  std::string wave, gate, comment;  // approve, reject; without a wave: the next gate
  std::string release;              // approve, reject: the id that the channel must have; undo: the one to go back to
  WaitArgs wait;                    // all commands that write
  DryRun dry_run = DryRun::none;
};
struct FleetArgs {
  std::string selector;
  std::string output;  // "", json, csv
};
struct DiffArgs {
  std::vector<std::string> files;
  std::optional<ObjectArg> target;
  std::optional<std::int64_t> to_revision;
  std::string output;  // "", wide, json
  bool all = false;    // list the names of all machines
  bool server_side = false, recursive = false;
  std::string selector;  // of the objects in the files
  std::optional<std::chrono::seconds> machine_time;
};
struct DescribeArgs {
  std::vector<ObjectArg> targets;
  ListScope scope;
};
struct KubeconfigArgs {
  ObjectArg target;
  std::string output;  // a file; "": standard output
  bool oidc = false;
  std::vector<std::string> scopes{};
  bool admin = false;  // the stored one, instead of a new certificate
  std::string user{};  // "": the caller, as an administrator unless there are groups
  std::vector<std::string> groups{};
  std::chrono::seconds ttl = std::chrono::hours(24);
};
struct EnrolArgs {
  std::string host;
  std::string server, tls_server_name;  // as the host reaches the API server; "": as in the kubeconfig
  std::chrono::seconds timeout{60};
  std::optional<std::chrono::seconds> ttl{};  // of the token
  SetupArgs setup{};
};
enum class RepairVerb : std::uint8_t { list, start, ack, release, cancel };
struct RepairArgs {
  RepairVerb verb{};
  std::string kind;               // of `name`: Repair, Machine or Host; release: "" if the command line doesn't say it
  std::string name;               // of a Repair; start: of a Machine; release: also of a Host
  std::string rule;               // start: "<rule>" or "<policy>/<rule>"; "": the first one
  std::string text;               // ack, release, cancel: the reason, which is stored; release and cancel: may be empty
  bool all = false;               // list: also those that have ended
  DryRun dry_run = DryRun::none;  // all commands that write
  std::string output;             // list: "", json
  ListScope scope{};              // list
  WaitArgs wait{};                // all commands that write
};
struct MaintenanceArgs {
  bool starts = false;
  std::vector<std::string> hosts{};
  std::string rack{}, selector{}, reason{}, owner{};
  bool drain = true, wait = true;
  std::chrono::seconds timeout{0};  // 0: no limit
};
struct AcceptHostArgs {
  std::string host, reason;
};
struct RemoveHostArgs {
  std::string host;
  bool confirmed = false;
  std::chrono::seconds timeout{0};  // 0: no limit
  bool is_forced = false;
};
struct InstallHostsArgs {
  std::vector<std::string> hosts;
  bool confirmed = false;
};
struct StatusArgs {
  std::string cluster;  // "": the whole fleet
  std::string output;   // "", json
};
struct LogsArgs {
  std::string server, unit;  // no unit: the kernel
  std::int64_t lines = 100;
  std::chrono::seconds timeout{30};
};
struct RebootArgs {
  std::vector<std::string> servers;
  std::string rack, pool;
  bool wait = true;
  std::chrono::seconds timeout{0};  // 0: no limit
};
struct SupportArgs {
  std::vector<std::string> hosts{};
  std::string output{};
  std::chrono::seconds since{0};
  SetupArgs ssh{};
};
struct RightsArgs {
  ObjectArg target;
};
struct ExportArgs {
  std::string cluster;
};
struct DeleteArgs {
  std::string cluster;
  bool confirmed = false, wait = true, dry_run = false;
  std::chrono::seconds timeout{0};  // 0: no limit
};
struct DoctorArgs {};
struct LeaderArgs {
  std::string output;  // "", json
};
struct VersionArgs {
  bool client = false;  // only that of the plugin
  std::string output;   // "", json, yaml
};
struct TopArgs {
  bool watch = false, once = false;
  ListScope scope;
  std::chrono::seconds interval{2};
  std::string output;  // "", json
};

struct ConsoleArgs {
  std::string address = "127.0.0.1";
  int port = 8642;  // 0: any free one
  bool for_team = false;
  std::size_t max_streams = 200, max_streams_per_user = 20;
};

struct Args {
  Common common;
  std::variant<RolloutArgs, DiffArgs, DescribeArgs, KubeconfigArgs, TopArgs, EnrolArgs, RepairArgs, RightsArgs, DoctorArgs, LeaderArgs,
               CatalogArgs, CreateClusterArgs, VerifyArgs, ImportArgs, VersionArgs, ReleaseArgs, FleetArgs, UpgradeArgs, ConsoleArgs,
               SettingsArgs, BackupArgs, BackupStepArgs, RestoreClusterArgs, RestoreMetaArgs, AdoptArgs, BootstrapArgs, MaintenanceArgs,
               SupportArgs, ResetArgs, AddonArgs, ExportArgs, DeleteArgs, AcceptHostArgs, RemoveHostArgs, InstallHostsArgs, StatusArgs,
               LogsArgs, RebootArgs>
      command;
};

// Returns the parsed command, or an exit code if the program must end now.
std::variant<Args, int> parse_args(int argc, const char* const* argv);

// The names of all commands and flags, for shell completion.
struct CommandNames {
  std::string name, what;
  std::vector<std::string> flags;   // "--watch", "-w"
  std::vector<std::string> values;  // the flags that take a value
  std::vector<CommandNames> below;
};
CommandNames command_names();

}  // namespace endstate::kubectl
