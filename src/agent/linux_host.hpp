// LinuxHost implements HostSystem for the machine itself, or for a folder that stands for a machine.
#pragma once
#include <atomic>
#include <memory>

#include "src/agent/host/host.hpp"
#include "src/agent/services/services.hpp"

namespace endstate::agent {

struct LinuxHostOptions {
  // If this is another folder, files, sysctls and the boot id are read below it. Commands still run on this machine.
  std::string root = "/";
  std::string modprobe = "modprobe";
  std::string program{};  // path of this agent's executable; empty: the target of /proc/self/exe
  bool durable = true;    // false: nothing is flushed to the disk, for tests that simulate no loss of power
};

std::unique_ptr<HostSystem> linux_host(LinuxHostOptions options, std::unique_ptr<Services> services);

}  // namespace endstate::agent
