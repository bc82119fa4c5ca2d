#include "reconcile/cache/equal.hpp"

namespace reconcile {
namespace {

template <class T>
bool same(const void* a, const void* b) {
  return *static_cast<const T*>(a) == *static_cast<const T*>(b);
}

}  // namespace

bool equal(const Type& type, const void* a, const void* b, const void* skip) {
  using Shape = Type::Kind;
  if (a == skip) return true;
  switch (type.kind) {
    case Shape::boolean: return same<bool>(a, b);
    case Shape::integer: return same<std::int64_t>(a, b);
    case Shape::seconds: return same<std::chrono::seconds>(a, b);
    case Shape::string: return same<std::string>(a, b);
    case Shape::text: return same<Text>(a, b);
    case Shape::names: return same<std::uint8_t>(a, b);
    case Shape::time: return same<WallTime>(a, b);
    case Shape::micro_time: return same<MicroTime>(a, b);
    case Shape::int_or_percent: return same<IntOrPercent>(a, b);
    case Shape::labels: return same<Labels>(a, b);
    case Shape::json: return same<Json>(a, b);
    case Shape::list:
    case Shape::optional: {
      const auto x = type.items(a), y = type.items(b);
      if (x.size() != y.size()) return false;
      if (x.data() == y.data()) return true;
      for (std::size_t i = 0; i < x.size(); i += type.stride)
        if (!equal(*type.item, x.data() + i, y.data() + i, skip)) return false;
      return true;
    }
    case Shape::object:
      for (const Field& field : type.fields) {
        // The accessor takes a mutable object because the decoder writes through it. Here it is only read.
        if (!equal(*field.type, field.at(const_cast<void*>(a)), field.at(const_cast<void*>(b)), skip)) return false;
      }
      return true;
  }
  return false;
}

}  // namespace reconcile
