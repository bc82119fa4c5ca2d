#include "reconcile/json/fill_in.hpp"

#include <algorithm>

namespace reconcile {
namespace {

void* as_mutable(const void* value) { return const_cast<void*>(value); }  // NOLINT(cppcoreguidelines-pro-type-const-cast): Field::at

template <class T>
void take_if(bool is_wanted, void* target, const void* defaults) {
  if (is_wanted) *static_cast<T*>(target) = *static_cast<const T*>(defaults);
}

const Text& key_of_item(const Type& item, std::string_view key, const void* value) {
  return *static_cast<const Text*>(std::ranges::find(item.fields, key, &Field::name)->at(as_mutable(value)));
}

// `is_new`: the target was only just made, so its scalars say nothing yet.
void fill_value(const Type& type, std::string_view list_key, void* target, const void* defaults, bool is_new);

void fill_items(const Type& type, std::string_view list_key, void* target, const void* defaults) {
  const bool was_empty = type.items(target).empty();
  if (!was_empty && type.kind == Type::Kind::list && list_key.empty()) return;
  const auto given = type.items(defaults);
  for (std::size_t from = 0; from < given.size(); from += type.stride) {
    const auto own = type.items(target);
    const void* same = nullptr;
    for (std::size_t at = 0; !was_empty && at < own.size(); at += type.stride)
      if (list_key.empty() || key_of_item(*type.item, list_key, &own[at]) == key_of_item(*type.item, list_key, &given[from]))
        same = &own[at];
    fill_value(*type.item, {}, same != nullptr ? as_mutable(same) : type.grow(target), &given[from], same == nullptr);
  }
}

void fill_value(const Type& type, std::string_view list_key, void* target, const void* defaults, bool is_new) {
  using K = Type::Kind;
  switch (type.kind) {
    case K::boolean: return take_if<bool>(is_new, target, defaults);
    case K::integer: return take_if<std::int64_t>(is_new, target, defaults);
    case K::seconds: return take_if<std::chrono::seconds>(is_new, target, defaults);
    case K::names: return take_if<std::byte>(is_new, target, defaults);
    case K::time: return take_if<WallTime>(is_new, target, defaults);
    case K::micro_time: return take_if<MicroTime>(is_new, target, defaults);
    case K::int_or_percent: return take_if<IntOrPercent>(is_new, target, defaults);
    case K::string: return take_if<std::string>(static_cast<std::string*>(target)->empty(), target, defaults);
    case K::text: return take_if<Text>(static_cast<Text*>(target)->empty(), target, defaults);
    case K::json: return take_if<Json>(static_cast<Json*>(target)->raw.empty(), target, defaults);
    case K::labels:
      for (auto* own = static_cast<Labels*>(target); const auto& [key, value] : *static_cast<const Labels*>(defaults))
        if (!own->has(key)) own->set(key, value);
      return;
    case K::list:
    case K::optional: return fill_items(type, list_key, target, defaults);
    case K::object:
      for (const Field& field : type.fields)
        fill_value(*field.type, field.rules.list_key, field.at(target), field.at(as_mutable(defaults)), is_new);
  }
}

}  // namespace

void fill_in(const Type& type, void* target, const void* defaults) { fill_value(type, {}, target, defaults, false); }

}  // namespace reconcile
