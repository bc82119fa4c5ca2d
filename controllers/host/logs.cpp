#include "controllers/host/logs.hpp"

#include "apis/v1alpha1/log_request.hpp"

namespace endstate::host {

reconcile::Plan plan_logs(const LogSnapshot& s) {
  namespace logs = v1alpha1::logs;
  const auto& meta = s.host->metadata;
  reconcile::Plan out;
  const auto set = [&](const reconcile::Kind& kind, const reconcile::ObjectMeta& of, std::string_view key, std::string_view value) {
    if (of.annotations.get(key) == value) return false;
    out.actions.push_back(reconcile::write::annotate(kind, of, key,
                                                     value.empty() ? reconcile::Value() : reconcile::Value(std::string(value)),
                                                     "somebody reads the logs of host " + meta.name.str()));
    return true;
  };
  auto request = meta.annotations.get(logs::request);
  if (s.unchanged >= logs::request_lasts || request.size() > logs::longest_request) request = {};
  if (!request.empty()) out.again = std::chrono::ceil<std::chrono::seconds>(logs::request_lasts - s.unchanged);
  if (s.assignment && set(reconcile::kind_of<v1alpha1::HostAssignment>, s.assignment->metadata, logs::request, request))
    out.actions.back().cluster = s.connection;
  auto answer = s.lease ? s.lease->metadata.annotations.get(logs::answer) : "";
  if (request.empty() || !answer.starts_with(logs::answer_prefix(request)) || answer.size() > logs::longest_answer) answer = {};
  // One write to the Host in a pass, because each changes its version.
  if (!set(reconcile::kind_of<v1alpha1::Host>, meta, logs::request, request))
    set(reconcile::kind_of<v1alpha1::Host>, meta, logs::answer, answer);
  return out;
}

}  // namespace endstate::host
