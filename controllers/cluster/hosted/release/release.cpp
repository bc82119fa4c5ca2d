#include "controllers/cluster/hosted/release/release.hpp"

#include <algorithm>
#include <utility>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/release/release_state.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
namespace reason = api::reason;
using api::PlanStepState, api::ReleaseResult, api::UpgradeStep;

constexpr std::size_t max_hops = 12;  // with 4 steps each; the status has room for 64

class ReleasePlanner {
 public:
  explicit ReleasePlanner(const ReleaseInput& in) : in_(in), state_(in) {
    out_.current = in.current;
    out_.steps = in.steps;
    std::erase_if(out_.steps, [](const UpgradeStep& s) { return part_of(s) == parts; });
    // A rejection ends when the reference is changed.
    out_.rejected = in.rejected == in.wanted ? in.rejected : std::string();
  }

  ReleaseDecision run() {
    if (in_.current.empty())
      create();
    else if (lacks_running_version())
      return std::move(out_);
    else if (in_.wanted == in_.current)
      edited_back();
    else if (in_.wanted == in_.rejected)
      rejected();
    else if (in_.aborted)
      reject("a user aborted it");
    else
      forward();
    return std::move(out_);
  }

 private:
  using Packages = ReleaseState::Packages;
  static constexpr auto parts = ReleaseState::parts, etcd = ReleaseState::etcd, api_server = ReleaseState::api_server;

  void stop(std::string_view why, std::string message) {
    out_.phase = ReleasePhase::stopped;
    out_.problem = ReleaseProblem{why, std::move(message)};
  }
  bool found(const std::string& name) {
    if (state_.version(name)) return true;
    stop(reason::package_not_found, "there is no ClusterPackageVersion " + name.substr(0, name.find(' ')));
    return false;
  }

  // Without the version that a release has given to the API server, it isn't known whether that can still go back.
  bool lacks_running_version() {
    const auto& running = state_.part(api_server).package;
    const bool reached = std::any_of(in_.steps.begin(), in_.steps.end(), [&](const UpgradeStep& s) {
      return part_of(s) == api_server && s.to == running && (is_done(s) || state_.has_become_ready(s));
    });
    return reached && running != in_.current && in_.wanted != in_.rejected && !found(running);
  }

  void create() {
    out_.phase = ReleasePhase::creating;
    if (!found(in_.wanted)) return;
    const auto behaves = behaves_as(*state_.version(in_.wanted));
    if (behaves && *behaves < oldest_hosted)
      return stop(reason::version_skew, "a Hosted cluster has Kubernetes " + text(oldest_hosted) + " or newer, and " + in_.wanted + " is " +
                                            text(*behaves) +
                                            ": the policies that bind its hosts' agents (ValidatingAdmissionPolicy v1) don't exist there");
    out_.targets.fill(in_.wanted);
    out_.steps.clear();
    if (!state_.all_at(out_.targets)) return;
    out_.current = in_.wanted;
    out_.phase = ReleasePhase::steady;
    out_.end = ReleaseEnd{ReleaseResult::complete, in_.wanted, {}, "created"};
  }

  // ---- rollback ----

