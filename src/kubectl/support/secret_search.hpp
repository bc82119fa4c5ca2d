// Finds the secrets in a Secret. A log or a message would show only a part of a file, so files are taken apart: YAML and JSON with the
// Secrets of add-ons in them, lines like KEY=VALUE, URLs, and Base64 of any of these. Pure.
#pragma once
#include <set>
#include <string>
#include <string_view>

#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

inline constexpr std::size_t shortest_secret = 6;
inline constexpr std::string_view base64_signs = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";

// Returns each in the forms in which a text may have it: as it is, in JSON, in a URL, and in Base64.
std::set<std::string> secrets_in(const Json& secret);

// Returns whether a key says that its value is a secret, as DB_PASSWORD and apiKey do, and secretName doesn't.
bool names_secret(std::string_view key);

}  // namespace endstate::kubectl
