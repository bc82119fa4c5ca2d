// The commands `hosts accept`, `hosts install` and `hosts remove`. Each can be interrupted, and run again.
#pragma once
#include <istream>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_accept_host(const Session& s, const AcceptHostArgs& args);
int run_install_hosts(const Session& s, const InstallHostsArgs& args, std::istream& answers);
int run_remove_host(const Session& s, const RemoveHostArgs& args, std::istream& answers);

}  // namespace endstate::kubectl
