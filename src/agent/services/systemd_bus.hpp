// SystemdBus calls the manager object of systemd by D-Bus. Like systemctl for root, it connects to systemd's private socket, so it needs no
// bus daemon. It reconnects automatically. Private to systemd.cpp and transient_unit.cpp.
//
// Errors have the reason ServiceFailed. Code::not_found: there is no such unit. Code::cancelled: the host is shutting down.
#pragma once
#include <systemd/sd-bus.h>

#include <memory>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

using BusMessage = std::unique_ptr<sd_bus_message, decltype(&sd_bus_message_unref)>;

Error service_error(std::string message);

class SystemdBus {
 public:
  explicit SystemdBus(std::string socket) : address_("unix:path=" + std::move(socket)) {}

  Result<BusMessage> call(const char* method, const char* a = nullptr, const char* b = nullptr);  // a and b: string arguments
  Result<BusMessage> prepare(const char* method);  // creates a call that must be filled and passed to send()
  Result<BusMessage> send(const BusMessage& call);
  Result<std::vector<std::string>> failed_units();  // at most max_failed_units
  Result<std::string> text(const std::string& path, const char* interface, const char* property);
  Result<std::int64_t> number(const std::string& path, const char* interface, const char* property, char type);  // 'i', 'u' or 't'

 private:
  Result<sd_bus*> bus();
  Result<BusMessage> answered(int result, sd_bus_message* reply, const sd_bus_error& error, const std::string& what);
  void leave_if_closed(int result, const sd_bus_error& error);
  std::string address_;
  std::unique_ptr<sd_bus, decltype(&sd_bus_flush_close_unref)> bus_{nullptr, sd_bus_flush_close_unref};
};

inline constexpr std::size_t max_failed_units = 1000;
inline constexpr const char* unit_interface = "org.freedesktop.systemd1.Unit";
inline constexpr const char* service_interface = "org.freedesktop.systemd1.Service";
// Returns the D-Bus path of a unit. systemd loads the unit when this object is read.
std::string unit_path(const std::string& unit);

}  // namespace endstate::agent
