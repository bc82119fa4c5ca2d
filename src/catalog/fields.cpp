#include "src/catalog/fields.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate {
namespace {

// Returns whether a literal block (|) without indicators holds exactly this text.
bool fits_literal_block(const std::string& text) {
  return text.ends_with('\n') && !text.ends_with("\n\n") && text.front() > ' ' && text.find(" \n") == std::string::npos &&
         std::all_of(text.begin(), text.end(), [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); });
}

// Moves such texts to `blocks`, and leaves `mark` and their index in their places.
void take_out_blocks(Json& value, const std::string& mark, std::vector<std::string>& blocks) {
  if (value.is_structured())
    for (auto& item : value) take_out_blocks(item, mark, blocks);
  if (!value.is_string() || !fits_literal_block(value.get_ref<const std::string&>())) return;
  blocks.push_back(value.get<std::string>());
  value = mark + std::to_string(blocks.size() - 1);
}

// json_to_yaml() would write a file or a manifest as one line with escapes, whose changes nobody can review.
std::string yaml_with_blocks(Json object) {
  const auto mark = "block-" + reconcile::hash_of(object.dump()) + "-";
  std::vector<std::string> blocks;
  take_out_blocks(object, mark, blocks);
  std::string out;
  for (const auto& line : split_at(reconcile::json_to_yaml(object.dump()).value(), '\n')) {
    const auto at = line.find(mark);
    if (!line.empty()) out.append(line, 0, at).append(at == std::string::npos ? "\n" : "|\n");
    if (at == std::string::npos) continue;
    auto rows = split_at(blocks.at(std::stoul(line.substr(at + mark.size()))), '\n');
    rows.pop_back();
    for (const auto& row : rows) out.append(row.empty() ? 0 : line.find_first_not_of(" -") + 2, ' ').append(row).append("\n");
  }
  return out;
}

}  // namespace

const Json& dig(const Json& object, std::string_view path) {
  static const Json none;
  const auto* at = &object;
  for (const auto& key : split_at(path, '.')) {
    const auto found = at->find(key);
    if (found == at->end()) return none;
    at = &*found;
  }
  return *at;
}

const Json& dig_items(const Json& object, std::string_view path) {
  static const Json none = Json::array();
  const auto& found = dig(object, path);
  return found.is_array() ? found : none;
}

std::string dig_text(const Json& object, std::string_view path) {
  const auto& found = dig(object, path);
  return found.is_string() ? found.get<std::string>() : std::string();
}

std::string annotation_in(const Json& object, std::string_view key) { return reconcile::text_at(dig(object, "metadata.annotations"), key); }

std::string identity_in(const Json& object) {
  const auto former = annotation_in(object, v1alpha1::annotation::identity_uid);
  return former.empty() ? dig_text(object, "metadata.uid") : former;
}

const Json& dig_condition(const Json& object, std::string_view type) {
  static const Json none;
  for (const auto& condition : dig_items(object, "status.conditions"))
    if (dig_text(condition, "type") == type) return condition;
  return none;
}

std::string yaml_stream(const std::vector<Json>& objects) {
  std::string out;
  for (const auto& object : objects) out.append("---\n").append(yaml_with_blocks(object));
  return out;
}

std::string api_group_of(const Json& object) {
  const auto parts = split_at(dig_text(object, "apiVersion"), '/');
  return parts.size() > 1 ? parts.front() : "";
}

std::vector<std::string> split_at(std::string_view text, char separator) {
  std::vector<std::string> out;
  for (std::size_t at = 0; !text.empty() && at <= text.size();) {
    const auto end = std::min(text.find(separator, at), text.size());
    out.emplace_back(text.substr(at, end - at));
    at = end + 1;
  }
  return out;
}

std::string join_with(const std::vector<std::string>& parts, std::string_view separator) {
  std::string out;
  for (const auto& part : parts) out.append(&part == parts.data() ? "" : separator).append(part);
  return out;
}

const Json* element_named(const Json& list, const std::string& name) {
  const auto found = std::find_if(list.begin(), list.end(), [&](const Json& item) { return dig_text(item, "name") == name; });
  return found == list.end() ? nullptr : &*found;
}

}  // namespace endstate
