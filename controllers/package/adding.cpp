#include "controllers/package/adding.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/cut.hpp"

namespace endstate::package {

std::string plan_adding(std::string_view lacking, const Adding& so_far, reconcile::Plan& plan) {
  using namespace std::chrono_literals;
  plan.queries.push_back({.id = std::string(source_question),
                          .resource = &reconcile::resource_of<reconcile::ConfigMap>,
                          .name_space = std::string(v1alpha1::system_namespace),
                          .name = std::string(catalog_config_map),
                          .max_age = 5s});
  const auto answer = so_far.lacking == lacking ? so_far.answer : CatalogAnswer();
  reconcile::look_again(plan.again, answer.error.empty() ? 250ms : 5000ms);
  if (!answer.error.empty())
    return "Kubernetes " + std::string(lacking.substr(0, lacking.find(' '))) +
           " isn't stored, and can't be added: " + std::string(cut(answer.error, 600)) +
           ". If the version exists, add it from where its files can be read: kubectl endstate catalog add " + std::string(lacking) +
           " (in an air gap with --lock, from `catalog export`)";
  for (const auto& object : answer.objects)
    plan.actions.push_back({.operation = reconcile::write::Create{reconcile::Value::raw(object.json), true},
                            .kind = object.is_control_plane ? &reconcile::kind_of<v1alpha1::ClusterPackageVersion>
                                                            : &reconcile::kind_of<v1alpha1::MachinePackageVersion>,
                            .name = object.name,
                            .stage = static_cast<std::uint8_t>(object.is_control_plane),
                            .why = "kubernetesVersion names it"});
  return {};
}

}  // namespace endstate::package
