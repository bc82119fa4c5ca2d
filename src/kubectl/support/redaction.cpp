#include "src/kubectl/support/redaction.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/backup/bucket.hpp"
#include "src/kubectl/backup/state.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t shortest_secret = 6, shortest_random_word = 20;
constexpr std::string_view base64_signs = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
constexpr std::string_view token_signs = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=._-";
constexpr std::string_view bootstrap_signs = "abcdefghijklmnopqrstuvwxyz0123456789";
// A JWT, a key of age, a PEM file in Base64, and a token of HTTP.
constexpr std::array<std::string_view, 4> token_beginnings{"eyJ", "AGE-SECRET-KEY-", "LS0tLS1CRUdJTi", "Bearer "};
// Their values are words like "default", which the rest needs.
constexpr std::array<std::string_view, 5> open_keys{"namespace", "username", "description", "expiration", "auth-extra-groups"};

std::size_t run_of(std::string_view text, std::string_view signs, std::size_t from = 0) {
  return std::min(text.find_first_not_of(signs, from), text.size());
}

// Returns the length of the secret with which `text` begins, or 0. `before` is all that precedes it.
std::size_t pattern_at(std::string_view before, std::string_view text) {
  if (before.ends_with("PRIVATE KEY-----") &&
      before.substr(before.size() - std::min<std::size_t>(before.size(), 40)).find("BEGIN") != std::string_view::npos)
    return std::min(text.find("-----END"), text.size());
  if (before.ends_with("://")) {
    const auto at = text.substr(0, text.find_first_of("/\"' \t\n")).rfind('@');
    if (at != std::string_view::npos) return at;
  }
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

}  // namespace

void Redaction::add(const std::string& value) {
  if (value.size() >= shortest_secret) by_beginning_[value.substr(0, shortest_secret)].insert(value);
}

// Of a file, such as a kubeconfig, a log would show only a part.
void Redaction::learn(const Json& secret) {
  for (const auto& [key, encoded] : dig(secret, "data").items()) {
    if (std::ranges::count(open_keys, key) > 0) continue;
    auto value = secret_value(secret, key);
    value.erase(value.find_last_not_of("\r\n") + 1);
    // A short ID is a user's name, such as "endstate".
    if (value.size() < (key == access_key_name ? shortest_random_word : shortest_secret)) continue;
    add(dig_text(encoded, ""));
    if (value.find('\n') == std::string::npos) {
      const auto quoted = reconcile::quote(value);
      for (const auto& form : {value, quoted.substr(1, quoted.size() - 2), reconcile::percent_encode(value)}) add(form);
    }
    for (std::size_t at = 0; at < value.size(); ++at) {
      const auto end = run_of(value, base64_signs, at);
      const auto word = value.substr(at, end - at);
      if (word.size() >= shortest_random_word && word.find_first_of("0123456789+=") != std::string::npos) add(word);
      at = end;
    }
  }
}

std::size_t Redaction::known_at(std::string_view text) const {
  const auto found = by_beginning_.find(std::string(text.substr(0, shortest_secret)));
  std::size_t longest = 0;
  if (found != by_beginning_.end())
    for (const auto& value : found->second)
      if (text.starts_with(value)) longest = std::max(longest, value.size());
  return longest;
}

std::string Redaction::cleaned(std::string_view text) const {
  const auto cut_key = size_of_cut_key(text);
  std::string out(cut_key > 0 ? redacted_mark : "");
  for (std::size_t at = cut_key; at < text.size();) {
    const auto size = std::max(known_at(text.substr(at)), pattern_at(text.substr(0, at), text.substr(at)));
    out.append(size > 0 ? redacted_mark : text.substr(at, 1));
    at += std::max<std::size_t>(size, 1);
  }
  return out;
}

void drop_free_text(Json& object) {
  if (object.is_object()) {
    object.erase("managedFields");
    object.erase("kubectl.kubernetes.io/last-applied-configuration");
    for (const char* key : {"content", "manifest", "compressedManifest", "env", "values", "httpHeaders"})
      if (object.contains(key) && !(std::string_view(key) == "values" && object.contains("operator"))) object[key] = redacted_mark;
    for (const std::string key : {"command", "args"})
      if (object.contains(key)) drop_arguments(object[key], key == "command");
  }
  if (object.is_structured())
    for (auto& inner : object) drop_free_text(inner);
}

}  // namespace endstate::kubectl
