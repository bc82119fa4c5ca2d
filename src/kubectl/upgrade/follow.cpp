#include "src/kubectl/upgrade/follow.hpp"

#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/run.hpp"
#include "src/kubectl/text/progress_lines.hpp"
#include "src/kubectl/wait/operator_pulse.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Code;

constexpr auto upgrade_poll = 1s;
constexpr auto absence_patience = 600s;  // with a meta cluster of one member that upgrades itself
constexpr auto addon_patience = 15min;   // with pods of an add-on that aren't ready

// Returns nullopt when the operator has accepted the number, and has its packages. The new version may mend a refused pool.
std::optional<Progress> progress_of_number(const api::Cluster& c, const std::string& number) {
  using Is = Progress::Verdict;
  const auto& resolved = c.status.resolved;
  if (!resolved || resolved->observed_generation < c.metadata.generation) return Progress{Is::going, "waits for the operator"};
  if (resolved->problem && !(resolved->problem->reason == api::reason::pool_refused))
    return Progress{Is::failed, resolved->problem->reason.str() + ": " + resolved->problem->message.str()};
  if (!(resolved->kubernetes_version == number) || !resolved->lacking.empty()) return Progress{Is::going, resolved->progress.str()};
  return std::nullopt;
}

// The status may not show yet that a set is next.
Progress progress_of_operator(Client& client, topology::TopologySnapshot in, OperatorPulse& pulse) {
  if (const auto& resolved = in.cluster->status.resolved; resolved && resolved->problem)
    return {Progress::Verdict::failed, resolved->problem->message.str()};
  const auto read = read_versions(client, in);
  auto left = read ? work_left(in) : read.error().message;
  if (left.empty()) left = pulse.doubt();
  return {left.empty() ? Progress::Verdict::complete : Progress::Verdict::going, left};
}

Progress progress_of_control_plane(const api::Cluster& c) {
  using Is = Progress::Verdict;
  const auto& plane = c.status.control_plane;
  if (c.status.observed_generation < c.metadata.generation) return {Is::going, "waits for the operator"};
  if (!c.spec.package_version || (plane.package_version == c.spec.package_version->name && c.status.phase == api::ClusterPhase::running))
    return {Is::complete, "has Kubernetes " + plane.version.str()};
  const auto* stalled = reconcile::find_condition(c.status.conditions, api::condition::stalled);
  if (stalled != nullptr && stalled->status == api::ConditionStatus::true_ && !(stalled->reason == api::reason::addon_rejected) &&
      !(stalled->reason == api::reason::pool_refused) && !(stalled->reason == api::reason::addon_deletion_unconfirmed))
    return {Is::failed, stalled->message.str()};
  if (c.status.blocked_by) return {Is::going, "waits: " + c.status.blocked_by->message.str()};
  if (plane.rehearsal && plane.rehearsal->result == api::RehearsalResult::running)
    return {Is::going, "rehearses " + plane.rehearsal->version.str()};
  const auto step = std::ranges::find_if(plane.upgrade_plan, [](const auto& one) { return one.state != api::PlanStepState::done; });
  return {Is::going, step != plane.upgrade_plan.end() ? step->component.str() + " gets " + step->to.str() : "waits for the operator"};
}

// Returns the result of this upgrade's rehearsal. A Hosted cluster's own line has that of a failed one.
std::optional<Progress> rehearsal_of(const api::Cluster& c, bool is_on_machines) {
  const auto& rehearsal = c.status.control_plane.rehearsal;
  if (const auto& by = c.status.blocked_by; is_on_machines && by && by->reason == api::reason::rehearsal_failed)
    return Progress{Progress::Verdict::failed, by->message.str()};
  const auto& wanted = c.status.control_plane.wanted_version;
  if (!rehearsal || rehearsal->result == api::RehearsalResult::running || rehearsal->result == api::RehearsalResult::failed ||
      wanted.empty() || rehearsal->version != (c.spec.package_version ? c.spec.package_version->name : wanted))
    return std::nullopt;
  return Progress{Progress::Verdict::complete, rehearsal->message.str()};
}

}  // namespace

Result<topology::TopologySnapshot> read_upgraded(const Session& s, const std::string& name) {
  auto cluster = s.client.get<api::Cluster>(s.name_space, name);
  if (!cluster) return reconcile::fail(std::move(cluster.error()));
  auto sets = s.client.list<api::MachineSet>(s.name_space);
  if (!sets) return reconcile::fail(std::move(sets.error()));
  std::erase_if(*sets, [&](const auto& set) { return !(set->spec.cluster_name == name) || set->metadata.deleting(); });
  return topology::TopologySnapshot{.cluster = std::move(*cluster), .sets = std::move(*sets)};
}

Result<void> read_versions(Client& client, topology::TopologySnapshot& in) {
  auto packages = client.list<api::MachinePackageVersion>("");
  if (!packages) return reconcile::fail(std::move(packages.error()));
  auto control_planes = client.list<api::ClusterPackageVersion>("");
  if (!control_planes) return reconcile::fail(std::move(control_planes.error()));
  in.packages = std::move(*packages);
  in.control_planes = std::move(*control_planes);
  return {};
}

