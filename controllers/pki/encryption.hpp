// next_encryption decides the next step of a Hosted cluster's encryption at rest. Pure; it knows keys only by their names.
//
// Turning it on, turning it off, another list of resources and a new key all take the same way. Each stage waits until all API servers
// run with the one before, so none ever reads what it can't decrypt:
//   Trust     a new key can be read with
//   Switch    it is written with
//   Rewrite   every object is written again
//   Compact   only if etcd had plain text: its history is compacted, and its files are defragmented
//   Retire    keys go that no object, snapshot or backup needs. The one before the newest always stays
// Plain text can always be read, so that a snapshot from before the encryption opens. The state is an annotation of the Secret with the
// keys, so both change in one write, and outlive a lost status.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/api_server.hpp"

namespace endstate::cluster {

inline constexpr std::string_view encryption_suffix = "encryption";  // of the Secret, and the value of endstate.dev/rotate-ca
inline constexpr std::string_view encryption_note = "endstate.dev/encryption";

struct EncryptionKey {
  reconcile::Text name;
  reconcile::WallTime made{}, replaced{};  // replaced: from then on no object had it
  friend bool operator==(const EncryptionKey&, const EncryptionKey&) = default;
};
consteval auto describe(const EncryptionKey*) {
  using reconcile::field;
  return reconcile::object("A key, without its secret.", field<&EncryptionKey::name>("name", ""), field<&EncryptionKey::made>("made", ""),
                           field<&EncryptionKey::replaced>("replaced", ""));
}

struct EncryptionState {
  std::vector<EncryptionKey> keys{};         // the newest first
  reconcile::Text writer{};                  // the key that is written with; empty: none
  std::vector<reconcile::Text> resources{};  // that are written with it; sorted
  std::vector<reconcile::Text> stale{};      // that must be written again; sorted
  bool had_plain_text = false;
  v1alpha1::EncryptionStage stage{};
  reconcile::WallTime since{};
  friend bool operator==(const EncryptionState&, const EncryptionState&) = default;
};
consteval auto describe(const EncryptionState*) {
  using reconcile::field;
  using S = EncryptionState;
  return reconcile::object("How a cluster encrypts.", field<&S::keys>("keys", ""), field<&S::writer>("writer", ""),
                           field<&S::resources>("resources", ""), field<&S::stale>("stale", ""),
                           field<&S::had_plain_text>("hadPlainText", ""), field<&S::stage>("stage", ""), field<&S::since>("since", ""));
}

// Returns the Secret's key for the EncryptionConfiguration of this state. Each content has a name of its own, so a pod can't start with an
// earlier one from its kubelet's cache, nor with a later one before the guard has permitted that.
std::string config_file(const EncryptionState& state);

struct EncryptionInput {
  std::optional<EncryptionState> state{};     // nullopt: there is no Secret
  std::vector<reconcile::Text> wanted{};      // sorted
  bool asked = false;                         // a user wants a new key
  bool has_data = false;                      // etcd may have objects
  bool settled = false;                       // all API servers run with `state`, and the status has its newest key
  bool rewritten = false, compacted = false;  // since the stage began
  std::vector<reconcile::WallTime> snapshots{};
  reconcile::WallTime now{};
  std::optional<reconcile::WallTime> oldest_backup{};
};
struct EncryptionStep {
  EncryptionState next;
  std::string why;
  bool new_key = false;  // the first one must be generated
};
std::optional<EncryptionStep> next_encryption(const EncryptionInput& input);

}  // namespace endstate::cluster
