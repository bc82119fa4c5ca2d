#include "src/agent/services/services.hpp"

#include "src/agent/host/process.hpp"

namespace endstate::agent {

Result<std::vector<std::string>> Services::failed_units() { return std::vector<std::string>(); }

Result<Ended> Services::run(const HostCommand& command, const Cancelled& cancelled) { return run_command(command, cancelled); }

Result<std::string> Services::kernel_errors(const Cancelled&) { return std::string(); }

std::string Services::last_output(const std::string&) { return {}; }

}  // namespace endstate::agent
