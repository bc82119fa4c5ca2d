#include "reconcile/json/value.hpp"

namespace reconcile {

std::string Value::json() const {
  if (!data_) return "null";
  if (!type_) return *static_cast<const std::string*>(data_.get());
  std::string out;
  encode_to(out, *type_, data_.get());
  return out;
}

std::string Value::bounded_json(const Rules& rules) const {
  if (!data_ || !type_) return json();
  std::string out;
  encode_bounded_to(out, *type_, data_.get(), rules);
  return out;
}

std::string Value::object(std::string_view api_version, std::string_view kind) const {
  return type_ ? encode_object(api_version, kind, *type_, data_.get(), "status") : data_ ? json() : std::string();
}

}  // namespace reconcile
