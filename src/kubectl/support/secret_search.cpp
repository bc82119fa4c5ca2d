#include "src/kubectl/support/secret_search.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <vector>

#include "reconcile/base/strings.hpp"
#include "reconcile/base/url_secrets.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/archive/bucket.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t shortest_random_word = 20;
constexpr int deepest_secret_file = 100, most_secret_wrappers = 8;  // a file in Base64 in a Secret in a file...

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) { return std::ranges::count(words, word) > 0; }
bool consists_of(std::string_view text, std::string_view signs) { return text.find_first_not_of(signs) == std::string_view::npos; }

// Their values are words like "default", which the rest of the archive needs.
bool is_open_key(std::string_view key) {
  return is_any_of(key, {"namespace", "username", "description", "expiration", "auth-extra-groups"});
}
bool is_open_key_in_file(std::string_view key) {
  return is_open_key(key) || is_any_of(key, {"apiVersion", "kind", "name", "user", "cluster", "context", "current-context"});
}
// In a Secret, a key needs to say less than in a log.
bool may_name_secret(std::string_view key) {
  const auto word = reconcile::lower(key);
  return names_secret(key) ||
         std::ranges::any_of(std::initializer_list<std::string_view>{"pass", "pw", "key", "auth", "salt", "psk", "pin"},
                             [&](auto ending) { return word.ends_with(ending); });
}

// A word of a language, a number, a time, a UID, an address or a path. Files have many, and so has the rest of the archive.
bool is_ordinary_word(std::string_view word) {
  constexpr std::size_t uid_size = 36;
  return consists_of(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_./") || consists_of(word, "0123456789-+.:/TZ") ||
         (word.size() == uid_size && consists_of(word, "0123456789abcdef-")) || word.find("://") != std::string_view::npos ||
         (word.find_first_of("./:") != std::string_view::npos && consists_of(word, "abcdefghijklmnopqrstuvwxyz0123456789-_./:"));
}

bool is_readable_text(std::string_view bytes) {
  return std::ranges::none_of(bytes, [](unsigned char c) { return c < ' ' && c != '\n' && c != '\r' && c != '\t'; });
}

std::string_view stripped_of(std::string_view text, std::string_view signs) {
  text = text.substr(0, text.find_last_not_of(signs) + 1);
  return text.substr(std::min(text.find_first_not_of(signs), text.size()));
}

std::vector<std::string_view> pieces_between(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> out;
  for (std::size_t at = 0, end = 0; (at = text.find_first_not_of(separators, end)) != std::string_view::npos;) {
    end = text.find_first_of(separators, at);
    out.push_back(text.substr(at, end - at));
  }
  return out;
}

std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto digits = text.substr(at + 1, 2);
    unsigned char byte = 0;
    const bool is_encoded = text[at] == '%' && std::from_chars(digits.begin(), digits.end(), byte, 16).ptr == digits.begin() + 2;
    out += is_encoded ? static_cast<char>(byte) : text[at];
    at += is_encoded ? 2 : 0;
  }
  return out;
}

class SecretSearch {
 public:
  void in_secret(const Json& secret, int depth) {
    for (const bool is_encoded : {true, false})
      for (const auto& [key, value] : dig(secret, is_encoded ? "data" : "stringData").items()) {
        if (is_open_key(key)) continue;
        const auto given = value.is_string() ? value.get<std::string>() : value.dump(-1, ' ', false, Json::error_handler_t::replace);
        const auto text = is_encoded ? reconcile::from_base64_lines(given).value_or(given) : given;
        // A short ID is a user's name, such as "endstate".
        if (key != access_key_name || text.size() >= shortest_random_word) take(text, depth);
      }
  }
  std::set<std::string> found() && { return std::move(found_); }

 private:
  // The whole value is a secret, and may have others in it.
  void take(std::string_view value, int depth) {
    const auto text = stripped_of(value, " \t\r\n");
    if (text.size() < shortest_secret || depth > most_secret_wrappers || !searched_.emplace(value, depth).second) return;
    found_.insert(reconcile::to_base64(value));
    if (text.find('\n') == std::string_view::npos) {
      const auto quoted = reconcile::quote(text);
      found_.insert({std::string(text), quoted.substr(1, quoted.size() - 2), reconcile::percent_encode(text)});
    }
    if (is_readable_text(text)) in_file(text, depth + 1);
  }

  void in_file(std::string_view text, int depth) {
    for (const auto word : pieces_between(text, " \t\r\n\"',")) in_base64(word, depth);
    for (std::size_t at = 0, end = 0; (at = text.find_first_of(base64_signs, end)) != std::string_view::npos;) {
      end = text.find_first_not_of(base64_signs, at);
      const auto word = text.substr(at, end - at);
      if (word.size() >= shortest_random_word && word.find_first_of("0123456789+=") != std::string_view::npos) found_.emplace(word);
    }
    for (const auto part : reconcile::url_secrets_in(text)) in_url(part, depth);
    for (const auto line : pieces_between(text, "\r\n")) in_line(stripped_of(line, " \t"), depth);
    if (text.find(':') == std::string_view::npos) return;
    auto documents = reconcile::yaml_documents_to_json(text);
    if (!documents) documents = std::vector{reconcile::yaml_config_to_json(text).value_or("null")};
    for (const auto& document : *documents)
      if (const auto tree = reconcile::parse_untrusted(document, deepest_secret_file); tree.is_structured()) in_tree(tree, "", depth);
  }

