// AgentModel simulates the endstate agent of one host. It turns the disk into what the HostAssignment asks for, and reports how far that
// is. HostModel informs it of changes, and decides when its writes are sent.
#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "reconcile/base/env.hpp"
#include "src/agent/types/assignment_age.hpp"
#include "src/fleet/host/kubelet.hpp"
#include "src/fleet/host/lease.hpp"
#include "src/fleet/host/platform.hpp"

namespace endstate::fleet {

class AgentModel {
 public:
  void saw_assignment(Platform& host, KubeletModel& kubelet, const Assignment* assignment, Now now);  // null: it doesn't exist
  void work(Platform& host, KubeletModel& kubelet, Now now);
  void reboot(Platform& host, KubeletModel& kubelet, Now now);
  void update_report(const Platform& host, Now now);  // if something in it has changed
  MonoTime next(MonoTime now) const;                  // when a request is done; later than `now`; max(): none is under way

  bool assigned() const { return assigned_; }                 // there is a HostAssignment
  bool owns_disk() const { return !owner_.empty(); }          // for a Machine; false: the disk is clean
  bool clears_host() const { return wiping_ || released(); }  // the host is wiped, or was: no kubelet may run
  const Text& served_revision() const { return served_; }     // the last one for which all packages were Ready
  bool has_news() const { return report_ != reported_; }
  std::uint64_t desired_report() const { return report_; }  // fingerprint of the desired status
  void report_written(std::uint64_t sent) { reported_ = sent; }

  reconcile::Call report_call(const Platform& host) const;
  reconcile::Call renew_call(const Platform& host, Now now) const;
  HeldLease lease;

 private:
  struct Request {
    v1alpha1::RequestReport report{};
    v1alpha1::RequestType type{};
    Text slot{};
    std::optional<MonoTime> due{};
  };

  void take_up(Platform& host, const Assignment& assignment, Now now);
  void adopt(Platform& host, KubeletModel& kubelet);
  void work_requests(Platform& host, KubeletModel& kubelet, Now now);
  bool released() const { return order_.state == v1alpha1::AssignmentState::released; }
  v1alpha1::HostAssignmentStatus report(const Platform& host) const;

  AgentSpec order_;                   // the spec of the HostAssignment; kept after a deletion, because only a new one changes the host
  AssignmentAge followed_;            // of that spec
  std::optional<std::int64_t> kept_;  // the sequence to report while the HostAssignment is an earlier one, and is ignored
  Text assignment_uid_, assignment_version_;
  std::int64_t generation_ = 0;
  Text owner_;  // uid of the Machine that owns the disk; empty: the disk is clean
  Text served_;
  std::vector<Request> requests_;
  std::vector<reconcile::Condition> conditions_;
  std::uint64_t report_ = 0, reported_ = 0;  // fingerprints of the desired status, and of the written one
  bool assigned_ = false, wiping_ = false, report_dirty_ = false;
};

}  // namespace endstate::fleet
