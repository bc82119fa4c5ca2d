// Seen is the state of the host, as far as the plan needs it. Observer reads it with a few system calls for each file that a package owns.
// It doesn't read contents: a file counts as unchanged while its size, modification time and mode are the same.
#pragma once
#include <map>
#include <memory>
#include <set>

#include "src/agent/host/host.hpp"
#include "src/agent/state/own_version.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

struct GenerationSeen {
  std::shared_ptr<const PackageManifest> manifest;  // never null
  // The first file that isn't as it was staged; only checked for generations in use. One that a request has condemned is damaged, too.
  std::string damage;
};

struct SlotSeen {
  Text current;                           // the generation in effect; empty: none
  std::string off;                        // the first file, module or sysctl that differs from the good version; empty: none
  bool file_off = false;                  // `off` is a file, so running processes may have read the wrong one
  std::string unit_name;                  // of the good generation's service; empty: it has none
  api::MachinePackageVersionSpec spec{};  // of the good generation
  std::optional<UnitInfo> unit;
  bool unit_unknown = false;  // the state of the unit could not be read
};

struct Seen {
  std::map<std::string, GenerationSeen, std::less<>> generations;  // by id
  std::map<std::string, SlotSeen, std::less<>> slots;              // those of the journal
  std::set<std::string, std::less<>> in_use;                       // generations that are installed, or to which a slot is being changed
  std::set<std::string, std::less<>> blobs;                        // SHA-256 of each complete artifact
  std::set<std::string, std::less<>> leftovers;                    // paths below the state folder that are unfinished or not used
  std::set<std::string, std::less<>> idle_patches;                 // the blobs that are a PatchPlan with nothing to do
  std::string boot_id;
  std::string resolv_conf;  // resolv_conf.hpp
  std::uint64_t free_bytes = 0;
  bool reserve = false;
  Text agent_generation;         // of the running agent; empty: the first version
  std::optional<Trial> trial;    // of a new agent version
  std::string member_data;       // member_data_on()
  bool has_kept_copies = false;  // member_data.hpp
};

inline bool awaits_boot(const SlotRecord& record, const Seen& seen) {
  return !record.installed_in_boot.empty() && record.installed_in_boot == seen.boot_id;
}
inline bool awaits_boot_check(const SlotRecord& record, const Seen& seen) {
  return !record.installed_in_boot.empty() && !awaits_boot(record, seen);
}

// Returns the first file of a generation that isn't as it was staged, or "" if there is none.
Result<std::string> damage_of(HostSystem& host, const std::string& id, const PackageManifest& manifest);

// Returns whether `there` is what the agent makes on the host of an entry that is copied.
bool is_copy_of(const FileInfo& there, const ManifestEntry& entry);

// Returns the first path that shows the host to be a member of a control plane, or that can't be looked at. Empty: it is none.
std::string member_data_on(HostSystem& host);

Result<std::optional<Trial>> read_trial(HostSystem& host);
std::optional<PatchPlan> read_patch_plan(HostSystem& host, std::string_view blob);  // nullopt: it can't be read

class Observer {
 public:
  explicit Observer(HostSystem& host) : host_(host) {}
  // Also creates the state folders. An error means that the state of the host is unknown.
  Result<Seen> look(const Journal& journal);
  // Returns the files that packages own, on the host and in their generations. If one of them changes, the next look() finds the drift.
  std::vector<std::string> owned_paths(const Journal& journal) const;

 private:
  Result<void> make_state_folders();
  Result<void> look_at_generations(Seen& seen);
  Result<void> look_at_slot(const SlotRecord& record, Seen& seen);
  Result<void> look_at_agent(const Journal& journal, Seen& seen);
  Result<std::string> package_off(const std::string& id, const SystemPackage& package);
  Result<std::string> look_at_package(const std::string& id, const SystemPackage& package, std::int64_t stamp);

  HostSystem& host_;
  std::map<std::string, std::shared_ptr<const PackageManifest>, std::less<>> manifests_;  // a cache: a generation never changes
  // The state of a distribution package when its own tool last found it correct, by generation.
  struct Verified {
    std::int64_t stamp = 0;
    std::vector<std::pair<std::string, std::optional<FileInfo>>> files;
  };
  std::map<std::string, Verified, std::less<>> verified_;
};

}  // namespace endstate::agent
