// The command line of endstate-fleet. Wrong input causes one line on stderr and exit code 2.
#pragma once
#include <string>
#include <variant>

#include "reconcile/base/log.hpp"
#include "src/fleet/fleet.hpp"

namespace endstate::fleet {

struct FleetCommandLine {
  std::string kubeconfig{};           // "": the pod's own ServiceAccount
  std::string business_kubeconfig{};  // a file; "": the meta cluster is also the business cluster
  std::string context{};              // of the kubeconfig; "": its current one
  std::string http_address = "127.0.0.1:8081";
  reconcile::Level log_level = reconcile::Level::info;
  FleetOptions fleet{};
};

// Returns the options, or an exit code if the program must end now: 0 after --help and --version, 2 after an error message on stderr.
std::variant<FleetCommandLine, int> parse_command_line(int argc, const char* const* argv);

}  // namespace endstate::fleet
