// The names for a Host whose Machine is gone (docs/runbook/MachineGone.md), for a second Host of one server, and for edits that haven't
// reached a host.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::condition {

inline constexpr std::string_view orphaned = "Orphaned";  // exists only while it is True
// Machine: an edit of it or of its Host has had no effect so far. It exists only while it is False.
inline constexpr std::string_view edit_applied = "EditApplied";

}  // namespace endstate::v1alpha1::condition

namespace endstate::v1alpha1::annotation {

// Host: the uid of its Machine that is gone. Its Node is then drained, and the host is wiped and freed. With the uid, an annotation that
// comes back from Git or from a backup can't wipe the host under a later Machine.
inline constexpr std::string_view release_host = "endstate.dev/release-host";

}  // namespace endstate::v1alpha1::annotation

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view machine_gone = "MachineGone";
inline constexpr std::string_view releasing_host = "ReleasingHost";
inline constexpr std::string_view duplicate_host = "DuplicateHost";  // of the condition Enrolled
inline constexpr std::string_view address_pending = "AddressPending";
inline constexpr std::string_view address_not_applied = "AddressNotApplied";
inline constexpr std::string_view provider_id_differs = "ProviderIDDiffers";

}  // namespace endstate::v1alpha1::reason
