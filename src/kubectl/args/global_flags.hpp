// The flags that every command has: those of `kubectl options`.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace endstate::kubectl {

// What isn't empty takes precedence over the kubeconfig.
struct Common {
  std::string kubeconfig{}, context{}, name_space{};
  std::chrono::seconds request_timeout{30};
  std::string cluster{}, user{};  // names of entries
  std::string server{}, tls_server_name{}, certificate_authority{};
  bool insecure = false;
  std::string token{}, client_certificate{}, client_key{}, username{}, password{};
  std::string as{}, as_uid{};
  std::vector<std::string> as_groups{};
  bool is_dry_run = false, prints_yaml = false;  // of the commands with CommandTools::add_dry_run
};

// Adds them to a command, but for those whose names it uses itself. `request_timeout` gets the text of that flag.
void add_global_flags(CLI::App& command, Common& common, std::string& request_timeout);
// Takes the value of a flag, for shell completion.
void read_global_flag(const std::string& flag, const std::string& value, Common& common);

// Returns the arguments as CLI11 understands them: kubectl also takes -n=prod, -w=false and `help COMMAND`.
std::vector<std::string> in_plain_spelling(std::vector<std::string> words);

// Parses seconds ("30"), or a duration as kubectl does ("5m", "1h30m", "1.5h", "500ms"). It is rounded up to whole seconds.
std::optional<std::chrono::seconds> parse_seconds(const std::string& text);

}  // namespace endstate::kubectl
