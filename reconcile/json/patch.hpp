// Patches as data, so that other code can read what they change before they are sent. Pure.
//
//   MergePatch().set({"metadata", "labels", "endstate.dev/revision"}, "abc").remove({"spec", "consumerRef"})
//   JsonPatch().test("/spec/taints/2/key", "a").remove("/spec/taints/2")
#pragma once
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/json/value.hpp"

namespace reconcile {

using Path = std::vector<std::string>;  // names of fields and keys of maps, from the object's root, not escaped

// A JSON merge patch (RFC 7386).
class MergePatch {
 public:
  struct Change {
    Path path;
    Value value;  // null removes the field
  };
  MergePatch& set(Path path, Value value);
  MergePatch& remove(Path path) { return set(std::move(path), {}); }
  // Changes a map of labels or annotations from `from` to `to`: sets all entries of `to`, and removes those that only `from` has.
  MergePatch& move(const Path& map, const Labels& from, const Labels& to);

  bool empty() const { return changes_.empty(); }
  const std::vector<Change>& changes() const { return changes_; }
  const Value* find(std::initializer_list<std::string_view> path) const;  // null if the patch doesn't set that path
  // Returns whether the patch changes something, and nothing outside of `path`.
  bool is_within(std::initializer_list<std::string_view> path) const;
  // Values below "status" are bounded (encode_bounded_to), also by the rules of their fields in `object`, if that is given.
  std::string json(const Type* object = nullptr) const;

 private:
  std::vector<Change> changes_;
};

// A JSON patch (RFC 6902). Paths are JSON Pointers: use pointer(key) (encode.hpp) for keys that come from outside.
class JsonPatch {
 public:
  enum class Op : std::uint8_t { test, add, replace, remove };
  struct Step {
    Op op;
    std::string path;
    Value value;
  };
  JsonPatch& test(std::string path, Value value) { return put(Op::test, std::move(path), std::move(value)); }
  JsonPatch& add(std::string path, Value value) { return put(Op::add, std::move(path), std::move(value)); }
  JsonPatch& replace(std::string path, Value value) { return put(Op::replace, std::move(path), std::move(value)); }
  JsonPatch& remove(std::string path) { return put(Op::remove, std::move(path), {}); }

  bool empty() const { return steps_.empty(); }
  const std::vector<Step>& steps() const { return steps_; }
  std::string json() const;

 private:
  JsonPatch& put(Op op, std::string path, Value value);
  std::vector<Step> steps_;
};

}  // namespace reconcile
