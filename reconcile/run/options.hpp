// The options of a Manager: data only.
#pragma once
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/run/connections.hpp"
#include "reconcile/run/lease.hpp"
#include "reconcile/run/loop.hpp"

namespace reconcile {

// Which connections there should be, according to the objects of one kind in the meta cluster. A process that isn't the leader connects to
// these. In the leader, the loops request connections themselves (Plan::connections) and may keep one for longer. A new leader disconnects
// those whose object was deleted while another process was the leader.
struct Following {
  const Kind* kind = nullptr;                                      // must be a source of some loop; null: nothing is followed
  std::function<ConnectionRequest(const void* object)> request{};  // returns the connection of an existing object of `kind`
};
// Follows the objects of type T. `request` returns the connection of an existing one.
template <class T>
Following follow(std::function<ConnectionRequest(const T& object)> request) {
  return {&kind_of<T>, [request = std::move(request)](const void* object) { return request(*static_cast<const T*>(object)); }};
}

struct ManagerOptions {
  std::string program = "reconcile";                // field managers "<program>-<loop>", the events' reportingController "<program>-<loop>"
  std::string instance{};                           // the events' reportingInstance
  Leadership* lease = nullptr;                      // null: always leading (tests, tools)
  std::vector<Source> also_watch{};                 // what the guard reads; changes enqueue nothing
  std::function<bool(const Action&)> disruptive{};  // says which writes need a permit (act.hpp); null: none
  std::function<Result<std::string>(const Value&, const std::vector<std::string>&, WallTime)> make{};  // as ActorOptions::make
  std::function<Result<void>(const Action&)> start{};                                                  // as ActorOptions::start
  Following follow{};
  // Returns the kubeconfig with a client certificate of this process's own name. `issuer` is the Secret of the CA that issues it
  // (ConnectionRequest::issuer_name), as the API sent it. Called on a worker. Its errors must not contain secrets. Null: kubeconfigs are
  // used as they are.
  Identify identify{};
  std::string own_name{};  // this name, as in the fences of those clusters
  WallTime meta_ca_end{};  // ConnectionState::ca_end of the meta cluster
  // The limit for running passes of all loops. It doesn't count those that write to business clusters, or only wait for a cache or a place.
  int passes = 64;
  int writes_per_pass = 16;  // the limit for concurrent writes of one pass
  std::chrono::milliseconds gap{200};
  std::chrono::milliseconds stale_limit{300'000};
  std::chrono::milliseconds probe_period{10'000}, probe_timeout{5'000};
  std::chrono::milliseconds stop_limit{30'000};
  std::chrono::milliseconds stuck_limit{30'000};  // alive() fails if the Env's thread has run nothing for this long
};

// Returns the id of a connection as a label of metrics. Prometheus can't distinguish an empty label from a missing one. The ids of business
// clusters contain a slash. All servers of write::HttpRequest ("http <authority>") have one label, because there may be thousands.
inline std::string_view connection_label(std::string_view id) {
  if (id.starts_with("http ")) return "http";
  return id.empty() ? std::string_view("meta") : id;
}

}  // namespace reconcile
