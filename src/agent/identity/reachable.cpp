#include "src/agent/identity/reachable.hpp"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "src/agent/host/tree.hpp"

namespace endstate::agent {
namespace {

constexpr int most_addresses = 4;

bool can_connect(const addrinfo& to, std::chrono::milliseconds limit) {
  const Fd socket(::socket(to.ai_family, to.ai_socktype | SOCK_NONBLOCK | SOCK_CLOEXEC, to.ai_protocol));
  if (!socket) return false;
  if (::connect(socket.get(), to.ai_addr, to.ai_addrlen) == 0) return true;
  if (errno != EINPROGRESS) return false;
  pollfd done{socket.get(), POLLOUT, 0};
  int error = 0;
  socklen_t size = sizeof error;
  return ::poll(&done, 1, static_cast<int>(limit.count())) > 0 && ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 &&
         error == 0;
}

}  // namespace

HostAndPort endpoint_of(std::string_view url) {
  const auto scheme = url.find("://");
  if (scheme == std::string_view::npos) return {};
  const std::string usual = url.starts_with("https") ? "443" : "80";
  url.remove_prefix(scheme + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  if (const auto user = url.rfind('@'); user != std::string_view::npos) url.remove_prefix(user + 1);
  const auto end = url.starts_with('[') ? url.find(']') : url.find(':');
  const auto colon = url.find(':', url.starts_with('[') ? std::min(end, url.size()) : 0);
  const auto host = url.starts_with('[') ? url.substr(1, std::min(end, url.size()) - 1) : url.substr(0, end);
  return {std::string(host), colon == std::string_view::npos ? usual : std::string(url.substr(colon + 1))};
}

bool is_reachable(const HostAndPort& endpoint, std::chrono::milliseconds limit) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(endpoint.host.c_str(), endpoint.port.c_str(), &hints, &found) != 0) return false;
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, ::freeaddrinfo);
  int tries = 0;
  for (const auto* a = found; a != nullptr && tries < most_addresses; a = a->ai_next, ++tries)
    if (can_connect(*a, limit)) return true;
  return false;
}

}  // namespace endstate::agent
