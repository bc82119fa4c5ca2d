// An API server on loopback that answers each GET by a function, for tests.
#pragma once
#include <httplib.h>

#include <format>
#include <sstream>
#include <thread>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// `answer` returns the HTTP status and the body for a path, which ends with "?table" if a Table is asked for.
// Returns what `work` returns, followed by what it has printed.
std::string with_api_server(const auto& answer, const auto& work) {
  httplib::Server server;
  server.Get(".*", [&](const httplib::Request& request, httplib::Response& response) {
    const std::pair<int, std::string> reply =
        answer(request.path + (request.get_header_value("Accept").contains("as=Table") ? "?table" : ""));
    response.status = reply.first;
    response.set_content(reply.second, "application/json");
  });
  const int port = server.bind_to_any_port("127.0.0.1");
  const std::jthread thread([&] { server.listen_after_bind(); });
  std::ostringstream printed;
  std::string result;
  {
    Client client({.server = std::format("http://127.0.0.1:{}", port)}, {});
    std::ignore = client.send({.path = "/version"});  // a server that hasn't begun to listen can't be stopped
    result = std::format("{}", work(Session{client, "default", printed, printed}));
  }
  server.stop();
  return printed.view().empty() ? result : result + " " + printed.str();
}

}  // namespace endstate::kubectl
