#include "controllers/cluster/hosted/plan_hosted.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/exposure.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/release.hpp"
#include "controllers/cluster/etcd/growth.hpp"
#include "controllers/cluster/etcd/snapshots.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/hosted/children/safeguards.hpp"
#include "controllers/cluster/hosted/former.hpp"
#include "controllers/cluster/hosted/former_endpoint.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/past/recall.hpp"
#include "controllers/cluster/hosted/pod_problem.hpp"
#include "controllers/cluster/hosted/reach/endpoint.hpp"
#include "controllers/cluster/hosted/reach/exposure_facts.hpp"
#include "controllers/cluster/hosted/reach/tunnel.hpp"
#include "controllers/cluster/hosted/release/abort.hpp"
#include "controllers/cluster/hosted/release/gates.hpp"
#include "controllers/cluster/hosted/release/release.hpp"
#include "controllers/cluster/hosted/server/encryption_steps.hpp"
#include "controllers/model/skew.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
namespace reason = api::reason;
using api::ConditionStatus;
using namespace std::chrono_literals;

HostedPlan wait_for_channel(HostedPass& pass) {
  const auto& cluster = pass.in.cluster;
  const auto* subscribed = reconcile::find_condition(cluster.status.conditions, api::condition::subscribed);
  const bool is_refused = subscribed != nullptr && subscribed->status == ConditionStatus::false_;
  const std::string waits = "packageVersion says fromChannel, and no ReleaseChannel has given the Cluster a version yet";
  pass.out.phase = api::ClusterPhase::pending;
  pass.out.control_plane = is_false(reason::waiting_for_channel, waits);
  if (is_refused || !cluster.spec.channel_ref)
    pass.problem(reason::waiting_for_channel, "Cluster", pass.site.name,
                 waits + ": " + (is_refused ? subscribed->message.str() : "set spec.channelRef"));
  return std::move(pass.out);
}

// Returns what the flags of the API server's package take away, or "".
std::string safeguards_off(const HostedPass& pass) {
  const auto& target = pass.decision.targets[static_cast<std::size_t>(ControlPlanePart::api_server)];
  const auto package = pass.in.facts.packages.find(target);
  if (package == pass.in.facts.packages.end()) return {};
  const auto components = with_released_args(pass, package->second->spec.components);
  auto lost = lost_safeguards(components);
  const auto* there = pass.found(ControlPlanePart::api_server);
  if (there != nullptr && has_former_admission(*there) && needs_our_admission_flag(components.kube_api_server))
    lost += (lost.empty() ? "" : "; ") + std::string(admission_flag) + " replaces NodeRestriction until the next upgrade";
  return lost.empty() ? lost
                      : "in ClusterPackageVersion " + target +
                            (components == package->second->spec.components ? ", " : " or controlPlane.components, ") + lost;
}

// Those that are conditions of their own, and stop nothing.
void add_warnings(HostedPass& pass) {
  if (pass.out.status.etcd) pass.out.space_low = space_line(pass.out.status.etcd->members);
  pass.out.safeguards_off = safeguards_off(pass);
  pass.out.lacks_room = lack_of_room(pass);
}

// The parts get more replicas one after the other, and each needs a permit. One that a user has scaled down doesn't count.
bool only_awaits_scaling(const HostedPass& pass, ControlPlanePart part) {
  const auto* w = pass.found(part);
  if (w == nullptr || w->status.ready_replicas < std::max<std::int64_t>(1, replicas_in(*w))) return false;
  const auto package = pass.in.facts.packages.find(w->metadata.annotations.get(api::annotation::package_version));
  return package != pass.in.facts.packages.end() && !has_drifted(*w, released_workload(pass, part, *package->second));
}

