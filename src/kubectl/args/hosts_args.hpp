// The options of `hosts import`, and those of `enrol` that install the agent.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace endstate::kubectl {

struct ImportArgs {
  std::string file;              // "-": the standard input
  std::string output;            // "", yaml, json: prints the Hosts and asks no cluster
  std::string dry_run = "none";  // none, client, server
  std::string bmc_secret;
  bool overwrite = false;  // also fields that others have set
  std::vector<std::string> groups{};
  std::string network{};
};
void add_group_option(CLI::App& command, std::vector<std::string>& groups);
void add_import_options(CLI::App& command, ImportArgs& args);
// Returns what is wrong with the parsed options, or "".
std::string check_import_options(const ImportArgs& args);

// What `enrol` does with a token.
enum class EnrolForm : std::uint8_t { token, script, ssh, cloud_init };

struct SetupArgs {
  EnrolForm form = EnrolForm::token;
  bool all = false;
  std::string selector{}, output_dir{}, token_file{};
  std::string agent{}, agent_url{}, agent_sha256{};
  std::string mirror{};
  std::vector<std::string> allow_urls{}, skip_checks{};
  std::string proxy{}, no_proxy{};
  std::string ssh_user{};  // "": that of ssh's configuration, else root
  std::vector<std::string> ssh_options{};
  int parallel = 10;
  bool for_control_plane = false;
  std::string arch{};  // a GOARCH; "": that of each host over ssh, else this machine's
};
void add_setup_options(CLI::App& command, SetupArgs& args);
// Only --ssh-user and --ssh-option. finish_ssh_options() checks them.
void add_login_options(CLI::App& command, SetupArgs& args);
// Those of them that every command has which sets up hosts over ssh. The second returns what is wrong with them, or "".
void add_ssh_options(CLI::App& command, SetupArgs& args);
std::string finish_ssh_options(const CLI::App& command, SetupArgs& args);
// Returns what is wrong with a proxy's URL, which the flag has given, or with the list of --no-proxy; else "".
std::string proxy_problem(const std::string& flag, const std::string& url, const std::string& no_proxy);
// Returns a note if the list of --no-proxy has a range; else "".
std::string no_proxy_note(const std::string& no_proxy);
// Sets the form by the parsed flags. Returns what is wrong with the options, or "".
std::string finish_setup_options(const CLI::App& command, SetupArgs& args);

}  // namespace endstate::kubectl
