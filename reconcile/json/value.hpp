// Value holds something that will be written. It keeps its C++ type until it is encoded, so that other code can read it. Pure.
//
//   Value(std::int64_t{3})   Value("text")   Value(taints)   Value()   // the last is null: it removes a field from a merge patch
#pragma once
#include <concepts>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "reconcile/json/encode.hpp"

namespace reconcile {

class Value {
 public:
  Value() = default;
  // Every text is held as a Text, whatever type it was given as.
  Value(Text text) : type_(&type_of<Text>), data_(std::make_shared<const Text>(std::move(text))) {}
  Value(std::string_view text) : Value(Text(text)) {}
  Value(const std::string& text) : Value(Text(text)) {}
  Value(const char* text) : Value(Text(text)) {}
  // clang-format off
  template <class T>  // any described type, and the types of described fields; the value is copied
  requires(!std::same_as<T, Value> && !std::convertible_to<T, std::string_view>)
  Value(T value) : type_(&type_of<T>), data_(std::make_shared<const T>(std::move(value))) {}
  // clang-format on
  // Holds JSON that no type describes (a user's template, an add-on). as() can't read it.
  static Value raw(std::string json) {
    Value out;
    out.data_ = std::make_shared<const std::string>(std::move(json));
    return out;
  }

  bool is_null() const { return !data_; }
  // Returns null if it holds another type.
  template <class T>
  const T* as() const {
    return type_ == &type_of<T> ? static_cast<const T*>(data_.get()) : nullptr;
  }
  // The description of what it holds, for code that reads descriptions. Null if it holds nothing or raw JSON.
  const Type* type() const { return type_; }
  const void* data() const { return data_.get(); }
  std::string json() const;
  std::string bounded_json(const Rules& rules = {}) const;  // for a status (encode_bounded_to)
  // Encodes it as a whole Kubernetes object, with apiVersion and kind, but without the status, which is a subresource. Raw JSON is returned
  // unchanged.
  std::string object(std::string_view api_version, std::string_view kind) const;

 private:
  const Type* type_ = nullptr;  // null: raw, or null
  std::shared_ptr<const void> data_;
};

}  // namespace reconcile
