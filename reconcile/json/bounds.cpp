#include "reconcile/json/bounds.hpp"

#include <regex.h>

#include <algorithm>
#include <map>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/short_hash.hpp"

namespace reconcile {
namespace {

constexpr std::string_view replacement_character = "\xEF\xBF\xBD";

// The patterns of names mean the same to POSIX as to RE2. One that POSIX can't compile is left to the API server.
class NamePattern {
 public:
  explicit NamePattern(std::string_view text) : valid_(regcomp(&compiled_, std::string(text).c_str(), REG_EXTENDED | REG_NOSUB) == 0) {}
  ~NamePattern() {
    if (valid_) regfree(&compiled_);
  }
  NamePattern(const NamePattern&) = delete;
  NamePattern& operator=(const NamePattern&) = delete;

  bool matches(std::string_view text) const {
    return !valid_ || (text.find('\0') == std::string_view::npos && regexec(&compiled_, std::string(text).c_str(), 0, nullptr, 0) == 0);
  }

 private:
  regex_t compiled_{};
  bool valid_;
};

bool is_ascii_text(std::string_view text) {
  unsigned char all = 0;
  for (const char c : text) all |= static_cast<unsigned char>(c);
  return all < 0x80;
}

std::string with_valid_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const auto length = utf8_length(text);
    out.append(length == 0 ? replacement_character : text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return out;
}

// `text` must be valid UTF-8.
std::string_view first_characters(std::string_view text, std::size_t count) {
  if (text.size() <= count) return text;
  std::size_t end = 0;
  for (; end < text.size() && count > 0; --count) end += utf8_length(text.substr(end));
  return text.substr(0, end);
}

// Returns as much of `stem` as leaves room for `joint` and `hash`. A field that is too short for all three gets what it can hold of the
// hash.
std::string stem_and_hash(std::string_view stem, std::string_view joint, std::string_view hash, std::size_t most) {
  if (stem.empty() || most <= joint.size() + hash.size()) return std::string(hash.substr(0, most));
  return std::string(first_characters(stem, most - joint.size() - hash.size())).append(joint).append(hash);
}

// "Disk is FULL!" becomes "disk-is-full".
std::string name_like(std::string_view text) {
  std::string out;
  for (const char c : lower(text)) {
    if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'))
      out += c;
    else if (!out.empty() && out.back() != '-')
      out += '-';
  }
  if (out.ends_with('-')) out.pop_back();
  return out;
}

}  // namespace

bool matches_pattern(std::string_view pattern, std::string_view text) {
  if (pattern.empty()) return true;
  thread_local std::map<std::string, NamePattern, std::less<>> compiled;
  auto found = compiled.find(pattern);
  if (found == compiled.end()) found = compiled.try_emplace(std::string(pattern), pattern).first;
  return found->second.matches(text);
}

std::size_t utf8_length(std::string_view text) {
  const auto byte = [&](std::size_t i) { return i < text.size() ? static_cast<unsigned char>(text[i]) : 0U; };
  const auto tail = [&](std::size_t i, unsigned low = 0x80, unsigned high = 0xBF) { return byte(i) >= low && byte(i) <= high; };
  const unsigned first = byte(0);
  if (first < 0x80) return 1;
  if (first >= 0xC2 && first <= 0xDF) return tail(1) ? 2 : 0;
  if (first >= 0xE0 && first <= 0xEF) return tail(1, first == 0xE0 ? 0xA0 : 0x80, first == 0xED ? 0x9F : 0xBF) && tail(2) ? 3 : 0;
  if (first >= 0xF0 && first <= 0xF4)
    return tail(1, first == 0xF0 ? 0x90 : 0x80, first == 0xF4 ? 0x8F : 0xBF) && tail(2) && tail(3) ? 4 : 0;
  return 0;
}

std::optional<std::string> bound_text(std::string_view text, const Rules& rules) {
  if (text.empty()) {
    if (rules.min_length.value_or(0) == 0) return std::nullopt;
    return bound_text("Unknown", rules).value_or("Unknown");
  }
  const auto most = rules.max_length ? static_cast<std::size_t>(*rules.max_length) : std::string_view::npos;
  if (text.size() <= most && is_ascii_text(text) && matches_pattern(rules.pattern, text)) return std::nullopt;
  auto out = with_valid_utf8(text);
  if (first_characters(out, most).size() == out.size() && matches_pattern(rules.pattern, out)) {
    if (out == text) return std::nullopt;
    return out;
  }
  const auto hash = short_hash(text);
  if (rules.pattern.empty()) return stem_and_hash(out, "...", hash, most);
  out = stem_and_hash(name_like(out), "-", hash, most);
  return matches_pattern(rules.pattern, out) ? out : std::string();
}

std::string bounded_text(std::string_view text, std::size_t max_length) {
  auto other = bound_text(text, {.max_length = static_cast<std::int64_t>(max_length)});
  return other ? std::move(*other) : std::string(text);
}

std::string bounded_bytes(std::string_view text, std::size_t bytes) {
  constexpr std::size_t longest_sequence = 4;
  return std::string(cut(with_valid_utf8(text.substr(0, bytes + longest_sequence)), bytes));
}

const Field* find_field(const Type& type, std::string_view name) {
  if (type.kind == Type::Kind::optional) return find_field(*type.item, name);
  const auto found = std::find_if(type.fields.begin(), type.fields.end(), [&](const Field& field) { return field.name == name; });
  return found == type.fields.end() ? nullptr : &*found;
}

}  // namespace reconcile
