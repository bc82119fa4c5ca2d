// Makes the Secrets with an API server's files (controllers/pki/file_requests.hpp). Errors never contain a key or a token.
#pragma once
#include <string>
#include <vector>

#include "controllers/pki/file_requests.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::cluster {

// Both return the body of the write, as generate() does.
reconcile::Result<std::string> encryption_secret(const EncryptionRequest& request, const std::vector<std::string>& secrets);
reconcile::Result<std::string> settings_secret(const ServerSettingsRequest& request, const std::vector<std::string>& secrets);

struct WebhookKubeconfig {
  std::string json;
  std::vector<std::string> servers;
};
// Reads the kubeconfig from a user's Secret. The API server's pod holds the cluster's keys, so a kubeconfig that names a file or a program
// is Code::invalid.
reconcile::Result<WebhookKubeconfig> read_webhook(std::string_view secret);

}  // namespace endstate::cluster