// As for a channel (controllers/model/run.hpp), what was unhealthy before says nothing against the upgrade. There is no soak in which a
// fault could still show, so the pods must have been replaced, too.
Progress progress_of_addons(const api::Cluster& cluster, reconcile::WallTime now) {
  using Is = Progress::Verdict;
  const auto& status = cluster.status;
  const auto began = status.history.empty() ? reconcile::WallTime{} : status.history.back().start_time;
  const auto since = [&](reconcile::WallTime time) { return now - time < addon_patience ? Is::going : Is::failed; };
  for (const auto& rollout : status.control_plane.addon_rollouts) {
    const auto* addon = addons::entry_named(status.addons, rollout.name);
    if (rollout.rejected && addon != nullptr && channel::is_behind(*addon, status.control_plane.package_version))
      return {Is::failed, addons::rejection_text(rollout)};
  }
  for (const auto& addon : status.addons)
    if (addon.state == api::AddonState::failed) return {Is::failed, addon.name.str() + ": " + addon.message.str()};
  for (const auto& addon : status.addons) {
    if (channel::is_behind(addon, status.control_plane.package_version) || addon.state != api::AddonState::applied)
      return {Is::going, addon.name.str() + (addon.health.problem.empty() ? " is getting its version" : ": " + addon.health.problem.str())};
    if (!addon.health.problem.empty() && addon.health.since >= began)
      return {since(addon.health.since), addon.name.str() + ": " + addon.health.problem.str()};
  }
  const auto* pods = reconcile::find_condition(status.conditions, api::condition::addons_available);
  if (pods != nullptr && pods->status != api::ConditionStatus::true_ && pods->last_transition_time >= began && status.machines &&
      status.machines->replicas > 0)
    return {since(pods->last_transition_time + status.machines->replicas * 10s), pods->message.str()};
  return {Is::complete, "have the new version"};
}

int follow_upgrade(const Session& s, const UpgradeArgs& args, const std::string& number) {
  const auto began = s.client.mono();
  auto well = began;
  OperatorPulse pulse(s.client);
  ProgressLines shown(s.out, terminal_of(s.out), began);
  for (;; s.client.sleep(upgrade_poll)) {
    const auto in = read_upgraded(s, args.cluster);
    const auto now = s.client.mono();
    if (!in && (in.error().code == Code::not_found || now - well >= absence_patience)) return s.fail(in.error());
    if (!in) continue;
    if (!(in->cluster->spec.kubernetes_version == number))
      return s.fail("somebody has changed the Cluster's kubernetesVersion since; if it comes from Git, edit it there", exit_code::no);
    bool is_complete = true, has_failed = false;
    ProgressLines::Lines lines;
    const auto show = [&](const std::string& what, const Progress& p) {
      lines.emplace_back(what, p.line);
      is_complete = is_complete && p.verdict == Progress::Verdict::complete;
      has_failed = has_failed || p.verdict == Progress::Verdict::failed;
    };
    const auto members = member_set_of(in->cluster->spec.control_plane);
    if (const auto unresolved = progress_of_number(*in->cluster, number))
      show("cluster/" + args.cluster, *unresolved);
    else if (members.empty())
      show("cluster/" + args.cluster, progress_of_control_plane(*in->cluster));
    const bool has_control_plane = is_complete;
    if (const auto& by = in->cluster->status.blocked_by;
        !members.empty() && by && (by->reason == api::reason::no_backup_target || by->reason == api::reason::backup_failed))
      show("backup", {Progress::Verdict::failed, by->message.str()});
    if (const auto rehearsed = rehearsal_of(*in->cluster, !members.empty())) show("rehearsal", *rehearsed);
    for (const bool first : {true, false})
      if (is_complete)
        for (const auto& set : in->sets)
          if ((set->metadata.name == members) == first) show("machineset/" + set->metadata.name.str(), progress_of(*set));
    if (has_control_plane && in->cluster->spec.package_version) show("add-ons", progress_of_addons(*in->cluster, s.client.now()));
    if (is_complete)
      if (const auto rest = progress_of_operator(s.client, *in, pulse); !rest.line.empty()) show("operator", rest);
    if (!has_failed) well = now;
    const bool needs_help = now - well >= upgrade_patience;
    if (!is_complete && !needs_help && (args.timeout == 0s || now - began < args.timeout)) {
      shown.show(lines, now);
      continue;
    }
    shown.show_last(lines, now);
    if (is_complete) return exit_code::good;
    if (needs_help) return s.fail("the upgrade needs your help: kubectl endstate describe cluster/" + args.cluster, exit_code::no);
    return s.fail("not over after " + reconcile::format_duration(args.timeout) + " (--timeout); the upgrade goes on", exit_code::pending);
  }
}

}  // namespace endstate::kubectl
