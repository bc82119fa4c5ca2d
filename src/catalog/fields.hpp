// Reads fields of JSON from servers and files. A path has keys that are separated by dots. A field that is missing, or that has another
// type, is read as empty. Pure.
#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace endstate {

using Json = nlohmann::json;

const Json& dig(const Json& object, std::string_view path);            // null if there is none
const Json& dig_items(const Json& object, std::string_view path);      // always an array
const Json* element_named(const Json& list, const std::string& name);  // null: there is none
std::string dig_text(const Json& object, std::string_view path);
// Returns the element of status.conditions with this type, or null.
const Json& dig_condition(const Json& object, std::string_view type);

std::string annotation_in(const Json& object, std::string_view key);
std::string identity_in(const Json& object);  // as v1alpha1::identity_of()

// Returns the objects as YAML documents, with texts of several lines as literal blocks.
std::string yaml_stream(const std::vector<Json>& objects);

std::string api_group_of(const Json& object);
std::vector<std::string> split_at(std::string_view text, char separator);  // "" has no parts
std::string join_with(const std::vector<std::string>& parts, std::string_view separator);

}  // namespace endstate
