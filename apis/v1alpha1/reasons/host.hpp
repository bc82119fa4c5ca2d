// The condition, the annotation and the reasons of a Host whose Machine is gone (docs/runbook/MachineGone.md).
#pragma once
#include <string_view>

namespace endstate::v1alpha1::condition {

inline constexpr std::string_view orphaned = "Orphaned";  // exists only while it is True

}  // namespace endstate::v1alpha1::condition

namespace endstate::v1alpha1::annotation {

// Host: the uid of its Machine that is gone. Its Node is then drained, and the host is wiped and freed. With the uid, an annotation that
// comes back from Git or from a backup can't wipe the host under a later Machine.
inline constexpr std::string_view release_host = "endstate.dev/release-host";

}  // namespace endstate::v1alpha1::annotation

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view machine_gone = "MachineGone";
inline constexpr std::string_view releasing_host = "ReleasingHost";

}  // namespace endstate::v1alpha1::reason
