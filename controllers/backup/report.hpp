// What the operator and the steps of its Jobs (`kubectl endstate backup step`) agree on. Pure.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/base/time.hpp"

namespace endstate::backup {

// Folders of a Job's pod: one on a disk, and the volume of a member of etcd. Its keys are in memory, in cluster::key_folder.
inline constexpr std::string_view work_folder = "/work", member_folder = "/var/lib/etcd";
inline constexpr std::string_view snapshot_file = "etcd.db";  // in an archive, and in the work folder
inline constexpr int drill_port = 6443;                       // of a drill's API server, on the loopback address

inline constexpr std::string_view member_database = "data/member/snap/db";  // in a member's volume

// The names in a member's volume, for the restore with this id.
inline std::string way_back(std::string_view id) { return std::string(id) + "-back"; }  // the id under which it is taken back
inline std::string next_data(std::string_view id) { return "data-next-" + std::string(id); }
inline std::string former_data(std::string_view id) { return "data-before-" + std::string(id); }
inline std::string fetched_snapshot(std::string_view id) { return "restore-" + std::string(id) + ".db"; }

std::string backup_name(reconcile::WallTime time);                      // "20261229-140500"
std::optional<reconcile::WallTime> backup_time(std::string_view name);  // nullopt if it isn't such a name

// The termination message of a step.
struct StepReport {
  std::string error{}, reason{};  // empty: it succeeded. A reason only if the operator must know more than that it failed
  std::int64_t bytes = 0;
  std::string oldest{};  // the name of the subject's oldest backup
  std::string kubernetes_version{}, note{};
  std::int64_t revision = 0;  // of a member's data; 0: it has none or, with a note, that can't be read
  friend bool operator==(const StepReport&, const StepReport&) = default;
};
std::string report_text(const StepReport& report);
std::optional<StepReport> parse_report(std::string_view text);

}  // namespace endstate::backup
