// Records the start, the failure and the end of a release in the Cluster's history and in events.
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/common/cut.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
namespace reason = api::reason;

constexpr std::size_t max_history = 20;

void close_release(const HostedPass& pass, api::Release& release, api::ReleaseResult result, std::string_view message) {
  release.result = result;
  release.end_time = pass.in.now;
  if (release.message.empty() || result == api::ReleaseResult::complete) release.message = cut(message, 1024);
}

}  // namespace

void record_release(HostedPass& pass) {
  auto& history = pass.out.history;
  const bool open = !history.empty() && history.back().result == api::ReleaseResult::none;
  const bool first = pass.decision.phase == ReleasePhase::creating && history.empty();
  if ((pass.decision.began || first) && !pass.decision.problem) {
    if (open) close_release(pass, history.back(), api::ReleaseResult::superseded, {});
    history.push_back({.package_version = pass.decision.wanted,
                       .from = pass.release.current,
                       .field_manager = {},
                       .start_time = pass.in.now,
                       .message = {},
                       .settings = pass.decision.settings});
    const auto what = pass.decision.wanted == pass.release.current ? "the control plane's settings" : pass.decision.wanted;
    if (!first) pass.event(false, reason::progressing, "Release", "rollout of " + what + " begins");
  }
  if (!pass.decision.failure.empty()) {
    if (!history.empty() && history.back().result == api::ReleaseResult::none) history.back().message = cut(pass.decision.failure, 1024);
    pass.event(true, reason::release_failed, "Release", "the rollout of " + pass.release.wanted + " has stopped: " + pass.decision.failure);
  }
  if (const auto& end = pass.decision.end; end && !history.empty() && history.back().result == api::ReleaseResult::none) {
    if (end->result == api::ReleaseResult::rejected)
      history.back().message = cut(end->message, 1024);
    else
      close_release(pass, history.back(), end->result, end->message);
    if (end->result == api::ReleaseResult::rejected && pass.decision.rejected.empty())
      pass.event(true, reason::settings_rejected, "Rollback", end->message);
    const bool good = end->result == api::ReleaseResult::complete;
    pass.event(!good,
               good                                          ? reason::up_to_date
               : end->result == api::ReleaseResult::rejected ? reason::release_rejected
                                                             : reason::rolled_back,
               "Release", "rollout of " + end->package + ": " + (good ? "complete" : end->message));
  }
  if (history.size() > max_history) history.erase(history.begin(), history.end() - max_history);
}

}  // namespace endstate::cluster
