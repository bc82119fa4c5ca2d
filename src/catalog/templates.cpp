#include "src/catalog/templates.hpp"

#include <stdexcept>

#include "reconcile/parse/yaml.hpp"

namespace endstate {

std::vector<Json> template_documents(std::string_view yaml) {
  const auto documents = reconcile::yaml_documents_to_json(yaml);
  if (!documents) throw std::logic_error("a file of manifests/catalog: " + documents.error().message);
  std::vector<Json> out;
  for (const auto& text : *documents) out.push_back(Json::parse(text));
  return out;
}

Json filled(Json document, const TemplateValues& values) {
  if (document.is_structured())
    for (auto& item : document) item = filled(std::move(item), values);
  if (!document.is_string()) return document;
  constexpr std::string_view opening = "${catalog.";
  auto& text = document.get_ref<std::string&>();
  for (auto at = text.find(opening); at != std::string::npos; at = text.find(opening, at)) {
    const auto end = text.find('}', at);
    const auto name = text.substr(at + opening.size(), end - at - opening.size());
    const auto value = values.find(name);
    if (value == values.end()) throw std::logic_error("a file of manifests/catalog has the unknown variable " + name);
    text.replace(at, end + 1 - at, value->second);
    at += value->second.size();
  }
  return document;
}

}  // namespace endstate
