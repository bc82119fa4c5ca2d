#include "src/kubectl/client/servers.hpp"

#include <catch2/catch.hpp>

#include "src/kubectl/client/testing.hpp"

using namespace endstate::kubectl;

namespace {

// The Machine n1 runs on the Host n2, and the Machine m on h. Another Host has the name n1.
std::pair<int, std::string> crossed_servers(const std::string& path) {
  const auto host = [](std::string_view name, std::string_view machine) {
    return std::format(R"({{"metadata":{{"namespace":"default","name":"{0}","uid":"host-{0}"}},
      "spec":{{"consumerRef":{{"namespace":"default","name":"{1}","uid":"machine-{1}"}}}}}})",
                       name, machine);
  };
  const auto machine = [](std::string_view name, std::string_view its_host) {
    return std::format(R"({{"metadata":{{"namespace":"default","name":"{0}","uid":"machine-{0}"}},
      "status":{{"hostRef":{{"name":"{1}","uid":"host-{1}"}}}}}})",
                       name, its_host);
  };
  const std::map<std::string, std::string> all{{"/hosts/n1", host("n1", "other")}, {"/hosts/n2", host("n2", "n1")},
                                               {"/hosts/h", host("h", "m")},       {"/machines/n1", machine("n1", "n2")},
                                               {"/machines/m", machine("m", "h")}, {"/hosts", R"({"metadata":{},"items":[]})"}};
  for (const auto& [end, body] : all)
    if (path.ends_with(end)) return {200, body};
  return {404, R"({"kind":"Status","reason":"NotFound","message":"not found"})"};
}

}  // namespace

TEST_CASE("a name with its kind never means another server", "[client]") {
  const auto found = [](const std::string& word) {
    return with_api_server(crossed_servers, [&](const Session& s) {
      const auto server = server_named(s, word);
      return server ? server->host->metadata.name.str() : server.error().message;
    });
  };
  CHECK(found("machine/n1") == "n2");
  CHECK(found("host/n1") == "n1");
  CHECK(found("m") == "h");
  CHECK_THAT(found("n1"), Catch::StartsWith("two servers have the name n1"));
  CHECK_THAT(found("machine/h"), Catch::StartsWith("there is no machine/h"));

  const auto removed = [](const std::string& word) {
    return with_api_server(crossed_servers, [&](const Session& s) {
      Args args{{}, RemoveHostArgs{word}};
      const auto named = use_own_names(s, args);
      return named ? std::get<RemoveHostArgs>(args.command).host : named.error().message;
    });
  };
  CHECK(removed("machine/n1") == "n2");
  CHECK(removed("m") == "h");
  CHECK(removed("host/m") == "m");
  CHECK_THAT(removed("node/gone"), Catch::StartsWith("there is no node/gone"));
}
