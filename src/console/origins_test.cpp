#include "src/console/origins.hpp"

#include <catch2/catch.hpp>

using namespace endstate::console;

TEST_CASE("only the console's own page and programs may use its API", "[console]") {
  const std::string host = "127.0.0.1:8642", json = "application/json";
  CHECK(why_foreign({.host = host}).empty());
  CHECK(why_foreign({.host = host, .origin = "http://" + host, .content_type = json, .writes = true}).empty());
  CHECK(why_foreign({.host = host, .fetch_site = "none"}).empty());
  // A proxy has changed Host.
  CHECK(why_foreign({"10.0.0.1:80", "https://console.example.com", "same-origin", json + "; charset=utf-8", true}).empty());
  for (const char* site : {"same-site", "cross-site"}) CHECK(!why_foreign({.host = host, .fetch_site = site}).empty());
  for (const char* origin : {"http://127.0.0.1:8643", "null", "http://127.0.0.1:8642.example.com"})
    CHECK(!why_foreign({.host = host, .origin = origin}).empty());
  CHECK(!why_foreign({.host = host, .fetch_site = "none", .content_type = json, .writes = true}).empty());
  for (const char* type : {"", "text/plain", "text/plain; application/json", "application/jsonp"})
    CHECK(!why_foreign({.host = host, .content_type = type, .writes = true}).empty());
}

TEST_CASE("a name that only resolves to loopback is no loopback host", "[console]") {
  for (const char* host : {"127.0.0.1:8642", "localhost:1", "localhost", "[::1]:8642", "[::1]"}) CHECK(is_loopback_host(host));
  for (const char* host : {"", "example.com:8642", "localhost.example.com", "127.0.0.1.example.com:80", "127.0.0.1:80@example.com"})
    CHECK(!is_loopback_host(host));
}

TEST_CASE("all cookies of one name are read, and no others", "[console]") {
  CHECK(cookies_named("a=1; xa=2;a=3; ab=4; a", "a") == std::vector<std::string>{"1", "3"});
  CHECK(cookies_named("", "a").empty());
}
