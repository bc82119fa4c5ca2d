#include "src/agent/identity/reachable.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <catch2/catch.hpp>

#include "src/agent/host/tree.hpp"

namespace endstate::agent {

TEST_CASE("the endpoint of a URL has the default port of its scheme if it names none", "[agent][reachable]") {
  CHECK(endpoint_of("https://api.example:6443") == HostAndPort{"api.example", "6443"});
  CHECK(endpoint_of("https://api.example/path:1") == HostAndPort{"api.example", "443"});
  CHECK(endpoint_of("http://me:secret@proxy.example") == HostAndPort{"proxy.example", "80"});
  CHECK(endpoint_of("https://[fd00::1]:6443/") == HostAndPort{"fd00::1", "6443"});
  CHECK(endpoint_of("https://[fd00::1]") == HostAndPort{"fd00::1", "443"});
  CHECK(endpoint_of("nonsense").host.empty());
}

TEST_CASE("an address is reachable if a server listens there", "[agent][reachable]") {
  const Fd server(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  REQUIRE(::bind(server.get(), reinterpret_cast<sockaddr*>(&address), size) == 0);
  REQUIRE(::getsockname(server.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
  const HostAndPort endpoint{"127.0.0.1", std::to_string(ntohs(address.sin_port))};
  CHECK_FALSE(is_reachable(endpoint, std::chrono::seconds(1)));
  REQUIRE(::listen(server.get(), 1) == 0);
  CHECK(is_reachable(endpoint, std::chrono::seconds(1)));
}

}  // namespace endstate::agent
