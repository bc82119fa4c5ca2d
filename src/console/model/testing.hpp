// Pictures for tests, from JSON.
#pragma once
#include "reconcile/parse/decode.hpp"
#include "src/console/model/picture.hpp"

namespace endstate::console {

// `rest` is what follows the metadata: "spec":{...},"status":{...}. Objects of a kind must be added in the order of their keys.
template <class T>
void add_object(FleetPicture& picture, const std::string& name_space, const std::string& name, const std::string& rest = R"("spec":{})") {
  reconcile::Pool pool;
  const auto text = R"({"metadata":{"namespace":")" + name_space + R"(","name":")" + name + R"(","uid":")" + name + R"("},)" + rest + "}";
  std::get<Refs<T>>(picture.objects).push_back(std::make_shared<const T>(reconcile::decode<T>(text, pool).value()));
  if (!name_space.empty()) picture.namespaces.insert(name_space);
}

inline void add_machine(FleetPicture& picture, const std::string& name, const std::string& revision) {
  add_object<api::Machine>(picture, "shop", name,
                           R"("spec":{"clusterName":"c"},"status":{"failureDomain":"z/r","revision":")" + revision + "\"}");
}

}  // namespace endstate::console
