// Releases a Cluster's authentication and audit to its API servers. Pure; a part of plan_hosted.
//
// The files are checked, copied into a Secret of their own (children/server_files.hpp), and tried. If the API servers don't become
// available with them, they are rejected, and the ones before come back. Files that can't be read or used change nothing. A release of
// another version goes first, so that a failure has one cause.
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/server/sources.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::cluster {
namespace {

class ServerSettingsPlanner {
 public:
  explicit ServerSettingsPlanner(HostedPass& pass)
      : pass_(pass),
        site_(pass.site),
        servers_(pass.found(ControlPlanePart::api_server)),
        mounted_(pass.site.settings),
        status_(pass.out.status.settings.value_or(v1alpha1::ServerSettingsStatus{})) {}

  std::string run() {
    auto id = choose();
    if (id != mounted_ || id == status_.current.view()) status_.start_time = {};
    pass_.out.status.settings = status_ == v1alpha1::ServerSettingsStatus{} ? std::nullopt : std::optional(status_);
    return id;
  }

 private:
  std::string choose() {
    auto wanted = wanted_settings(pass_.in, site_);
    if (!wanted.queries.empty()) pass_.look_again_after(wanted.files || wanted.problem ? settings_poll : std::chrono::seconds(1));
    for (auto& query : wanted.queries) pass_.out.queries.push_back(std::move(query));
    if (const auto& p = wanted.problem) {
      pass_.problem(p->reason, p->kind, p->name, p->message, !site_.created);
      return wait(status_.current.str());
    }
    if (!wanted.files) return wait(servers_ ? mounted_ : status_.current.str());
    auto id = settings_id(*wanted.files);
    if (status_.rejected.view() != id) status_.rejected = status_.message = {};
    if (servers_ && id == mounted_ && id != status_.current.view() && status_.rejected.empty()) judge();
    if (!status_.rejected.empty()) return rejected();
    if (!has_secret(id)) {
      create(id, std::move(*wanted.files));
      return wait(servers_ ? mounted_ : status_.current.str());
    }
    if (id != status_.current.view() && is_releasing()) return wait(status_.current.str());
    if (id == status_.current.view() && is_settled_at(id)) remove_others(id);
    return id;
  }

  // The first API server gets no other files than the wanted ones.
  std::string wait(std::string meanwhile) {
    pass_.out.differs = true;
    pass_.awaits_settings = !site_.created;
    return meanwhile;
  }
  bool is_releasing() const { return pass_.decision.phase == ReleasePhase::updating || pass_.decision.phase == ReleasePhase::rolling_back; }
  bool has_secret(const std::string& id) const { return id.empty() || pass_.in.facts.secrets.contains(std::string(settings_prefix) + id); }
  bool is_settled_at(const std::string& id) const {
    return mounted_ == id && pass_.rolled_out(ControlPlanePart::api_server, site_.created ? Readiness::available : Readiness::ready);
  }

  // The Deployment may still report the failure of an earlier try, so that counts only after the deadline. A new control plane has nothing
  // to go back to.
  void judge() {
    if (is_settled_at(mounted_)) {
      status_.current = mounted_;
      return;
    }
    if (status_.start_time == WallTime{}) status_.start_time = pass_.in.now;
    pass_.look_again_after(std::chrono::ceil<std::chrono::seconds>(hosted_poll));
    const auto failure = failure_of(*servers_);
    if (!site_.created || mounted_.empty() || failure.empty() || pass_.in.now - status_.start_time < site_.progress_deadline) return;
    const auto& pods = pass_.release.parts[static_cast<std::size_t>(ControlPlanePart::api_server)].pod_problem;
    status_.rejected = mounted_;
    status_.message = cut(pods.empty() ? failure : pods, 800);
    pass_.event(true, v1alpha1::reason::settings_rejected, "Rollback", status_.message.str());
  }
  std::string rejected() {
    pass_.problem(
        v1alpha1::reason::settings_rejected, "Cluster", site_.name,
        "the API server didn't become available with this authentication and audit, so they are taken back until they are edited: " +
            status_.message.str(),
        false);
    return status_.current.str();
  }

  void create(const std::string& id, ServerSettingsRequest files) {
    const auto name = std::string(settings_prefix) + id;
    std::vector<reconcile::Key> secrets;
    const auto& audit = pass_.in.cluster.spec.control_plane.audit;
    if (audit && audit->webhook_secret_ref) secrets.push_back({site_.name_space, audit->webhook_secret_ref->name});
    files.metadata = secret_metadata(site_, name, true);
    auto action = secret_action(site_, name, nullptr, {.what = std::move(files), .secrets = std::move(secrets)}, "these settings are new");
    action.stage = last_stage;
    pass_.out.actions.push_back(std::move(action));
  }
  void remove_others(const std::string& id) {
    for (const auto& [name, secret] : pass_.in.facts.secrets) {
      if (!name.starts_with(settings_prefix) || name == std::string(settings_prefix) + id || secret->metadata.deleting()) continue;
      auto action = reconcile::write::remove(reconcile::kind_of<reconcile::Secret>, secret->metadata, "no API server has these settings");
      action.stage = last_stage;
      action.mark = unused_settings_mark;
      pass_.out.actions.push_back(std::move(action));
    }
  }

  HostedPass& pass_;
  const Site& site_;
  const reconcile::Workload* servers_;
  const std::string mounted_;
  v1alpha1::ServerSettingsStatus status_;
};

}  // namespace

std::string plan_server_settings(HostedPass& pass) { return ServerSettingsPlanner(pass).run(); }

}  // namespace endstate::cluster
