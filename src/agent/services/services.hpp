// Services runs the services of packages: with systemd (systemd.hpp), or on hosts without it by the agent itself (process_services.hpp).
#pragma once
#include "src/agent/host/cancelled.hpp"
#include "src/agent/host/host.hpp"

namespace endstate::agent {

class Services {
 public:
  virtual ~Services() = default;
  virtual Result<UnitInfo> unit(const std::string& name) = 0;
  virtual Result<void> reload_units() = 0;
  virtual Result<void> unit_job(const std::string& unit, UnitJob job, const Cancelled& cancelled) = 0;
  virtual Result<void> reboot(Shutdown how) = 0;
  virtual Result<std::vector<std::string>> failed_units();                            // see HostSystem; none by default
  virtual Result<Ended> run(const HostCommand& command, const Cancelled& cancelled);  // by default as a child of the agent (process.hpp)
  virtual std::string last_output(const std::string& unit);                           // see HostSystem::unit_output; "" by default
  virtual Result<std::string> kernel_errors(const Cancelled& cancelled);              // see HostSystem; none by default
  // See HostSystem. By default nothing is started.
  virtual void start_apart(const std::string&, const std::vector<std::string>&, const std::string&, const Cancelled&) {}
};

}  // namespace endstate::agent
