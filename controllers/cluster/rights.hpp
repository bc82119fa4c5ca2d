// Maintains the condition RightsComplete of an External Cluster with its own connection: whether the user of its kubeconfig has all the
// rights that endstate needs. The API server is asked when the connection is made, then every hour, and every minute while a right is
// missing, since a user may be about to grant it. A missing right affects only the features that need it; no Cluster waits for it. Pure.
#pragma once
#include <optional>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

inline constexpr std::string_view rights_question = "rights";

struct RightsPlan {
  std::optional<reconcile::Query> query;
  std::optional<HostedLine> line;                    // the new condition; nullopt: it doesn't change
  std::optional<std::chrono::milliseconds> again{};  // the time until the next query
};
// `answer` is the last answer to rights_question, or null if there is none yet.
RightsPlan plan_rights(const v1alpha1::Cluster& cluster, bool connected, const reconcile::Fact* answer, reconcile::WallTime now);

}  // namespace endstate::cluster
