#include "src/agent/log_answers.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/log_request.hpp"
#include "reconcile/tls/sealed.hpp"

using namespace endstate::agent;
namespace logs = endstate::v1alpha1::logs;

TEST_CASE("the end of a journal is bounded, has no secrets and no control characters, and is sealed", "[agent]") {
  const auto key = reconcile::SealKey::make().value();
  std::vector<std::string> words;
  const auto lines_of = [&](const char* unit, std::int64_t lines, const Ended& journal) {
    const auto request = reconcile::encode(endstate::v1alpha1::LogRequest{unit, lines, key.public_text()});
    const auto answer = answer_to_log_request(request, [&](const HostCommand& command) { return words = command.argv, journal; });
    REQUIRE(answer.starts_with(logs::answer_prefix(request)));
    CHECK(answer.size() <= logs::longest_answer);
    return key.open(answer.substr(logs::answer_prefix(request).size())).value();
  };
  CHECK(lines_of("--rotate", 2, {.output = "old\n\x1b[2Jred\ntoken=hush\n"}) == "+ [2Jred\ntoken=***");
  CHECK(words.back() == "--unit=--rotate");
  CHECK(lines_of("", 1, {.code = 1, .output = "no journal"}) == "-no journal");
  std::string flood;
  while (flood.size() < 4 * logs::most_bytes) flood += std::string(100, ' ') + "a b c d e f g h\n";
  CHECK(lines_of("", 1'000'000, {.output = flood}).size() < logs::most_bytes + logs::most_lines);
  CHECK(words.at(words.size() - 2) == "--lines=1000");
  CHECK(answer_to_log_request("{", nullptr).empty());
}
