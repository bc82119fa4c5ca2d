#include "controllers/cluster/credentials.hpp"

#include "controllers/common/indexes.hpp"
#include "controllers/pki/operator_token.hpp"

namespace endstate::cluster {

// It goes on in a pause, which may last longer than a token.
void plan_credentials(const ClusterSnapshot& s, reconcile::Plan& plan) {
  constexpr std::chrono::minutes period{1};
  const auto& meta = s.cluster->metadata;
  const auto& ref = s.cluster->spec.control_plane.kubeconfig_secret;
  if (!ref || !meta.annotations.has(adopted_cluster) || s.connection.reachable != api::ConditionStatus::true_) return;
  const auto& kind = reconcile::kind_of<reconcile::Secret>;
  plan.queries.push_back({.id = std::string(credentials_question),
                          .resource = kind.resource,
                          .name_space = meta.name_space.str(),
                          .name = ref->name.str(),
                          .max_age = period});
  reconcile::look_again(plan.again, period);
  const auto due = s.credentials ? reconcile::parse_rfc3339(s.credentials->annotations.get(token_renew_time)) : std::nullopt;
  if (!due || *due > s.now) return;
  auto action = reconcile::write::patch(kind, *s.credentials, {}, "its token is due for renewal");
  action.mark = credentials_question;
  action.secret_request = {.what = TokenRenewal{ref->name.str()},
                           .secrets = {s.credentials->key()},
                           .token = {{connection_of(*s.cluster), {api::system_namespace, operator_account}, operator_token_life}}};
  plan.actions.push_back(std::move(action));
}

}  // namespace endstate::cluster
