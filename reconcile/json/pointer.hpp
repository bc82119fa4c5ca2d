// Looks into JSON whose shape isn't known, by a JSON Pointer such as "/spec/ports/0".
#pragma once
#include <nlohmann/json.hpp>
#include <string>

namespace reconcile {

// Returns null if there is nothing.
template <class Value>
const Value& value_at(const Value& object, const std::string& pointer) {
  static const Value nothing;
  const typename Value::json_pointer where(pointer);
  return object.is_object() && object.contains(where) ? object[where] : nothing;
}

// Returns an empty list if there is none.
template <class Value>
const Value& list_at(const Value& object, const std::string& pointer) {
  static const auto none = Value::array();
  const auto& found = value_at(object, pointer);
  return found.is_array() ? found : none;
}

}  // namespace reconcile
