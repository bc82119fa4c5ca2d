// Takes secrets out of what `support` collects. Pure.
#pragma once
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>

#include "src/kubectl/objects/fields.hpp"

namespace endstate::kubectl {

inline constexpr std::string_view redacted_mark = "REDACTED";

class Redaction {
 public:
  void learn(const Json& secret);
  // Replaces the values of the Secrets that it has learnt, and whatever looks like a private key, a token or a login in a URL.
  std::string cleaned(std::string_view text) const;

 private:
  void add(const std::string& value);
  std::size_t known_at(std::string_view text) const;

  std::unordered_map<std::string, std::set<std::string>> by_beginning_;
};

// Removes the fields in which users may have written a secret without a Secret: files, manifests, values, arguments and headers.
void drop_free_text(Json& object);

}  // namespace endstate::kubectl
