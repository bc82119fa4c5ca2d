// Runs scripts as root on several hosts at a time, and reads the lines "fact NAME BASE64" that they print.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"
#include "src/kubectl/args/hosts_args.hpp"
#include "src/kubectl/text/progress_lines.hpp"

namespace endstate::kubectl {

using HostFacts = std::map<std::string, std::string, std::less<>>;

struct RemoteJob {
  std::string name, address;
  std::string script;             // it ends with the line "endstate: done"
  std::string command{}, file{};  // or a command that reads this file
  // The result:
  std::string failure{};
  HostFacts facts{};
};

// The file appears on the host only when it is whole.
RemoteJob copying(const std::string& name, const std::string& address, const std::string& file, const std::string& sha256,
                  const std::string& to);

// A node that runs already stays as its owners have set it up.
void skip_checks_of_bare_hosts(SetupArgs& args);

// `doing` is shown for each host meanwhile.
void run_remotely(std::vector<RemoteJob>& jobs, const SetupArgs& args, const std::string& doing, std::ostream& out);

reconcile::Result<void> all_ended(const std::vector<RemoteJob>& jobs);  // fails with a line for each job that has failed

HostFacts facts_in(const std::string& output);
std::string fact_of(const HostFacts& facts, std::string_view name);  // without the last line break; "": there is none

}  // namespace endstate::kubectl
