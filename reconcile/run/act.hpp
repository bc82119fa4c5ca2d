// The input and the result of the actor: data only.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/plan/plan.hpp"
#include "reconcile/run/lease.hpp"

namespace reconcile {

class HttpLogins;  // facts/logins.hpp

// A condition that the caches must meet before the key is planned again: the cache of that kind has reached `version`, or (`gone_uid`) it
// has no object with that key and uid any more.
struct Wait {
  std::string cluster{};
  const Kind* kind = nullptr;
  Key key{};
  std::uint64_t version = 0;
  Text gone_uid{};
};

// A write that was refused. The same write is not sent again before `until`.
struct Refusal {
  Error error{};
  MonoTime until{};
};
using Refusals = std::map<std::size_t, Refusal>;  // by the hash of what was sent

// The last status that was stored for a key. A plan compares its status before it is bounded, so one with a long text always differs from
// the stored one. It is not sent again while the object has this version.
struct StoredStatus {
  std::size_t hash = 0;  // of what was sent
  Text resource_version{};
};

struct ActOrder {
  std::string_view loop;  // for metrics and logs; must outlive the actor
  std::string field_manager{};
  const Kind* kind = nullptr;  // of the loop's own object
  std::shared_ptr<const Plan> plan{};
  std::int64_t generation = 0;           // of the leadership in which the plan's snapshot was taken; ignored without a lease
  bool status_due = true;                // false: a status that settles has not differed for long enough
  Refusals refusals{};                   // of the last pass
  std::function<void()> reading{};       // called when nothing more is written and only reads follow; may be null
  std::shared_ptr<HttpLogins> logins{};  // for write::HttpRequest; null: nothing is known of logins, and nothing is kept
  StoredStatus stored_status{};
};
struct ActResult {
  std::vector<Outcome> failures{};
  std::optional<Refused> refused{};
  bool granted = false;
  bool fenced = false;                    // something was not sent because this process may not act
  bool more = false;                      // there were more than 100 actions, or the permit came too late: plan again at once
  std::optional<MonoTime> rests_until{};  // something was not sent because its API server asked to wait until then
  Refusals refusals{};                    // that still apply
  bool status_written = false;
  int writes = 0;  // the number of writes that succeeded
  std::vector<Wait> waits{};
  std::vector<std::string> done{};  // marks of the actions that succeeded
  StoredStatus stored_status{};     // if status_written
};

struct ActorOptions {
  const Leadership* lease = nullptr;
  std::function<bool(const Action&)> disruptive{};  // says which writes need a permit; null: none
  // Makes the body of an action with `secret_request` from the Secrets that it named (whole objects, as the API sent them). Called on a
  // worker. Its errors must not contain secrets. Null: such an action fails.
  std::function<Result<std::string>(const Value& what, const std::vector<std::string>& secrets, WallTime now)> make{};
  std::function<Result<void>(const Action&)> start{};  // carries out a write::Start, and returns at once; null: such an action fails
  // `rests` returns until when the API server of a connection gets no calls, because it asked to wait; null: never. `asked_to_rest` is
  // called when it asks for that; may be null. `reachable` returns whether it can be reached; null: always.
  std::function<std::optional<MonoTime>(const std::string& cluster)> rests{};
  std::function<void(const std::string& cluster, MonoTime until)> asked_to_rest{};
  std::function<bool(const std::string& cluster)> reachable{};
  // Returns what the refusal of a write means, or nullopt if the cluster's fence has nothing to do with it (fence/fences.hpp). Null: there
  // are no fences.
  std::function<std::optional<Error>(const std::string& cluster, const Error& error)> judge{};
  int writes_per_pass = 16;
  std::chrono::milliseconds write_timeout{30'000}, refusal_holds{2'000};
};

}  // namespace reconcile
