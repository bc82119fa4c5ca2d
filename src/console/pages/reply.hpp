// What the console's API is asked, and what it answers. Pure.
#pragma once
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "reconcile/json/encode.hpp"
#include "src/console/model/picture.hpp"

namespace endstate::console {

using nlohmann::json;

struct PageAddress {
  std::vector<std::string> parts;  // of the path below /api/v1/
  std::map<std::string, std::string> query{};

  // Says whether the path has this form, in which "*" is any one part.
  bool is(std::initializer_list<std::string_view> form) const {
    return std::ranges::equal(parts, form,
                              [](const std::string& part, std::string_view wanted) { return wanted == "*" || part == wanted; });
  }
  std::string get(const std::string& name) const {
    const auto at = query.find(name);
    return at == query.end() ? std::string() : at->second;
  }
};

struct ApiReply {
  int status = 200;
  std::string body{};
  std::string_view type = "application/json";
};
inline ApiReply reply_with(const json& body, int status = 200) {
  return {status, body.dump(-1, ' ', false, json::error_handler_t::replace)};
}
inline ApiReply refusal(int status, const std::string& why) { return reply_with({{"error", why}}, status); }

inline ApiReply rights_unknown() { return refusal(503, "The API server doesn't answer, so your rights aren't known."); }

template <class T>
json described_json(const T& value) {
  return json::parse(reconcile::encode(value));
}
// kubectl apply keeps a copy of the whole object in an annotation, so only endstate's own ones are sent.
template <class T>
json object_json(T object) {
  reconcile::Labels own;
  for (const auto& [key, value] : object.metadata.annotations)
    if (key.view().starts_with("endstate.dev/")) own.set(key, value);
  object.metadata.annotations = std::move(own);
  object.metadata.resource_version = {};
  return described_json(object);
}
inline json time_json(WallTime time) { return time == WallTime{} ? json() : json(reconcile::format_rfc3339(time)); }

}  // namespace endstate::console