// Stores the decision about the release in the status.
void report_release(HostedPass& pass) {
  const auto& decision = pass.decision;
  const auto& settings = pass.settings->status();
  const auto& versions = pass.release.versions;
  auto& status = pass.out.status;
  pass.out.differs = decision.phase == ReleasePhase::updating || decision.phase == ReleasePhase::rolling_back || pass.awaits_settings;
  status.package_version = decision.current;
  status.rejected_package_version = decision.rejected;
  status.upgrade_plan = decision.steps;
  status.settings = settings == api::ServerSettingsStatus{} ? std::nullopt : std::optional(settings);
  const bool upgrades = decision.phase == ReleasePhase::updating && decision.wanted != decision.current;
  status.wanted_version = upgrades && versions.contains(decision.wanted) ? versions.at(decision.wanted).full : "";
  if (const auto& p = decision.problem) {
    const bool is_own = p->reason == reason::settings_rejected;
    pass.problem(p->reason, is_own ? "Cluster" : "ClusterPackageVersion", is_own ? pass.site.name : pass.release.wanted, p->message,
                 pass.release.current.empty());
  }
  record_release(pass);
}

class HostedPlanner {
 public:
  explicit HostedPlanner(const HostedInput& in) : in_(in), site_(site_of(in.cluster)) {
    keep_omitted(in, site_);
    count_members(in, site_);
    fill_from(in.facts, site_);
    site_.network = in.facts.network;
    keep_egress(in.facts, site_);
    out_.status = in.cluster.status.control_plane;
    reach();
    out_.history = in.cluster.status.history;
    out_.control_plane = is_false(reason::control_plane_creating, "nothing of it is there yet");
    // A pass that plans no writes finds out nothing new about these two.
    out_.certificates = stored(api::condition::certificates_ready).value_or(out_.control_plane);
    if (site_.snapshots.enabled) out_.backed_up = stored(api::condition::etcd_backed_up);
  }

  // The pass that stores what was recalled, or follows a restore. With a problem the status stays, so that the next pass tries again.
  HostedPlan only_report(std::optional<HostedProblem> problem) {
    observe();
    stop_release();
    describe();
    if (problem) out_.status = in_.cluster.status.control_plane;
    out_.problem = std::move(problem);
    out_.differs = true;
    pass_.look_again_after(30s);
    return std::move(out_);
  }

  HostedPlan run() {
    observe();
    if (release_.wanted.empty() && release_.current.empty()) return stop_release(), describe(), wait_for_channel(pass_);
    // A release to a version without the tunnel's server is refused, and a new control plane isn't created with it.
    if (auto missing = missing_tunnel_server(in_, release_.wanted)) {
      no_tunnel_server_ = std::move(missing);
      release_.wanted = release_.current;
    }
    const bool refused = no_tunnel_server_ && release_.current.empty();
    pass_.settings.emplace(out_.status.settings.value_or(api::ServerSettingsStatus{}), read_own_settings(pass_),
                           running_settings(in_, site_));
    const bool goes_back = read_abort();
    if ((in_.paused && !goes_back) || refused)
      stop_release();
    else
      decide();
    out_.status.aborted_in_pause = goes_back && decision_.phase == ReleasePhase::rolling_back ? std::optional(true) : std::nullopt;
    describe();
    if (const auto why = refusal(site_); !why.empty()) pass_.problem(reason::invalid_spec, "Cluster", site_.name, why);
    // An existing cluster that uses only its first range keeps running, because clusterNetwork can't be changed.
    if (!site_.more_ranges.empty() && in_.cluster.status.control_plane.certificates.empty())
      pass_.problem(reason::invalid_spec, "Cluster", site_.name,
                    "clusterNetwork." + site_.more_ranges +
                        ".cidrBlocks: one range can be served, and no dual stack yet: create the Cluster with one");
    if (!in_.facts.taken_secrets.empty())
      pass_.problem(reason::invalid_spec, "Secret", site_.name_space + "/" + in_.facts.taken_secrets.front(),
                    "the Secret " + in_.facts.taken_secrets.front() +
                        " was there before and isn't endstate's: delete it, or create the Cluster by another name");
    if (!in_.facts.endpoint_holder.empty()) {
      pass_.problem(reason::invalid_spec, "Cluster", site_.name,
                    "controlPlane.endpoint: " + site_.endpoint + ", port " + std::to_string(site_.port) + ", is the endpoint of " +
                        in_.facts.endpoint_holder + " already: choose another host or port");
      pass_.look_again_after(30s);  // the other Cluster may be deleted
    }
    report_refused(true);
    if (const auto& p = pass_.settings_problem) pass_.problem(p->reason, p->kind, p->name, p->message, !site_.created);
    site_.settings = pass_.settings->target(ControlPlanePart::api_server).files;
    if (!in_.paused && !refused) plan_writes(pass_);
    if (in_.paused) plan_paused_writes(pass_);
    end_abort();
    for (const auto* p : {&no_tunnel_server_, &exposure_.problem})
      if (const auto& one = *p) pass_.problem(one->reason, one->kind, one->name, one->message, one->serious);
    pass_.look_again_after(exposure_.again);
    if (site_.voters() < site_.named_members() || has_young_pod(in_.facts, in_.now))
      pass_.look_again_after(report_pods_after);  // no event says that time is up
    add_warnings(pass_);
    report_refused(false);
    if (pass_.lost) pass_.problem(pass_.lost->reason, pass_.lost->kind, pass_.lost->name, pass_.lost->message, false);
    report_pods();
    if (decision_.problem) pass_.look_again_after(30s);  // no watch event reports changed kubelets, or that the cluster is in sight again
    return std::move(out_);
  }

