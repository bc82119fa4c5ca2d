// Which requests are let in, before anybody is asked who they are. No page of another origin may read or act in a viewer's name. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace endstate::console {

struct RequestOrigin {
  std::string host{}, origin{}, fetch_site{}, content_type{};  // the headers Host, Origin, Sec-Fetch-Site and Content-Type
  bool writes = false;
};

// Returns why a request of the API is refused, or "".
std::string_view why_foreign(const RequestOrigin& request);
// A name that an attacker's DNS resolves to 127.0.0.1 would make their page one of the same origin.
bool is_loopback_host(std::string_view host);
// Returns the value of a cookie in the header Cookie. All values are returned, because another port of this host may have set one, too.
std::vector<std::string> cookies_named(std::string_view header, std::string_view name);

}  // namespace endstate::console
