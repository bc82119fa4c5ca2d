// CurlEnv is the production Env, based on libcurl's multi interface. It uses HTTP/2 over TLS, with one connection per server for watches
// and another one for all other calls.
//
//   CurlEnv env({.user_agent = "endstate/0.1.0"}, credentials);
//   auto handle = env.call({.verb = Verb::list, .resource = &resource_of<Host>}, on_frame, on_end);
//   env.run();                      // runs until stop(); all callbacks are called from inside run()
//
// Threads: a CurlEnv belongs to the thread that calls run(). All methods but stop() and post() must be called on that thread, or before
// run(). A process may have several CurlEnvs, each with its own thread. They share nothing, because libcurl's connection cache can't be
// shared safely (curl#4915). Handles must be destroyed on the owner's thread, and may outlive their CurlEnv.
//
// What call() does by itself:
//   - A get or list is repeated once if the connection breaks, and tried up to 3 times if the server answers 429 or 5xx with Retry-After.
//     It is never repeated after a frame was delivered, nor past Call::timeout. Nothing else is repeated: if a write was sent and its reply
//     was lost, the result is Code::maybe_done.
//   - After a 401, files of credentials are read again. If they have changed, the call is repeated once.
//   - A slow server doesn't delay calls to others: every connection, and every authority of http(), has its own queue with its own limit.
//     The timeout of a GET or HEAD by http() starts when it is sent. That of any other call starts at once: no write is sent after it.
//   - Redirects are never followed. Replies are never compressed. A frame or body of more than 16 MiB is Code::invalid.
// The first frame of a watch is empty. It is delivered when the header was received, that is, when the server has accepted the watch.
// Errors contain the server's message and reason; api_error.hpp describes the mapping.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/base/env.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/transport/curl_options.hpp"

namespace reconcile {

class CurlEnv final : public Env {
 public:
  // `meta` is connection "". Its files are read at the first call. A call to an unknown connection fails with Code::unavailable.
  explicit CurlEnv(CurlEnvOptions options, std::optional<Credentials> meta = std::nullopt);
  ~CurlEnv() override;  // drops all pending callbacks; waits for a running job
  CurlEnv(const CurlEnv&) = delete;
  CurlEnv& operator=(const CurlEnv&) = delete;

  void run();                             // returns after stop() and may be called again; passes on exceptions of callbacks and jobs
  void stop();                            // may be called from any thread, before run() and from inside a callback
  void post(std::function<void()> task);  // may be called from any thread; runs the task on the owner's thread

  Now now() const override;  // any thread. Uses CLOCK_BOOTTIME, because leases expire while a machine sleeps
  std::uint64_t random() override;
  [[nodiscard]] Handle at(MonoTime when, std::function<void()> task) override;
  [[nodiscard]] Handle call(Call call, std::function<void(std::string_view frame)> frame, std::function<void(Result<void>)> end) override;
  [[nodiscard]] Handle http(HttpCall call, std::function<void(Result<HttpAnswer>)> end) override;
  [[nodiscard]] Handle compute(std::function<std::function<void()>()> job) override;
  // The kubeconfig must not refer to files. If the server or its CA changes, the connection's running calls end with Code::unavailable.
  Result<void> connect(const std::string& cluster, std::string_view kubeconfig) override;
  Result<void> connect(const std::string& cluster, Credentials credentials);
  void disconnect(const std::string& cluster) override;
  Result<Credentials> credentials(const std::string& cluster) const;  // for another program that calls the same server

 private:
  struct Core;
  std::shared_ptr<Core> core_;
};

}  // namespace reconcile
