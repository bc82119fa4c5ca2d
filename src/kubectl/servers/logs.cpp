// A Host has room for one request, so a second reader waits for the first. The operator removes the request of one that was interrupted.
#include <ranges>

#include "apis/v1alpha1/log_request.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/tls/sealed.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/servers.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/servers/run.hpp"

namespace endstate::kubectl {
namespace {

class LogReader {
 public:
  LogReader(const Session& s, std::string host, std::string request) : s_(s), host_(std::move(host)), request_(std::move(request)) {}

  // Returns the sealed answer, or "" if there is none in time.
  Result<std::string> ask(std::chrono::seconds timeout) {
    namespace logs = v1alpha1::logs;
    const auto prefix = logs::answer_prefix(request_);
    for (const auto end = s_.client.mono() + timeout;; s_.client.sleep(std::chrono::milliseconds(100))) {
      const auto host = s_.client.get<v1alpha1::Host>(s_.name_space, host_);
      if (!host) return reconcile::fail(host.error());
      const auto& meta = (*host)->metadata;
      const auto stored = meta.annotations.get(logs::request), answer = meta.annotations.get(logs::answer);
      const bool is_answered = answer.starts_with(prefix);
      if (!is_answered && s_.client.mono() >= end && !stored.empty() && stored != request_)
        return reconcile::fail(
            reconcile::Code::conflict,
            "host/" + host_ + " has another request for logs, perhaps of a command that was interrupted: try again in a minute");
      if (is_answered || s_.client.mono() >= end) {
        if (stored == request_) std::ignore = write(meta, nullptr);
        return std::string(is_answered ? answer.substr(prefix.size()) : "");
      }
      if (!stored.empty()) continue;
      if (auto asked = write(meta, request_); !asked && asked.error().code != reconcile::Code::conflict)
        return reconcile::fail(asked.error());
    }
  }

 private:
  Result<Json> write(const reconcile::ObjectMeta& meta, const Json& request) {
    auto patch = annotating(v1alpha1::logs::request, request);
    if (!request.is_null()) patch["metadata"]["resourceVersion"] = meta.resource_version.view();
    return patch_json(s_.client, reconcile::resource_of<v1alpha1::Host>, s_.name_space, host_, patch);
  }

  const Session& s_;
  const std::string host_, request_;
};

}  // namespace

int run_logs(const Session& s, const LogsArgs& args) {
  const auto server = server_named(s, args.server);
  if (!server) return s.fail(server.error());
  if (!server->host || !server->machine)
    return s.fail(
        args.server + (server->host ? " is free, and only the agent of a claimed host takes requests" : " has no Host that you may read"),
        exit_code::no);
  const auto name = server->host->metadata.name.str();
  if (verdict_of(*server->machine).causes.has(MachineCause::agent_silent))
    return s.fail("the agent of host/" + name + " is silent; if the server still runs, use ssh or its BMC", exit_code::no);
  const auto key = reconcile::SealKey::make();
  if (!key) return s.fail(key.error());
  const auto request = reconcile::encode(v1alpha1::LogRequest{args.unit, args.lines, key->public_text()});
  const auto sealed = LogReader(s, name, request).ask(args.timeout);
  if (!sealed)
    return sealed.error().code == reconcile::Code::conflict ? s.fail(sealed.error().message, exit_code::pending) : s.fail(sealed.error());
  if (sealed->empty())
    return s.fail("host/" + name + " hasn't answered: its agent may be older than this command, or see kubectl endstate status",
                  exit_code::pending);
  const auto text = key->open(*sealed);
  if (!text || text->empty()) return s.fail("the answer of host/" + name + " can't be read", exit_code::no);
  const auto lines = std::string_view(*text).substr(1);
  if (!text->starts_with(v1alpha1::logs::read)) return s.fail("journalctl has failed on host/" + name + ": " + plain(lines), exit_code::no);
  if (lines.empty()) s.err << "The journal of host/" << name << " has no such lines.\n";
  for (const auto line : std::views::split(lines, '\n')) s.out << plain(std::string_view(line)) << "\n";
  return exit_code::good;
}

}  // namespace endstate::kubectl
