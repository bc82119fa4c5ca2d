// Before a host is assigned a change, a Prefetch asks its agent to download what the change needs, and the agent reports when it has done
// so. A Prefetch doesn't permit the host to install anything. It is an annotation of the HostAssignment and not a part of its spec: a new
// generation of the spec would make the state of the machine unknown until the agent reports again.
#pragma once
#include "apis/v1alpha1/packages.hpp"

namespace endstate::v1alpha1 {

// The method Distribution has no artifact. A host asks its package manager what there is to do, and downloads that.
struct PrefetchedPatches {
  Text uid;
  Install install;
  friend bool operator==(const PrefetchedPatches&, const PrefetchedPatches&) = default;
};
consteval auto describe(const PrefetchedPatches*) {
  return object("PrefetchedPatches describes a package of the method Distribution.",
                field<&PrefetchedPatches::uid>("uid", "uid is the UID of the MachinePackageVersion.", text(64)),
                field<&PrefetchedPatches::install>("install", "install is that of its spec.", {.required = true}));
}

struct Prefetch {
  Text id;  // the hash of the artifacts and patches
  std::vector<Artifact> artifacts;
  std::vector<PrefetchedPatches> patches{};
  friend bool operator==(const Prefetch&, const Prefetch&) = default;
};
consteval auto describe(const Prefetch*) {
  return object(
      "Prefetch describes the artifacts that a host should download before they are needed.",
      field<&Prefetch::id>("id", "id identifies the list of artifacts. It is their hash.",
                           {.required = true, .min_length = 1, .max_length = 64}),
      field<&Prefetch::artifacts>(
          "artifacts", "artifacts lists the artifacts for all processor architectures. A host downloads those of its own architecture.",
          {.required = true, .max_items = 256, .atomic = true}),
      field<&Prefetch::patches>("patches", "patches lists the packages of the method Distribution.", {.max_items = 32, .atomic = true}));
}

namespace prefetch {
inline constexpr std::string_view annotation = "endstate.dev/prefetch";  // on a HostAssignment; the value is a Prefetch as JSON
// An agent that can prefetch always reports this condition; an agent that doesn't report it can't prefetch. It is True when everything is
// downloaded, and also if there is no Prefetch. HostAssignmentStatus::observed_prefetch says which Prefetch it is about. In a Machine's
// status the condition is False while a change waits for the download.
inline constexpr std::string_view condition = "Prefetched";
// The reason of that condition if the Prefetch has patches, and the host has all of them and needs no reboot.
inline constexpr std::string_view nothing_to_patch = "NothingToPatch";
}  // namespace prefetch

namespace reason {
inline constexpr std::string_view prefetching = "Prefetching";
}  // namespace reason

}  // namespace endstate::v1alpha1
