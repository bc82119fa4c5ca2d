#include "controllers/cluster_info/info_pace.hpp"

#include <algorithm>

#include "apis/v1alpha1/cluster_info.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/info.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {

namespace api = v1alpha1;

std::string info_mark(const api::ClusterInfo& wanted) {
  return wanted.issuer.empty() ? wanted.hash.str() : wanted.hash.str() + "-" + std::string(wanted.issuer.view().substr(0, 8));
}

// If no issuer is wanted, the one in the assignment has no effect.
bool is_informed(const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  return a.spec.cluster_info && a.spec.cluster_info->hash == wanted.hash &&
         (wanted.issuer.empty() || a.spec.cluster_info->issuer == wanted.issuer);
}

bool is_info_settled(const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  return has_taken(a, wanted) && is_renewed(a, wanted) && (!a.spec.cluster_info || is_informed(a, wanted));
}

bool refuses_info(const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  return is_informed(a, wanted) && a.status.cluster_info && !a.status.cluster_info->reason.empty() && is_observed(a);
}

namespace {

// Returns whether the last operation of the machine applied this data and ended with `result`.
bool has_ended(const api::Machine& m, const api::ClusterInfo& wanted, api::OperationResult result) {
  const auto& last = m.status.last_operation;
  return last && last->type == api::OperationType::repair && last->result == result && last->revision == info_mark(wanted);
}

}  // namespace

bool is_unproven(const api::Machine& m, const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  return is_info_settled(a, wanted) && has_ended(m, wanted, api::OperationResult::failed) &&
         m.status.last_operation->reason == api::reason::cluster_info_refused;
}

bool failed_by_info(const api::Machine& m, const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  const auto mark = info_mark(wanted);
  return a.metadata.annotations.get(api::annotation::cluster_info_failed) == mark &&
         !(m.metadata.annotations.get(api::annotation::retry) == mark);
}

bool info_restarts(const api::ClusterInfo* before, const api::ClusterInfo& wanted) {
  if (!before || !(before->server == wanted.server) || !(before->tls_server_name == wanted.tls_server_name) ||
      !(before->proxy_url == wanted.proxy_url) || !(wanted.issuer.empty() || before->issuer == wanted.issuer))
    return true;
  const auto had = api::certificates_in(before->ca_bundle.view()), has = api::certificates_in(wanted.ca_bundle.view());
  return has.empty() != had.empty() || !std::includes(had.begin(), had.end(), has.begin(), has.end());
}

namespace {

enum class InfoState : std::uint8_t { ignored, waiting, updating, done, died, failed };

// While an operation is running, the machine isn't done, because its Node must first be healthy with the new data.
InfoState info_state(const InformedHost& host, const api::ClusterInfo& wanted) {
  const auto& m = *host.machine;
  const auto& a = *host.assignment;
  const auto& op = m.status.operation;
  const bool serves = was_in_service(m) && !m.metadata.deleting() && (op || !verdict_of(m).fails);
  if (op && op->owner == info_owner && !is_paused(m)) return InfoState::updating;
  if (serves && is_info_settled(a, wanted)) return is_unproven(m, a, wanted) ? InfoState::updating : InfoState::done;
  if (is_paused(m)) return InfoState::ignored;
  if (failed_by_info(m, a, wanted)) return InfoState::failed;
  if (!serves) return has_ended(m, wanted, api::OperationResult::lost) ? InfoState::died : InfoState::ignored;
  if (refuses_info(a, wanted)) return InfoState::failed;
  if (!a.status.cluster_info) return InfoState::ignored;  // its agent doesn't support connection data
  if (is_informed(a, wanted)) return InfoState::updating;
  return op || !verdict_of(m).is_ready() ? InfoState::ignored : InfoState::waiting;
}

}  // namespace

InfoPace info_pace(const std::vector<InformedHost>& hosts, const api::ClusterInfo& wanted, reconcile::WallTime now,
                   const std::vector<api::BlindGap>& gaps) {
  InfoPace out;
  std::size_t done = 0, updating = 0, died = 0, failed = 0;
  bool restarts = false;
  for (const auto& host : hosts) {
    if (is_lost(host, now, gaps)) continue;
    ++out.hosts;
    switch (info_state(host, wanted)) {
      case InfoState::ignored: break;
      case InfoState::done: ++done; break;
      case InfoState::updating: ++updating; break;
      case InfoState::died: ++died; break;
      case InfoState::failed: ++failed; break;
      case InfoState::waiting: {
        out.chosen.push_back(v1alpha1::identity_of(host.machine->metadata));
        const auto& had = host.assignment->spec.cluster_info;
        restarts = restarts || info_restarts(had ? &*had : nullptr, wanted);
      }
    }
  }
  if (died > 1) failed += died;  // a single machine may have died by coincidence
  const auto share = [&](std::size_t part) { return std::max<std::size_t>(1, out.hosts / part); };
  // Failures of up to 1 % of the finished machines are ignored: they probably have other causes.
  const std::size_t limit = failed * 100 > done ? 0 : !restarts ? share(10) : done == 0 ? 1 : done < share(100) ? share(100) : share(10);
  // Sorted by uid, so that each pass chooses the same machines until they have started.
  std::sort(out.chosen.begin(), out.chosen.end());
  out.chosen.resize(std::min(out.chosen.size(), limit - std::min(limit, updating)));
  return out;
}

}  // namespace endstate::machine
