// Fleet simulates the agents and kubelets of N hosts against one API server, or two (the Hosts are in the meta cluster, everything else in
// a business cluster). HostModel and PodModel decide what each host does. Fleet shows them the objects of five watches. ModelRunner lets
// them do their work, and sends their writes.
//
//   Fleet fleet(env, {.hosts = 200}, {}, log);
//   fleet.start();      // registers missing hosts, and continues with existing ones
//
// To be used on the Env's thread only.
#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "reconcile/base/log.hpp"
#include "reconcile/cache/reflector.hpp"
#include "src/fleet/host/host.hpp"
#include "src/fleet/host/pod.hpp"
#include "src/fleet/model_runner.hpp"
#include "src/fleet/write_queue.hpp"

namespace endstate::fleet {

struct FleetOptions {
  std::uint32_t hosts = 100;  // 1..max_hosts
  std::string business;       // connection of the business cluster; "": it is the meta cluster
  Inventory inventory;
  Settings settings;
  std::vector<Fault> faults;  // of the whole fleet
  WriteQueueOptions writes;
  std::chrono::milliseconds tick{1'000};  // how often figures are counted
};

// The hosts in service at one revision.
struct Serving {
  Text revision{};
  std::uint32_t hosts = 0, failing = 0;  // failing: hosts with the fault WorkFails
};

struct FleetFigures {
  std::array<std::uint32_t, std::size(host_state_names)> hosts{};  // by HostState
  std::array<std::uint32_t, std::size(pod_phase_names)> pods{};    // by PodPhase
  std::vector<Serving> serving;                                    // by revision, without revisions that no host serves at
  std::uint64_t packages_applied = 0, packages_failed = 0;
  std::uint64_t bad_faults = 0;  // fault annotations that could not be parsed, in total
  std::uint32_t registered = 0;  // hosts that the API server has and that are enrolled
  bool synced = false;           // every watch has received its first list
  std::size_t writes_waiting = 0, writes_in_flight = 0;
  bool writes_paused = false;                                                    // the API server doesn't answer
  std::vector<std::pair<std::string_view, std::chrono::nanoseconds>> watch_lag;  // by resource; 0: the watch is live
  bool ready() const {                                                           // every host is registered and enrolled
    std::size_t all = 0;
    for (const auto n : hosts) all += n;
    return synced && registered == all;
  }
};

struct BadFault {  // a fault annotation that can't be parsed and is ignored
  std::string_view kind;
  const reconcile::ObjectMeta& object;
  const std::string& message;
};

struct FleetHooks {                                                                 // any of them may be null
  std::function<void(const FleetFigures&)> counted{};                               // called each tick
  std::function<void(std::string_view resource, std::string_view result)> wrote{};  // called at the end of each write
  std::function<void(const BadFault&)> bad_fault{};
};

class Fleet {
 public:
  Fleet(reconcile::Env& env, FleetOptions options, FleetHooks hooks, reconcile::Log log);
  Fleet(const Fleet&) = delete;
  Fleet& operator=(const Fleet&) = delete;

  void start();
  FleetFigures figures() const;
  const HostModel& host(std::uint32_t index) const { return models_.hosts[index]; }
  std::size_t host_count() const { return models_.hosts.size(); }
  // For a simulation in the same process: a fault of which no annotation tells, and a BMC.
  void set_fault(std::uint32_t index, std::optional<Fault> fault);
  void switch_power(std::uint32_t index, bool on);

 private:
  struct Watch {
    Watch(Fleet& fleet, const reconcile::Kind& kind, reconcile::ReflectorOptions options, reconcile::Store::Handler handler);
    reconcile::Store store;
    reconcile::Reflector reflector;
  };

  void on_host(const v1alpha1::Host* before, const v1alpha1::Host* after);
  void on_assignment(const Assignment* before, const Assignment* after);
  void on_node(const SeenNode* before, const SeenNode* after);
  void on_package(const PackageNote* before, const PackageNote* after);
  void on_pod(const KubeletPod* before, const KubeletPod* after);
  void on_synced();
  void saw_assignment(std::uint32_t index, const Assignment* assignment);
  std::optional<std::uint32_t> index_of(const v1alpha1::Host& host) const;

  void set_own_fault(std::uint32_t index, const reconcile::ObjectMeta& meta);
  void apply_faults(std::uint32_t index);
  std::optional<Fault> read_fault(const reconcile::ObjectMeta& meta, std::string_view kind);

  void tick();
  bool synced() const;

  reconcile::Env& env_;
  FleetOptions options_;
  FleetHooks hooks_;
  reconcile::Log log_;
  std::shared_ptr<const Settings> settings_;
  reconcile::Pool pool_;

  Models models_;
  std::vector<std::optional<Fault>> own_faults_;                   // by index of the host
  std::vector<std::uint32_t> pods_had_;                            // by index of the host: how many pods it has had so far
  std::unordered_map<Text, std::optional<Fault>> package_faults_;  // by name of the MachinePackageVersion, if it has a fault
  std::unordered_map<std::string, std::uint32_t> by_name_;
  std::unordered_map<Text, std::uint32_t> by_uid_;
  std::unordered_map<std::string, std::uint32_t> by_node_;
  std::unordered_map<Text, std::uint32_t> pod_ids_;  // by uid
  std::uint32_t next_pod_ = 0;
  std::uint64_t bad_faults_ = 0;
  bool was_synced_ = false;

  ModelRunner runner_;
  std::vector<std::unique_ptr<Watch>> watches_;
  Watch *hosts_watch_ = nullptr, *assignments_watch_ = nullptr, *nodes_watch_ = nullptr, *pods_watch_ = nullptr;
  reconcile::Handle tick_;
};

}  // namespace endstate::fleet
