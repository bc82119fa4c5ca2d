// Types of what the agent stores on its host: the journal (what the agent is doing) and the manifest of each generation (what a staged
// version of a package consists of). docs/decisions/0008-the-agent.md gives the reasons.
//
//   /var/lib/endstate/journal.json             written before each change, so that a new agent continues where the last one stopped
//                     blobs/SHA256             an artifact; SHA256.part holds the bytes of an unfinished download
//                     blobs/patches-HASH       a PatchPlan
//                     generations/ID/root/...  one complete version of one package: archive, files and unit, rendered; never changed
//                     generations/ID/manifest.json
//                     generations/ID/package     the .deb or .rpm file, if the package is one
//                     current/SLOT             link to the generation that is in effect; replacing this link is what switches versions
//                     displaced/SLOT-HASH      copy of a host file that a package's file replaced; restored when the package is removed
//                     journal.before.json      copy made before a new agent version took over; removed when its installation is over
//                     boot.json                whether the agent was stopped before the last boot (health/crashes.hpp)
//                     reserve                  4 MiB that are freed when the disk is full, so that a package can be reverted
//
// Each file of a package appears on the host as a link: /usr/local/bin/x -> /var/lib/endstate/current/SLOT/root/usr/local/bin/x.
// Where a link would lead nowhere, or to a program that can't run, it is a copy (ManifestEntry::copied).
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/prefetch.hpp"
#include "src/agent/types/package_format.hpp"