 private:
  void observe() {
    out_.connect = in_.facts.leaves.contains("kubeconfig");
    out_.encrypted = encryption_line(in_);
    out_.status.certificates = certificate_status(site_, in_.facts, in_.cluster.status.control_plane);
    versions();
    record_members(in_, site_, out_.status);
    snapshots();
    look_at_parts();
  }
  // How hosts and the control plane reach each other (reach/).
  void reach() {
    fill_endpoint(in_, site_);
    if (!is_reached(in_, site_)) keep_served(in_.facts, site_);
    out_.status.tunnel = fill_tunnel(in_, site_);
    out_.status.endpoint = endpoint_status(in_, site_);
    const auto* service = find_child(in_.facts, reconcile::kind_of<reconcile::Service>, site_.child("apiserver"));
    keep_ports(service ? service->spec.raw.view() : std::string_view(), site_);
    exposure_ = plan_exposure(in_, site_);
  }
  std::optional<HostedLine> stored(std::string_view condition) const {
    const auto* c = reconcile::find_condition(in_.cluster.status.conditions, condition);
    return c ? std::optional(HostedLine{c->status, c->reason.view(), c->message.str()}) : std::nullopt;
  }
  // A refused write is serious if pods or their keys need the object. A control plane works without its budget or its snapshots' volume.
  static bool is_serious(const RefusedChildWrite& w) {
    const auto is = [&](const reconcile::Kind& kind) { return w.resource == kind.resource; };
    return !is(reconcile::kind_of<reconcile::PersistentVolumeClaim>) && !is(reconcile::kind_of<reconcile::PodDisruptionBudget>) &&
           !is(reconcile::kind_of<reconcile::NetworkPolicy>) && !is(reconcile::kind_of<reconcile::Job>);
  }
  void report_refused(bool serious) {
    for (const auto& w : in_.facts.refused_writes)
      if (is_serious(w) == serious && !is_exposure_name(site_, w.name))
        pass_.problem(reason::child_refused, "Cluster", site_.name, w.message, serious);
  }

  void report_pods() {
    for (const auto& [part, p] : pod_problems_)
      pass_.problem(reason::pods_not_running, p.kind, p.name, std::string(component_name(part)) + ": " + p.message, false);
  }

  // ---- releases ----

