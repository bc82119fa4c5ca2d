// The commands `hosts accept`, `hosts install`, `hosts remove`, `logs` and `reboot`. Each can be interrupted, and run again.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_accept_host(const Session& s, const AcceptHostArgs& args);
int run_install_hosts(const Session& s, const InstallHostsArgs& args, std::istream& answers);
int run_remove_host(const Session& s, const RemoveHostArgs& args, std::istream& answers);
int run_logs(const Session& s, const LogsArgs& args);
int run_reboot(const Session& s, const RebootArgs& args);

}  // namespace endstate::kubectl
