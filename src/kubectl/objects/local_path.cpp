#include "src/kubectl/objects/local_path.hpp"

#include "src/catalog/sources.hpp"
#include "src/catalog/templates.hpp"

namespace endstate::kubectl {

std::vector<Json> storage_objects(const std::string& registry) {
  const auto image = [&](const char* reference) {
    const auto name = image_name(reference, registry);
    return name.repository() + ":" + name.tag;
  };
  const TemplateValues values{{"provisioner", image("docker.io/rancher/local-path-provisioner:v0.0.37")},
                              {"busybox", image("docker.io/library/busybox:1.37.0")}};
  auto out = template_documents(local_path_yaml());
  for (auto& document : out) document = filled(std::move(document), values);
  return out;
}

}  // namespace endstate::kubectl
