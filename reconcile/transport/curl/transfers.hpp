// Transfers leads every call from its queue to its end: it sends calls when their connection has room, repeats those that may be repeated
// (curl_env.hpp has the rules), and ends each of them in time.
//
// All methods must be called on the owner's thread. A call's `end` is called by turn() only, never from inside the method that ended it.
#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/transport/curl/connection.hpp"
#include "reconcile/transport/curl/lines.hpp"
#include "reconcile/transport/curl/multi.hpp"
#include "reconcile/transport/curl/transfer.hpp"
#include "reconcile/transport/curl_options.hpp"
#include "reconcile/transport/poller.hpp"
#include "reconcile/transport/timer_heap.hpp"

namespace reconcile::curl {

class Transfers {
 public:
  Transfers(const CurlEnvOptions& options, TimerHeap& timers, Poller& poller);  // all of them must outlive it
  ~Transfers();                                                                 // calls no callback
  Transfers(const Transfers&) = delete;
  Transfers& operator=(const Transfers&) = delete;

  // Adds a call, and returns its id. If there is a `refusal`, the call ends with it and isn't sent.
  std::uint64_t start(const std::shared_ptr<Transfer>& t, std::optional<Error> refusal);
  void cancel(std::uint64_t id);                                         // its callbacks never run again
  void end_replaced(const std::shared_ptr<Connection>& connection);      // ends the calls that were sent to its former server
  void end_disconnected(const std::shared_ptr<Connection>& connection);  // ends all of its calls

  void turn();                                                  // sends, receives, and calls callbacks; passes on their exceptions
  bool has_ended() const { return !concluded_.empty(); }        // whether the next turn has callbacks to call at once
  std::optional<MonoTime> due() const { return multi_.due(); }  // when libcurl wants a turn even without socket events

 private:
  void admit();
  void send(const std::shared_ptr<Transfer>& t);
  void look_for_end(Transfer& t);
  void collect();
  void completed(const std::shared_ptr<Transfer>& t, CURLcode code);
  void failed(const std::shared_ptr<Transfer>& t, CURLcode code);
  void refused(const std::shared_ptr<Transfer>& t);
  void send_again(const std::shared_ptr<Transfer>& t, std::chrono::milliseconds pause);
  void timed_out(std::uint64_t id);
  void drop_silent_connection(const Transfer& t);
  void observe(const Transfer& t);
  void conclude(const std::shared_ptr<Transfer>& t, Result<void> result);
  void finish_concluded();

  const CurlEnvOptions& options_;
  TimerHeap& timers_;
  Multi multi_;
  std::uint64_t last_id_ = 0;
  TransferMap transfers_;
  std::deque<std::shared_ptr<Transfer>> concluded_;
  Lines lines_;
};

}  // namespace reconcile::curl
