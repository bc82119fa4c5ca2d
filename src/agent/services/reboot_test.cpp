// Tests whom the agent asks for a reboot. systemd and logind are played on sockets in a temporary folder, so nothing reboots.
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <systemd/sd-bus.h>
#include <unistd.h>

#include <atomic>
#include <catch2/catch.hpp>
#include <mutex>
#include <thread>

#include "src/agent/services/systemd.hpp"
#include "src/agent/testing.hpp"

using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

// Accepts one client, notes its calls, and answers them: with that error, unless it is null.
class BusPeer {
 public:
  BusPeer(const std::string& path, const char* error) : error_(error), listener_(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    REQUIRE(::bind(listener_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(::listen(listener_, 1) == 0);
    thread_ = std::thread([this] { serve(); });
  }
  ~BusPeer() {
    ends_ = true;
    thread_.join();
    ::close(listener_);
  }
  std::string calls() const {
    const std::lock_guard lock(mutex_);
    return calls_;
  }

 private:
  void serve() {
    for (pollfd waiting{listener_, POLLIN, 0}; ::poll(&waiting, 1, 10) <= 0;)
      if (ends_) return;
    const int client = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    sd_bus* bus = nullptr;
    if (sd_bus_new(&bus) < 0) return;
    sd_bus_set_fd(bus, client, client);
    sd_bus_set_server(bus, 1, sd_id128_t{.qwords = {1, 2}});
    const auto filter = [](sd_bus_message* call, void* self, sd_bus_error*) {
      if (sd_bus_message_is_method_call(call, nullptr, nullptr) <= 0) return 0;
      static_cast<BusPeer*>(self)->answer(call);
      return 1;
    };
    sd_bus_add_filter(bus, nullptr, filter, this);
    for (int result = sd_bus_start(bus); result >= 0 && !ends_; result = sd_bus_process(bus, nullptr))
      if (result == 0) sd_bus_wait(bus, 10'000);
    sd_bus_flush_close_unref(bus);
  }
  void answer(sd_bus_message* call) {
    const std::string member = sd_bus_message_get_member(call);
    if (member == "Hello") return void(sd_bus_reply_method_return(call, "s", ":1.1"));
    const std::lock_guard lock(mutex_);
    calls_ += member;
    for (const char* text = nullptr; sd_bus_message_read(call, "s", &text) > 0;) calls_.append(" ").append(text);
    if (error_ != nullptr)
      sd_bus_reply_method_errorf(call, error_, "no");
    else
      sd_bus_reply_method_return(call, "");
  }

  const char* error_;
  int listener_;
  std::atomic<bool> ends_{false};
  mutable std::mutex mutex_;
  std::string calls_;
  std::thread thread_;
};

}  // namespace

TEST_CASE("a reboot goes through logind, or else through reboot.target, and stops nothing only if it is forced", "[agent][reboot]") {
  const std::string target = "StartUnit reboot.target replace-irreversibly";
  const struct {
    Shutdown how;
    bool has_daemon;
    const char* error;
    std::string of_logind, of_systemd;
  } rows[] = {
      {Shutdown::orderly, true, nullptr, "Reboot", ""},
      {Shutdown::orderly, true, "org.freedesktop.login1.OperationInProgress", "Reboot", ""},  // it waits for the kubelet
      {Shutdown::orderly, true, "org.freedesktop.DBus.Error.ServiceUnknown", "Reboot", target},
      {Shutdown::orderly, false, nullptr, "", target},
      {Shutdown::forced, true, nullptr, "", "Reboot"},
  };
  for (const auto& row : rows) {
    const Folder folder;
    const BusPeer systemd(folder.path() + "/private", nullptr), logind(folder.path() + "/bus", row.error);
    const auto services =
        systemd_services({.socket = folder.path() + "/private", .system_bus = folder.path() + (row.has_daemon ? "/bus" : "/none")});
    CHECK(services->reboot(row.how));
    CHECK(logind.calls() == row.of_logind);
    CHECK(systemd.calls() == row.of_systemd);
  }
}
