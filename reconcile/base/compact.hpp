// A vector and an optional that take 8 bytes each, for records of which there are many.
#pragma once
#include <cstddef>
#include <initializer_list>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "reconcile/base/text.hpp"

namespace reconcile {

// SharedList is a vector whose items a Pool can share between records: all machines of a set have the
// same packages, owner and labels. It behaves as a value. Shared items are never changed: whatever could change them copies them first.
template <class T>
class SharedList {
  using Vector = std::vector<T>;

 public:
  using value_type = T;
  SharedList() = default;
  SharedList(Vector items) : rep_(items.empty() ? nullptr : new Rep(std::move(items))) {}  // NOLINT(google-explicit-constructor)
  SharedList(std::initializer_list<T> items) : SharedList(Vector(items)) {}
  SharedList(const SharedList& o) : rep_(o.is_pooled() ? o.rep_->held() : o.empty() ? nullptr : new Rep(o.items())) {}
  SharedList(SharedList&& o) noexcept : rep_(std::exchange(o.rep_, nullptr)) {}
  SharedList& operator=(SharedList o) noexcept {
    std::swap(rep_, o.rep_);
    return *this;
  }
  ~SharedList() { Pool::Shared::drop(rep_); }

  const Vector& items() const { return rep_ != nullptr ? static_cast<const Rep*>(rep_)->items : none; }
  operator const Vector&() const { return items(); }  // NOLINT(google-explicit-constructor)
  Vector& edit() {
    if (rep_ == nullptr || is_pooled()) Pool::Shared::drop(std::exchange(rep_, new Rep(items())));
    return static_cast<Rep*>(rep_)->items;
  }

  bool is_pooled() const { return rep_ != nullptr && rep_->pooled; }
  // Equal lists must have the same `hash`. The items must hold no memory except pooled texts, or the pool would count too little.
  void share(Pool& pool, std::size_t hash) {
    if (empty()) return clear();
    if (!is_pooled()) rep_ = pool.intern(rep_, hash);
  }
  // The memory that a list of so many bytes refers to.
  static constexpr std::size_t heap_of(std::size_t bytes) { return bytes == 0 ? 0 : heap_block(sizeof(Rep)) + heap_block(bytes); }

  bool empty() const { return items().empty(); }
  std::size_t size() const { return items().size(); }
  const T* data() const { return items().data(); }
  auto begin() const { return items().begin(); }
  auto end() const { return items().end(); }
  const T& operator[](std::size_t i) const { return items()[i]; }
  const T& at(std::size_t i) const { return items().at(i); }
  const T& front() const { return items().front(); }
  const T& back() const { return items().back(); }

  auto begin() { return edit().begin(); }
  auto end() { return edit().end(); }
  T& operator[](std::size_t i) { return edit()[i]; }
  T& at(std::size_t i) { return edit().at(i); }
  T& front() { return edit().front(); }
  T& back() { return edit().back(); }
  void push_back(T item) { edit().push_back(std::move(item)); }
  template <class... A>
  T& emplace_back(A&&... arguments) {
    return edit().emplace_back(std::forward<A>(arguments)...);
  }
  void pop_back() { edit().pop_back(); }
  void reserve(std::size_t count) { edit().reserve(count); }
  void clear() { *this = {}; }

  friend bool operator==(const SharedList& a, const SharedList& b) { return a.rep_ == b.rep_ || a.items() == b.items(); }

 private:
  struct Rep final : Pool::Shared {
    explicit Rep(Vector all) : items(std::move(all)) {}
    bool equals(const Shared& other) const override {
      const auto* list = dynamic_cast<const Rep*>(&other);
      return list != nullptr && list->items == items;
    }
    std::size_t bytes() const override { return heap_of(items.capacity() * sizeof(T)); }
    Vector items;
  };
  static inline const Vector none{};
  Pool::Shared* rep_ = nullptr;  // a Rep; unless it is pooled, no other list has it
};

// Boxed is an optional whose value is on the heap, so that it takes 8 bytes while it is absent. It is for the large parts that most records
// don't have, such as the operation of a Machine.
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