  void go_back(ReleaseResult result, const std::string& package, std::string message) {
    out_.targets.fill(in_.current);
    out_.targets[etcd] = state_.for_etcd(in_.current);
    if (state_.all_at(out_.targets)) {
      out_.phase = ReleasePhase::steady;
      if (!state_.under_way()) return;
      if (out_.targets[etcd] != in_.current) message += "; etcd stays at that of " + out_.targets[etcd] + ": its minor can't go down";
      out_.end = ReleaseEnd{result, package, in_.current, std::move(message)};
      out_.steps.clear();
      return;
    }
    bool moved = false;
    for (std::size_t i = 0; i < parts; ++i) moved = moved || (state_.part(i).exists && state_.part(i).package != out_.targets[i]);
    // If nothing moved and no release is running, a part is only unhealthy or missing.
    out_.phase = moved || state_.under_way() ? ReleasePhase::rolling_back : ReleasePhase::steady;
    if (out_.phase == ReleasePhase::rolling_back) step_back();
  }
  // Rolls back one part after the other. A rollback always ends: a part that doesn't become healthy delays the next one only for the
  // deadline of a step, and a part that wasn't changed delays nothing. The last step remains running until all parts are healthy.
  void step_back() {
    if (!state_.going_back()) lay_out_back();
    bool may_start = true;  // whether the steps before this one allow it
    for (auto& s : out_.steps) {
      const auto i = part_of(s);
      const bool healthy = state_.part(i).exists && state_.part(i).package == out_.targets[i] && state_.part(i).settled;
      if (healthy) {
        s.state = PlanStepState::done;
      } else if (may_start) {
        s.state = PlanStepState::running;
        if (s.start_time == WallTime{}) s.start_time = in_.now;
        may_start = s.from == s.to || !state_.part(i).exists || in_.now - s.start_time > in_.limits[i];
      } else {
        s.state = PlanStepState::pending;
        if (state_.part(i).exists) out_.targets[i] = state_.part(i).package;
      }
    }
    if (!out_.steps.empty() && std::all_of(out_.steps.begin(), out_.steps.end(), is_done)) out_.steps.back().state = PlanStepState::running;
  }
  void lay_out_back() {
    Packages now;
    for (std::size_t i = 0; i < parts; ++i) now[i] = state_.part(i).exists ? state_.part(i).package : in_.current;
    out_.steps.clear();
    for (const auto i : state_.order(now, in_.current))
      if (out_.targets[i] == in_.current)
        out_.steps.push_back(
            {.component = component_name(all_parts[i]), .from = now[i], .to = in_.current, .state = PlanStepState::pending});
  }
  // Returns each part to the version at which it was last healthy, because a rollback of all parts is impossible. A later edit may retry
  // the failed steps.
  void rest() {
    out_.phase = ReleasePhase::stopped;
    for (std::size_t i = 0; i < parts; ++i) out_.targets[i] = state_.resting(i);
    for (auto& s : out_.steps) {
      if (is_done(s)) continue;
      s.state = state_.has_become_ready(s) ? PlanStepState::done : PlanStepState::pending;
      if (!is_done(s)) s.start_time = {};
    }
  }
  // Ends a release that was interrupted by an edit or because the next one was refused.
  void retreat(std::string why) {
    if (state_.is_committed()) return rest();
    go_back(ReleaseResult::superseded, state_.last_step(), std::move(why));
  }

  void edited_back() {
    if (!found(in_.current)) return;
    retreat("packageVersion was edited back");
    if (!state_.is_committed()) return;
    const auto now = text(*behaves_as(*state_.version(state_.good(api_server))));
    stop(reason::downgrade_refused, "the API server was upgraded to Kubernetes " + now + " and can't go back to " + in_.current +
                                        ": the older one may not be able to read what it has stored. Name a version of " + now +
                                        " or newer");
  }
  void reject(std::string why) {
    out_.decided = true;
    out_.targets.fill({});
    out_.rejected = in_.wanted;
    out_.phase = ReleasePhase::rolling_back;
    out_.end = ReleaseEnd{ReleaseResult::rejected, in_.wanted, in_.current, std::move(why)};
  }
  void rejected() {
    if (!found(in_.current)) return;
    go_back(ReleaseResult::rolled_back, in_.wanted, "it was rejected");
    out_.problem =
        ReleaseProblem{reason::release_rejected, "ClusterPackageVersion " + in_.wanted +
                                                     " failed or was aborted, and is rolled back: edit spec.packageVersion (back to " +
                                                     in_.current + ", or to another version)"};
  }

  // ---- forward ----

