// KubeletModel simulates the kubelet of one host. It starts when its package is Ready. Then it creates the Node, writes the Node's status
// whenever that has changed, and renews the Node's Lease. HostModel informs it of changes, and decides when its writes are sent.
#pragma once
#include <cstdint>
#include <string>

#include "reconcile/base/env.hpp"
#include "src/fleet/host/lease.hpp"
#include "src/fleet/host/platform.hpp"

namespace endstate::fleet {

// Metadata from the reply to a write; empty if the reply was not read.
struct Reply {
  Text uid, resource_version;
};

class KubeletModel {
 public:
  struct NodeView {
    bool exists = false, was_ready = false;
    Text uid{}, version{};       // version: resourceVersion of the newest known state
    std::uint64_t reported = 0;  // fingerprint of the kubelet's values in that state
    MonoTime register_at{};      // the Node is not created before this time
  };

  void rename(const std::string& node_name);  // another name means another Node
  void stop() { started_ = false; }
  void restart(Platform& host, bool stays_ready, Now now);  // stays_ready: it is back before its Node is reported as not Ready
  void work(Platform& host, bool may_run, Now now);         // may_run: the host is on, and is not being wiped
  MonoTime next() const { return reports_ready_ ? MonoTime::max() : ready_at_; }

  // `creating`: its own creation of the Node is in flight. A Node that is older than its last write is ignored.
  void saw_node(Platform& host, const SeenNode& node, bool creating, Now now);
  void saw_node_go(Platform& host, const Text& node_uid, Now now);  // the Node with that uid was deleted

  bool started() const { return started_; }
  const std::string& node_name() const { return node_name_; }
  const NodeView& node() const { return node_; }
  bool node_is_ready(const Platform& host) const;
  std::uint64_t desired_status(const Platform& host) const;  // fingerprint of what the Node's status should be now

  reconcile::Call create_call(const Platform& host, Now now) const;
  reconcile::Call status_call(const Platform& host, Now now) const;
  reconcile::Call renew_call(const Platform& host, Now now) const;
  HeldLease lease;

  // What came of creating the Node, or of writing its status.
  void node_written(const Platform& host, std::uint64_t sent, const Reply& reply);
  void node_exists() { node_.exists = true, node_.reported = 0; }  // the reply to the next status write has its uid
  void node_replaced() { node_.uid = {}; }                         // another Node has this name now: the next reply has its uid
  void node_gone(Platform& host, Now now);

 private:
  KubeletNodeStatus status(const Platform& host, Now now) const;

  std::string node_name_;
  Text version_;
  MonoTime ready_at_{};
  WallTime since_{}, ready_since_{}, deadlock_since_{};  // deadlock: the fault KernelDeadlock; unset without it
  NodeView node_;
  bool started_ = false, reports_ready_ = false;
};

}  // namespace endstate::fleet
