// The command `hosts import`. Each function returns its exit code.
#pragma once
#include <istream>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `hosts import -o`, which needs no cluster. An empty namespace is left out.
int print_import(const ImportArgs& args, const std::string& name_space, std::istream& standard_input, std::ostream& out, std::ostream& err);
int run_import(const Session& session, const ImportArgs& args, std::istream& standard_input);

}  // namespace endstate::kubectl
