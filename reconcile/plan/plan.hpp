// Plan is what a loop wants to do, as data: a permit, writes, a status, queries and events. A pure function creates it on a worker, and the
// runtime carries it out (run/actor.hpp). Pure.
#pragma once
#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/plan/guard.hpp"
#include "reconcile/plan/http.hpp"
#include "reconcile/plan/writes.hpp"

namespace reconcile {

// The whole new status of the loop's own object. It is written by server-side apply with uid and resourceVersion, by the loop's field
// manager, and only if it differs from the cached one. Its texts are bounded when it is sent (json/bounds.hpp).
struct StatusWrite {
  const Kind* kind = nullptr;
  std::string cluster{};
  Key key{};
  Text uid{}, resource_version{};
  Value status{};
  bool changed = true;                  // whether it differs from the status in the snapshot; false: nothing is written
  bool first = false;                   // a lock: the actions start only after this status was stored
  std::chrono::milliseconds settle{0};  // for progress only: it is written after it has differed for this long
};
// Returns the new status of an object that was read. `changed` says whether it differs from the stored one. The other fields can be set on
// the result.
template <class Status>
StatusWrite new_status(const Kind& kind, const ObjectMeta& meta, const Status& status, bool changed) {
  return {.kind = &kind,
          .key = meta.key(),
          .uid = meta.uid,
          .resource_version = meta.resource_version,
          .status = changed ? Value(status) : Value(),
          .changed = changed};
}

// A question about something that no cache holds. The runtime answers it for this key by one GET, LIST or HTTP request, and passes the
// answer to the next observe. A plan may have at most 160 queries. At most 8 of them may be lists without `keep`, because each of these
// may have 4 MiB.
struct Query {
  std::string id{};  // chosen by the plan
  std::string cluster{};
  const Resource* resource = nullptr;                 // null: `path` is requested
  std::string name_space{}, name{}, query{}, path{};  // if `name` is empty, objects are listed
  std::string body{};                                 // if it is set, it is posted: a review (authorization.k8s.io), which stores nothing
  std::chrono::milliseconds max_age{1'000};           // a younger answer is used again
  // For a list: each item is decoded at once into a record of this kind (Fact::items), page by page, and its text is dropped, because the
  // pods of a node have hundreds of KiB of JSON. Null: the text is kept (Fact::body).
  const Kind* items = nullptr;
  // If it is set, this request is sent, and only `id` and `max_age` are used of the other fields. The key doesn't wait for the answer,
  // because the server may be slow: a later pass gets it.
  std::optional<HttpQuery> http{};
  // With `items`: only the records that it accepts are kept, and only their size is limited. For lists that grow with the cluster.
  std::function<bool(const void*)> keep{};
};
struct Fact {
  MonoTime at{};                             // when the answer came
  Result<std::string> body = std::string();  // get: the object; list: {"items":[...]} (more than 4 MiB is Code::invalid); http: the body
  std::vector<Ref<void>> items{};            // of a query with `items`; `body` is then empty, or the error
  WallTime time{};                           // the same moment as `at`, for values that are stored
  int status = 0;              // http: the status of the answer; 0 if there was none: `body` is the error, which never contains a token
  std::size_t query_hash = 0;  // for the runtime: an answer to another query with the same id is dropped
  std::string location{};      // http: the header Location
  std::string etag{};          // http: the header ETag
};

// A write of the last pass that failed, for the next observe. It is kept in memory only.
struct Outcome {
  std::string what{};  // verb, kind and name, for users
  Verb verb{};
  const Resource* resource = nullptr;  // null: it was not a write that failed, but the request to the guard
  Key key{};                           // of the object
  Error error{};
};
struct Memory {  // what is known of one key beyond its object; dropped with the key
  std::map<std::string, Fact, std::less<>> facts;
  std::vector<Outcome> failures;   // of the last pass
  std::optional<Refused> refused;  // the guard's last refusal, until it grants a permit or retry_after is over
  MonoTime refused_at{};
  std::map<std::string, MonoTime, std::less<>> done;  // marks of actions that succeeded, with the last time; the newest 4,096
};

struct EventNote {  // events.k8s.io/v1 Event about the loop's object
  bool warning = false;
  Text reason{}, action{}, note{};            // note: cut to 1 KiB when it is sent
  std::optional<OwnerReference> regarding{};  // an object other than the loop's own (kind, name, uid)
};

// A metric that a plan reports. Like an event, it is reported only if the writes of the pass succeeded. Names and labels must be literals;
// the rules of Metrics apply.
struct MetricNote {
  std::string_view name{}, help{};  // without the program's prefix
  std::string_view label{};
  Text value{};                                        // of the label
  std::optional<std::chrono::nanoseconds> duration{};  // observed in a histogram of long durations; absent: a counter is increased by one
};

// Adds or removes a connection (only the cluster loop does this). The runtime reads the kubeconfig from the Secret, and it is never kept
// here.
struct ConnectionRequest {
  std::string cluster{};                   // connection id, "<namespace>/<Cluster name>"
  bool connected = true;                   // false: disconnect
  Text secret_namespace{}, secret_name{};  // the kubeconfig is in the data key `value`, as with Cluster API
  // If this is set, the process doesn't use the client certificate in the kubeconfig, but one with its own name, so that the cluster's
  // fence can distinguish the processes. It is issued by the CA in this Secret of the same namespace (ManagerOptions::identify).
  Text issuer_name{};
};

// Asks for another pass after that time. If `again` has an earlier one already, that remains.
template <class Duration>
void look_again(std::optional<Duration>& again, std::type_identity_t<Duration> after) {
  if (!again || after < *again) again = after;
}

struct Plan {
  std::optional<PermitRequest> permit{};  // for the guarded actions; if it is refused, only these are skipped
  std::vector<Action> actions{};          // at most 100 are done in one pass, the others in the next
  std::optional<StatusWrite> status{};
  std::vector<Query> queries{};
  std::vector<EventNote> events{};    // sent only if the writes of the pass succeeded, so that a retry doesn't repeat them
  std::vector<MetricNote> metrics{};  // the same
  std::vector<ConnectionRequest> connections{};
  std::optional<std::chrono::milliseconds> again{};  // when to plan again even if nothing changes
  std::chrono::milliseconds rest{0};                 // the least time until the next pass, whatever changes (rest_after)
  std::optional<Error> error{};  // why no plan could be made; Code::invalid waits for a change, other errors are retried with a backoff
};

// Returns how long a key rests after a plan that read this many records, so that a large object doesn't use more CPU than others: a pass
// over 10,000 records takes 10 ms and runs at most once a second. Below 2,000 records the queue's own gap is longer.
constexpr std::chrono::milliseconds rest_after(std::size_t records) {
  return std::chrono::milliseconds(std::min<std::size_t>(records / 10, 1'000));
}

}  // namespace reconcile
