// Connection: an API server with the credentials for it, and the queue of the calls that wait to be sent to it. Each authority (host:port)
// that http() calls has such a queue, too.
#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/tls/credentials.hpp"

namespace reconcile::curl {

struct Connection {
  std::string id;
  Credentials credentials;
  ServerEndpoint endpoint;
  std::shared_ptr<const Secrets> secrets;  // null if they can't be read; `secrets_error` then contains the error
  Error secrets_error{};
  std::string signature;
  MonoTime looked{}, read{};
  bool looked_once = false;
  int in_flight = 0;                           // not counting watches
  std::deque<std::uint64_t> waiting, watches;  // ids of calls that wait to be sent; they may have ended meanwhile
  bool in_line = false;                        // whether Lines has it in its list of connections with waiting calls
  bool plain = false;                          // only the queue of an http() authority; credentials and endpoint are unused
  // Receives the Date header of each answer, with the times of the request and of the answer. Null if this server's time isn't used.
  std::function<void(WallTime date, MonoTime sent, MonoTime received)> dated;

  // Replaces the credentials. Returns whether running calls must end, because they go to another server or trust another CA.
  bool replace(Credentials with, ServerEndpoint at, Secrets loaded);
  // Reads the files of the credentials again if they may have changed. They are looked at once in each `interval`, or now by `force`.
  void refresh(MonoTime now, std::chrono::milliseconds interval, bool force);
};

}  // namespace reconcile::curl
