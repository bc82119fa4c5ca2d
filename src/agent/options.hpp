// The command line of endstate-agent.
#pragma once
#include <variant>

#include "apis/v1alpha1/enrolment.hpp"
#include "reconcile/base/log.hpp"
#include "src/agent/agent.hpp"
#include "src/agent/linux_host.hpp"
#include "src/agent/remove_command.hpp"
#include "src/agent/services/process_services.hpp"
#include "src/agent/services/systemd.hpp"

namespace endstate::agent {

struct AgentCommandLine {
  std::string kubeconfig, context;  // if kubeconfig is empty, the host enrols (enrolment.hpp)
  std::string enrol;                // file with the output of `kubectl endstate enrol`, or "-" for stdin: enrol and exit
  std::string seed;                 // file with the spec of a HostAssignment: install it and exit
  bool prints_health = false;       // print the hardware faults and exit
  bool checks_modules = false;
  std::string reset;                                  // "remove" or "keep": do that with all packages and exit
  std::vector<std::string> kubeadm_step, leave_etcd;  // the arguments of kubeadm/command.hpp: do that and exit
  RemoveArguments remove;                             // if it names anything: delete that and exit
  bool check_server = false;                          // with `enrol`: only check that its API server answers
  std::chrono::seconds enrol_timeout{300};
  std::chrono::seconds certificate_life{v1alpha1::enrolment::certificate_life};
  AgentOptions agent;
  EngineSettings engine;
  std::string root = "/";
  bool systemd = true;  // false: the agent starts services itself
  SystemdOptions systemd_options;
  reconcile::Level log_level = reconcile::Level::info;
  // Names in the file of --config that are no options of this version. They are ignored, because the file is also read by the first version
  // of the agent (own_version.hpp), which must start although a later one has more options. The caller logs them.
  std::vector<std::string> unknown_options;
};

// Returns the options, or an exit code if the program must end now: 0 after --help and --version, 2 after an error message on stderr.
std::variant<AgentCommandLine, int> parse_command_line(int argc, const char* const* argv);

inline auto host_of(const AgentCommandLine& options) {
  return linux_host({.root = options.root}, options.systemd ? systemd_services(options.systemd_options) : process_services(options.root));
}

}  // namespace endstate::agent
