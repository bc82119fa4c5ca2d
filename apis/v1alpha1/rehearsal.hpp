// The status of a rehearsal, in which the next version of a control plane is tried on a copy of its data.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

enum class RehearsalResult : std::uint8_t { running, passed, failed, skipped };
consteval auto describe(const RehearsalResult*) {
  return names("RehearsalResult says how a rehearsal has ended.", "Running", "Passed", "Failed", "Skipped");
}

struct Rehearsal {
  Text version, mark{}, request{}, backup{};
  RehearsalResult result{};
  Text message{};
  WallTime start_time{}, end_time{};
  friend bool operator==(const Rehearsal&, const Rehearsal&) = default;
};
consteval auto describe(const Rehearsal*) {
  using S = Rehearsal;
  return object("Rehearsal describes the last rehearsal of an upgrade.",
                field<&S::version>("version",
                                   "version is the name of the ClusterPackageVersion that is tried, or for type Machines the version of "
                                   "Kubernetes.",
                                   text(253)),
                field<&S::mark>("mark", "mark is a hash of the Cluster's own settings with which it is tried.", text(64)),
                field<&S::request>("request", "request is the last value of the annotation endstate.dev/rehearse.", text(320)),
                field<&S::backup>("backup", "backup names the backup on which it is tried. It is not set if there is none.", text(15)),
                field<&S::result>("result", "result is Running, Passed, Failed or Skipped. Skipped means that nothing could be checked."),
                field<&S::message>("message", "message says what was found, or else what was checked and what wasn't.", text(1024)),
                field<&S::start_time>("startTime", "startTime is when the rehearsal began."),
                field<&S::end_time>("endTime", "endTime is when it ended."));
}

}  // namespace endstate::v1alpha1
