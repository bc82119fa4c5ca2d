// Turns the steps of a cluster's encryption (controllers/pki/encryption.hpp) into writes, events and status, for a Hosted control plane
// (plan_encryption.hpp) and for one on machines (controllers/cluster/members/upkeep.hpp). Pure.
#pragma once
#include <optional>

#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

// What only the type of the control plane knows.
struct EncryptingServers {
  bool have_file = false;  // some run with an EncryptionConfiguration of endstate
  bool settled = false;    // all run with the present one, and it is backed up
  bool is_wiped = false;   // etcd has dropped what was overwritten before compacts_since
  std::vector<WallTime> snapshots{};
};

struct EncryptionPlan {
  bool is_current = false;                             // API servers may start with the Secret as it is
  bool differs = false;                                // a change is under way, which no watch event may end
  std::optional<v1alpha1::EncryptionStatus> status{};  // nullopt: it stays
  std::optional<HostedProblem> problem{};
  reconcile::Plan plan{};
};
EncryptionPlan plan_encryption_steps(const HostedInput& input, const EncryptingServers& servers);

std::vector<reconcile::Text> resources_to_encrypt(const HostedInput& input);
// Returns the condition Encrypted, or nullopt if nothing is or will be.
std::optional<HostedLine> encryption_line(const HostedInput& input);
// Returns since when etcd must drop its plain text, or WallTime{}.
WallTime compacts_since(const std::optional<EncryptionState>& state);

}  // namespace endstate::cluster
