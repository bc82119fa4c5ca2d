#include "reconcile/cache/record_size.hpp"

#include <algorithm>

namespace reconcile {
namespace {

constexpr std::size_t text_header = 12;  // reference count, hash, length

// Returns the size of the memory that the object refers to.
std::size_t heap(const Type& type, const void* at, PooledTexts pooled) {
  const auto size_of = [pooled](const Text& text) {
    return text.empty() || (text.is_pooled() && pooled == PooledTexts::left_out) ? 0 : heap_block(text_header + text.view().size());
  };
  using Kind = Type::Kind;
  switch (type.kind) {
    case Kind::string: return static_cast<const std::string*>(at)->size();
    case Kind::text: return size_of(*static_cast<const Text*>(at));
    case Kind::json: return size_of(static_cast<const Json*>(at)->raw);
    case Kind::labels: {
      const auto& labels = *static_cast<const Labels*>(at);
      if (labels.is_pooled() && pooled == PooledTexts::left_out) return 0;
      std::size_t out = SharedList<Text>::heap_of(labels.size() * sizeof(Labels::Entry));
      for (const auto& [key, value] : labels) out += size_of(key) + size_of(value);
      return out;
    }
    case Kind::list:
    case Kind::optional: {
      if (type.is_pooled != nullptr && type.is_pooled(at) && pooled == PooledTexts::left_out) return 0;
      const auto items = type.items(at);
      const bool is_inside = type.kind == Kind::optional && type.size > type.stride;
      std::size_t out = is_inside ? 0 : type.share != nullptr ? SharedList<Text>::heap_of(items.size()) : heap_block(items.size());
      for (std::size_t i = 0; i < items.size(); i += type.stride) out += heap(*type.item, items.data() + i, pooled);
      return out;
    }
    case Kind::object: {
      std::size_t out = 0;
      // The accessor takes a mutable pointer, but is only used to read.
      for (const Field& field : type.fields) out += heap(*field.type, field.at(const_cast<void*>(at)), pooled);
      return out;
    }
    default: return 0;
  }
}

// Returns the size of the object itself. A Type doesn't contain its sizeof, so the sizes of the fields are added up.
std::size_t inside(const Type& type) {
  using Kind = Type::Kind;
  switch (type.kind) {
    case Kind::string: return sizeof(std::string);
    case Kind::list:
    case Kind::optional: return std::max(type.size, sizeof(void*));
    case Kind::object: {
      std::size_t out = 0;
      for (const Field& field : type.fields) out += inside(*field.type);
      return out;
    }
    default: return sizeof(std::int64_t);
  }
}

}  // namespace

std::size_t record_size(const Type& type, const void* record, PooledTexts pooled) { return inside(type) + heap(type, record, pooled); }

}  // namespace reconcile
