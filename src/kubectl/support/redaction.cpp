#include "src/kubectl/support/redaction.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "reconcile/base/url_secrets.hpp"
#include "src/kubectl/support/secret_search.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::string_view signs_of_names = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.";
constexpr std::size_t longest_kept_name = 253;
constexpr std::string_view token_signs = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=._-";
constexpr std::string_view bootstrap_signs = "abcdefghijklmnopqrstuvwxyz0123456789";
// A JWT, a key of age, a PEM file in Base64, and a token of HTTP.
constexpr std::array<std::string_view, 4> token_beginnings{"eyJ", "AGE-SECRET-KEY-", "LS0tLS1CRUdJTi", "Bearer "};

std::size_t run_of(std::string_view text, std::string_view signs, std::size_t from = 0) {
  return std::min(text.find_first_not_of(signs, from), text.size());
}

// Returns the length of the secret with which `text` begins, or 0. `before` is all that precedes it.
std::size_t pattern_at(std::string_view before, std::string_view text) {
  if (before.ends_with("PRIVATE KEY-----") &&
      before.substr(before.size() - std::min<std::size_t>(before.size(), 40)).find("BEGIN") != std::string_view::npos)
    return std::min(text.find("-----END"), text.size());
  if (!before.empty() && bootstrap_signs.find(before.back()) != std::string_view::npos) return 0;
  for (const auto beginning : token_beginnings)
    if (text.starts_with(beginning)) return run_of(text, token_signs, beginning.size());
  constexpr std::size_t id_size = 6, token_size = 23;  // of a bootstrap token
  const auto word = text.substr(0, token_size + 1);
  return word.size() >= token_size && word[id_size] == '.' && run_of(word, bootstrap_signs) == id_size &&
                 run_of(word, bootstrap_signs, id_size + 1) == token_size
             ? token_size
             : 0;
}

// A log may begin in the middle of a private key.
std::size_t size_of_cut_key(std::string_view text) {
  const auto first = text.find("PRIVATE KEY-----");
  const auto mark = first == std::string_view::npos ? first : text.rfind("-----", first);
  return mark != std::string_view::npos && text.substr(mark).starts_with("-----END") ? mark : 0;
}

// The names of a program and of its flags stay. A word after a flag may be its value, however it begins.
void drop_arguments(Json& words, bool begins_with_program) {
  constexpr std::string_view flag_signs = "abcdefghijklmnopqrstuvwxyz0123456789-", path_signs = "abcdefghijklmnopqrstuvwxyz0123456789-_./";
  bool may_be_value = false;
  for (auto& word : words) {
    const auto text = dig_text(word, "");
    if (std::exchange(begins_with_program, false) && run_of(text, path_signs) == text.size()) continue;
    const auto name = text.substr(0, text.find('='));
    const bool is_flag = text.starts_with("--") && run_of(name, flag_signs) == name.size(), is_bare = name == text;
    if (std::exchange(may_be_value, is_bare && text.starts_with('-')) || !is_flag)
      word = redacted_mark;
    else if (!is_bare)
      word = (name + "=").append(redacted_mark);
  }
}

// Of a header, and of an option like NAME=VALUE, the name stays.
void drop_free_text(Json& object) {
  object.erase("managedFields");
  object.erase("kubectl.kubernetes.io/last-applied-configuration");
  for (auto& [key, value] : object.get_ref<Json::object_t&>()) {
    constexpr std::array<std::string_view, 8> free_fields{"content", "manifest", "compressedManifest", "archive", "chartValues",
                                                          "env",     "values",   "httpHeaders"};
    if (std::ranges::count(free_fields, key) > 0 && !(key == "values" && object.contains("operator"))) value = redacted_mark;
    if (key == "command" || key == "args") drop_arguments(value, key == "command");
    if (!value.is_array()) continue;
    for (auto& item : value) {
      if (key == "headers" && item.contains("value")) item["value"] = redacted_mark;
      if (const auto text = dig_text(item, ""); key == "options" && text.find('=') != std::string::npos)
        item = text.substr(0, text.find('=') + 1).append(redacted_mark);
    }
  }
}

}  // namespace

void Redaction::learn(const Json& secret) {
  keep_names(dig(secret, "metadata"));
  for (const auto& value : secrets_in(secret)) by_beginning_[value.substr(0, shortest_secret)].insert(value);
}

