// A story is all that happens to the operator in one simulation: the size of its world, and what faults and people do, and when. It is
// plain data, so steps can be left out to find the few that matter. Pure.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace endstate::sim {

using std::chrono::seconds;

enum class Move : std::uint8_t {
  // Faults. Each ends by itself after Step::lasts, unless it says otherwise.
  host_breaks,    // Step::how is an index of host_faults
  host_dies,      // for good
  host_heals,     // before its time
  several_break,  // in different racks
  rack_fails,
  network_loses,
  cluster_out_of_sight,
  api_server_down,
  leader_killed,
  leader_frozen,
  cluster_restored,  // from a snapshot that is Step::lasts old
  prometheus_down,
  bmcs_down,
  pods_protected,
  // People and tools. What has a Step::lasts is taken back after it.
  release,  // Step::how is an index of releases
  revert,
  apply_from_git,
  scale,
  edit_labels,
  longer_drains,
  pause_set,
  pause_cluster,
  abort,
  retry,
  promote,
  cordon,
  planned_reboot,  // a cordon, during which the Node is away
  freeze,
  observe_only,
  skip_remediation,
  start_repair,
  acknowledge,  // a Repair that needs a person; after Step::lasts it is released
  cancel_repair,
  delete_repair,
  delete_machine,
  remove_finalizer,  // of a Machine, which is deleted; after Step::lasts its Host is released
  delete_node,
  delete_assignment,
  delete_revisions,
  delete_ledger,
  lose_set_status,
  lose_machine_status,
  lose_all_statuses,  // of the set and its Machines, as in a restore from a backup of objects
  // Only in stories of releases (releases/).
  undo,  // by the plugin, so Git still has what it had
  retry_release,
  pause_channel,
  reject_release,
  leave_channel,
  move_to_wave,
  lose_turn,
  lose_channel_status,
  recreate_channel,

  maintenance,  // only in stories of limits and of members
  bucket_down,  // only in stories of members (members/)
  // Only in stories of pools (pools/). There `release` edits the number, `scale` and `edit_labels` a pool, and `lose_turn` loses the
  // statuses of Clusters.
  add_pool,
  drop_pool,
  edit_kubelet,
  switch_class,
  prune_class,
  bad_class,
  bad_number,
  rebuild_version,  // a second package version of the same number is stored
  add_clusters,
  // Only in stories of hardware.
  disk_fails,
  rack_loses_disks,
};

// What a step may wait for: a moment in the life of a machine that chance alone would rarely hit. The step is then about that machine.
enum class Cue : std::uint8_t {
  none,
  is_canary,
  waits_for_budget,
  is_updated,
  is_drained,
  is_created,
  is_deleted,
  has_repair,
  is_evicted,  // for its Repair, and so are those below
  is_rebooted,
  is_switched_off,
  step_times_out,
  needs_person,
  is_suspected,  // with others, such as those of its rack
  // Only in plots (plots.hpp).
  waits_for_others,  // too many machines are unavailable
  is_late_canary,    // in a cluster that isn't the first of the last wave
  soaks,             // its cluster
};
inline constexpr seconds longest_cue{1'500};  // then the step is left out

struct Release {
  std::string_view text;
  std::string_view slot, disruption;
  std::string_view fault;  // of every host that runs it, as the fleet reads it; empty: the release is good
};
inline constexpr Release releases[] = {
    {"a good kubelet", "kubelet", "RestartService", ""},
    {"a good kubelet that needs a drain", "kubelet", "Drain", ""},
    {"a good kernel", "kernel", "Reboot", ""},
    {"a kubelet that can't be installed", "kubelet", "RestartService", "InstallFails"},
    {"a kubelet that is never Ready", "kubelet", "Drain", "NodeNotReady"},
    {"a kubelet that fails requests", "kubelet", "RestartService", "WorkFails"},
    {"a kernel that deadlocks", "kernel", "Reboot", "KernelDeadlock"},
    {"a kernel that panics every minute", "kernel", "Reboot", "Reboots"},
    {"a kernel that doesn't boot", "kernel", "Reboot", "HostDown"},
};
inline constexpr std::size_t good_releases = 3;

inline constexpr std::string_view host_faults[] = {"NodeNotReady,heals=Restart",
                                                   "NodeNotReady,heals=Reboot",
                                                   "NodeNotReady",
                                                   "KernelDeadlock,heals=Reboot",
                                                   "KernelDeadlock",
                                                   "AgentSilent",
                                                   "HostDown,heals=Reboot",
                                                   "HostDown"};

struct Step {
  seconds at{};  // counted from the time when all machines are in service
  Move move{};
  std::uint32_t who = 0;  // chooses among the hosts, machines or Repairs that there are then
  std::uint32_t how = 0;
  seconds lasts{};
  Cue cue{};
  seconds delay{};  // after its cue
};

struct Setup {
  std::uint32_t machines = 20, spare_hosts = 4, racks = 5;
  bool own_cluster = false;  // the machines' cluster has an API server of its own
  bool bmcs = false;
  bool recreate = false;   // rollout.type
  bool slow_pods = false;  // a PodDisruptionBudget refuses the eviction from a third of the hosts for some minutes
  std::int64_t canary = 1, max_unavailable = 2;
  std::int64_t budget_unavailable = 6, budget_concurrent = 3, budget_window = 20;  // the last: updates in 10 minutes
  // A story of releases has several clusters, which share the machines, and a ReleaseChannel with three waves.
  std::uint32_t clusters = 0;
  std::int64_t wave_concurrent = 1;
  seconds soak{};
  std::string_view on_failure{};
  std::uint32_t recreating = ~0U;  // the cluster whose set has the type Recreate, if there is one with this number
  // In a story of limits.
  std::int64_t surge = 0, rack_concurrent = 0;  // 0: none
  bool breaker = false, holds_drains = false;
  bool is_minimal = false;  // no budget, and a set with nothing but its packages: the numbers above are the defaults
  bool hardware = false;    // disks fail, and free hosts report their health
  // A story of members has a control plane on three of its machines.
  bool members = false, by_channel = false;
  // A story of pools has a short Cluster, which is Hosted or External, and further Hosted ones without machines.
  bool pools = false, hosted = false;
  std::uint32_t hosts() const { return machines + spare_hosts; }
};

struct Story {
  std::uint64_t seed = 1;
  Setup setup;
  std::vector<Step> steps;  // by time
};

Story story_of(std::uint64_t seed);           // of one set of machines
Story release_story_of(std::uint64_t seed);   // of releases through several clusters
Story limits_story_of(std::uint64_t seed);    // of one small set with tight limits
Story minimal_story_of(std::uint64_t seed);   // of the shortest manifests
Story hardware_story_of(std::uint64_t seed);  // of one set whose servers lose disks
Story members_story_of(std::uint64_t seed);   // of a control plane on machines, and its workers
Story pools_story_of(std::uint64_t seed);     // of edits of a Cluster's pools, class and number
std::string describe(const Setup& setup);
std::string clock_text(seconds time);  // "1:02:03"

}  // namespace endstate::sim
