// Actor carries out plans: it asks the guard, writes with preconditions, and finds out whether a write was done if its reply was lost. Only
// this part of the program changes anything for loops.
//
// The order of a pass:
//   1. The permit, if the plan needs one. If it is refused, the guarded actions, the lock and later stages are skipped; the rest is done.
//   2. A status that is a lock (`first`). If it can't be written, nothing else is.
//   3. The actions, stage by stage: at most `writes_per_pass` at a time and at most 100 in total. If one fails, the next stage isn't
//      started. Passes with many writes for one connection share four times that number, down to 2 each.
//   4. The status.
// A write that the program calls disruptive (ActorOptions::disruptive) is sent only as a guarded action with a granted permit. Any other
// one is a bug of its loop: it is not sent, is logged as an error, is counted (P_unguarded_total), and fails its stage.
//
// Before every write the actor checks whether this process may still act, and whether the leadership is the one in which the plan was made.
// If not, the write is Code::fenced and not sent. A write ends before another process can become the leader. If the API server refuses it
// nevertheless because another process leads (ActorOptions::judge), the pass ends in the same way.
//
// If an API server asks to wait (429, or 503 with Retry-After, but not the 429 of an eviction, which is a budget's), it gets no more calls
// of this pass. A write that was refused (422, 403, a budget) is not sent again within `refusal_holds`, because the next pass only reports
// the refusal. Both are in the result as if the server had answered again.
//
// ActResult::waits says what the caches must have reached before this key is planned again. After a 409, a 422 of a test, "already exists"
// or a lost reply, the object is read by one GET to get the version to wait for: nothing is repeated from a cache that is known to be
// outdated. These reads come last, and ActOrder::reading is called before them. They end if give_up() names their connection.
//
// A request to a server that isn't a Kubernetes API (write::HttpRequest) is sent under the same rules, but nothing is read back after it.
//
// If a function of the program or the guard throws an exception, the pass fails, and P_reconcile_plan_exceptions_total is increased.
//
// To be used on the Env's thread only.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/caches.hpp"
#include "reconcile/plan/guard.hpp"
#include "reconcile/run/act.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace reconcile {

class Actor {
 public:
  Actor(Env& env, Caches& caches, Guard& guard, ActorOptions options, Metrics& metrics, Log log);
  ~Actor();
  Actor(const Actor&) = delete;
  Actor& operator=(const Actor&) = delete;

  // `done` is called once, never from inside this call. Dropping the handle cancels everything that was not sent yet.
  [[nodiscard]] Handle carry_out(ActOrder order, std::function<void(ActResult)> done);
  void give_up(const std::string& cluster);  // that connection will not answer: passes that only wait for it end

 private:
  class Pass;
  void ask(PermitRequest request, std::function<void(Result<Verdict>)> answer);

  Env& env_;
  Caches& caches_;
  Guard& guard_;
  ActorOptions options_;
  Metrics& metrics_;
  Log log_;
  // Passes that have finished their writes, by their numbers: in the order of their addresses, no seed would replay a simulation.
  std::map<std::uint64_t, Pass*> reading_;
  std::uint64_t passes_ = 0;
  std::map<std::string, std::shared_ptr<int>> batches_;  // by connection: each pass with many writes for it holds a copy
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace reconcile
