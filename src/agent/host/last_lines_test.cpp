#include "src/agent/host/last_lines.hpp"

#include <catch2/catch.hpp>

#include "src/agent/host/process.hpp"

namespace endstate::agent {

TEST_CASE("words that look like secrets are removed", "[agent][output]") {
  const std::pair<const char*, const char*> lines[] = {
      {"level=fatal msg=\"open /etc/app/config: no such file\"", "level=fatal msg=\"open /etc/app/config: no such file\""},
      {"token: open /x: no such file or directory", "token: open /x: no such file or directory"},
      {"E1219 00:12:03.123456    1234 run.go:74] \"command failed\" err=\"swap is on\"",
       "E1219 00:12:03.123456    1234 run.go:74] \"command failed\" err=\"swap is on\""},
      {"can't read /var/lib/endstate/current/runtime/root/usr/local/bin/containerd-shim-runc-v2",
       "can't read /var/lib/endstate/current/runtime/root/usr/local/bin/containerd-shim-runc-v2"},
      {"password=hunter2, user=x", "password=***, user=x"},
      {"db_password: hunter2", "db_password: ***"},
      {R"({"apiToken":"abc def","port":1})", R"({"apiToken":"***","port":1})"},
      {"called with --bootstrap-token abc --v=2", "called with --bootstrap-token *** --v=2"},
      {"Authorization: Basic eDp5 and more", "Authorization: ***"},
      {"sent bearer abc to it", "sent bearer *** to it"},
      {"can't reach https://me:pass@registry.example/v2", "can't reach https://***@registry.example/v2"},
      {"AWS_ANYTHING=abc HOME=/root", "AWS_ANYTHING=*** HOME=***"},
      {"joined by abcdef.0123456789abcdef", "joined by ***"},
      {"got eyJhbGciOiJSUzI1NiIsImtpZCI6IkFh.x", "got ***.x"},
      {"key 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08", "key ***"},
  };
  for (const auto& [line, said] : lines) CHECK(without_secrets(line) == said);
}

TEST_CASE("the last lines are kept, up to a limit", "[agent][output]") {
  CHECK(last_lines("").empty());
  CHECK(last_lines("\n \n").empty());
  CHECK(last_lines("one\n\ntwo\n") == "one | two");
  CHECK(last_lines("1\n2\n3\n4\n5\n6\n7\n") == "3 | 4 | 5 | 6 | 7");
  CHECK(last_lines("a\tb\x01") == "a b ");
  std::string long_lines;
  for (int i = 0; i < 9; ++i) long_lines += std::string(300, 'x') + "\n";
  CHECK(last_lines(long_lines).size() < 520);
}

TEST_CASE("no piece of a key is left in the journal's lines", "[agent][output]") {
  const std::string prefix = "2026-01-01T00:00:00+0000 app[7]: ";
  std::string line;
  for (int i = 0; i < 8; ++i) line += "piece12/";
  const auto said = last_lines(prefix + line + "\n" + prefix + "piece==\n" + prefix + "-----END PRIVATE KEY-----\n", 9, 999, "\n");
  CHECK((said.contains("-----END") && !said.contains("piece")));
}

TEST_CASE("the last words of a command are one line without control characters", "[agent][output]") {
  CHECK(last_words("50 %\r100 %\nno \x1b[1mspace\x7f left in caf\xc3\xa9\n\n") == "50 % 100 % no  [1mspace  left in caf\xc3\xa9");
  CHECK(last_words(std::string(400, '.')).size() == 300);
}

}  // namespace endstate::agent
