#include "reconcile/json/untrusted.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace reconcile {
namespace {

bool has_more_levels(const nlohmann::json& value, int levels) {
  const auto is_too_deep = [&](const nlohmann::json& part) { return levels == 0 || has_more_levels(part, levels - 1); };
  return value.is_structured() && std::any_of(value.begin(), value.end(), is_too_deep);
}

}  // namespace

// The library parses and destroys without recursion. Its parser with a callback takes quadratic time for a long list.
nlohmann::json parse_untrusted(std::string_view text, int max_depth) {
  using nlohmann::json;
  json parsed = json::parse(text, nullptr, false);
  if (has_more_levels(parsed, max_depth)) return json::value_t::discarded;
  return parsed;
}

std::string text_at(const nlohmann::json& object, std::string_view key) {
  const auto it = object.find(key);
  return it != object.end() && it->is_string() ? it->get<std::string>() : std::string();
}

}  // namespace reconcile
