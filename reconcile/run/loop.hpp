// Loop is the interface of a controller. It observes, plans and acts:
//
//   observe  copies pointers from the caches into a snapshot, on the Env's thread, and returns the plan function for it
//   plan     is a pure function of that snapshot, on any thread: no I/O, no clock, no randomness
//   act      is done by the runtime (actor.hpp): it asks the guard, writes with preconditions, and requeues the key
//
// A loop is level-triggered: it never depends on having seen an event, may be killed between any two actions, and may run again at any
// time.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace reconcile {

struct ServerInfo;  // tls/server_info.hpp

// The state of a connection, from the runtime's own probe of /readyz and /version every 10 s. Unknown until the first answer.
struct ConnectionState {
  bool known = false;  // the connection has been made
  ConditionStatus reachable{};
  std::string message{}, version{};  // version: gitVersion, e.g. v1.34.4
  MonoTime since{}, probed{};
  MonoTime credentials{};                      // the time since which it uses its current credentials
  bool secret_missing = false;                 // the Secret with its kubeconfig didn't exist when it was last read
  bool own_name = false;                       // the API server knows this process by a name of its own (ConnectionRequest::issuer_name)
  std::shared_ptr<const ServerInfo> server{};  // how the last successful probe reached it; null: the meta cluster, or no such probe yet
  WallTime ca_end{};                           // when the CAs that it trusts have expired; zero: not known
};

struct Snapshot {  // the input of observe
  const View& view;
  Now now;
  const Memory& memory;
  std::function<ConnectionState(std::string_view cluster)> connection;
};

using Enqueue = std::function<void(Key)>;

// Calls `enqueue` for each key that a change of an object concerns. `before` is null if the object was added, `after` is null if it was
// deleted. `cluster` is the one whose cache has changed.
template <class T>
using Keys = std::function<void(const View& view, std::string_view cluster, const T* before, const T* after, const Enqueue& enqueue)>;

// Which objects of a kind are watched. All sources of one kind, in all loops, must have the same name_space and selector.
struct WatchScope {
  bool remote = false;       // in the meta cluster (as connection "") and in every connected business cluster, not only in the former
  std::string name_space{};  // only this namespace, so that a Role is enough; "": all
  std::string selector{};    // query of list and watch, e.g. "labelSelector=..."
  bool issued_only = false;  // with `remote`: only in the clusters whose CA the program has (ConnectionRequest::issuer_name), so all rights
};

// A kind that a loop reads. Created by source() and watched().
struct Source {
  const Kind* kind = nullptr;
  WatchScope where{};
  std::function<void(const View&, std::string_view cluster, const void* before, const void* after, const Enqueue&)> keys{};  // of `kind`
};
// Enqueues the keys that `keys` names for each change. A change of nothing but the resourceVersion is not passed to it.
template <class T>
Source source(Keys<T> keys, WatchScope where = {}) {
  return {
      &kind_of<T>, std::move(where),
      [keys = std::move(keys)](const View& view, std::string_view cluster, const void* before, const void* after, const Enqueue& enqueue) {
        keys(view, cluster, static_cast<const T*>(before), static_cast<const T*>(after), enqueue);
      }};
}
// The kind is cached so that the loop can read it. Its changes enqueue nothing.
template <class T>
Source watched(WatchScope where = {}) {
  return {&kind_of<T>, std::move(where)};
}
// The loop's own kind. A change of an object enqueues the key of that object.
template <class T>
Source own_kind(WatchScope where = {}) {
  return source<T>([](const View&, std::string_view, const T* before, const T* after,
                      const Enqueue& enqueue) { enqueue((after ? after : before)->metadata.key()); },
                   std::move(where));
}

class Loop {
 public:
  virtual ~Loop() = default;
  virtual std::string_view name() const = 0;        // such as "machine_set"; its field manager is then "endstate-machine-set"
  virtual const Kind& kind() const = 0;             // of its own objects, in the meta cluster
  virtual std::vector<Source> sources() const = 0;  // including its own kind
  // Called on the Env's thread. Returns null if the object is gone and there is nothing to do.
  virtual std::function<Plan()> observe(const Snapshot& snapshot, const Key& key) const = 0;
};

}  // namespace reconcile
