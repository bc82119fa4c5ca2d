#include "src/kubectl/restore/values.hpp"

#include "src/kubectl/helm/release.hpp"
#include "src/kubectl/helm/values.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {
namespace {

Result<Json> saved_values(const SavedState& state) {
  for (auto& secret : state.all("Secret"))
    if (reference_to(secret) == StateReference{"Secret", std::string(v1alpha1::system_namespace), values_secret})
      return Result<Json>(std::in_place, std::move(secret));
  return reconcile::fail(reconcile::Code::not_found, "the backup has no values");
}

Result<Json> lacking_values(Client& client, const Json& saved) {
  const auto live = get_json(client, core_resource::secret, std::string(v1alpha1::system_namespace), values_secret);
  if (!live) return reconcile::fail(live.error());
  return Result<Json>(std::in_place, values_beyond(chosen_values(saved), chosen_values(*live)));
}

}  // namespace

Result<void> restore_values(Client& client, const reconcile::Credentials& credentials, const SavedState& state) {
  const auto saved = saved_values(state);
  if (!saved || dig_text(parse_object(secret_value(*saved, "values.json")), "image.repository") != bootstrap_repository) return {};
  const auto deployment = get_operator(client);
  if (!deployment) return reconcile::fail(deployment.error());
  auto lacking = lacking_values(client, *saved);
  if (!lacking) return reconcile::fail(lacking.error());
  for (const char* needs_crds : {"serviceMonitor", "prometheusRule"}) lacking->erase(needs_crds);
  if (lacking->empty() || !is_bootstrapped(*deployment)) return {};
  const auto given = deployed_values(client, credentials);
  if (!given) return reconcile::fail(given.error());
  return upgrade_release(client, credentials,
                         {.defaults = bootstrap_values(),
                          .earlier = *lacking,
                          .files = {values_beyond(*given, bootstrap_values()).dump()},
                          .image = operator_image(*deployment)});
}

std::string values_left(Client& client, const SavedState& state) {
  const auto saved = saved_values(state);
  if (!saved) return {};
  const auto lacking = lacking_values(client, *saved);
  if (!lacking) return "the chart's values can't be compared with those of the backup: " + lacking.error().message;
  std::vector<std::string> keys;
  for (const auto& item : lacking->items()) keys.push_back(item.key());
  if (keys.empty()) return {};
  return "the chart had other values for " + join_with(keys, ", ") + ". The Secret " + std::string(v1alpha1::system_namespace) + "/" +
         restored_values_secret + " has them; set those that you need with Helm";
}

}  // namespace endstate::kubectl