void Redaction::keep_names(const Json& object) {
  constexpr std::array<std::string_view, 7> fields{"name", "namespace", "kind", "clusterName", "nodeName", "generateName", "address"};
  constexpr std::array<std::string_view, 5> of_users{"annotations", "labels", "matchLabels", "values", "managedFields"};
  if (!object.is_structured()) return;
  for (const auto& [key, value] : object.items()) {
    if (value.is_string() && std::ranges::count(fields, key) > 0) names_.insert(value.get<std::string>());
    if (key == "apiVersion") names_.insert(dig_text(value, "").substr(0, dig_text(value, "").find('/')));
    if (std::ranges::count(of_users, key) == 0) keep_names(value);
  }
}

// The name may be one part of a DNS name, or end a sentence.
bool Redaction::is_in_name(std::string_view text, std::size_t at, std::size_t size) const {
  const auto from = at - std::min(at, longest_kept_name);
  const auto near = text.substr(from, at - from + size + longest_kept_name);
  at -= from;
  if (run_of(near, signs_of_names, at) < at + size) return false;
  for (const auto signs : {signs_of_names, signs_of_names.substr(0, signs_of_names.size() - 1)}) {
    const auto begin = near.substr(0, at).find_last_not_of(signs) + 1;  // npos + 1 is 0
    auto word = near.substr(begin, run_of(near, signs, at + size) - begin);
    if (word.ends_with('.')) word.remove_suffix(1);
    if (names_.contains(word)) return true;
  }
  return false;
}

std::size_t Redaction::known_at(std::string_view text) const {
  const auto found = by_beginning_.find(std::string(text.substr(0, shortest_secret)));
  std::size_t longest = 0;
  if (found != by_beginning_.end())
    for (const auto& value : found->second)
      if (text.starts_with(value)) longest = std::max(longest, value.size());
  return longest;
}

// Returns the length of the value with which `text` begins, if `before` ends like `password=`, `"token": "` or `Authorization: `.
std::size_t Redaction::announced_at(std::string_view before, std::string_view text) const {
  constexpr std::string_view quotes = "\"'\\", between = " \"'\\";
  if (before.empty() || std::string_view("=: \"'").find(before.back()) == std::string_view::npos) return 0;
  if (between.find(text.front()) != std::string_view::npos) return 0;
  before = before.substr(before.size() - std::min(before.size(), longest_kept_name));
  const auto sign = before.find_last_not_of(between);
  if (sign == std::string_view::npos || (before[sign] != '=' && before[sign] != ':')) return 0;
  auto key = before.substr(0, sign);
  key = key.substr(0, key.find_last_not_of(between) + 1);
  key = key.substr(key.find_last_not_of(std::string(signs_of_names) + "_") + 1);
  if (!names_secret(key)) return 0;
  const bool is_quoted = quotes.find(before.back()) != std::string_view::npos;
  const bool has_scheme = text.starts_with("Basic ") || text.starts_with("Bearer ");
  const auto value = text.substr(0, text.find_first_of(is_quoted ? "\"'\\\n" : " \t\n\"'\\,;&", has_scheme ? text.find(' ') + 1 : 0));
  // "token: no such file" has no secret, and neither has secret="default/prod-ca".
  const bool is_sentence = before[sign] == ':' && !is_quoted && text.substr(value.size()).starts_with(' ') &&
                           run_of(value, "abcdefghijklmnopqrstuvwxyz:") == value.size();
  return is_sentence || names_.contains(value.substr(0, value.find('/'))) ? 0 : value.size();
}

std::size_t Redaction::secret_at(std::string_view text, std::size_t at) const {
  const auto before = text.substr(0, at), rest = text.substr(at);
  const auto known = known_at(rest);
  return std::max({known > 0 && is_in_name(text, at, known) ? 0 : known, pattern_at(before, rest), announced_at(before, rest)});
}

std::string Redaction::cleaned(std::string_view text) const {
  const auto cut_key = size_of_cut_key(text);
  std::string out(cut_key > 0 ? redacted_mark : "");
  for (std::size_t at = cut_key; at < text.size();) {
    const auto size = secret_at(text, at);
    out.append(size > 0 ? redacted_mark : text.substr(at, 1));
    at += std::max<std::size_t>(size, 1);
  }
  return reconcile::without_url_secrets(out, redacted_mark);
}

void Redaction::clean(Json& object) const {
  if (object.is_string()) object = cleaned(object.get_ref<const std::string&>());
  if (object.is_object()) drop_free_text(object);
  if (!object.is_structured()) return;
  for (const auto& [key, value] : object.items())
    if (value.is_string() && names_secret(key) && !names_.contains(value.get_ref<const std::string&>()))
      value = redacted_mark;
    else
      clean(value);
}

}  // namespace endstate::kubectl