  void versions() {
    for (const auto& [name, version] : in_.facts.packages) {
      auto& facts = release_.versions[name] = facts_of(version->spec);
      facts.line = version->metadata.labels.get(api::label::line);
    }
  }
  void snapshots() {
    const auto& before = in_.cluster.status.control_plane.etcd;
    if (!site_.snapshots.enabled) return;
    auto now = snapshots_now(site_, in_.facts, before ? before->snapshots : std::vector<api::EtcdSnapshot>(), out_.queries);
    if (now.empty() && !before) return;
    if (!out_.status.etcd) out_.status.etcd.emplace();
    out_.status.etcd->snapshots = std::move(now);
    out_.status.etcd->snapshot_interval = site_.snapshots.interval;
  }
  bool hold(std::string_view hop) {
    if (out_.status.tunnel && !no_tunnel_server_) {  // a version in between must not take the tunnel away
      no_tunnel_server_ = missing_tunnel_server(in_, hop);
      if (no_tunnel_server_) return true;
    }
    return (pass_.awaits_settings && !pass_.settings_problem) || waits_at_gates(pass_, std::string(hop));
  }
  void look_at_parts() {
    const auto& plane = in_.cluster.status.control_plane;
    release_.wanted = in_.cluster.spec.package_version ? in_.cluster.spec.package_version->name.str() : std::string();
    release_.current = plane.package_version.str();
    release_.rejected = plane.rejected_package_version.str();
    release_.steps = plane.upgrade_plan;
    const auto readiness = release_.current.empty() ? Readiness::ready : Readiness::available;
    for (const auto part : all_parts) {
      const auto i = static_cast<std::size_t>(part);
      // A Deployment reports itself if it makes no progress. This limit is for the StatefulSet, and if no progress is reported.
      release_.limits[i] = (site_.progress_deadline + site_.soak) * (pass_.replicas(part) + 1);
      const auto* w = pass_.found(part);
      if (!w) continue;
      release_.parts[i] = {.exists = true,
                           .package = std::string(w->metadata.annotations.get(api::annotation::package_version)),
                           .settled = pass_.rolled_out(part, readiness),
                           .failure = failure_of(*w),
                           .pod_problem = {}};
      if (!release_.parts[i].settled) out_.unsettled.emplace(suffix(part));
      if (release_.parts[i].settled && (part != ControlPlanePart::etcd || site_.prepared == 0)) continue;
      auto problem = find_pod_problem(in_.facts, site_, part, *w, in_.now, out_.queries);
      if (!problem) continue;
      release_.parts[i].pod_problem = problem->message;
      pod_problems_.emplace(part, std::move(*problem));
    }
  }
  ReleaseInput joined() const { return pass_.settings->joined(release_); }
  bool was_aborted_in_pause() const { return in_.cluster.status.control_plane.aborted_in_pause.value_or(false); }
  // Returns whether a rollback runs although the Cluster is paused.
  bool read_abort() {
    const auto& notes = in_.cluster.metadata.annotations;
    release_.aborted = notes.has(api::annotation::reject) && why_no_abort(joined(), notes.get(api::annotation::reject)).empty();
    has_led_back_ = release_.aborted && leads_back(joined());
    return in_.paused && (release_.aborted || (was_aborted_in_pause() && leads_back(joined())));
  }
  // The annotation is removed when the stored status has its effect, or if it can have none.
  void end_abort() {
    const auto& meta = in_.cluster.metadata;
    if (!meta.annotations.has(api::annotation::reject)) return;
    const auto version = std::string(meta.annotations.get(api::annotation::reject));
    if (!release_.aborted)
      pass_.event(true, reason::abort_ignored, "Abort", "the rollout of " + version + " isn't aborted: " + why_no_abort(joined(), version));
    else if (!has_led_back_ || (out_.status.aborted_in_pause && !was_aborted_in_pause()))
      return;
    // The lock of a guarded action is written to the same object, so that action waits for the next pass.
    std::erase_if(out_.actions, [](const reconcile::Action& a) { return a.guarded; });
    out_.permit.reset();
    out_.status.repairs = in_.cluster.status.control_plane.repairs;
    out_.actions.push_back(
        reconcile::write::annotate(reconcile::kind_of<api::Cluster>, meta, api::annotation::reject, {}, "it is valid only once"));
  }
  // While the Cluster is paused, a release doesn't continue, and its deadlines are extended.
  void stop_release() {
    decision_.phase = ReleasePhase::stopped;
    decision_.current = release_.current;
    decision_.rejected = release_.rejected;
    decision_.steps = release_.steps;
  }
  void decide() {
    const auto rollout = in_.cluster.spec.control_plane.rollout.value_or(api::ControlPlaneRollout{});
    const auto& history = in_.cluster.status.history;
    const auto* paused = reconcile::find_condition(in_.cluster.status.conditions, api::condition::paused);
    if (paused && paused->status == ConditionStatus::true_ && !was_aborted_in_pause())
      release_.steps = after_pause(std::move(release_.steps), paused->last_transition_time, in_.now);
    if (!history.empty() && history.back().result == api::ReleaseResult::none) release_.failure = history.back().message.str();
    release_.pause_on_failure = api::action(rollout.on_failure) == api::ControlPlaneFailureAction::pause;
    release_.patience = site_.progress_deadline;
    release_.kubelets = kubelets_of(in_.facts.nodes);
    // If the API server doesn't work, only a release can bring the cluster back into sight, so it must not wait for unknown kubelets.
    release_.kubelets.known = in_.facts.nodes_known || !pass_.found(ControlPlanePart::api_server) ||
                              pass_.found(ControlPlanePart::api_server)->status.ready_replicas == 0;
    release_.now = in_.now;
    release_.hold = [this](std::string_view hop) { return hold(hop); };
    decision_ = pass_.settings->decide(release_);
    report_release(pass_);
  }

