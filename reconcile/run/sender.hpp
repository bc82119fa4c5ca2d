// Sender sends the writes of one pass of the actor: it encodes a write, sends it only while this process may act, and evaluates the answer.
// It is the only part of a pass that has an Env. The other parts have a Reader, so they can't write. Calls holds the handles of a pass, and
// ReadBack finds out what the caches must reach.
//
// Private to the actor, which requests the permit and decides the order. To be used on the Env's thread only.
#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/parse/body.hpp"
#include "reconcile/run/act.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace reconcile {

// What the parts of a pass share. The pass owns its order and its result, and outlives its parts.
struct PassShared {
  Reader& env;
  Caches& caches;
  Metrics& metrics;
  const Log& log;
  const ActorOptions& options;
  const ActOrder& order;
  ActResult& result;
};

// Calls holds the handles of all calls and timers of a pass, each in a numbered slot. Callbacks refer to the pass by plain pointers: they
// never run after this object was destroyed, because their handles are destroyed with it.
class Calls {
 public:
  // `broke` is called if a step throws an exception, with what the exception says.
  Calls(Reader& env, std::function<void(const std::string& what)> broke) : env_(env), broke_(std::move(broke)) {}
  Calls(const Calls&) = delete;
  Calls& operator=(const Calls&) = delete;

  // Every callback of the Env goes through this function, so that an exception ends the pass and not the process.
  template <class F>
  void safely(F step) {
    std::string what;
    try {
      return step();
    } catch (const std::exception& e) {
      what = e.what();
    } catch (...) {
      what = "not a std::exception";
    }
    broke_(what);
  }
  void later(std::function<void()> step);  // runs it soon, but never from inside the call

  std::uint64_t next_slot() const { return next_slot_; }  // the next slot of keep(): callbacks need it before their handle exists
  void keep(Handle handle) { handles_[next_slot_++] = std::move(handle); }
  Handle take(std::uint64_t slot);  // empties the slot: a callback keeps its own handle until it returns
  void clear() { handles_.clear(); }

 private:
  Reader& env_;
  std::function<void(const std::string& what)> broke_;
  std::map<std::uint64_t, Handle> handles_;
  std::uint64_t next_slot_ = 0;
};

// ReadBack adds to ActResult::waits what the caches must reach before the key is planned again. If the answer to a write doesn't say that,
// or was lost, the object is read from the API server, but only when the pass has nothing more to write.
class ReadBack {
 public:
  // `done` is called when nothing is left to read.
  ReadBack(const PassShared& pass, Calls& calls, std::function<void()> done) : pass_(pass), calls_(calls), done_(std::move(done)) {}

  void wait_version(const std::string& cluster, const Kind* kind, const Key& key, const Answer& answer);
  void wait_gone(const std::string& cluster, const Kind* kind, const Key& key, const Text& uid);  // an empty `uid` matches any object

  void add(const std::string& cluster, const Kind& kind, const Key& key);  // the object will be read after begin()
  bool empty() const { return left_.empty(); }
  void begin() { read_next(); }
  void give_up(const std::string& cluster);  // drops the reads from that connection, which will not answer
  void clear();                              // nothing more is read, and `done` is not called

 private:
  struct Target {
    std::string cluster;
    const Kind* kind = nullptr;
    Key key;
  };
  void read_next();
  void read(const Target& what, int tries);
  void answered(const Target& what, int tries, MonoTime sent, Result<void> end, const std::string& body, std::uint64_t slot);
  void finished(std::uint64_t slot);
  bool is_reachable(const std::string& cluster) const { return !pass_.options.reachable || pass_.options.reachable(cluster); }

  const PassShared pass_;
  Calls& calls_;
  const std::function<void()> done_;
  std::deque<Target> left_;                       // what is still to be read
  std::map<std::uint64_t, std::string> reading_;  // the connections of the current reads, by slot
};

class Sender {
 public:
  // `landed` is called once for each action. `good` says that it was done, or was not necessary.
  Sender(Env& env, const PassShared& pass, Calls& calls, ReadBack& read_back, std::function<void(bool good)> landed);

  // Returns true if the action must not be sent, because it is disruptive and has no permit, or because the same write was refused a moment
  // ago. `landed` is then called with false, soon after this call.
  bool hold_back(const Action& a);
  // `made` is the body that was made for the action (Action::secret_request), and empty for all other actions. If it is an error, `landed`
  // is called with false from inside this call, otherwise some time after it.
  void write(const Action& a, const Result<std::string_view>& made);
  void request_token(const SecretRequest::Token& token, std::function<void(Result<void>, const std::string& answer)> then);
  void write_status(std::function<void(bool good)> then);
  // Returns whether this pass has written the loop's own object in such a way that the plan's status may be wrong for it.
  bool is_own_unknown() const { return own_unknown_; }

 private:
  Result<Call> call_for(const Action& a, std::string_view made) const;
  // Returns how long a request that is sent now may take: it must end before another process can become the leader. 0: don't send it.
  std::chrono::milliseconds time_to_send() const;
  void send(const Resource* resource, Call call, std::function<void(Result<void>, const std::string&)> then);
  void acted(const Action& a, Result<void> end, const std::string& body);
  void send_http(const Action& a, const write::HttpRequest& what);
  void start(const Action& a);
  void answered(const Action& a, const std::optional<Error>& error);    // of a write that isn't a call of an API server
  void count(Verb verb, const Resource& resource, const Error* error);  // error: null if the write was done
  void succeeded(const Action& a, const Key& key, const Answer& answer);
  void failed(Verb verb, const Resource& resource, const Key& key, std::string_view subresource, const Error& error);
  bool is_unguarded(const Action& a) const;
  bool is_own(const Action& a) const;
  template <class Write>
  const Refusal* refused_lately(const Write& write) const;
  void still_refused(Verb verb, const Resource& resource, const Key& key, std::string_view subresource, std::size_t what,
                     const Refusal& refusal);
  void note(const std::string& cluster, bool eviction, std::size_t what, const Error& error);

  Env& env_;
  const PassShared pass_;
  Calls& calls_;
  ReadBack& read_back_;
  const std::function<void(bool good)> landed_;
  bool moved_own_ = false, own_unknown_ = false;  // the loop's own object was written in this pass
  std::string own_version_;                       // the resourceVersion that it has now
};

}  // namespace reconcile
