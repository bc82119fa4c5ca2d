#include <httplib.h>

#include <catch2/catch.hpp>
#include <format>
#include <sstream>
#include <thread>

#include "src/kubectl/commands/run.hpp"

namespace {

// Runs `status` on an empty fleet whose operator leads, while the API server answers with an error for the paths that end in `failing`.
std::string status_while(const std::string& failing, int http_status) {
  httplib::Server server;
  server.Get(".*", [&](const httplib::Request& request, httplib::Response& response) {
    const auto now = std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
    std::string body = R"({"metadata":{"resourceVersion":"1"},"items":[]})";
    if (request.path.contains("/leases/"))
      body = std::format(R"({{"metadata":{{"name":"l"}},"spec":{{"holderIdentity":"a","renewTime":"{:%FT%TZ}"}}}})", now);
    response.status = request.path.ends_with(failing) ? http_status : 200;
    response.set_content(response.status == 200 ? body : R"({"kind":"Status","message":"no"})", "application/json");
  });
  const int port = server.bind_to_any_port("127.0.0.1");
  const std::jthread thread([&] { server.listen_after_bind(); });
  std::ostringstream out;
  int code = 0;
  {
    endstate::kubectl::Client client({.server = std::format("http://127.0.0.1:{}", port)}, {});
    code = run_status({client, "default", out, out}, endstate::kubectl::StatusArgs{}, true);
  }
  server.stop();
  return std::format("{} {}", code, out.str());
}

}  // namespace

TEST_CASE("status says that nothing is wrong only if it has read everything", "[kubectl]") {
  using Catch::Contains, Catch::StartsWith;
  CHECK_THAT(status_while("/nothing", 403), StartsWith("0 Nothing is wrong"));
  CHECK_THAT(status_while("/machines", 403), StartsWith("4 It isn't known") && Contains("may not read it: machines"));
  CHECK_THAT(status_while("/v1alpha1/hosts", 403), StartsWith("4 It isn't known") && Contains("other namespaces"));
  CHECK_THAT(status_while("/endstate-operator", 403), StartsWith("4 It isn't known") && Contains("whether an operator leads"));
  CHECK_THAT(status_while("/endstate-operator", 404), StartsWith("1 Critical: No operator leads"));
  CHECK_THAT(status_while(GENERATE("/endstate-operator", "/machines"), 400), StartsWith("5 kubectl-endstate: "));
}
