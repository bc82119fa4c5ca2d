#include "src/agent/etcd/command.hpp"

#include <iostream>

#include "src/agent/etcd/members.hpp"
#include "src/agent/host/process.hpp"

namespace endstate::agent {
namespace {

Result<std::string> by_curl(std::vector<std::string> words) {
  constexpr std::size_t longest_answer = 4 << 20;
  words.insert(words.begin(), {"curl", "--silent", "--noproxy", "*", "--max-time", "10"});
  auto ended = run_command({.argv = words, .timeout = std::chrono::minutes(2), .keep = longest_answer}, Cancelled{});
  if (!ended) return reconcile::fail(ended.error());
  if (ended->code != 0)
    return reconcile::fail(reconcile::Code::unavailable,
                           words.back() + ": curl has ended with " + std::to_string(ended->code) + " " + last_words(ended->output));
  return std::move(ended->output);
}

}  // namespace

int leave_etcd_command(const std::string& own_peer_url, const std::string& server, const std::string& credentials) {
  const std::string pki = "/etc/kubernetes/pki/", client = pki + "etcd/healthcheck-client";
  const auto api = [&](const std::string& path) {
    return by_curl({"--retry", "4", "--retry-connrefused", "--cacert", pki + "ca.crt", "--cert", credentials, "--url", server + path});
  };
  const auto etcd = [&](const std::string& url, const std::string& body) {
    std::vector<std::string> words{"--fail",        "--show-error", "--cacert", pki + "etcd/ca.crt", "--cert", client + ".crt", "--key",
                                   client + ".key", "--url",        url};
    if (!body.empty()) words.insert(words.begin(), {"--data-raw", body});
    return by_curl(std::move(words));
  };
  const auto done = remove_from_etcd({api, etcd}, own_peer_url);
  if (!done) std::cerr << done.error().message << "\n";
  return done ? 0 : 1;
}

}  // namespace endstate::agent
