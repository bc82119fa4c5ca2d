// Controls systemd by D-Bus. Like systemctl for root, it connects to systemd's private socket, so it needs no bus daemon. It reconnects
// automatically.
#pragma once
#include <memory>

#include "src/agent/services/services.hpp"

namespace endstate::agent {

struct SystemdOptions {
  int memory_percent = 50;  // of the host's memory, for each hook, probe, dpkg and rpm; 1 to 100
  std::string socket = "/run/systemd/private";
  std::string system_bus = "/run/dbus/system_bus_socket";  // only for logind; a host may have neither
};
std::unique_ptr<Services> systemd_services(SystemdOptions options = {});

}  // namespace endstate::agent
