#include "src/console/origins.hpp"

#include <algorithm>

namespace endstate::console {

// Browsers send Sec-Fetch-Site to secure origins, whatever a proxy does to Host. Programs send neither it nor Origin.
std::string_view why_foreign(const RequestOrigin& r) {
  const bool is_own = !r.fetch_site.empty() ? r.fetch_site == "same-origin" || (r.fetch_site == "none" && !r.writes)
                                            : r.origin.empty() || r.origin == "http://" + r.host || r.origin == "https://" + r.host;
  if (!is_own) return "Pages of other origins may not use the console.";
  // A form can't have this type, and a script needs leave for it, which it never gets.
  if (r.writes && r.content_type != "application/json" && !r.content_type.starts_with("application/json;"))
    return "The body must be application/json.";
  return {};
}

bool is_loopback_host(std::string_view host) {
  const auto colon = host.rfind(':');
  if (colon != std::string_view::npos && host.find_first_not_of("0123456789", colon + 1) == std::string_view::npos)
    host = host.substr(0, colon);
  return host == "127.0.0.1" || host == "localhost" || host == "[::1]";
}

std::vector<std::string> cookies_named(std::string_view header, std::string_view name) {
  std::vector<std::string> out;
  while (!header.empty()) {
    auto pair = header.substr(0, header.find(';'));
    header.remove_prefix(std::min(pair.size() + 1, header.size()));
    pair.remove_prefix(std::min(pair.find_first_not_of(' '), pair.size()));
    if (pair.starts_with(std::string(name) + "=")) out.emplace_back(pair.substr(name.size() + 1));
  }
  return out;
}

}  // namespace endstate::console
