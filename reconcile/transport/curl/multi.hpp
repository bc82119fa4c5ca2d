// Multi runs transfers by libcurl's multi interface. It owns libcurl's handles, watches their sockets, and calls libcurl for those that are
// ready.
#pragma once
#include <curl/curl.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "reconcile/base/free_by.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/transport/curl/transfer.hpp"
#include "reconcile/transport/curl_options.hpp"
#include "reconcile/transport/ends.hpp"
#include "reconcile/transport/poller.hpp"

namespace reconcile::curl {

inline constexpr std::chrono::seconds silent_peer{20};  // limit for unacknowledged data and unanswered keepalives

class Multi {
 public:
  struct Done {
    std::uint64_t id = 0;  // of the transfer
    CURLcode code = CURLE_OK;
  };

  // Both must outlive it. The poller watches the sockets of running transfers, not those of idle connections.
  Multi(const CurlEnvOptions& options, Poller& poller);  // throws if libcurl can't be initialised
  Multi(const Multi&) = delete;
  Multi& operator=(const Multi&) = delete;

  void add(Transfer& t);     // sends it; `t` must not move or end before remove()
  void remove(Transfer& t);  // no-op if it isn't here
  void drive();              // calls libcurl for every ready socket, and when its timer has expired
  std::optional<Done> next_done();
  // Returns when drive() must be called even without socket events.
  std::optional<MonoTime> due() const;
  void shut_down(const Ends& ends);  // breaks that TCP connection

 private:
  struct Nudge {
    MonoTime at;
    bool is_last = false;
  };
  void resume();
  void nudge();
  void wake_parked();
  // Callbacks of libcurl. `self` is the Multi.
  static int on_socket(void* self, curl_socket_t socket, curlsocktype purpose);
  static int on_close(void* self, curl_socket_t socket);
  static int on_interest(CURL*, curl_socket_t socket, int what, void* self, void*) noexcept;
  static int on_timer(CURLM*, long milliseconds, void* self);

  const CurlEnvOptions& options_;
  Poller& poller_;
  std::optional<MonoTime> due_;
  std::unordered_map<curl_socket_t, Nudge> nudges_;  // of the sockets that were ready lately
  StreamPace pace_;
  bool watch_began_ = false;
  std::vector<Done> failed_;  // while they were resumed; libcurl doesn't report that
  std::vector<curl_socket_t> sockets_;
  std::vector<Easy> spares_;
  std::unique_ptr<CURLM, FreeBy<curl_multi_cleanup>> multi_;  // declared after the members that its callbacks use
};

}  // namespace reconcile::curl