  bool may_go_down(const std::string& from, const VersionFacts& to) {
    const auto& now = *state_.version(from);
    const auto before = *behaves_as(now), after = *behaves_as(to);
    if (before <= after) return true;
    const bool same_binary = *now.kubernetes == *to.kubernetes;
    stop(reason::downgrade_refused,
         "from Kubernetes " + text(before) + " there is no way down to " + text(after) +
             (same_binary ? ": " + from + " runs without emulation, or with a newer one, and that can't be rolled back" : std::string()) +
             ": what the API server has stored may be unknown to the older one. Only one that emulates the older version "
             "(--emulated-version in the package's kubeAPIServer.args) can be rolled back");
    return false;
  }
  // Returns the versions that the release goes through, the wanted one last. If it is impossible, reports a problem and returns nothing.
  std::vector<std::string> chain() {
    if (!found(in_.wanted) || !found(in_.current)) return {};
    const auto &from = *state_.version(in_.current), &to = *state_.version(in_.wanted);
    if (!from.kubernetes || !to.kubernetes || from.kubernetes->major != to.kubernetes->major) {
      stop(reason::version_skew, "the Kubernetes versions of " + in_.current + " and " + in_.wanted + " can't be compared");
      return {};
    }
    if (!may_go_down(state_.good(api_server), to)) return {};
    if (to.etcd && from.etcd && *to.etcd < *from.etcd && state_.part(etcd).settled) {
      stop(reason::downgrade_refused, "etcd can't go down from " + text(*from.etcd) + " to " + text(*to.etcd));
      return {};
    }
    auto way = way_to(in_.versions, from, in_.wanted);
    if (!way.missing && way.hops.size() <= max_hops) return std::move(way.hops);
    stop(reason::version_skew,
         "Kubernetes goes up one minor at a time: from " + text(*behaves_as(from)) + " to " + text(*to.kubernetes) +
             (way.missing ? " a ClusterPackageVersion of " + text(*way.missing) + " is needed on the way, " +
                                (to.line.empty() ? "without the label " : "with the label ") + std::string(api::label::line) +
                                (to.line.empty() ? "" : "=" + to.line) + ", as " + in_.wanted + " is"
                          : " is too far for one upgrade: name a version in between first"));
    return {};
  }

  void lay_out(const std::vector<std::string>& hops) {
    const bool known = !in_.steps.empty() && !state_.going_back() && in_.steps.back().to == in_.wanted &&
                       std::any_of(in_.steps.begin(), in_.steps.end(), [&](const auto& s) { return s.to == hops.front(); });
    if (known) return;
    out_.steps.clear();
    out_.began = true;
    Packages now, from;
    for (std::size_t i = 0; i < parts; ++i) now[i] = state_.part(i).package, from[i] = state_.good(i);
    for (const auto& hop : hops) {
      for (const auto i : state_.order(now, hop))
        out_.steps.push_back({.component = component_name(all_parts[i]), .from = from[i], .to = hop, .state = PlanStepState::pending});
      now.fill(hop);
      from.fill(hop);
    }
  }

  void forward() {
    const auto hops = chain();
    if (hops.empty()) {  // the release was refused; an earlier one may have to be rolled back
      if (state_.version(in_.current)) retreat("the next one was refused");
      return;
    }
    if (state_.is_far_from(hops.front())) return retreat("the next one starts from the last healthy versions");
    lay_out(hops);
    out_.phase = ReleasePhase::updating;
    const auto& hop = hops.front();
    for (std::size_t i = 0; i < parts; ++i) out_.targets[i] = state_.part(i).exists ? state_.part(i).package : state_.good(i);
    const bool untouched = std::all_of(out_.steps.begin(), out_.steps.end(), [&](const UpgradeStep& s) {
      return s.to != hop || s.state == PlanStepState::pending || (s.state == PlanStepState::running && s.start_time == WallTime{});
    });
    if (untouched && (is_held_by_kubelets(hop) || (in_.hold && in_.hold(hop)))) return;
    for (auto& step : out_.steps)
      if (step.to == hop && !advance(step, hop)) return;
    out_.current = hop;
    out_.decided = true;
    if (hop == in_.wanted) {
      out_.phase = ReleasePhase::steady;
      out_.end = ReleaseEnd{ReleaseResult::complete, in_.wanted, in_.steps.empty() ? in_.current : in_.steps.front().from.str(), {}};
    }
  }
  // Kubelets matter only if the minor version changes.
  bool is_held_by_kubelets(const std::string& hop) {
    const auto *from = state_.version(state_.good(api_server)), *to = state_.version(hop);
    if (from && from->kubernetes == to->kubernetes && behaves_as(*from) == behaves_as(*to)) return false;
    const auto why = in_.kubelets.known ? skew_of(in_.kubelets, *to) : std::string();
    if (in_.kubelets.known && why.empty()) return false;
    if (std::exchange(out_.began, false)) {
      out_.steps = in_.steps;
      retreat("the next one waits");
    }
    const auto blind = "the cluster can't be seen, and it isn't known whether its kubelets work with Kubernetes " + text(*to->kubernetes);
    out_.problem = ReleaseProblem{in_.kubelets.known ? reason::version_skew : reason::waiting_for_connection,
                                  "the upgrade to " + hop + " waits: " + (in_.kubelets.known ? why : blind)};
    return true;
  }

