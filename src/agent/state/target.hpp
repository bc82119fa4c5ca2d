// HostTarget is the desired state of the host, computed from an Order. Pure.
#pragma once
#include <map>

#include "src/agent/host/host.hpp"
#include "src/agent/state/resolv_conf.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

// The variables that a package's files and unit may contain, like "${endstate.nodeName}". Other text with a dollar sign is not changed.
using Variables = std::map<std::string, std::string, std::less<>>;
Result<std::string> render(std::string_view text, const Variables& variables);

struct TargetSlot {
  Text slot;
  PackageIdentity version;
  reconcile::JsonOf<api::MachinePackageVersionSpec> raw;
  api::MachinePackageVersionSpec spec;
  std::optional<api::Artifact> artifact;  // for this machine's architecture; nullopt: the package has files only
  std::vector<api::PackageFile> files;    // rendered, with the unit and the sysctls as files among them
  std::string destination;                // the folder into which the archive is unpacked
  std::string program;                    // method File: the path of the artifact on the host
  std::optional<PackageFormat> format;    // set if it is a package of the distribution
  Text key;                               // equal for versions that would be staged in the same way
  Text order;                             // key and grant: a version that failed is tried again after a new grant
  std::optional<Error> error;             // why the package can't be used at all
};

// A PatchPlan is fetched, kept and deleted like an artifact. `uid` is that of the package version.
api::Artifact patches_as_artifact(const Text& uid);

using SecretContents = std::map<std::string, std::string, std::less<>>;  // by the keys of apis/v1alpha1/secret_files.hpp

struct HostTarget {
  std::string arch;         // GOARCH of this machine
  bool wipe = false;        // remove everything: the host was released, or its disk belongs to another Machine
  bool keeps = false;       // with `wipe`: the node is given back, so the packages are only forgotten
  bool is_reset = false;    // with `wipe`: a person removes endstate from the host, whatever is left
  bool is_foreign = false;  // foreign_order.hpp
  std::vector<TargetSlot> slots;
  std::vector<api::Artifact> prefetch;      // artifacts for this machine's architecture that will be needed later
  const SecretContents* secrets = nullptr;  // for staging only
  const TargetSlot* find(std::string_view slot) const;
};

// The slot for the files of the machine itself. No package can have this name.
inline constexpr std::string_view machine_files_slot = "_files";

// `arch` is a GOARCH. `machine_uid` is the Machine that owns the disk. `resolv_conf` is Seen::resolv_conf.
HostTarget target_of(const Order& order, std::string_view machine_uid, std::string_view arch,
                     std::string_view resolv_conf = usual_resolv_conf);
// Returns what is needed to stage an installed version again. Returns nullopt for the machine's own files, and if the spec can't be used
// any more.
std::optional<TargetSlot> target_again(const PackageManifest& manifest, const Order& order, std::string_view arch,
                                       std::string_view resolv_conf = usual_resolv_conf);

}  // namespace endstate::agent