  // It may be a file, or NAME:PASSWORD as Docker and HTTP have it.
  void in_base64(std::string_view word, int depth) {
    const auto bytes = consists_of(word, base64_signs) ? reconcile::from_base64(word).value_or("") : "";
    const bool is_ascii = std::ranges::all_of(bytes, [](unsigned char c) { return c < 0x7F; });
    if (!is_readable_text(bytes) || !is_ascii) return;
    take(bytes, depth);
    if (const auto colon = bytes.find(':'); colon != std::string::npos && bytes.find_first_of(" \n") == std::string::npos)
      take(bytes.substr(colon + 1), depth);
  }

  // `part` is a login or a query.
  void in_url(std::string_view part, int depth) {
    for (const auto pair : pieces_between(part, "&")) {
      const auto sign = pair.find_first_of(":=");
      const auto value = pair.substr(sign + 1);  // npos + 1 is 0
      if ((sign == std::string_view::npos || pair[sign] != ':') && !may_name_secret(pair.substr(0, sign)) && is_ordinary_word(value))
        continue;
      take(value, depth);
      take(percent_decoded(value), depth);
    }
  }

  // It knows no format, so it takes the words after a key like "password", and those that aren't ordinary.
  void in_line(std::string_view line, int depth) {
    constexpr std::string_view separators = " \t=:,;\"'<>(){}[]";
    constexpr std::ptrdiff_t colons_of_pgpass = 4;
    const auto words = pieces_between(line, separators);
    if (words.size() == 1 && words[0] == line) return take(line, depth);
    if (line.find_first_of(" \t\"") == std::string_view::npos && std::ranges::count(line, ':') == colons_of_pgpass)
      take(line.substr(line.rfind(':') + 1), depth);
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string_view rest(words[i].begin(), line.end()), gap(i > 0 ? words[i - 1].end() : line.begin(), words[i].begin());
      const bool is_prose = line.starts_with('#') && gap == " ";
      const auto key = i == 0 || is_prose || gap.find(", ") != std::string_view::npos ? "" : words[i - 1];
      const bool is_key = rest.substr(words[i].size()).starts_with("\":");  // of JSON
      if (is_key || is_open_key_in_file(key) || (!may_name_secret(key) && is_ordinary_word(words[i]))) continue;
      take(words[i], depth);
      // The value may have separators in it, up to its quote, to a blank, or to the end of the line.
      constexpr std::size_t longest_password = 256;
      const auto value = rest.substr(0, longest_password);
      if (!may_name_secret(key)) continue;
      for (const char* ends : {"\"'<", " \t", "\n"})
        take(stripped_of(value.substr(0, value.find_first_of(ends)), "\"',;"), most_secret_wrappers);
    }
  }

  void in_tree(const Json& tree, std::string_view key, int depth) {
    if (tree.is_string() || tree.is_number()) {
      const auto text = tree.is_string() ? tree.get<std::string>() : tree.dump();
      const bool is_word = text.find_first_of(" \n") == std::string::npos;
      if (may_name_secret(key) || (is_word && !is_open_key_in_file(key) && !is_ordinary_word(text)))
        take(text, depth);
      else if (!is_word && depth <= most_secret_wrappers)
        in_file(text, depth + 1);
    } else if (dig_text(tree, "kind") == "Secret") {
      in_secret(tree, depth);
    } else if (tree.is_structured()) {
      const auto name = dig_text(tree, "name");  // of {name: PASSWORD, value: ...}
      for (const auto& [inner, value] : tree.items()) in_tree(value, tree.is_array() ? key : inner == "value" ? name : inner, depth);
    }
  }

  std::set<std::string> found_;
  std::set<std::pair<std::string, int>> searched_;  // with the depth, which limits what is found in it
};

}  // namespace

bool names_secret(std::string_view key) {
  auto word = reconcile::lower(key);
  std::erase_if(word, [](unsigned char c) { return std::isalpha(c) == 0; });
  if (word.ends_with("base")) word.resize(word.size() - std::string_view("base").size());  // key_base64
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{"password", "passwd", "passphrase", "pwd", "secret", "token", "credential", "credentials",
                                              "authorization", "apikey", "accesskey", "secretkey", "privatekey", "customerkey", "sharedkey",
                                              "encryptionkey", "licensekey", "authkey"},
      [&](auto ending) { return word.ends_with(ending); });
}

std::set<std::string> secrets_in(const Json& secret) {
  SecretSearch search;
  search.in_secret(secret, 0);
  return std::move(search).found();
}

}  // namespace endstate::kubectl