namespace endstate::agent {

namespace api = endstate::v1alpha1;
using api::PackageIdentity;
using reconcile::field, reconcile::names, reconcile::object, reconcile::Text, reconcile::WallTime;

// ---- manifest ----

struct ManifestEntry {
  Text path;  // absolute path on the host; in the generation it is below root/
  std::int64_t mode = 0, size = 0, changed = 0;
  Text sha256;  // files only
  Text target;  // links only
  bool copied = false;
  bool editable = false;
  friend bool operator==(const ManifestEntry&, const ManifestEntry&) = default;
};
consteval auto describe(const ManifestEntry*) {
  using S = ManifestEntry;
  return object("ManifestEntry is a file or link of a generation.", field<&S::path>("path", "path is the absolute path on the host."),
                field<&S::mode>("mode", ""), field<&S::size>("size", "size is the number of bytes."),
                field<&S::changed>("changed", "changed is the st_mtim of the staged file in nanoseconds."),
                field<&S::sha256>("sha256", "sha256 is the hash of a file. Links have none."),
                field<&S::target>("target", "target is the target of a link."),
                field<&S::copied>("copied", "copied says whether the host gets a copy of the entry instead of a link to it."),
                field<&S::editable>("editable", "editable says whether others may change that copy."));
}

struct ManifestFolder {
  Text path;
  std::int64_t mode = 0;
  friend bool operator==(const ManifestFolder&, const ManifestFolder&) = default;
};
consteval auto describe(const ManifestFolder*) {
  return object("ManifestFolder is a folder that the archive names.",
                field<&ManifestFolder::path>("path", "path is the absolute path on the host."), field<&ManifestFolder::mode>("mode", ""));
}

struct SystemPackage {
  PackageFormat format{};
  Text name, version;                  // as the package manager writes them
  std::int64_t size = 0, changed = 0;  // of the package file in the generation
  friend bool operator==(const SystemPackage&, const SystemPackage&) = default;
};
consteval auto describe(const SystemPackage*) {
  using S = SystemPackage;
  return object("SystemPackage is a package of the distribution.",
                field<&S::format>("format", "format says which package manager installs it.", {.required = true}),
                field<&S::name>("name", ""), field<&S::version>("version", ""),
                field<&S::size>("size", "size is the size of the package file in bytes."),
                field<&S::changed>("changed", "changed is the st_mtim of the package file in nanoseconds."));
}

inline constexpr std::string_view patch_plan_prefix = "patches-";  // of its name in blobs/

struct PatchPlan {
  PackageFormat format{};
  std::vector<Text> arguments{}, changes{};
  bool owes_reboot = false;
  std::vector<Text> left{};
  bool is_idle() const { return arguments.empty() && !owes_reboot; }
  friend bool operator==(const PatchPlan&, const PatchPlan&) = default;
};
consteval auto describe(const PatchPlan*) {
  using S = PatchPlan;
  return object("PatchPlan is what a package of the method Distribution installs on this host.",
                field<&S::format>("format", "format says which package manager does it.", {.required = true}),
                field<&S::arguments>("arguments", "arguments lists the packages that it is asked for, with their versions."),
                field<&S::changes>("changes", "changes lists the packages that change, as NAME VERSION."),
                field<&S::left>("left", "left lists the packages whose updates aren't installed, because other slots stand for them."),
                field<&S::owes_reboot>("owesReboot", "owesReboot says whether earlier patches had left a reboot to do."));
}

struct PackageManifest {
  Text slot, key;  // key: identifies what it was staged from (TargetSlot::key)
  PackageIdentity version;
  reconcile::JsonOf<api::MachinePackageVersionSpec> spec;
  std::vector<ManifestEntry> entries;   // sorted by path
  std::vector<ManifestFolder> folders;  // sorted by path; a folder that already exists on the host is not changed
  std::optional<SystemPackage> system;
  std::optional<PatchPlan> patches{};
};
consteval auto describe(const PackageManifest*) {
  using S = PackageManifest;
  return object("Manifest describes a staged version of a package.", field<&S::slot>("slot", ""),
                field<&S::key>("key", "key identifies what the version was staged from."),
                field<&S::version>("version", "version identifies the MachinePackageVersion."),
                field<&S::spec>("spec", "spec is the spec of the MachinePackageVersion."),
                field<&S::entries>("entries", "entries lists the files and links."),
                field<&S::folders>("folders", "folders lists the folders that the archive names."),
                field<&S::system>("system", "system is set if this is a package of the distribution."),
                field<&S::patches>("patches", "patches is set for the method Distribution."));
}

// Returns whether a package only names a service that the host has. Neither its installation nor the failure of that touches the service.
bool names_only(const api::MachinePackageVersionSpec& spec);

// ---- journal ----

// The last HostAssignment that the agent accepted: the desired state of the host, also while no API server answers.
struct Order {
  Text uid;
  std::int64_t generation = 0;
  api::HostAssignmentSpec spec;
  std::optional<api::Prefetch> prefetch;
  WallTime created{};
  Text host{};
  Text validation{};
  friend bool operator==(const Order&, const Order&) = default;
};
consteval auto describe(const Order*) {
  return object("Order is a HostAssignment that the agent has accepted.", field<&Order::uid>("uid", ""),
                field<&Order::generation>("generation", ""), field<&Order::spec>("spec", ""),
                field<&Order::prefetch>("prefetch", "prefetch lists the artifacts that will be needed later."),
                field<&Order::created>("created", "created is the creationTimestamp of the HostAssignment."),
                field<&Order::host>("host", "host is the uid of its Host. It is empty if that is not known."),
                field<&Order::validation>("validation", "validation is the id of the check that the host must pass, or empty."));
}
bool precedes(const Order& order, const Order& other);  // it was written before the other one, so only a restore can bring it afterwards

// The kind of work on a slot. Revert: go back to the last good version, or remove the package if there was none.
enum class Work : std::uint8_t { install, update, repair, revert, remove };
consteval auto describe(const Work*) { return names("The kind of work on a slot.", "Install", "Update", "Repair", "Revert", "Remove"); }

// The phases of an attempt, in order. An interrupted phase is repeated from its beginning. Prepare: run the hooks before the change.
// Change: switch files, links and sysctls. Start: start the service. Finish: run the hooks after the change. Probe: check the result.
enum class InstallPhase : std::uint8_t { prepare, change, start, finish, probe };
consteval auto describe(const InstallPhase*) { return names("The phase of the work.", "Prepare", "Change", "Start", "Finish", "Probe"); }

struct Attempt {
  Work work{};
  InstallPhase phase{};
  Text to;                  // the generation to install; empty: remove the package
  Text order;               // TargetSlot::order of the desired version, or of a Repair the id of its request; empty: nobody asked for it
  std::int64_t starts = 1;  // number of agent processes that have worked on it; limited, because the work may kill the agent
  std::int64_t tries = 0;   // failures of the current phase in a row
  bool restart = false;     // the service must be restarted, because something that it may have read has changed
  friend bool operator==(const Attempt&, const Attempt&) = default;
};
consteval auto describe(const Attempt*) {
  using S = Attempt;
  return object("Attempt is the work that is being done on a slot.", field<&S::work>("work", "", {.required = true}),
                field<&S::phase>("phase", "", {.required = true}),
                field<&S::to>("to", "to is the generation to install. It is empty if the package is removed."),
                field<&S::order>("order", "order identifies who asked for the work. It is empty if nobody did."),
                field<&S::starts>("starts", "starts counts the agent processes that have worked on it."),
                field<&S::tries>("tries", "tries counts the failures of the current phase in a row."),
                field<&S::restart>("restart", "restart says whether the service must be restarted."));
}
// A user or a repair wants it, so the service is restarted in any case, and a package of the distribution is installed again.
inline bool is_requested(const Attempt& attempt) { return attempt.work == Work::repair && !attempt.order.empty(); }

struct PackageFailure {
  Text order;
  PackageIdentity version;
  Text reason, message;
  std::int64_t attempts = 1;
  std::optional<WallTime> again;  // when the agent tries once more without a new order; unset: never
  friend bool operator==(const PackageFailure&, const PackageFailure&) = default;
};
consteval auto describe(const PackageFailure*) {
  using S = PackageFailure;
  return object("Failure is a version that failed. It isn't tried again for the same order.",
                field<&S::order>("order", "order identifies the order that asked for the version."), field<&S::version>("version", ""),
                field<&S::reason>("reason", ""), field<&S::message>("message", "message explains the reason."),
                field<&S::attempts>("attempts", "attempts counts how often the version was tried."),
                field<&S::again>("again", "again is the time of the next try without a new order. It is not set if there is none."));
}

struct Displaced {
  Text path, kept;
  friend bool operator==(const Displaced&, const Displaced&) = default;
};
consteval auto describe(const Displaced*) {
  return object("Displaced is a file of the host that a file of a package has replaced.",
                field<&Displaced::path>("path", "path is the absolute path on the host."),
                field<&Displaced::kept>("kept", "kept is the path of the copy."));
}
struct SysctlBefore {
  Text name, value;
  friend bool operator==(const SysctlBefore&, const SysctlBefore&) = default;
};
consteval auto describe(const SysctlBefore*) {
  return object("SysctlBefore is a kernel parameter as it was before the package was installed.", field<&SysctlBefore::name>("name", ""),
                field<&SysctlBefore::value>("value", ""));
}

// State of a distribution package before the slot first changed it. If the host already had the package, it stays when the slot is removed.
struct PackageBefore {
  PackageFormat format{};
  Text name, version;  // version is empty if the package was not installed
  friend bool operator==(const PackageBefore&, const PackageBefore&) = default;
};
consteval auto describe(const PackageBefore*) {
  using S = PackageBefore;
  return object("PackageBefore is a package of the distribution as it was before the slot changed it.",
                field<&S::format>("format", "format says which package manager installs it.", {.required = true}),
                field<&S::name>("name", ""), field<&S::version>("version", "version is empty if the package was not installed."));
}

struct SlotRecord {
  Text slot;
  Text good, previous;  // generations: the last one that was Ready, and the one before it
  std::optional<Attempt> attempt;
  std::optional<PackageFailure> failure;
  std::vector<Text> folders;  // that the agent created for this slot, in the order of creation
  std::vector<Displaced> displaced;
  std::vector<SysctlBefore> sysctls;
  std::vector<PackageBefore> packages;
  std::vector<WallTime> repairs;  // times of the latest repairs (repair_window); at most max_repairs
  Text installed_in_boot{};       // set until a good version that needs a reboot has been checked in a later boot
  // A first installation that has begun and not succeeded, if it has uninstall hooks: they undo it when the slot is removed.
  Text unfinished{};
  bool was_started = false;   // such an installation has got as far as the phase Start
  bool keeps_kernel = false;  // the good version has taken back patches whose kernel has failed, so the newest one isn't expected
  friend bool operator==(const SlotRecord&, const SlotRecord&) = default;
};
consteval auto describe(const SlotRecord*) {
  using S = SlotRecord;
  return object(
      "SlotRecord is the state of a slot.", field<&S::slot>("slot", "slot is the name of the slot."),
      field<&S::good>("good", "good is the generation that was Ready last."),
      field<&S::previous>("previous", "previous is the good generation before that one."),
      field<&S::attempt>("attempt", "attempt is the work that is being done."),
      field<&S::failure>("failure", "failure is the version that failed last."),
      field<&S::folders>("folders", "folders lists the folders that the agent created for the slot."),
      field<&S::displaced>("displaced", "displaced lists the files of the host that the package has replaced."),
      field<&S::sysctls>("sysctls", "sysctls lists the kernel parameters as they were before the package was installed."),
      field<&S::packages>("packages", "packages lists the packages of the distribution as they were before the slot changed them."),
      field<&S::repairs>("repairs", "repairs lists the times of the latest repairs."),
      field<&S::installed_in_boot>("installedInBoot", "installedInBoot is the boot after which the good generation must be checked."),
      field<&S::unfinished>("unfinished", "unfinished is the generation whose hooks undo a first installation that has not succeeded."),
      field<&S::was_started>("wasStarted", "wasStarted says whether such an installation has got as far as the phase Start."),
      field<&S::keeps_kernel>("keepsKernel", "keepsKernel says whether the host is to boot its former kernel instead of the newest."));
}

struct RequestRecord {
  Text id;
  api::RequestType type{};
  api::RequestState state{};
  Text message, boot_id;  // boot_id: the boot during which the agent asked for the reboot
  // Of RestartService and RecoverPackage: the slot; and the generation that RecoverPackage must replace by a freshly unpacked one.
  Text slot{}, condemned{};
  std::int64_t starts = 0;  // of restarts: how many agents have begun them; limited, because a restart may kill the host
  friend bool operator==(const RequestRecord&, const RequestRecord&) = default;
};
consteval auto describe(const RequestRecord*) {
  using S = RequestRecord;
  return object("RequestRecord is the state of a request to the host.", field<&S::id>("id", ""),
                field<&S::type>("type", "", {.required = true}), field<&S::state>("state", "", {.required = true}),
                field<&S::message>("message", "message explains the state."),
                field<&S::boot_id>("bootID", "bootID is the boot during which the agent asked for the reboot."),
                field<&S::slot>("slot", "slot is the slot that the request concerns."),
                field<&S::condemned>("condemned", "condemned is the generation that must be replaced."),
                field<&S::starts>("starts", "starts counts the agent processes that have begun the request."));
}
// Its package is being unpacked again. Until that is over, the condemned generation counts as damaged.
inline bool is_recovery(const RequestRecord& request) {
  return request.type == api::RequestType::recover_package && request.state == api::RequestState::running;
}

// A fetch or a staging that has begun and not ended. Its starts are counted, because the work may kill the agent.
struct Preparation {
  Text what;
  std::int64_t starts = 0;
  friend bool operator==(const Preparation&, const Preparation&) = default;
};
consteval auto describe(const Preparation*) {
  return object("Preparation is a download or a staging that has begun and not ended.",
                field<&Preparation::what>("what", "what identifies the version or the artifact."),
                field<&Preparation::starts>("starts", "starts counts how often it has begun."));
}

// The uninstall hooks of one point of a slot, which were given up. What they should have deleted is still on the host.
struct SkippedHooks {
  Text slot, message;
  std::vector<api::Hook> again{};  // those of PostUninstall, which need nothing of their package and can be run later
  friend bool operator==(const SkippedHooks&, const SkippedHooks&) = default;
};
consteval auto describe(const SkippedHooks*) {
  using S = SkippedHooks;
  return object("SkippedHooks are uninstall hooks that were given up.", field<&S::slot>("slot", ""),
                field<&S::message>("message", "message says how they failed."),
                field<&S::again>("again", "again lists the hooks that can be run without their package."));
}

struct ValidationRecord {
  Text machine_uid, id;
  std::int64_t starts = 0;  // that haven't ended; limited, because a check may kill the host
  bool passed = false;
  friend bool operator==(const ValidationRecord&, const ValidationRecord&) = default;
};
consteval auto describe(const ValidationRecord*) {
  using S = ValidationRecord;
  return object("ValidationRecord is the state of the last check of the host.", field<&S::machine_uid>("machineUID", ""),
                field<&S::id>("id", ""), field<&S::starts>("starts", "starts counts the runs that have begun and not ended."),
                field<&S::passed>("passed", ""));
}

// New versions may add fields and enum values. An agent ignores fields that it doesn't know, but refuses the journal if the work or phase
// of an attempt is unknown. `format` changes only if older agents must not read the journal at all.
inline constexpr std::int64_t journal_format = 1;
struct Journal {
  std::int64_t format = journal_format;
  Text machine_uid;  // uid of the Machine that owns the disk; empty: none
  std::optional<Order> order;
  std::vector<SlotRecord> slots;  // in the order in which they were added
  std::vector<RequestRecord> requests;
  std::vector<Preparation> preparations;
  std::vector<SkippedHooks> skipped{};
  bool withdrawn = false;  // `order` is known not to exist any more: what is installed is kept, and nothing else of it is carried out
  std::optional<ValidationRecord> validation{};
  friend bool operator==(const Journal&, const Journal&) = default;
};
consteval auto describe(const Journal*) {
  using S = Journal;
  return object("Journal is what the agent remembers across restarts.", field<&S::format>("format", "format is the format of this file."),
                field<&S::machine_uid>("machineUID", "machineUID is the UID of the Machine that owns the disk."),
                field<&S::order>("order", "order is the last HostAssignment that the agent has accepted."), field<&S::slots>("slots", ""),
                field<&S::requests>("requests", ""), field<&S::preparations>("preparations", ""),
                field<&S::skipped>("skipped", "skipped lists the uninstall hooks that were given up."),
                field<&S::withdrawn>("withdrawn", "withdrawn says whether the HostAssignment is known to be gone."),
                field<&S::validation>("validation", ""));
}

SlotRecord* find_slot(Journal& journal, std::string_view slot);
const SlotRecord* find_slot(const Journal& journal, std::string_view slot);

// ---- paths ----

inline constexpr std::string_view state_folder = "/var/lib/endstate";
std::string state_path(std::string_view rest);                            // "/var/lib/endstate/" + rest
std::string generation_path(std::string_view id, std::string_view rest);  // ".../generations/ID/" + rest
std::string package_path(std::string_view id);                            // the .deb or .rpm file of a generation
std::string part_path(std::string_view id);                               // the folder in which a generation is staged
std::string blob_path(std::string_view sha256);
std::string current_path(std::string_view slot);
std::string link_target(std::string_view slot, std::string_view path);  // the target of the link at `path`

}  // namespace endstate::agent
