#include "reconcile/sim/violation.hpp"

#include <map>
#include <regex>

#include "reconcile/json/encode.hpp"

namespace reconcile {
namespace {

using TypeKind = Type::Kind;

template <class T>
const T& get(const void* value) {
  return *static_cast<const T*>(value);
}

bool matches(std::string_view pattern, std::string_view text) {
  thread_local std::map<std::string, std::regex, std::less<>> compiled;
  thread_local std::map<std::pair<std::string, std::string>, bool> known;  // simulated worlds check the same texts again and again
  const auto [it, is_new] = known.try_emplace({std::string(pattern), std::string(text)}, false);
  if (!is_new) return it->second;
  auto found = compiled.find(pattern);
  if (found == compiled.end()) found = compiled.emplace(pattern, std::regex(std::string(pattern), std::regex::ECMAScript)).first;
  return it->second = std::regex_search(text.begin(), text.end(), found->second);
}

std::string outside(std::int64_t n, const std::optional<std::int64_t>& least, const std::optional<std::int64_t>& most, const char* what) {
  if (least && n < *least) return std::to_string(n) + what + " is less than " + std::to_string(*least);
  if (most && n > *most) return std::to_string(n) + what + " is more than " + std::to_string(*most);
  return {};
}

std::string check_text(std::string_view text, const Rules& rules) {
  if (auto wrong = outside(static_cast<std::int64_t>(text.size()), rules.min_length, {}, " bytes"); !wrong.empty()) return wrong;
  if (!rules.pattern.empty() && !matches(rules.pattern, text)) return quote(text) + " doesn't match " + std::string(rules.pattern);
  return {};
}

std::string check(const Type& type, const void* value, const Rules& rules);

std::string check_fields(const Type& type, const void* value) {
  for (const Field& field : type.fields) {
    const void* at = field.at(const_cast<void*>(value));  // `at` computes an address and nothing else
    if (!field.rules.required && is_absent(*field.type, at)) continue;
    if (auto wrong = check(*field.type, at, field.rules); !wrong.empty()) return std::string(field.name) + ": " + wrong;
  }
  return {};
}

std::string check_items(const Type& type, const void* value, const Rules& rules) {
  const auto bytes = type.items(value);
  const auto count = static_cast<std::int64_t>(bytes.size() / type.stride);
  if (type.kind == TypeKind::list)
    if (auto wrong = outside(count, rules.min_items, rules.max_items, " items"); !wrong.empty()) return wrong;
  for (std::size_t i = 0; i < bytes.size(); i += type.stride)
    if (auto wrong = check(*type.item, bytes.data() + i, rules); !wrong.empty())
      return type.kind == TypeKind::list ? "[" + std::to_string(i / type.stride) + "] " + wrong : wrong;
  return {};
}

std::string check(const Type& type, const void* value, const Rules& rules) {
  switch (type.kind) {
    case TypeKind::integer: return outside(get<std::int64_t>(value), rules.minimum, rules.maximum, "");
    case TypeKind::seconds: return outside(get<std::chrono::seconds>(value).count(), rules.minimum, rules.maximum, " seconds");
    case TypeKind::string: return check_text(get<std::string>(value), rules);
    case TypeKind::text: return check_text(get<Text>(value), rules);
    case TypeKind::labels: return outside(static_cast<std::int64_t>(get<Labels>(value).size()), {}, rules.max_properties, " entries");
    case TypeKind::list:
    case TypeKind::optional: return check_items(type, value, rules);
    case TypeKind::object: return check_fields(type, value);
    default: return {};
  }
}

}  // namespace

std::string find_violation(const Type& type, const void* value) { return check(type, value, {}); }

}  // namespace reconcile
