// Requests for the Secrets with an API server's files, which no plan may see whole. keys/server_files.hpp carries them out.
#pragma once
#include <string>

#include "controllers/pki/encryption.hpp"
#include "reconcile/kube/meta.hpp"

namespace endstate::cluster {

inline constexpr std::string_view authentication_file = "authentication.json", audit_policy_file = "audit-policy.json",
                                  audit_webhook_file = "audit-webhook.json";

// With the Secret as it is, unless that is created.
struct EncryptionRequest {
  EncryptionState state{};
  bool new_key = false;
  std::string former_file{};         // has the other keys, and stays for the pods that run with it
  reconcile::ObjectMeta metadata{};  // of the new Secret; without a name, the Secret is patched
};
consteval auto describe(const EncryptionRequest*) {
  using reconcile::field;
  using R = EncryptionRequest;
  return reconcile::object("A request for a cluster's keys of encryption.", field<&R::state>("state", ""), field<&R::new_key>("newKey", ""),
                           field<&R::former_file>("formerFile", ""), field<&R::metadata>("metadata", ""));
}

// With the user's Secret of the audit webhook, if there is one. Empty texts make no file.
struct ServerSettingsRequest {
  std::string authentication{}, audit_policy{};
  std::string webhook_hash{};  // of the kubeconfig that was checked
  reconcile::ObjectMeta metadata{};
};
consteval auto describe(const ServerSettingsRequest*) {
  using reconcile::field;
  using R = ServerSettingsRequest;
  return reconcile::object("A request for an API server's settings.", field<&R::authentication>("authentication", ""),
                           field<&R::audit_policy>("auditPolicy", ""), field<&R::webhook_hash>("webhookHash", ""),
                           field<&R::metadata>("metadata", ""));
}

}  // namespace endstate::cluster
