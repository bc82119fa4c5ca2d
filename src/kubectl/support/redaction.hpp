// Takes secrets out of what `support` collects. Pure.
#pragma once
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>

#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

inline constexpr std::string_view redacted_mark = "REDACTED";

class Redaction {
 public:
  void learn(const Json& secret);
  // The names and addresses in this object stay wherever they occur, even if a Secret has a value like "default".
  void keep_names(const Json& object);

  // Replaces the values of the Secrets that it has learnt, whatever looks like a private key or a token, the logins and queries of URLs,
  // and what follows a key like `password=`.
  std::string cleaned(std::string_view text) const;
  // Does that to each text in an object. It also removes the fields in which users may have written a secret without a Secret: files,
  // manifests, values, arguments, options, headers, and annotations with a key like "password".
  void clean(Json& object) const;

 private:
  std::size_t secret_at(std::string_view text, std::size_t at) const;
  std::size_t known_at(std::string_view text) const;
  std::size_t announced_at(std::string_view before, std::string_view text) const;
  bool is_in_name(std::string_view text, std::size_t at, std::size_t size) const;

  std::unordered_map<std::string, std::set<std::string>> by_beginning_;
  std::set<std::string, std::less<>> names_;
};

}  // namespace endstate::kubectl
