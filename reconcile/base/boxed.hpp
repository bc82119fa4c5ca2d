// Boxed is an optional whose value is on the heap, so that it takes 8 bytes while it is absent. It is for the large parts that most records
// don't have, such as the operation of a Machine.
#pragma once
#include <memory>
#include <optional>
#include <utility>

namespace reconcile {

template <class T>
class Boxed {
 public:
  using value_type = T;
  Boxed() = default;
  // NOLINTBEGIN(google-explicit-constructor): it converts as std::optional does
  Boxed(std::nullopt_t) {}
  Boxed(T value) : value_(std::make_unique<T>(std::move(value))) {}
  Boxed(std::optional<T> value) : value_(value ? std::make_unique<T>(std::move(*value)) : nullptr) {}
  operator std::optional<T>() const { return value_ ? std::optional<T>(*value_) : std::nullopt; }
  // NOLINTEND(google-explicit-constructor)
  Boxed(const Boxed& o) : value_(o ? std::make_unique<T>(*o) : nullptr) {}
  Boxed(Boxed&&) noexcept = default;
  // As with std::optional, a reference to the value stays valid when another one is assigned.
  Boxed& operator=(Boxed o) noexcept {
    if (value_ && o)
      *value_ = std::move(*o);
    else
      value_ = std::move(o.value_);
    return *this;
  }
  ~Boxed() = default;

  bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }
  T& operator*() { return *value_; }
  T* operator->() { return value_.get(); }
  T value_or(T other) const { return value_ ? *value_ : std::move(other); }
  T& emplace() { return *(*this = T{}); }
  void reset() { value_.reset(); }

  friend bool operator==(const Boxed& a, const Boxed& b) { return a && b ? *a == *b : !a && !b; }
  friend bool operator==(const Boxed& a, const std::optional<T>& b) { return a && b ? *a == *b : !a && !b; }

 private:
  std::unique_ptr<T> value_;
};

}  // namespace reconcile
