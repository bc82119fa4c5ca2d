// The command `console`. It serves until SIGINT or SIGTERM, which must be blocked in all threads, and returns the exit code.
#pragma once
#include "reconcile/tls/credentials.hpp"
#include "src/kubectl/args/args.hpp"

namespace endstate::console {

// `name_space` is shown if the credentials can't list all namespaces, or if `only_there` is set.
int run_console(const reconcile::Credentials& credentials, const std::string& name_space, bool only_there,
                const kubectl::ConsoleArgs& args);

}  // namespace endstate::console
