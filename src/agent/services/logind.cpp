#include "src/agent/services/logind.hpp"

#include <systemd/sd-bus.h>

#include <memory>

namespace endstate::agent {

bool reboot_by_logind(const std::string& system_bus) {
  sd_bus* bus = nullptr;
  if (sd_bus_new(&bus) < 0) return false;
  const std::unique_ptr<sd_bus, decltype(&sd_bus_close_unref)> owned(bus, sd_bus_close_unref);
  const std::string address = "unix:path=" + system_bus;
  if (sd_bus_set_address(bus, address.c_str()) < 0 || sd_bus_set_bus_client(bus, 1) < 0 || sd_bus_start(bus) < 0) return false;
  sd_bus_error error = SD_BUS_ERROR_NULL;
  const int result = sd_bus_call_method(bus, "org.freedesktop.login1", "/org/freedesktop/login1", "org.freedesktop.login1.Manager",
                                        "Reboot", &error, nullptr, "b", 0);  // not interactive
  const bool is_under_way = sd_bus_error_has_name(&error, "org.freedesktop.login1.OperationInProgress") > 0;
  sd_bus_error_free(&error);
  return result >= 0 || is_under_way;
}

}  // namespace endstate::agent
