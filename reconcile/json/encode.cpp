#include "reconcile/json/encode.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <limits>

#include "reconcile/base/url_secrets.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/short_hash.hpp"

namespace reconcile {
namespace {

using TypeKind = Type::Kind;

void put_escaped(std::string& out, unsigned char c) {
  switch (c) {
    case '"': out += "\\\""; return;
    case '\\': out += "\\\\"; return;
    case '\n': out += "\\n"; return;
    case '\r': out += "\\r"; return;
    case '\t': out += "\\t"; return;
    default: break;
  }
  std::array<char, 8> hex{};
  std::snprintf(hex.data(), hex.size(), "\\u%04x", c);
  out += hex.data();
}

bool is_plain(unsigned char c) { return c >= 0x20 && c < 0x80 && c != '"' && c != '\\'; }

void put_string(std::string& out, std::string_view s) {
  out += '"';
  for (;;) {
    const auto plain = static_cast<std::size_t>(std::ranges::find_if_not(s, is_plain) - s.begin());
    out.append(s.substr(0, plain));
    s.remove_prefix(plain);
    if (s.empty()) break;
    const auto c = static_cast<unsigned char>(s[0]);
    const std::size_t length = utf8_length(s);
    if (length == 0)
      out += "\\ufffd";
    else if (c < 0x80)
      put_escaped(out, c);
    else
      out.append(s.substr(0, length));
    s.remove_prefix(length == 0 ? 1 : length);
  }
  out += '"';
}

template <class T>
const T& as(const void* value) {
  return *static_cast<const T*>(value);
}

std::string_view word(const Type& type, const void* value) {
  const auto i = as<std::uint8_t>(value);
  return i < type.names.size() ? type.names[i] : unknown_word(i);
}

// Returns the address of a field of a const object: `at` computes an address and nothing else.
const void* field_at(const Field& field, const void* object) { return field.at(const_cast<void*>(object)); }

bool all_fields_absent(const Type& type, const void* value) {
  for (const Field& field : type.fields)
    if (field.rules.required || !is_absent(*field.type, field_at(field, value))) return false;
  return true;
}

// An object that isn't a std::optional is empty if it was left out. Its empty form isn't valid if it needs a name or an item.
bool was_left_out(const Type& type, const void* value) {
  const auto needs_content = [](const Field& f) { return f.rules.required && (f.rules.min_length > 0 || f.rules.min_items > 0); };
  return std::ranges::any_of(type.fields, needs_content) &&
         std::ranges::all_of(type.fields, [&](const Field& f) { return is_absent(*f.type, field_at(f, value)); });
}

// In the functions below, `bounds` are the rules of the field that is written, or null if nothing is bounded.
void put_value(std::string& out, const Type& type, const void* value, const Rules* bounds);

std::size_t most_of(const std::optional<std::int64_t>& limit) {
  return limit ? static_cast<std::size_t>(*limit) : std::numeric_limits<std::size_t>::max();
}

void put_text(std::string& out, std::string_view text, const Rules* bounds) {
  const auto other = bounds ? bound_text(text, *bounds) : std::nullopt;
  put_string(out, other ? std::string_view(*other) : text);
}

// Returns whether what was written from `start` on is a text that couldn't be made to match its pattern.
bool is_text_lost(const std::string& out, std::size_t start, const Rules* bounds) {
  return bounds && !bounds->pattern.empty() && std::string_view(out).substr(start) == "\"\"";
}

void put_field(std::string& out, const Field& field, const void* object, bool bounded) {
  const void* at = field_at(field, object);
  if (!field.rules.required && (is_absent(*field.type, at) || was_left_out(*field.type, at))) return;
  const Rules* bounds = bounded ? &field.rules : nullptr;
  const auto before = out.size();
  if (out.back() != '{') out += ',';
  out.append("\"").append(field.name).append("\":");  // names of fields need no escaping
  const auto start = out.size();
  // Other fields of a status may hold a URL that must go on working.
  if (bounded && field.type->kind == TypeKind::text && (field.name == "message" || field.name == "problem"))
    put_text(out, without_url_secrets(as<Text>(at)), bounds);
  else
    put_value(out, *field.type, at, bounds);
  if (is_text_lost(out, start, bounds)) out.resize(before);
}

// Returns what must be unique in a set or in a list with keys.
std::string key_of_item(const Type& item, const void* value, const Rules& rules) {
  std::string key;
  if (const Field* field = find_field(item, rules.list_key))
    put_value(key, *field->type, field_at(*field, value), &field->rules);
  else
    put_value(key, item, value, &rules);
  return key;
}

void put_list(std::string& out, const Type& type, const void* value, const Rules* bounds) {
  out += '[';
  const auto bytes = type.items(value);
  const bool has_keys = bounds && (bounds->set || !bounds->list_key.empty()) && bytes.size() > type.stride;
  std::vector<std::string> keys;
  auto room = most_of(bounds ? bounds->max_items : std::nullopt);
  for (std::size_t i = 0; i < bytes.size() && room > 0; i += type.stride) {
    if (has_keys) {
      auto key = key_of_item(*type.item, bytes.data() + i, *bounds);
      if (std::find(keys.begin(), keys.end(), key) != keys.end()) continue;
      keys.push_back(std::move(key));
    }
    const auto before = out.size();
    if (out.back() != '[') out += ',';
    const auto start = out.size();
    put_value(out, *type.item, bytes.data() + i, bounds);
    if (is_text_lost(out, start, bounds))
      out.resize(before);
    else
      --room;
  }
  out += ']';
}

// The rules of a map's field limit its values; a schema can't limit keys.
void put_labels(std::string& out, const Labels& labels, const Rules* bounds) {
  out += '{';
  auto room = most_of(bounds ? bounds->max_properties : std::nullopt);
  for (const auto& [key, value] : labels) {
    if (room-- == 0) break;
    if (out.back() != '{') out += ',';
    put_string(out, key);
    out += ':';
    put_text(out, value, bounds);
  }
  out += '}';
}

void put_int_or_percent(std::string& out, const IntOrPercent& value) {
  if (value.percent)
    out.append("\"").append(std::to_string(value.value)).append("%\"");
  else
    out += std::to_string(value.value);
}

void put_value(std::string& out, const Type& type, const void* value, const Rules* bounds) {
  switch (type.kind) {
    case TypeKind::boolean: out += as<bool>(value) ? "true" : "false"; break;
    case TypeKind::integer: out += std::to_string(as<std::int64_t>(value)); break;
    case TypeKind::seconds: out += std::to_string(as<std::chrono::seconds>(value).count()); break;
    case TypeKind::string: put_text(out, as<std::string>(value), bounds); break;
    case TypeKind::text: put_text(out, as<Text>(value), bounds); break;
    case TypeKind::names: put_string(out, word(type, value)); break;
    case TypeKind::time: put_string(out, format_rfc3339(as<WallTime>(value))); break;
    case TypeKind::micro_time: put_string(out, format_rfc3339_micro(as<MicroTime>(value).time)); break;
    case TypeKind::int_or_percent: put_int_or_percent(out, as<IntOrPercent>(value)); break;
    case TypeKind::labels: put_labels(out, as<Labels>(value), bounds); break;
    case TypeKind::json: out += as<Json>(value).raw.empty() ? std::string_view("null") : as<Json>(value).raw.view(); break;
    case TypeKind::list: put_list(out, type, value, bounds); break;
    case TypeKind::optional:
      if (const auto item = type.items(value); item.empty())
        out += "null";
      else
        put_value(out, *type.item, item.data(), bounds);
      break;
    case TypeKind::object:
      out += '{';
      for (const Field& field : type.fields) put_field(out, field, value, bounds != nullptr);
      out += '}';
      break;
  }
}

}  // namespace

bool is_absent(const Type& type, const void* value) {
  switch (type.kind) {
    case TypeKind::boolean:
    case TypeKind::integer:
    case TypeKind::seconds:
    case TypeKind::int_or_percent: return false;
    case TypeKind::string: return as<std::string>(value).empty();
    case TypeKind::text: return as<Text>(value).empty();
    case TypeKind::names: return word(type, value).empty();
    case TypeKind::time: return as<WallTime>(value) == WallTime{};
    case TypeKind::micro_time: return as<MicroTime>(value).time == WallTime{};
    case TypeKind::labels: return as<Labels>(value).empty();
    case TypeKind::json: return as<Json>(value).raw.empty();
    case TypeKind::list:
    case TypeKind::optional: return type.items(value).empty();
    case TypeKind::object: return all_fields_absent(type, value);
  }
  return false;
}

void encode_to(std::string& out, const Type& type, const void* value) { put_value(out, type, value, nullptr); }

void encode_bounded_to(std::string& out, const Type& type, const void* value, const Rules& rules) { put_value(out, type, value, &rules); }

std::string encode_object(std::string_view api_version, std::string_view kind, const Type& type, const void* value,
                          std::string_view leave_out) {
  std::string out = "{\"apiVersion\":" + quote(api_version) + ",\"kind\":" + quote(kind);
  for (const Field& field : type.fields)
    if (field.name != leave_out) put_field(out, field, value, field.name == "status");
  return out + "}";
}

std::string quote(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 2);
  put_string(out, text);
  return out;
}

std::string pointer(std::string_view key) {
  std::string out;
  for (const char c : key) {
    if (c == '~')
      out += "~0";
    else if (c == '/')
      out += "~1";
    else
      out += c;
  }
  return out;
}

std::string hash_of(std::string_view canonical) { return short_hash(canonical); }

}  // namespace reconcile
