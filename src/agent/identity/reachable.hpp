// Checks whether a server listens at an address, by opening and closing a TCP connection. Blocking.
#pragma once
#include <chrono>
#include <string>
#include <string_view>

namespace endstate::agent {

struct HostAndPort {
  std::string host, port;
  friend bool operator==(const HostAndPort&, const HostAndPort&) = default;
};
// Parses "https://host:port/path". Without a port, that of the scheme is used. The host is empty if `url` is no URL.
HostAndPort endpoint_of(std::string_view url);
// Takes at most `limit` for each of the first 4 addresses, and the time to resolve the name.
bool is_reachable(const HostAndPort& endpoint, std::chrono::milliseconds limit);

}  // namespace endstate::agent
