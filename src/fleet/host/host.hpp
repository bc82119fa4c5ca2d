// HostModel simulates one host with its agent and its kubelet. It is a pure state machine: the objects of the API server go in, writes come
// out.
//
//   host.saw_host(...); host.saw_assignment(...); host.saw_node(...); host.set_faults(...);      // after any change, in any order
//   host.advance(now);                                                                           // does what is due
//   if (host.wants(topic, now)) send(host.take(topic, now));                                     // for each Topic
//   host.done(topic, result, reply, now);                                                        // when that write has ended
//   ... again at host.next(now)
//
// Level-triggered: each write is made from the current state. When the fleet was restarted, a new model continues from what the API server
// holds, and takes the last report for the contents of the host's disk. The disk is never wiped because the API server can't be reached or
// the HostAssignment has disappeared.
#pragma once
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reconcile/base/env.hpp"
#include "src/fleet/host/agent.hpp"
#include "src/fleet/host/kubelet.hpp"
#include "src/fleet/host/lease.hpp"
#include "src/fleet/host/platform.hpp"

namespace endstate::fleet {

enum class Topic : std::uint8_t {
  inventory,    // create the Host
  enrolment,    // Host.status: Ready, agent, capacity
  report,       // HostAssignment.status
  agent_lease,  // endstate-system/host-<Host uid>
  node,         // create the Node
  node_status,  // Node.status, if it differs from the kubelet's state
  node_lease,   // kube-node-lease/<node>
  free_lease,   // endstate-system/free-<Host uid>, in the meta cluster
};
inline constexpr std::size_t topic_count = 8;

enum class HostState : std::uint8_t {
  unregistered,  // there is no Host object yet
  free,          // it belongs to no Machine
  installing,    // packages are being installed
  joining,       // packages are Ready, but the Node doesn't exist or isn't Ready yet
  ready,
  not_ready,  // the Node was Ready before
  failed,     // a package failed
  releasing,  // the host is being wiped, or was wiped and waits for the deletion of its HostAssignment
  silent,     // the agent has the fault AgentSilent
  down,
};
inline constexpr std::string_view host_state_names[] = {"unregistered", "free",   "installing", "joining", "ready",
                                                        "not_ready",    "failed", "releasing",  "silent",  "down"};

class HostModel {
 public:
  HostModel(SimulatedHostFacts facts, std::shared_ptr<const Settings> settings);

  // The objects in the API server; null: the object doesn't exist. A Host or a Node is ignored while the watch has not caught up with our
  // last write of it.
  void saw_host(const v1alpha1::Host* host);
  void saw_assignment(const Assignment* assignment, Now now);
  void saw_node(const SeenNode& node, Now now);
  void saw_node_go(const Text& node_uid, Now now);  // the Node with that uid was deleted
  void set_faults(Faults faults);                   // faults that don't affect this host, or are healed, are ignored
  void switch_power(bool on, Now now);              // as a BMC does it; to be switched on is a reboot

  void advance(Now now);
  // Returns when advance() must be called again, or when the next write is due. Always later than `now`; max(): not before the next event.
  MonoTime next(MonoTime now) const;

  bool wants(Topic topic, MonoTime now) const;
  bool can_wait(Topic topic) const;            // whether it only renews a lease
  reconcile::Call take(Topic topic, Now now);  // only if wants() is true
  void done(Topic topic, const reconcile::Result<void>& result, const Reply& reply, Now now);
  void put_back(Topic topic);  // the write was not sent, or that isn't known: it is wanted again at once

  const SimulatedHostFacts& facts() const { return platform_.facts; }
  const Text& uid() const { return platform_.uid; }                      // of the Host; empty before it is registered
  const std::string& node_name() const { return kubelet_.node_name(); }  // empty before the first HostAssignment
  const Packages& packages() const { return platform_.packages; }
  bool is_enrolled() const { return registered_ && enrolled_; }
  bool runs_pods() const { return kubelet_runs() && kubelet_.node().exists; }
  HostState state() const;
  bool has(FaultKind fault) const { return platform_.has(fault); }
  bool is_on() const { return platform_.on; }
  std::uint64_t boots() const { return platform_.boots; }

  // ---- its work for its users ----
  bool serves() const;  // the Node is Ready, and a revision has been installed
  // The last revision for which all packages were Ready, not the one that is being installed.
  const Text& served_revision() const { return agent_.served_revision(); }
  bool work_fails() const { return platform_.has(FaultKind::work_fails); }

 private:
  struct Flight {  // the write of one topic
    bool busy = false;
    std::uint8_t failures = 0;
    MonoTime not_before{};
    std::uint64_t sent = 0;  // fingerprint of what is in flight
  };

  Flight& flight(Topic t) { return flights_[static_cast<std::size_t>(t)]; }
  const Flight& flight(Topic t) const { return flights_[static_cast<std::size_t>(t)]; }
  auto& lease(this auto& self, Topic t) {
    return t == Topic::free_lease ? self.free_lease_ : t == Topic::agent_lease ? self.agent_.lease : self.kubelet_.lease;
  }
  reconcile::Call free_lease_call(Now now) const;
  bool due(Topic topic) const;         // whether a write is needed, regardless of the time
  MonoTime due_at(Topic topic) const;  // the earliest time for the write
  reconcile::Call call(Topic topic, Now now) const;
  void went_well(Topic topic, const Reply& reply, Now now);
  void went_wrong(Topic topic, const reconcile::Error& error, Now now);
  void work_reboots(Now now);
  bool agent_works() const { return !platform_.has(FaultKind::agent_silent) && !platform_.has(FaultKind::host_down); }
  bool kubelet_may_run() const { return !agent_.clears_host() && !platform_.has(FaultKind::host_down); }
  bool kubelet_runs() const { return kubelet_.started() && kubelet_may_run(); }

  // One process has many thousand hosts. So the parts are plain members, and get what they share as arguments: pointers to it would cost
  // memory in each host.
  Platform platform_;
  AgentModel agent_;
  KubeletModel kubelet_;
  HeldLease free_lease_;
  std::array<Flight, topic_count> flights_;
  std::optional<MonoTime> reboot_at_;  // by the fault Reboots
  // The Host object. known_: it has existed. If it is deleted, it isn't created again.
  bool listed_ = false, registered_ = false, known_ = false, enrolled_ = false;
  // Versions of the Host: the one that the watch has shown last, and that of our enrolment while the watch has not shown it yet.
  Text shown_version_, awaited_version_;
};

}  // namespace endstate::fleet
