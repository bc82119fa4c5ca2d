// The names for the first installation of a server (docs/power.md).
#pragma once
#include <string_view>

namespace endstate::v1alpha1 {

namespace condition {
// Of a Host, from the request until it has enrolled: Unknown while it waits, True while its Job may run, and False after a failure.
inline constexpr std::string_view installing = "Installing";
}  // namespace condition

namespace reason {
inline constexpr std::string_view installing = "Installing";
inline constexpr std::string_view waiting_for_installer = "WaitingForInstaller";
}  // namespace reason

namespace annotation {
// Host: its own uid. So an annotation that comes from Git or from a backup can't wipe a server whose Host was made again.
inline constexpr std::string_view install = "endstate.dev/install";
// An installer's CronJob: how many Hosts it may install for the first time at once.
inline constexpr std::string_view max_installing = "endstate.dev/max-installing";
}  // namespace annotation

}  // namespace endstate::v1alpha1
