#include "reconcile/parse/decode.hpp"

#include <simdjson.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>
#include <optional>
#include <utility>
#include <vector>

#include "reconcile/base/strings.hpp"

namespace reconcile {
namespace {

using simdjson::ondemand::json_type;
using TypeKind = Type::Kind;
using JsonValue = simdjson::ondemand::value;

constexpr std::size_t kept_buffer = 1 << 20;  // a larger buffer is freed after use
// Limit for the items of all lists in one object. The largest lists of the API have 3,000 items. An empty item has three bytes as text, but
// may need a hundred times as much as a record.
constexpr std::size_t most_items = 100'000;

// One per thread: a simdjson parser can't be shared, and creating one for each of 50,000 objects would cost more than parsing them.
struct Scratch {
  simdjson::ondemand::parser parser;
  std::string padded;
};
Scratch& scratch() {
  thread_local Scratch s;
  return s;
}

// Equal texts of one pool have the same address, so their characters needn't be read again.
std::size_t hash_of(const Text& pooled) { return std::hash<const void*>{}(pooled.view().data()); }
std::size_t mixed(std::size_t hash, std::size_t more) { return (std::rotl(hash, 23) ^ more) * 0x9e3779b97f4a7c15; }

// Of a value whose texts are pooled.
std::size_t hash_of(const Type& type, const void* at) {
  std::size_t hash = 1;
  switch (type.kind) {
    case TypeKind::boolean:
    case TypeKind::names: return *static_cast<const std::uint8_t*>(at);
    case TypeKind::integer: return static_cast<std::size_t>(*static_cast<const std::int64_t*>(at));
    case TypeKind::time: return static_cast<std::size_t>(static_cast<const WallTime*>(at)->time_since_epoch().count());
    case TypeKind::text: return hash_of(*static_cast<const Text*>(at));
    case TypeKind::json: return hash_of(static_cast<const Json*>(at)->raw);
    case TypeKind::labels:
      for (const auto& [key, value] : *static_cast<const Labels*>(at)) hash = mixed(mixed(hash, hash_of(key)), hash_of(value));
      return hash;
    case TypeKind::list:
    case TypeKind::optional:
      for (auto items = type.items(at); !items.empty(); items = items.subspan(type.stride))
        hash = mixed(hash, hash_of(*type.item, items.data()));
      return hash;
    case TypeKind::object:
      for (const Field& field : type.fields) hash = mixed(hash, hash_of(*field.type, field.at(const_cast<void*>(at))));
      return hash;
    default: return hash;  // no shared list has the other kinds
  }
}

class Decoder {
 public:
  Decoder(Pool& pool, UnknownWords unknown) : pool_(pool), unknown_(unknown) {}

  bool value(JsonValue v, const Type& type, void* out);
  bool object(simdjson::ondemand::object o, const Type& type, void* out);
  Error error() const { return {Code::invalid, (path_.empty() ? "" : path_ + ": ") + what_}; }
  bool wrong(std::string_view what) {
    if (what_.empty()) what_ = what;
    return false;
  }

 private:
  template <class T>
  static T& as(void* out) {
    return *static_cast<T*>(out);
  }
  // The path is built only if there is an error, while returning from the nested calls.
  bool within(std::string_view name) {
    path_ = path_.empty() ? std::string(name) : std::string(name).append(path_[0] == '[' ? "" : ".").append(path_);
    return false;
  }
  bool string(JsonValue v, std::string_view& out, std::string_view expected = "expected a string") {
    return v.get_string().get(out) == simdjson::SUCCESS || wrong(expected);
  }
  bool integer(JsonValue v, std::int64_t& out) {
    return v.get_int64().get(out) == simdjson::SUCCESS || wrong("expected an integer of 64 bits");
  }
  bool field(JsonValue v, const Field& field, void* out);
  void share(const Type& type, void* out);
  bool list(JsonValue v, const Type& type, void* out);
  bool labels(JsonValue v, Labels& out);
  bool name(JsonValue v, const Type& type, std::uint8_t& out);
  bool time(JsonValue v, WallTime& out);
  bool int_or_percent(JsonValue v, IntOrPercent& out);
  bool raw(JsonValue v, Json& out);

