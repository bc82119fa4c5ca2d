#include "reconcile/base/url_secrets.hpp"

#include <catch2/catch.hpp>

using reconcile::without_url_secrets;

TEST_CASE("URLs in a text lose their logins and queries, and nothing else", "[url_secrets]") {
  for (const auto& [text, clean] : std::vector<std::pair<std::string, std::string>>{
           {"GET https://me:pw@a.example/x?sig=1&b=2: refused", "GET https://***@a.example/x?***: refused"},
           {"http://me:p@ss@proxy:3128/a@b and socks5://token@b", "http://***@proxy:3128/a@b and socks5://***@b"},
           {"(https://me:pa/s?s@a.example/x)", "(https://***@a.example/x)"},
           {"http://a/,http://me:pw@b/?next=http://c/?d=e", "http://a/,http://***@b/?***"},
           {R"({"a":"\"https://a/?t=1\" and https://b?t=2"})", R"({"a":"\"https://a/?***\" and https://b?***"})"},
           {"https://a/?" + std::string(10'000, 'x') + " ends", "https://a/?*** ends"}}) {
    CHECK(without_url_secrets(text) == clean);
    CHECK(without_url_secrets(clean) == clean);
  }
  for (const char* text : {"oci://registry:5000/chart@sha256:abc", "https://[::1]:6443/a@b", "is it https://a.example? Ask me@example.com",
                           "begin with https://", "https://a/?***...1a2b3c"})
    CHECK(without_url_secrets(text) == text);
}
