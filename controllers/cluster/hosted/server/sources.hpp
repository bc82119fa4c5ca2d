// Finds out which files a Cluster's authentication and audit ask for, and whether an API server could work with them. Pure.
#pragma once
#include <chrono>
#include <optional>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/pki/file_requests.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::seconds settings_poll{30};  // no cache has users' ConfigMaps and Secrets
// The ids of the queries are "<one of these><name>".
inline constexpr std::string_view authentication_source = "settings/authentication/", audit_policy_source = "settings/policy/",
                                  audit_webhook_source = "settings/webhook/";

struct WantedSettings {
  std::optional<ServerSettingsRequest> files;  // nullopt: there is a problem, or an answer is missing
  std::optional<HostedProblem> problem;
  std::vector<reconcile::Query> queries;
};
using SettingsSources = decltype(HostedFacts::settings);
// `site` is null for members, whose API servers may call any address.
WantedSettings wanted_settings(const v1alpha1::Cluster& cluster, const SettingsSources& sources, const Site* site);

}  // namespace endstate::cluster
