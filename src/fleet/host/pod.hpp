// PodModel simulates one pod on a simulated node, like the node's kubelet. It is a pure state machine, like HostModel.
//
//   Pending -> Running and Ready, with an address      after 1-3 s
//   the pod of a Job -> Succeeded                      after 2-6 s more; Failed if exit_code_annotation has another number than 0
//   deletionTimestamp -> ends after 1-5 s, at most its grace period, and is then deleted with grace period 0 and its uid, like by a kubelet
#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "reconcile/base/env.hpp"
#include "src/fleet/host/host.hpp"

namespace endstate::fleet {

inline constexpr std::string_view exit_code_annotation = "fleet.endstate.dev/exit-code";  // for the pod of a Job

enum class PodPhase : std::uint8_t { pending, running, succeeded, failed };
inline constexpr std::string_view pod_phase_names[] = {"Pending", "Running", "Succeeded", "Failed"};

class PodModel {
 public:
  // `number`: how many pods the host had before; determines the address.
  PodModel(const SimulatedHostFacts& host, std::uint32_t number, std::shared_ptr<const Settings> settings);

  void saw(const KubeletPod& pod);
  void advance(Now now);              // to be called only while the kubelet runs
  MonoTime next(MonoTime now) const;  // later than `now`; max(): nothing to do before the next event
  bool wants(MonoTime now) const;     // at most one write at a time
  reconcile::Call take(Now now);
  void done(const reconcile::Result<void>& result, Now now);
  void put_back() { busy_ = false; }

  std::uint32_t host() const { return host_; }
  PodPhase phase() const { return phase_; }
  const Text& uid() const { return uid_; }

 private:
  bool finished() const { return phase_ == PodPhase::succeeded || phase_ == PodPhase::failed; }
  bool due() const { return ended_ ? !removed_ : phase_ > reported_; }
  reconcile::Call remove_call() const;
  reconcile::Call status_call(Now now) const;

  std::uint32_t host_, number_;
  std::string host_address_;
  Random random_;
  std::shared_ptr<const Settings> settings_;
  Text name_space_, name_, uid_;
  KubeletPodSpec spec_;
  bool of_job_ = false;
  std::int64_t exit_code_ = 0;
  PodPhase phase_{}, reported_{};
  bool deleting_ = false, ended_ = false, removed_ = false;  // removed: the deletion was requested
  std::optional<MonoTime> due_, end_;
  WallTime started_{};
  bool busy_ = false;
  PodPhase sent_{};
  std::uint8_t failures_ = 0;
  MonoTime not_before_{};
};

}  // namespace endstate::fleet