  // ---- the status ----

  void describe() {
    auto& status = out_.status;
    status.replicas = site_.replicas;
    // Until etcd exists, the sizes follow the spec. And a Cluster that is being restored may get the status of one that had none.
    if (site_.sized_for > 0 && pass_.found(ControlPlanePart::etcd)) status.sized_for_bytes = site_.sized_for;
    status.ready_replicas =
        pass_.found(ControlPlanePart::api_server) ? pass_.found(ControlPlanePart::api_server)->status.ready_replicas : 0;
    out_.phase = phase();
    // During a release there may be one more pod than wanted, so only the number of ready pods counts.
    std::string not_ready;
    for (const auto part : all_parts) {
      const bool complete = pass_.found(part) && pass_.found(part)->status.ready_replicas >= pass_.replicas(part);
      if (part == ControlPlanePart::etcd) record_etcd(complete);
      if (complete || (part == ControlPlanePart::etcd ? only_awaits_joining() : only_awaits_scaling(pass_, part))) continue;
      not_ready += (not_ready.empty() ? "" : ", ") + std::string(component_name(part)) + " " + count(part);
      if (const auto why = pod_problems_.find(part); why != pod_problems_.end()) not_ready += " (" + why->second.message + ")";
    }
    if (site_.awaits_balancer)
      out_.control_plane = is_false(reason::waiting_for_load_balancer, exposure_.waiting);
    else if (not_ready.empty())
      out_.control_plane = is_true(reason::ready, growth_text(in_, site_));
    else
      out_.control_plane =
          is_false(release_.current.empty() ? reason::control_plane_creating : reason::control_plane_unhealthy, "not ready: " + not_ready);
  }
  bool only_awaits_joining() const {
    const auto* etcd = pass_.found(ControlPlanePart::etcd);
    if (site_.joining == 0 || !etcd || etcd->status.ready_replicas < site_.voters()) return false;
    return in_.now - api::etcd_unready_since(out_.status) < joining_patience;
  }
  // A lost member of etcd needs a person after some time (controllers/repair/records.cpp). The condition has only the time of the whole
  // control plane, and its message is for people.
  void record_etcd(bool complete) {
    auto& etcd = out_.status.etcd;
    if (complete || release_.current.empty()) {
      if (etcd) etcd->unready_since = {};
      return;
    }
    if (!etcd) etcd.emplace();
    if (etcd->unready_since == WallTime{}) etcd->unready_since = in_.now;
  }
  std::string count(ControlPlanePart part) const {
    const auto* w = pass_.found(part);
    return w ? std::to_string(w->status.ready_replicas) + " of " + std::to_string(pass_.replicas(part)) : std::string("(not there yet)");
  }
  api::ClusterPhase phase() const {
    const auto before = in_.cluster.status.phase;
    if (in_.paused && decision_.phase == ReleasePhase::stopped && before != api::ClusterPhase::pending) return before;
    switch (decision_.phase) {
      case ReleasePhase::creating: return api::ClusterPhase::provisioning;
      case ReleasePhase::updating: return api::ClusterPhase::updating;
      case ReleasePhase::rolling_back: return api::ClusterPhase::rolling_back;
      case ReleasePhase::stopped: return release_.current.empty() ? api::ClusterPhase::pending : api::ClusterPhase::running;
      case ReleasePhase::steady: break;
    }
    return api::ClusterPhase::running;
  }

