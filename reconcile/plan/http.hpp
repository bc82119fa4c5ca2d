// HTTP requests as data, to servers that aren't Kubernetes APIs: Prometheus, artifact stores, baseboard management controllers. Plans make
// them, and the runtime sends them. Credentials are referred to, read by one GET at each use, and neither kept nor logged. Pure.
//
//   HttpQuery          reads; a part of Query (plan.hpp). Its method must be GET or HEAD
//   write::HttpRequest changes something; an Action (writes.hpp), so the permit and the leadership are asked before it is sent
#pragma once
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace reconcile {

// One key of a Secret or a ConfigMap in the meta cluster.
struct KeyRef {
  std::string name_space{}, name{}, key{};
};

// A Secret in the meta cluster with the keys `username` and `password`, for basic authentication.
struct HttpLogin {
  std::string name_space{}, name{};
  // If the server answers 401 and this is set, a session is opened there by POST {"UserName", "Password"}. Its header X-Auth-Token is used
  // until no request has needed it for a while, and then the session is deleted (Redfish, DSP0266 13.3). Empty: basic authentication only.
  std::string session_url{};
  // A password that the server has refused isn't sent to it again for so long, because that could lock the account. The request gets the
  // same refusal. Another password in the Secret is tried at once.
  std::chrono::seconds rest_after_refusal{0};
};

// A further header of a request.
struct HttpField {
  std::string name{}, value{};
  std::optional<KeyRef> secret{};  // the value is in this Secret
};

struct HttpQuery {
  std::string method = "GET", url{};
  std::optional<KeyRef> bearer_token{};  // in a Secret
  std::optional<KeyRef> ca{};            // in a ConfigMap, PEM; absent: the system's CAs
  std::chrono::milliseconds timeout{10'000};
  std::size_t max_bytes = 64u << 10;
  std::optional<HttpLogin> login{};
  bool verify = true;   // false: any certificate is accepted
  bool inside = false;  // the address must be in a range that the program allows (CurlEnvOptions::may_connect)
  // With `inside`: networks in CIDR notation in which the plan expects no such server. A plan can't resolve names, so may_connect gets
  // these together with each address.
  std::vector<std::string> reserved{};
  std::vector<HttpField> headers{};
  bool follow_redirect = false;  // one redirect is followed, if it leads to the same scheme, host and port
};

// Error::reason of a request that was not sent. If the server has refused a write::HttpRequest, Error::http_status says how.
namespace http_error {
inline constexpr std::string_view not_allowed = "AddressNotAllowed";   // HttpQuery::inside: the address isn't in an allowed range
inline constexpr std::string_view bad_certificate = "BadCertificate";  // the server's certificate isn't trusted
}  // namespace http_error

// Returns "host:port" of an http or https URL, as it is written there, or "" for any other URL and for one with a user or password.
inline std::string_view authority_of(std::string_view url) {
  if (!url.starts_with("http://") && !url.starts_with("https://")) return {};
  url.remove_prefix(url.find("://") + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  return url.find('@') == std::string_view::npos ? url : std::string_view();
}

}  // namespace reconcile
