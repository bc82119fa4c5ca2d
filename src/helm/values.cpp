#include "src/helm/values.hpp"

#include "controllers/cluster/addons/helm_task.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/parse/yaml_manifests.hpp"
#include "reconcile/transport/secret_error.hpp"

namespace endstate {
namespace {

constexpr int deepest_chart_value = 100;

void collect_large_integers(const Json& value, const std::string& path, std::vector<std::pair<std::string, std::string>>& out) {
  constexpr std::int64_t large = 1'000'000;
  if (value.is_number_integer() && value.get<double>() < 9e18 && (value >= large || value <= -large)) out.emplace_back(path, value.dump());
  if (!value.is_structured()) return;
  for (const auto& [key, below] : value.items()) {
    std::string step = path.empty() ? "" : ".";
    for (const char c : key) step.append(std::string_view("\\.,=[").find(c) == std::string_view::npos ? "" : "\\").push_back(c);
    if (value.is_array()) step.assign("[").append(key).append("]");
    collect_large_integers(below, path + step, out);
  }
}

}  // namespace

reconcile::Result<Json> parse_chart_values(std::string_view yaml) {
  const auto documents = reconcile::yaml_manifests(yaml);
  if (!documents) return reconcile::fail(documents.error());
  Json out = Json::object();
  for (const auto& document : *documents) {
    const auto tree = reconcile::parse_untrusted(document.json, deepest_chart_value);
    if (!tree.is_object()) return reconcile::fail(reconcile::Code::invalid, "they must be lines like 'replicas: 2'");
    for (const auto& oddity : document.oddities)
      if (oddity.is_key) return reconcile::fail(reconcile::Code::invalid, oddity.message);
    merge_chart_values(out, tree);
  }
  return reconcile::Result<Json>(std::in_place, std::move(out));
}

void merge_chart_values(Json& into, const Json& from) {
  for (const auto& [key, value] : from.items())
    if (auto& present = into[key]; present.is_object() && value.is_object())
      merge_chart_values(present, value);
    else
      present = value;
}

void collect_texts(const Json& values, std::vector<std::string>& out) {
  if (values.is_string()) out.push_back(values);
  if (values.is_number()) out.push_back(values.dump());
  if (values.is_structured())
    for (const auto& value : values) collect_texts(value, out);
}

std::vector<std::string> keys_lacking(const Json& values, const Json& in) {
  std::vector<std::string> out;
  for (const auto& [key, value] : values.items()) {
    const auto other = in.is_object() ? in.value(key, Json::object()) : Json::object();
    if (!value.is_object() && !in.contains(key)) out.push_back(key);
    if (value.is_object() && other.is_object())
      for (const auto& below : keys_lacking(value, other)) out.push_back(std::string(key).append(".").append(below));
  }
  return out;
}

std::vector<std::pair<std::string, std::string>> large_integers_in(const Json& values) {
  std::vector<std::pair<std::string, std::string>> out;
  collect_large_integers(values, "", out);
  return out;
}

std::string helm_error_in(std::string said, const std::vector<std::string>& secrets) {
  if (said.find("out of memory") != std::string::npos || said.find("cannot allocate memory") != std::string::npos)
    return std::string(helm_lacks_memory);
  if (const auto start = ("\n" + said).find("\nError: "); start != std::string::npos)
    said.erase(0, start + std::string_view("Error: ").size());
  said.erase(std::min(said.find("\n\nUse --debug"), said.size()));
  // The API server quotes the whole object when it can't decode a patch.
  constexpr std::string_view patch = "patch: Invalid value: ";
  if (const auto start = said.find(patch);
      start != std::string::npos && said.rfind("\": ") != std::string::npos && said.rfind("\": ") > start)
    said.replace(start + patch.size(), said.rfind("\": ") + 1 - start - patch.size(), "...");
  if (secrets.empty()) return said;
  // So does the parser of YAML with a value that begins with '*' or '{'.
  if (const auto start = said.find("yaml: "); start != std::string::npos && said.find("yaml: line ") == std::string::npos)
    said.replace(start, said.size(), "a secret value may need quotes");
  Json secret;
  for (const auto& text : secrets) secret["stringData"][std::to_string(dig(secret, "stringData").size())] = text;
  std::string out;
  for (const auto one : addons::helm_errors_in(said))
    out += reconcile::without_secret_values({reconcile::Code::invalid, std::string(one)}, secret.dump()).message;
  return out;
}

}  // namespace endstate
