// Lets commands be added to the command line from files of their own (such as release_commands.cpp).
#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <variant>

#include "reconcile/json/bounds.hpp"

namespace CLI {
class App;
}

namespace endstate::kubectl {

struct Args;

inline constexpr const char* codes_of_request =
    "Exit codes: 0 done, or nothing to do; 1 it can't have its effect, with the reason; 2 wrong command line;\n"
    "4 the operator hasn't answered in time; 5 the API server can't be reached or rejected the request.";
inline constexpr const char* codes_of_status =
    "Exit codes: 0 complete, 1 failed (rejected, rolled back, stalled), 2 wrong command line,\n"
    "3 paused or waiting for a person (--watch=false only), 4 not over yet (--timeout, or --watch=false),\n"
    "5 the API server can't be reached or rejected the request.";
inline constexpr const char* codes_of_read =
    "Exit codes: 0 good; 2 wrong command line; 5 the API server can't be reached or rejected the request.";

// What these commands share with all others.
struct CommandTools {
  // Adds a command with the common flags, and with the text about its exit codes.
  std::function<CLI::App*(CLI::App& parent, const char* name, const char* what, const char* codes)> command;
  // Registers the function that makes the arguments of a command after the whole line was parsed.
  std::function<void(CLI::App* command, std::function<std::variant<Args, int>()> make)> on_parsed;
  int (*wrong)(const std::string& what);  // prints it, and returns the exit code
  std::optional<std::chrono::seconds> (*seconds)(const std::string& text);
  // Adds -o yaml, and --dry-run unless the command has its own. With either, the API server stores none of the client's writes.
  std::function<void(CLI::App& command)> add_dry_run;
};

inline bool is_all_utf8(std::string_view text) {
  while (!text.empty() && reconcile::utf8_length(text) > 0) text.remove_prefix(reconcile::utf8_length(text));
  return text.empty();
}

void add_addon_commands(CLI::App& root, const CommandTools& tools);
void add_backup_commands(CLI::App& root, const CommandTools& tools);
void add_cluster_commands(CLI::App& root, const CommandTools& tools);
void add_console_command(CLI::App& root, const CommandTools& tools);
void add_delete_command(CLI::App& root, const CommandTools& tools);
void add_export_command(CLI::App& root, const CommandTools& tools);
void add_ground_commands(CLI::App& root, const CommandTools& tools);
void add_host_commands(CLI::App& hosts, const CommandTools& tools);
void add_kubeconfig_command(CLI::App& root, const CommandTools& tools);
void add_maintenance_commands(CLI::App& root, const CommandTools& tools);
void add_on_call_commands(CLI::App& root, const CommandTools& tools);
void add_release_commands(CLI::App& root, const CommandTools& tools);
void add_settings_commands(CLI::App& root, const CommandTools& tools);
void add_support_command(CLI::App& root, const CommandTools& tools);

}  // namespace endstate::kubectl
