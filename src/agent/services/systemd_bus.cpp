#include "src/agent/services/systemd_bus.hpp"

#include <cstring>

#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

constexpr const char* destination = "org.freedesktop.systemd1";
constexpr const char* manager_path = "/org/freedesktop/systemd1";
constexpr const char* manager = "org.freedesktop.systemd1.Manager";

struct BusError {
  sd_bus_error e = SD_BUS_ERROR_NULL;
  BusError() = default;
  BusError(const BusError&) = delete;
  BusError& operator=(const BusError&) = delete;
  ~BusError() { sd_bus_error_free(&e); }
};
std::string text_of(const sd_bus_error& error) { return error.message != nullptr ? error.message : "no answer"; }

}  // namespace

Error service_error(std::string message) { return {Code::unavailable, std::move(message), {}, std::string(reason::service_failed)}; }

std::string unit_path(const std::string& unit) {
  char* path = nullptr;
  if (sd_bus_path_encode("/org/freedesktop/systemd1/unit", unit.c_str(), &path) < 0) return {};
  std::string out = path;
  ::free(path);  // NOLINT: sd-bus hands out malloc's
  return out;
}

Result<sd_bus*> SystemdBus::bus() {
  if (bus_ && sd_bus_is_open(bus_.get()) > 0) return bus_.get();
  sd_bus* fresh = nullptr;
  int r = sd_bus_new(&fresh);
  bus_.reset(fresh);
  if (r >= 0) r = sd_bus_set_address(fresh, address_.c_str());
  if (r >= 0) r = sd_bus_start(fresh);
  if (r < 0) {
    bus_.reset();
    return fail(service_error("systemd can't be reached at " + address_ + ": " + std::strerror(-r)));  // NOLINT(concurrency-mt-unsafe)
  }
  sd_bus_set_method_call_timeout(fresh, 60'000'000);
  return fresh;
}

Result<BusMessage> SystemdBus::answered(int result, sd_bus_message* reply, const sd_bus_error& error, const std::string& what) {
  BusMessage owned(reply, sd_bus_message_unref);
  if (result >= 0) return owned;
  Error e = service_error("systemd refuses " + what + ": " + text_of(error));
  const auto is = [&](const char* name) { return sd_bus_error_has_name(&error, name) > 0; };
  if (is("org.freedesktop.systemd1.NoSuchUnit") || is(SD_BUS_ERROR_UNKNOWN_OBJECT)) e.code = Code::not_found;
  if (is("org.freedesktop.systemd1.UnitExists")) e.code = Code::exists;
  // No service or hook must be blamed for this: the host is shutting down, and so is this agent.
  if (is("org.freedesktop.systemd1.TransactionIsDestructive")) e.code = Code::cancelled;
  leave_if_closed(result, error);
  return fail(std::move(e));
}

// The connection is lost, for example after a daemon-reexec. The next call reconnects.
void SystemdBus::leave_if_closed(int result, const sd_bus_error& error) {
  if (result < 0 && (error.name == nullptr || result == -ECONNRESET || result == -ENOTCONN)) bus_.reset();
}

Result<BusMessage> SystemdBus::call(const char* method, const char* a, const char* b) {
  auto to = bus();
  if (!to) return fail(to.error());
  BusError error;
  sd_bus_message* reply = nullptr;
  const char* types = b != nullptr ? "ss" : a != nullptr ? "s" : "";
  const int r = sd_bus_call_method(*to, destination, manager_path, manager, method, &error.e, &reply, types, a, b);
  return answered(r, reply, error.e, std::string(method) + (a != nullptr ? " " + std::string(a) : ""));
}

Result<BusMessage> SystemdBus::prepare(const char* method) {
  auto to = bus();
  if (!to) return fail(to.error());
  sd_bus_message* call = nullptr;
  const int r = sd_bus_message_new_method_call(*to, &call, destination, manager_path, manager, method);
  BusMessage owned(call, sd_bus_message_unref);
  if (r < 0) return fail(service_error(std::string("no message to systemd could be made: ") + method));
  return owned;
}

Result<BusMessage> SystemdBus::send(const BusMessage& call) {
  auto to = bus();
  if (!to) return fail(to.error());
  BusError error;
  sd_bus_message* reply = nullptr;
  const int r = sd_bus_call(*to, call.get(), 0, &error.e, &reply);
  return answered(r, reply, error.e, sd_bus_message_get_member(call.get()));
}

Result<std::vector<std::string>> SystemdBus::failed_units() {
  auto call = prepare("ListUnitsFiltered");
  if (!call) return fail(call.error());
  if (sd_bus_message_append(call->get(), "as", 1, "failed") < 0) return fail(service_error("no question for failed units could be made"));
  auto reply = send(*call);
  if (!reply) return fail(reply.error());
  // Of each unit only the name is read: the first of the ten values that `systemctl list-units` shows.
  sd_bus_message* const m = reply->get();
  std::vector<std::string> names;
  int r = sd_bus_message_enter_container(m, 'a', "(ssssssouso)");
  while (r >= 0 && names.size() < max_failed_units && (r = sd_bus_message_enter_container(m, 'r', "ssssssouso")) > 0) {
    const char* name = nullptr;
    r = sd_bus_message_read(m, "s", &name);
    if (r >= 0) names.emplace_back(name);
    if (r >= 0) r = sd_bus_message_skip(m, "sssssouso");
    if (r >= 0) r = sd_bus_message_exit_container(m);
  }
  if (r < 0) return fail(service_error("systemd's list of failed units can't be read"));
  return names;
}

Result<std::string> SystemdBus::text(const std::string& path, const char* interface, const char* property) {
  auto to = bus();
  if (!to) return fail(to.error());
  BusError error;
  char* value = nullptr;
  const int r = sd_bus_get_property_string(*to, destination, path.c_str(), interface, property, &error.e, &value);
  leave_if_closed(r, error.e);
  if (r < 0) return fail(service_error(std::string("systemd doesn't say ") + property + ": " + text_of(error.e)));
  std::string out = value;
  ::free(value);  // NOLINT: sd-bus hands out malloc's
  return out;
}

Result<std::int64_t> SystemdBus::number(const std::string& path, const char* interface, const char* property, char type) {
  auto to = bus();
  if (!to) return fail(to.error());
  BusError error;
  std::int64_t value = 0;
  std::int32_t small = 0;
  void* const out = type != 't' ? static_cast<void*>(&small) : &value;
  const int r = sd_bus_get_property_trivial(*to, destination, path.c_str(), interface, property, &error.e, type, out);
  leave_if_closed(r, error.e);
  if (r < 0) return fail(service_error(std::string("systemd doesn't say ") + property + ": " + text_of(error.e)));
  return type != 't' ? small : value;
}

}  // namespace endstate::agent
