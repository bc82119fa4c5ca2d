#include "reconcile/json/patch.hpp"

#include <algorithm>
#include <array>

#include "reconcile/json/bounds.hpp"

namespace reconcile {
namespace {

bool begins_with(const Path& path, std::initializer_list<std::string_view> start) {
  return path.size() >= start.size() && std::equal(start.begin(), start.end(), path.begin());
}

using Changes = std::vector<const MergePatch::Change*>;

std::string json_of_change(const MergePatch::Change& change, const Type* object) {
  if (!begins_with(change.path, {"status"})) return change.value.json();
  const Field* field = nullptr;
  for (const auto& name : change.path) {
    field = object ? find_field(*object, name) : nullptr;
    object = field ? field->type : nullptr;
  }
  return change.value.bounded_json(field ? field->rules : Rules());
}

// Writes the object at `depth` that all of `changes` have in common, with its fields in the order in which they were set.
void put_object(std::string& out, const Changes& changes, std::size_t depth, const Type* root) {
  out += '{';
  std::vector<std::string_view> done;
  for (const auto* change : changes) {
    if (change->path.size() <= depth) continue;  // an empty object into which fields were set later
    const std::string_view name = change->path[depth];
    if (std::find(done.begin(), done.end(), name) != done.end()) continue;
    if (!done.empty()) out += ',';
    done.push_back(name);
    out.append(quote(name)).append(":");
    Changes below;
    for (const auto* other : changes)
      if (other->path.size() > depth && other->path[depth] == name) below.push_back(other);
    const bool is_value = std::all_of(below.begin(), below.end(), [&](const auto* c) { return c->path.size() == depth + 1; });
    if (is_value)
      out += json_of_change(*below.back(), root);
    else
      put_object(out, below, depth + 1, root);
  }
  out += '}';
}

}  // namespace

MergePatch& MergePatch::set(Path path, Value value) {
  changes_.push_back({std::move(path), std::move(value)});
  return *this;
}

MergePatch& MergePatch::move(const Path& map, const Labels& from, const Labels& to) {
  const auto at = [&](std::string_view key) {
    auto path = map;
    path.emplace_back(key);
    return path;
  };
  set(map, Labels());  // the result is an object even if both are empty
  for (const auto& [key, value] : to) set(at(key), value);
  for (const auto& [key, value] : from)
    if (!to.has(key)) remove(at(key));
  return *this;
}

const Value* MergePatch::find(std::initializer_list<std::string_view> path) const {
  const auto it = std::find_if(changes_.begin(), changes_.end(),
                               [&](const Change& c) { return c.path.size() == path.size() && begins_with(c.path, path); });
  return it == changes_.end() ? nullptr : &it->value;
}

bool MergePatch::is_within(std::initializer_list<std::string_view> path) const {
  return !changes_.empty() && std::all_of(changes_.begin(), changes_.end(), [&](const Change& c) { return begins_with(c.path, path); });
}

std::string MergePatch::json(const Type* object) const {
  Changes all;
  for (const auto& change : changes_) all.push_back(&change);
  std::string out;
  put_object(out, all, 0, object);
  return out;
}

JsonPatch& JsonPatch::put(Op op, std::string path, Value value) {
  steps_.push_back({op, std::move(path), std::move(value)});
  return *this;
}

std::string JsonPatch::json() const {
  constexpr std::array<std::string_view, 4> words{"test", "add", "replace", "remove"};
  std::string out = "[";
  for (const auto& step : steps_) {
    if (out.size() > 1) out += ',';
    out.append(R"({"op":")").append(words[static_cast<std::size_t>(step.op)]).append(R"(","path":)").append(quote(step.path));
    if (step.op != Op::remove) out.append(R"(,"value":)").append(step.value.json());
    out += '}';
  }
  return out + "]";
}

}  // namespace reconcile