  Pool& pool_;
  UnknownWords unknown_;
  std::string path_, what_;
  std::size_t items_ = 0;
  std::vector<std::pair<Text, Text>> entries_;  // of the labels that are being read
};

bool Decoder::list(JsonValue v, const Type& type, void* out) {
  simdjson::ondemand::array array;
  if (v.get_array().get(array) != simdjson::SUCCESS) return wrong("expected a list");
  // A record stays for long, so it gets no spare room. What is wrong with the list is reported below.
  if (std::size_t count = 0; array.count_elements().get(count) == simdjson::SUCCESS && items_ + count <= most_items)
    type.reserve(out, count);
  std::size_t i = 0;
  for (auto item : array) {
    if (++items_ > most_items) return wrong("more than " + std::to_string(most_items) + " items in lists");
    if (item.error() != simdjson::SUCCESS || !value(item.value_unsafe(), *type.item, type.grow(out))) {
      wrong("broken JSON");
      return within("[" + std::to_string(i) + "]");
    }
    ++i;
  }
  return true;
}

bool Decoder::labels(JsonValue v, Labels& out) {
  simdjson::ondemand::object o;
  if (v.get_object().get(o) != simdjson::SUCCESS) return wrong("expected an object of strings");
  entries_.clear();
  for (auto entry : o) {
    std::string_view key, text;
    JsonValue inner;
    if (entry.unescaped_key().get(key) != simdjson::SUCCESS) return wrong("broken JSON");
    const Text kept = pool_.intern(key);
    if (entry.value().get(inner) != simdjson::SUCCESS) return wrong("broken JSON");
    json_type kind{};
    if (inner.type().get(kind) == simdjson::SUCCESS && kind == json_type::null) continue;
    if (!string(inner, text)) return within(kept);
    entries_.emplace_back(kept, pool_.intern(text));
  }
  // API servers send the keys sorted. In the opposite order, each would move all that are there already, and a million take many minutes.
  const auto by_key = [](const auto& a, const auto& b) { return a.first < b.first; };
  if (!std::is_sorted(entries_.begin(), entries_.end(), by_key)) std::stable_sort(entries_.begin(), entries_.end(), by_key);
  out.reserve(entries_.size());
  for (auto& entry : entries_) out.set(std::move(entry.first), std::move(entry.second));
  return true;
}

bool Decoder::name(JsonValue v, const Type& type, std::uint8_t& out) {
  std::string_view text;
  if (!string(v, text)) return false;
  for (std::size_t i = 0; i < type.names.size(); ++i) {
    if (type.names[i] != text) continue;
    out = static_cast<std::uint8_t>(i);
    return true;
  }
  if (unknown_ == UnknownWords::kept) {
    out = unknown_word_value(text);
    return true;
  }
  std::string known;
  for (const auto n : type.names) known.append(known.empty() ? "" : ", ").append(n);
  return wrong(std::string("unknown value '").append(cut(text, 64)).append("', expected one of ").append(known));
}

bool Decoder::time(JsonValue v, WallTime& out) {
  std::string_view text;
  if (!string(v, text, "expected a time like 2026-11-23T03:34:15Z")) return false;
  const auto parsed = parse_rfc3339(text);
  if (!parsed) return wrong("expected a time like 2026-11-23T03:34:15Z");
  out = *parsed;
  return true;
}

bool Decoder::int_or_percent(JsonValue v, IntOrPercent& out) {
  constexpr std::string_view expected = "expected an integer or a percentage like 10%";
  json_type kind{};
  if (v.type().get(kind) == simdjson::SUCCESS && kind == json_type::number)
    return v.get_int64().get(out.value) == simdjson::SUCCESS || wrong(expected);
  std::string_view text;
  if (!string(v, text, expected)) return false;
  if (text.empty() || text.back() != '%') return wrong(expected);
  const char* end = text.data() + text.size() - 1;
  const auto [stop, failed] = std::from_chars(text.data(), end, out.value);
  if (failed != std::errc() || stop != end) return wrong(expected);
  out.percent = true;
  return true;
}

bool Decoder::raw(JsonValue v, Json& out) {
  std::string_view text;
  if (simdjson::to_json_string(v).get(text) != simdjson::SUCCESS) return wrong("broken JSON");
  while (!text.empty() && std::strchr(" \t\r\n", text.back())) text.remove_suffix(1);
  out.raw = pool_.intern(text);
  return true;
}

bool Decoder::value(JsonValue v, const Type& type, void* out) {
  json_type kind{};
  if (v.type().get(kind) != simdjson::SUCCESS) return wrong("broken JSON");
  if (kind == json_type::null) {
    bool null = false;
    return (v.is_null().get(null) == simdjson::SUCCESS && null) || wrong("broken JSON");
  }
  std::string_view text;
  std::int64_t number = 0;
  switch (type.kind) {
    case TypeKind::boolean: return v.get_bool().get(as<bool>(out)) == simdjson::SUCCESS || wrong("expected true or false");
    case TypeKind::integer: return integer(v, as<std::int64_t>(out));
    case TypeKind::seconds:
      if (!integer(v, number)) return false;
      as<std::chrono::seconds>(out) = std::chrono::seconds(number);
      return true;
    case TypeKind::string:
      if (!string(v, text)) return false;
      as<std::string>(out) = text;
      return true;
    case TypeKind::text:
      if (!string(v, text)) return false;
      as<Text>(out) = pool_.intern(text);
      return true;
    case TypeKind::names: return name(v, type, as<std::uint8_t>(out));
    case TypeKind::time: return time(v, as<WallTime>(out));
    case TypeKind::micro_time: return time(v, as<MicroTime>(out).time);
    case TypeKind::int_or_percent: return int_or_percent(v, as<IntOrPercent>(out));
    case TypeKind::labels: return labels(v, as<Labels>(out));
    case TypeKind::json: return raw(v, as<Json>(out));
    case TypeKind::list: return list(v, type, out);
    case TypeKind::optional: return value(v, *type.item, type.grow(out));
    case TypeKind::object: {
      simdjson::ondemand::object o;
      if (v.get_object().get(o) != simdjson::SUCCESS) return wrong("expected an object");
      return object(o, type, out);
    }
  }
  return wrong("broken JSON");
}

void Decoder::share(const Type& type, void* out) {
  if (type.kind == TypeKind::labels) as<Labels>(out).share(pool_, hash_of(type, out));
  if (type.share != nullptr) type.share(out, pool_, hash_of(type, out));
}

// Values that are rarely repeated are not interned: they would fill the pool without being shared.
bool Decoder::field(JsonValue v, const Field& field, void* out) {
  if (!field.rules.unique || field.type->kind != TypeKind::text) {
    if (!value(v, *field.type, out)) return false;
    if (!field.rules.unique) share(*field.type, out);
    return true;
  }
  json_type kind{};
  if (v.type().get(kind) == simdjson::SUCCESS && kind == json_type::null) return value(v, *field.type, out);
  std::string_view text;
  if (!string(v, text)) return false;
  as<Text>(out) = Text(text);
  return true;
}

bool Decoder::object(simdjson::ondemand::object o, const Type& type, void* out) {
  for (auto entry : o) {
    std::string_view key;
    if (entry.unescaped_key().get(key) != simdjson::SUCCESS) return wrong("broken JSON");
    for (const Field& field : type.fields) {
      if (field.name != key) continue;
      JsonValue inner;
      if (entry.value().get(inner) == simdjson::SUCCESS && this->field(inner, field, field.at(out))) break;
      wrong("broken JSON");
      return within(field.name);
    }
  }
  return true;
}

bool at_end(simdjson::ondemand::document& document) {
  const char* next = nullptr;
  return document.current_location().get(next) == simdjson::OUT_OF_BOUNDS;
}

}  // namespace

Result<void> decode(std::string_view json, const Type& type, void* out, Pool& pool, UnknownWords unknown) {
  if (type.kind != TypeKind::object) return fail(Code::invalid, "only objects can be decoded on their own");
  auto& [parser, padded] = scratch();
  padded.reserve(json.size() + simdjson::SIMDJSON_PADDING);
  padded.assign(json);
  Decoder decoder(pool, unknown);
  simdjson::ondemand::document document;
  simdjson::ondemand::object root;
  bool good =
      parser.iterate(simdjson::padded_string_view(padded.data(), padded.size(), padded.capacity())).get(document) == simdjson::SUCCESS &&
      document.get_object().get(root) == simdjson::SUCCESS;
  if (!good)
    decoder.wrong("expected a JSON object");
  else
    good = decoder.object(root, type, out) && (at_end(document) || decoder.wrong("there is text after the object"));
  if (padded.capacity() > kept_buffer) {
    std::string().swap(padded);
    parser = simdjson::ondemand::parser();
  }
  if (!good) return fail(decoder.error());
  return {};
}

}  // namespace reconcile
