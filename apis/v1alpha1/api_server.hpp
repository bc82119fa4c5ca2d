// What a Hosted cluster's API server gets besides its flags: single sign-on, an audit log, and encryption at rest.
#pragma once
#include <algorithm>

#include "apis/v1alpha1/common.hpp"
#include "apis/v1alpha1/component_settings.hpp"

namespace endstate::v1alpha1 {

// The keys under which the files are looked for. A ConfigMap with a single key may name it as it likes.
inline constexpr std::string_view authentication_key = "config.yaml", audit_policy_key = "policy.yaml";

struct Authentication {
  NameRef config_ref;
  friend bool operator==(const Authentication&, const Authentication&) = default;
};
consteval auto describe(const Authentication*) {
  return object("Authentication describes whose tokens the API server accepts, besides those of the cluster itself.",
                field<&Authentication::config_ref>(
                    "configRef",
                    "configRef refers to a ConfigMap in the Cluster's namespace that holds an AuthenticationConfiguration, under the key "
                    "config.yaml or as its only key.",
                    {.required = true}));
}

struct AuditLog {
  std::optional<NameRef> policy_ref, webhook_secret_ref;
  friend bool operator==(const AuditLog&, const AuditLog&) = default;
};
consteval auto describe(const AuditLog*) {
  return object(
      "AuditLog describes which requests the API server records, and where.",
      field<&AuditLog::policy_ref>(
          "policyRef",
          "policyRef refers to a ConfigMap in the Cluster's namespace that holds an audit Policy, under the key policy.yaml or as "
          "its only key. When it is left out, the metadata of all requests but health checks and renewals of Leases is recorded."),
      field<&AuditLog::webhook_secret_ref>(
          "webhookSecretRef",
          "webhookSecretRef refers to a Secret in the Cluster's namespace that holds the kubeconfig of a webhook under the key "
          "`value`. It may name no file and no program. When it is left out, the log goes to the API server's standard output."));
}

inline constexpr std::string_view encryptable_resources[] = {"configmaps", "secrets"};  // sorted
inline constexpr Rules encrypted_resources_rules{.max_length = 16, .max_items = 2, .pattern = "^(configmaps|secrets)$", .set = true};

struct Encryption {
  std::optional<bool> enabled;
  std::vector<Text> resources;
  friend bool operator==(const Encryption&, const Encryption&) = default;
};
consteval auto describe(const Encryption*) {
  return object("Encryption describes which objects the API server encrypts before it stores them in etcd.",
                field<&Encryption::enabled>(
                    "enabled", "enabled says whether objects are encrypted. When it becomes false, they are decrypted. Defaults to true."),
                field<&Encryption::resources>("resources", "resources lists what is encrypted: secrets, configmaps. Defaults to secrets.",
                                              encrypted_resources_rules));
}
// Sorted.
inline std::vector<Text> encrypted_resources(const Encryption& e) {
  if (!e.enabled.value_or(true)) return {};
  auto out = e.resources.empty() ? std::vector<Text>{Text("secrets")} : e.resources;
  std::sort(out.begin(), out.end(), [](const Text& a, const Text& b) { return a.view() < b.view(); });
  return out;
}

enum class EncryptionStage : std::uint8_t { none, trust, switch_, rewrite, compact, retire };
consteval auto describe(const EncryptionStage*) {
  return names("EncryptionStage says how far a change of the encryption is. It is empty while there is none.", "", "Trust", "Switch",
               "Rewrite", "Compact", "Retire");
}

struct EncryptionStatus {
  Text key;
  std::vector<Text> resources;
  EncryptionStage stage{};
  WallTime start_time{};
  Text rewritten{};
  friend bool operator==(const EncryptionStatus&, const EncryptionStatus&) = default;
};
consteval auto describe(const EncryptionStatus*) {
  using S = EncryptionStatus;
  return object(
      "EncryptionStatus describes the observed state of a control plane's encryption at rest.",
      field<&S::key>("key", "key is the name of the newest key. endstate refuses a Secret that doesn't hold it.", text(63)),
      field<&S::resources>("resources", "resources lists what is encrypted when it is written.", encrypted_resources_rules),
      field<&S::stage>(
          "stage",
          "stage says how far a change is. In Trust all API servers learn the new key, in Switch they write with it, in "
          "Rewrite all objects are written again, in Compact etcd drops their plain text, and in Retire old keys are removed."),
      field<&S::start_time>("startTime", "startTime is the time at which the stage began."),
      field<&S::rewritten>("rewritten", "rewritten names the last object that the stage Rewrite has written, as resource/namespace/name.",
                           text(400)));
}

struct ServerSettingsStatus {
  Text current, rejected, message;
  WallTime start_time{};
  std::vector<SettingsRevision> revisions{};
  friend bool operator==(const ServerSettingsStatus&, const ServerSettingsStatus&) = default;
};
consteval auto describe(const ServerSettingsStatus*) {
  using S = ServerSettingsStatus;
  return object(
      "ServerSettingsStatus describes the rollout of a Cluster's own settings: its components, authentication and audit.",
      field<&S::current>("current", "current identifies the settings whose rollout was completed last. Empty means none.", text(63)),
      field<&S::rejected>("rejected", "rejected identifies settings whose rollout failed. These aren't tried again until they are edited.",
                          text(63)),
      field<&S::message>("message", "message is a human-readable explanation of why they were rejected.", text(1024)),
      field<&S::start_time>("startTime", "startTime is the time at which the rollout of the settings that are being tried began."),
      field<&S::revisions>("revisions", "revisions lists the settings of components that current and the steps of upgradePlan identify.",
                           {.max_items = 8, .atomic = true}));
}

}  // namespace endstate::v1alpha1
