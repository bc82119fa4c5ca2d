#include "src/kubectl/objects/cluster_templates.hpp"

#include "controllers/guard/default_budget.hpp"
#include "controllers/model/default_policy.hpp"
#include "reconcile/json/encode.hpp"
#include "src/catalog/embedded.hpp"
#include "src/catalog/templates.hpp"

namespace endstate::kubectl {

ClusterTemplates cluster_templates(const std::string& name, const std::string& name_space) {
  const TemplateValues values{{"name", name}, {"namespace", name_space}, {"budget", guard::own_budget_name({name_space, name})}};
  auto documents = template_documents(catalog_cluster_yaml());
  for (auto& document : documents) document = filled(document, values);
  auto spec = Json::parse(reconcile::encode(repair::default_policy()->spec));
  spec.update(documents.at(3)["spec"]);
  documents.at(3)["spec"] = std::move(spec);
  return {documents.at(0), documents.at(1), documents.at(2), documents.at(3)};
}

}  // namespace endstate::kubectl