  // Returns true if this part is done, so that the next one may start.
  bool advance(UpgradeStep& step, const std::string& hop) {
    const auto i = part_of(step);
    if (step.state == PlanStepState::failed) {
      fail(step, {});
      return false;
    }
    out_.targets[i] = i == etcd ? state_.for_etcd(hop) : hop;
    if (is_done(step)) return true;
    step.state = PlanStepState::running;
    if (state_.part(i).package != out_.targets[i]) {  // not changed yet (the guard or a schedule delays it), or a user has reverted it
      step.start_time = {};
      return false;
    }
    if (step.start_time == WallTime{}) step.start_time = in_.now;
    if (state_.part(i).settled) {
      step.state = PlanStepState::done;
      return true;
    }
    const auto past = in_.now - step.start_time;
    const auto why = state_.part(i).pod_problem.empty() ? std::string() : ": " + state_.part(i).pod_problem;
    if (!state_.part(i).failure.empty() && past >= in_.patience)
      fail(step, state_.part(i).failure + why);
    else if (past > in_.limits[i])
      fail(step, "not all of its pods became available in " + std::to_string(in_.limits[i].count()) + " s" + why);
    return false;
  }
  void fail(UpgradeStep& step, const std::string& why) {
    const bool news = step.state != PlanStepState::failed, committed = state_.is_committed();
    step.state = PlanStepState::failed;
    const auto failure = step.component.str() + ": " + (why.empty() ? "it failed" : why);
    if (news) {
      out_.decided = true;
      out_.targets.fill({});
    }
    if (!in_.pause_on_failure && !committed) return reject(failure);
    if (news) out_.failure = failure;
    const auto why_stopped = news || in_.failure.empty() ? failure : in_.failure;
    const auto message = "the rollout of " + step.to.str() + " has stopped: " + why_stopped + ". ";
    if (!committed) return stop(reason::release_failed, message + "rollout.onFailure is Pause: edit spec.packageVersion");
    const auto minor = text(*behaves_as(*state_.version(state_.good(api_server))));
    if (!news && !in_.pause_on_failure) out_.targets[part_of(step)] = state_.resting(part_of(step));
    stop(reason::release_failed, message + "The API server was upgraded to Kubernetes " + minor +
                                     " and can't go back: edit spec.packageVersion to another version of " + minor + ", or a newer one");
  }

  const ReleaseInput& in_;
  const ReleaseState state_;
  ReleaseDecision out_;
};

}  // namespace

ReleaseDecision plan_release(const ReleaseInput& input) { return ReleasePlanner(input).run(); }

std::vector<UpgradeStep> after_pause(std::vector<UpgradeStep> steps, WallTime paused, WallTime now) {
  for (auto& s : steps)
    if (s.state == PlanStepState::running && s.start_time != WallTime{}) s.start_time += now - std::max(s.start_time, paused);
  return steps;
}

}  // namespace endstate::cluster
