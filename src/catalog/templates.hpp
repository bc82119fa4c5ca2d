// Reads the templates of manifests/catalog/ (embedded.hpp), and replaces their variables ${catalog.NAME}. Pure.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "src/catalog/fields.hpp"

namespace endstate {

using TemplateValues = std::map<std::string, std::string, std::less<>>;

// Returns the documents of an embedded text. Throws if it is no YAML, which is a bug.
std::vector<Json> template_documents(std::string_view yaml);
// Replaces the variables within the texts of a document, so a value can't change its structure. Throws if a variable has no value.
Json filled(Json document, const TemplateValues& values);

}  // namespace endstate