  const HostedInput& in_;
  Site site_;
  HostedPlan out_;
  ReleaseInput release_;
  ReleaseDecision decision_;
  bool has_led_back_ = false;  // the stored status has the effect of an abort
  ExposurePlan exposure_;
  std::optional<HostedProblem> no_tunnel_server_;
  std::map<ControlPlanePart, PodProblem> pod_problems_;
  HostedPass pass_{.in = in_, .site = site_, .release = release_, .decision = decision_, .exposure = exposure_, .out = out_};
};

}  // namespace

const reconcile::Workload* HostedPass::found(ControlPlanePart part) const { return find_workload(in.facts, site, part); }

// Pods of prepared members never become ready, and hold nothing up.
bool HostedPass::rolled_out(ControlPlanePart part, Readiness readiness) const {
  const auto* w = found(part);
  if (w == nullptr) return false;
  const bool has_prepared = part == ControlPlanePart::etcd && site.prepared > 0 && replicas_in(*w) == site.named_members();
  if (!has_prepared) return is_rolled_out(*w, replicas(part), readiness);
  return (readiness == Readiness::ready ? w->status.ready_replicas : w->status.available_replicas) >= site.members;
}

const api::ClusterPackageVersion* HostedPass::etcd_package() const {
  const auto* w = found(ControlPlanePart::etcd);
  const auto it = w ? in.facts.packages.find(w->metadata.annotations.get(api::annotation::package_version)) : in.facts.packages.end();
  return it == in.facts.packages.end() ? nullptr : it->second.get();
}

void HostedPass::problem(std::string_view why, std::string kind, std::string name, std::string message, bool serious) {
  if (!out.problem) out.problem = HostedProblem{why, std::move(kind), std::move(name), std::move(message), serious};
}

void HostedPass::event(bool warning, std::string_view why, std::string_view action, const std::string& note) {
  out.events.push_back({.warning = warning, .reason = why, .action = action, .note = note, .regarding = {}});
}

void HostedPass::look_again_after(std::optional<std::chrono::seconds> after) {
  if (after) reconcile::look_again(out.again, std::max<std::chrono::seconds>(*after, 1s));
}

HostedPlan plan_hosted(const HostedInput& in) {
  if (auto past = recall(in)) {
    auto cluster = in.cluster;
    cluster.status.control_plane = std::move(past->status);
    const HostedInput recalled{.cluster = cluster, .facts = in.facts, .paused = in.paused, .connection = in.connection, .now = in.now};
    return HostedPlanner(recalled).only_report(std::move(past->problem));
  }
  if (is_held_by_restore(in.facts)) {
    auto held = HostedPlanner(in).only_report(std::nullopt);
    follow_restore(in, held);
    return held;
  }
  auto out = HostedPlanner(in).run();
  if (!in.paused) return out;
  const HostedInput resumed{.cluster = in.cluster, .facts = in.facts, .paused = false, .connection = in.connection, .now = in.now};
  auto would = HostedPlanner(resumed).run();  // a pause hides neither an edit that waits nor a release that has failed
  out.differs = would.differs;
  if (!out.problem && would.problem &&
      (would.problem->kind == "ClusterPackageVersion" || would.problem->reason == reason::settings_rejected))
    out.problem = std::move(would.problem);
  return out;
}

}  // namespace endstate::cluster
