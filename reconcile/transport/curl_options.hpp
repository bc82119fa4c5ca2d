// The options of a CurlEnv (curl_env.hpp), and what it reports to its observer.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/time.hpp"

namespace reconcile {

// One HTTP exchange with a server, for metrics. If a call is repeated, every try is reported. The views are valid during the callback only.
struct Exchange {
  // resource: plural or path. http(): cluster "", verb "http", resource the host. There may be thousands of hosts that are called with
  // HttpCall::inside, so the resource is "device" for all of them.
  std::string_view cluster, verb, resource, subresource;
  int status = 0;                             // HTTP status, 0 if there was no reply
  int http_version = 0;                       // 11, 20, 30; 0 if there was no reply
  std::chrono::nanoseconds waited{}, took{};  // time in the local queue; time on the wire (for a watch: its whole life)
  std::uint64_t bytes = 0;                    // of the body
};

struct CurlEnvOptions {
  std::string user_agent = "reconcile";    // kube-apiserver pretty-prints replies for curl's default
  std::function<std::string()> comment{};  // added to the User-Agent of each request, in brackets, for audit logs; called on its thread
  int workers = 1;                         // threads for compute()
  int max_in_flight = 64;                  // calls per connection on the wire, not counting watches (they are few and long)
  int max_queued = 10'000;                 // calls per connection that wait to be sent; further calls fail with Code::unavailable
  int max_http_in_flight = 8;              // http() calls per authority (host:port) on the wire
  int max_http_queued = 256;  // http() calls per authority that wait, reads at most for max_http_wait; further calls: Code::unavailable
  std::chrono::milliseconds max_http_wait{120'000};
  // Decides about each address that an http() call with `inside` connects to, after its name was resolved: "10.0.0.7" or "fd00::7".
  // `reserved` is that of the call. Null: such calls are refused.
  using MayConnect = std::function<bool(const std::string& address, const std::vector<std::string>& reserved)>;
  MayConnect may_connect{};
  int max_connections = 128;  // TCP connections to one server; two are enough with HTTP/2
  std::chrono::milliseconds connect_timeout{10'000};
  std::chrono::milliseconds file_interval{10'000};  // between checks of credential files; every 6th time they are read anyway
  std::function<void(const Exchange&)> observer{};  // called on the owner's thread
  // If true, now().wall is the time of the meta cluster's API server (base/server_clock.hpp), or of the local clock until the first answer.
  // If that time is corrected by more than 5 s, clock_jumped is called on the owner's thread with the same moment by both clocks.
  bool server_time = false;
  std::function<void(WallTime before, WallTime after)> clock_jumped{};
};

}  // namespace reconcile
