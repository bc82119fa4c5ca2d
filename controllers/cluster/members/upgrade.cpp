#include "controllers/cluster/members/upgrade.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/release.hpp"
#include "controllers/cluster/upgrade_gates.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/skew.hpp"

namespace endstate::cluster {
namespace {

class MemberUpgradePlanner {
 public:
  MemberUpgradePlanner(const ClusterSnapshot& s, MemberUpgradePlan& out)
      : s_(s), set_(members_among(s.sets, *s.cluster)), plane_(out.status), history_(out.history) {
    for (const auto& machine : s.machines)
      if (is_member(*machine, s.cluster.get())) members_.push_back(machine.get());
    if (set_ != nullptr) wanted_ = kubeadm_of(*set_);
  }

  std::optional<HostedProblem> run() {
    note_versions();
    if (set_ != nullptr && set_->status.observed_generation != set_->metadata.generation) return std::nullopt;
    const bool rolls_out = set_ != nullptr && set_->status.update_revision != set_->status.current_revision && !is_rejected(*set_);
    if (is_open() && (!rolls_out || history_.back().package_version != wanted_)) end();
    if (is_open()) return pass_gates();
    const auto behind = std::ranges::find_if(members_, [&](const auto* m) { return is_upgraded_by(*m, wanted_); });
    if (rolls_out && behind != members_.end()) begin(kubeadm_of(**behind).installed);
    return rolls_out ? std::nullopt : half_way();
  }

 private:
  static constexpr std::size_t most_releases = 20, most_versions = 8;

  bool is_open() const { return !history_.empty() && history_.back().result == api::ReleaseResult::none && !plane_.upgrade_plan.empty(); }

  Text version_of(const Text& package) const {
    const auto found = std::ranges::find(s_.packages, package, [](const auto& p) { return p->metadata.name; });
    if (found == s_.packages.end()) return {};
    const auto& version = (*found)->spec.version;
    return version.view().starts_with('v') ? version : Text("v" + version.str());
  }

  void note_versions() {
    auto& all = plane_.member_versions;
    // A member that refuses to go back was given the newest version, but its spec no longer names that, and it may not have reported it.
    const bool keeps_newest = !all.empty() && std::ranges::any_of(members_, [](const auto* member) {
      const auto* stalled = find_condition(member->status.conditions, api::condition::stalled);
      return stalled != nullptr && stalled->reason == api::reason::downgrade_refused;
    });
    all.erase(all.begin(), all.end() - (keeps_newest ? 1 : 0));
    for (const auto* member : members_) {
      const auto kubeadm = kubeadm_of(*member);
      for (const auto& version : {version_of(kubeadm.installed), version_of(kubeadm.coming)})
        if (minor_of(version) && std::ranges::count(all, version) == 0 && all.size() < most_versions) all.push_back(version);
    }
    std::ranges::sort(all, [](const Text& a, const Text& b) { return older(a, b); });
  }

  // The new entry of the history calls for the backup (controllers/model/backups.cpp).
  void begin(const Text& from) {
    if (history_.size() >= most_releases) history_.erase(history_.begin());
    history_.push_back({.package_version = wanted_, .from = from, .field_manager = {}, .start_time = s_.now, .message = {}});
    plane_.wanted_version = version_of(wanted_);
    plane_.upgrade_plan = {{backup_step, from, wanted_, api::PlanStepState::running, s_.now}, {members_step, from, wanted_}};
  }

  void end() {
    using Result = api::ReleaseResult;
    auto& release = history_.back();
    release.result = release.package_version != wanted_ ? Result::superseded : is_rejected(*set_) ? Result::rejected : Result::complete;
    release.end_time = s_.now;
    if (release.result == Result::rejected) release.message = set_->status.rejected_revisions.back().message;
    plane_.wanted_version = {};
    for (auto& step : plane_.upgrade_plan) step.state = api::PlanStepState::done;
    if (release.result != Result::complete) plane_.upgrade_plan.clear();
  }

  std::optional<HostedProblem> pass_gates() {
    auto& steps = plane_.upgrade_plan;
    plane_.wanted_version = version_of(wanted_);
    const bool is_known = s_.hosted.nodes_known && !s_.cluster->status.control_plane.version.empty() && !plane_.wanted_version.empty();
    if (steps.back().state != api::PlanStepState::pending || !is_known) return std::nullopt;
    const bool is_new_minor = minor_of(plane_.wanted_version) > minor_of(control_plane_of(*s_.cluster).newest);
    const GatedUpgrade upgrade{.version = plane_.wanted_version.str(),
                               .package = wanted_.str(),
                               .skew = skew(),
                               .is_one_way = is_new_minor,
                               .is_new_minor = is_new_minor};
    const auto closed = closed_gate(*s_.cluster, s_.hosted.backups, upgrade, s_.now, plane_);
    if (closed && closed->gate < UpgradeGate::rehearsal) return closed->problem;
    if (!s_.hosted.backups.takes_etcd || s_.cluster->metadata.annotations.get(api::annotation::skip_snapshot) == wanted_.view())
      steps = {steps.back()};
    if (closed) return closed->problem;
    steps.front().state = api::PlanStepState::done;
    steps.back().state = api::PlanStepState::running;
    steps.back().start_time = s_.now;
    return std::nullopt;
  }

  std::string waits() const { return "the upgrade to " + plane_.wanted_version.str() + " waits"; }

  std::optional<HostedProblem> skew() const {
    const auto to = facts_of_version(plane_.wanted_version);
    const auto plane = control_plane_of(*s_.cluster);
    auto why = to.kubernetes ? why_no_step(plane.oldest, plane.newest, *to.kubernetes) : "";
    if (why.empty() && to.kubernetes > minor_of(plane.oldest)) why = skew_of(kubelets_of(s_.hosted.nodes), to);
    if (why.empty()) return std::nullopt;
    return HostedProblem{api::reason::version_skew, "MachineSet", set_->metadata.name.str(), waits() + ": " + why};
  }

  std::optional<HostedProblem> half_way() const {
    const auto& all = plane_.member_versions;
    if (set_ == nullptr || all.empty() || minor_of(all.front()) == minor_of(all.back())) return std::nullopt;
    const auto name = set_->metadata.name.str();
    return HostedProblem{api::reason::release_failed, "MachineSet", name,
                         "the members run " + all.front().str() + " and " + all.back().str() + ", and can't go back: give MachineSet " +
                             name + " the newer version, and if it has rejected that, remove the cause and retry it"};
  }

  const ClusterSnapshot& s_;
  const api::MachineSet* set_;
  api::ControlPlaneStatus& plane_;
  std::vector<api::Release>& history_;
  std::vector<const api::Machine*> members_;
  Text wanted_;  // the set's package kubeadm
};

}  // namespace

MemberUpgradePlan plan_members(const ClusterSnapshot& snapshot) {
  MemberUpgradePlan out{snapshot.cluster->status.control_plane, snapshot.cluster->status.history};
  out.status.endpoint = snapshot.cluster->spec.control_plane.endpoint;
  if (!snapshot.cluster->spec.control_plane.machine_set_ref)
    out.status.certificates.clear();
  else if (const auto end = snapshot.connection.ca_end; end != WallTime{})
    out.status.certificates = {{"ca", end, {}}};
  if (snapshot.are_members_known) out.problem = MemberUpgradePlanner(snapshot, out).run();
  return out;
}

}  // namespace endstate::cluster
