// Lines: the queues of calls that wait to be sent. Each connection, and each authority (host:port) of http(), has its own queue with its
// own limits, so that a slow server delays no call to another one.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/transport/curl/connection.hpp"
#include "reconcile/transport/curl/transfer.hpp"
#include "reconcile/transport/curl_options.hpp"

namespace reconcile::curl {

using TransferMap = std::unordered_map<std::uint64_t, std::shared_ptr<Transfer>>;  // by id

class Lines {
 public:
  // Both must outlive it. `transfers` has all calls that haven't ended.
  Lines(const CurlEnvOptions& options, const TransferMap& transfers) : options_(options), transfers_(transfers) {}

  // Adds a call to its queue, and sets Transfer::line. A call to an API server with a short timeout, such as a probe, goes before those
  // with longer ones. Returns an error if the queue is full.
  std::optional<Error> join(Transfer& t);
  // Calls `send` for as many waiting calls as the limits allow. Each of them but a watch is counted in `in_flight` of its line before, and
  // must be taken off there at its end. Watches have no limit of their own.
  void admit(const std::function<void(const std::shared_ptr<Transfer>&)>& send);

 private:
  std::shared_ptr<Connection> line_of(const Transfer& t);

  const CurlEnvOptions& options_;
  const TransferMap& transfers_;
  std::map<std::string, std::shared_ptr<Connection>, std::less<>> authorities_;  // queues of http(), while they are used
  std::vector<std::shared_ptr<Connection>> busy_;  // connections with waiting calls, so that hundreds of others need not be checked
};

}  // namespace reconcile::curl
