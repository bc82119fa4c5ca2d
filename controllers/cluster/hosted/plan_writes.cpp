// The writes of a pass for a Hosted control plane: it creates missing objects, reverts manual changes, and gives the workloads the versions
// that plan_hosted.cpp has decided on. Then it handles members of etcd, unhealthy replicas, and snapshots.
#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/etcd.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/etcd/growth.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/etcd/steps.hpp"
#include "controllers/cluster/hosted/children/child_backups.hpp"
#include "controllers/cluster/hosted/children/child_fit.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/hosted/former.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/volume_notes.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/plan_keys.hpp"
#include "controllers/cluster/hosted/reach/exposure_facts.hpp"
#include "controllers/cluster/hosted/reach/tunnel.hpp"
#include "controllers/cluster/hosted/release/standstill.hpp"
#include "controllers/cluster/hosted/replica_repair.hpp"
#include "controllers/cluster/hosted/server/plan_encryption.hpp"
#include "controllers/model/turn.hpp"
#include "reconcile/base/time.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
namespace reason = api::reason;
using api::ConditionStatus;
using reconcile::Action;
using namespace std::chrono_literals;

// A new key alone is a rotation, like that of a CA.
bool edits_encryption(const HostedPass& pass, const reconcile::Workload& servers) {
  return mounted_files(pass.site, servers.spec).encryption_file != pass.site.encryption_file && !is_only_new_key(pass.in.facts.encryption);
}

// Repairs and rollbacks (control_plane_rollback) don't wait until the other parts are healthy.
std::string_view needed_operation(const HostedPass& pass, ControlPlanePart part, const reconcile::Workload& there, std::string_view target,
                                  const ChildObject& wanted) {
  const bool same = there.metadata.annotations.get(api::annotation::package_version) == target;
  const bool stopped = pass.decision.phase == ReleasePhase::stopped;
  if (pass.decision.phase == ReleasePhase::rolling_back || (stopped && !(same && has_released_settings(pass, part))))
    return api::operation::control_plane_rollback;
  if (!same && channel::follows(pass.in.cluster) && channel::goes_back(pass.in.cluster)) return api::operation::control_plane_rollback;
  if (changes_tunnel(there, wanted) || !has_released_settings(pass, part) ||
      (part == ControlPlanePart::api_server && edits_encryption(pass, there)))
    return api::operation::control_plane_update;
  const bool renewed = pod_annotation(there.spec, tunnel_certificate) != pod_annotation(wanted.spec, tunnel_certificate);
  if (same && (renewed || trust_of(there) != wanted_trust(pass.in.facts, part))) return api::operation::certificate_rotation;
  return same && has_drifted(there, wanted) ? api::operation::control_plane_rollback : api::operation::control_plane_update;
}

class HostedWriter {
 public:
  explicit HostedWriter(HostedPass& pass)
      : pass_(pass), in_(pass.in), site_(pass.site), release_(pass.release), decision_(pass.decision), out_(pass.out) {}

  void run() {
    if (out_.problem && out_.problem->reason == reason::invalid_spec) return;
    write_objects();
    note_volumes();
  }

  void run_paused() {
    const bool back = decision_.phase == ReleasePhase::rolling_back && !decision_.decided && site_.has_addresses();
    for (const auto part : all_parts) {
      const auto* there = pass_.found(part);
      if (!there || (back && take_back(part, *there))) continue;
      if (auto stop = stop_replacing(part, *there)) out_.actions.push_back(std::move(*stop));
    }
    if (!out_.status.aborted_in_pause) return;
    note_volumes();
    reconcile::look_again(out_.again, hosted_poll);
  }

 private:
  void write_objects() {
    for (const auto& c : services(site_)) ensure(c);
    if (pass_.exposure.service) ensure(*pass_.exposure.service);
    for (const auto& c : guards(site_)) ensure(with_room_for_evictions(c, in_, site_));
    for (const auto& c : backup_policies(site_, in_.facts)) ensure(c);
    if (site_.snapshots.enabled) ensure(snapshot_claim(site_));
    const bool keys_done = keys();
    if (!keys_done || site_.prepared > 0) out_.differs = true;
    const bool nothing_else = keys_done && !decision_.decided && !has_more_to_do();
    // A control plane whose exposure is refused isn't created: it would be Ready, and no host could reach it.
    const bool exposed = site_.created || is_exposed_at(in_.facts, site_, PortUse::api, site_.port);
    if (nothing_else && exposed) workloads();
    if (pass_.exposure.unused && !out_.permit) retire(*pass_.exposure.unused);
    if (!pass_.found(ControlPlanePart::etcd) || !site_.has_addresses()) return;
    const bool busy = !nothing_else || has_more_to_do();
    members(busy);
    if (!busy && decision_.phase == ReleasePhase::steady && !release_.current.empty()) repair();
    if (!release_.current.empty() && site_.snapshots.enabled && in_.facts.leaves.contains("apiserver-etcd-client")) plan_backups(pass_);
  }

  void note_volumes() {
    for (auto& note : write_notes(in_, site_)) {
      note.stage = last_stage;
      out_.actions.push_back(std::move(note));
    }
  }
  // An object that the API server refuses is retried in parallel and doesn't delay anything that can do without it.
  bool has_more_to_do() const {
    return std::any_of(out_.actions.begin(), out_.actions.end(), [](const Action& a) { return a.stage != last_stage; });
  }

  // ---- children ----

  void ensure(const ChildObject& wanted) {
    const auto* there = find_child(in_.facts, *wanted.kind, wanted.metadata.name);
    const auto before = out_.actions.size();
    if (!there)
      create(wanted, "it is missing");
    else if (!there->metadata.deleting() && !has(there->metadata, there->spec, wanted))
      out_.actions.push_back(apply(wanted, there->metadata, there->spec, "it isn't as it should be"));
    const auto& refused = in_.facts.refused_writes;
    const bool tried = std::any_of(refused.begin(), refused.end(),
                                   [&](const auto& w) { return w.resource == wanted.kind->resource && wanted.metadata.name == w.name; });
    if (tried && out_.actions.size() > before) out_.actions.back().stage = last_stage;
    if (out_.actions.size() > before) out_.differs = true;
  }
  // Returns whether the object is as wanted, apart from fields that Kubernetes doesn't change.
  bool has(const reconcile::ObjectMeta& there, const reconcile::Json& spec, const ChildObject& wanted) {
    if (is_as_wanted(there, spec, wanted)) return true;
    const auto fitted = fit(wanted, spec);
    if (!fitted.lost.empty() && !pass_.lost)
      pass_.lost = HostedProblem{reason::invalid_spec, std::string(wanted.kind->resource->kind), wanted.metadata.key().str(),
                                 wanted.metadata.name.str() + ": " + fitted.lost, false};
    return is_as_wanted(there, spec, fitted.child) || in_.facts.applied.contains(mark_of(fitted.child, there));
  }
  void create(const ChildObject& wanted, std::string why) {
    out_.actions.push_back({.operation = reconcile::write::Create{to_write(wanted, nullptr)},
                            .kind = wanted.kind,
                            .name_space = wanted.metadata.name_space,
                            .name = wanted.metadata.name,
                            .why = std::move(why)});
  }
  Action apply(const ChildObject& wanted, const reconcile::ObjectMeta& there, const reconcile::Json& spec, std::string why) const {
    const auto fitted = fit(wanted, spec);
    auto whole = to_write(fitted.child, &there);
    auto patch = removal(whole, there, spec);
    return {.operation = patch ? std::move(*patch) : reconcile::write::Apply{std::move(whole)},
            .kind = wanted.kind,
            .name_space = wanted.metadata.name_space,
            .name = wanted.metadata.name,
            .uid = there.uid,
            .resource_version = there.resource_version,
            .why = std::move(why),
            .mark = mark_of(fitted.child, there)};
  }
  void retire(const ChildObject& service) {
    out_.differs = true;
    out_.actions.push_back(reconcile::write::remove(*service.kind, service.metadata, "no host uses this exposure any more"));
    out_.actions.back().guarded = true;
    out_.permit = permit(api::operation::control_plane_update, "exposure/" + service.metadata.uid.str(), 0);
    out_.permit->component = suffix(ControlPlanePart::api_server);
  }

  // ---- keys ----

  // Returns true if all keys and certificates exist and are valid, so that pods may be created with them.
  bool keys() {
    // Without a backup of each stage, hosts could trust a CA that no backup has.
    const bool settled = in_.facts.backups.lacking.empty() && std::ranges::all_of(all_parts, [&](ControlPlanePart p) {
                           return pass_.rolled_out(p, Readiness::available) && trust_of(*pass_.found(p)) == wanted_trust(in_.facts, p);
                         });
    auto plan = plan_keys(in_, site_, settled);
    for (auto& a : plan.actions) out_.actions.push_back(std::move(a));
    for (auto& e : plan.events) out_.events.push_back(std::move(e));
    for (auto& q : plan.queries) out_.queries.push_back(std::move(q));
    if (const auto& p = plan.problem) pass_.problem(p->reason, "Secret", site_.name_space + "/" + site_.child(p->secret), p->message);
    out_.certificates = plan.line ? std::move(*plan.line) : is_false(reason::control_plane_creating, "not all of them are made yet");
    if (plan.again) reconcile::look_again(out_.again, *plan.again);
    out_.status.rotations = std::move(plan.rotations);
    return plan_encryption(pass_, settled && plan.done) && plan.done;
  }

  // ---- workloads ----

  void workloads() {
    bool before_ready = true, before_settled = true;
    const bool back = decision_.phase == ReleasePhase::rolling_back;
    for (const auto part : all_parts) {
      const auto& target = decision_.targets[static_cast<std::size_t>(part)];
      const auto package = in_.facts.packages.find(target);
      const auto* there = pass_.found(part);
      if (!target.empty() && package != in_.facts.packages.end()) {
        auto wanted = released_workload(pass_, part, *package->second);
        const bool grows = part == ControlPlanePart::etcd && there && gets_prepared_pods(*there, wanted);
        if (grows) wanted = with_prepared_pods(std::move(wanted), site_);
        const bool fits = there && has(there->metadata, there->spec, wanted);
        if (grows && fits) begin_joining(in_, site_, *out_.status.etcd);
        if (!fits) out_.differs = true;
        // Only now, so that no pod gets a template that was taken back during the pause.
        if (fits && !(back && step_is(part, api::PlanStepState::pending))) go_on(part, *there);
        if (!there) {
          // Only a creation has an order: a part that was deleted doesn't wait until another one has all of its pods.
          const bool has_files = part != ControlPlanePart::api_server || !pass_.awaits_settings || site_.created;
          if ((before_ready || site_.created) && has_files) create(wanted, "it is missing");
        } else if (!there->metadata.deleting() && !fits) {
          const auto operation = needed_operation(pass_, part, *there, target, wanted);
          const bool waits = operation != api::operation::control_plane_rollback;
          if (waits && !before_settled) break;
          if (waits && part == ControlPlanePart::etcd && EtcdSteps(access_to(site_), in_.facts).is_defragmenting())
            break;  // the end of its Job triggers a pass
          if (!waits || part != ControlPlanePart::etcd || !waits_for_members(*there, wanted)) {
            change(part, wanted, *there, target, operation);
            if (!back) break;
          }
        }
      }
      // The controller manager and the scheduler don't wait for one another.
      if (part != ControlPlanePart::controller_manager) before_ready = before_ready && pass_.rolled_out(part, Readiness::ready);
      before_settled = before_settled && pass_.rolled_out(part, Readiness::available);
    }
    if (decision_.phase != ReleasePhase::steady) reconcile::look_again(out_.again, hosted_poll);
  }
  // A StatefulSet updates no pod while a later one isn't ready. So the prepared pods come after all other changes, and go before the next.
  bool gets_prepared_pods(const reconcile::Workload& etcd, const ChildObject& wanted) {
    if (site_.prepared == 0 || decision_.phase == ReleasePhase::updating || decision_.phase == ReleasePhase::rolling_back) return false;
    return has(etcd.metadata, etcd.spec, with_prepared_pods(wanted, site_)) ||
           (has(etcd.metadata, etcd.spec, wanted) && pass_.rolled_out(ControlPlanePart::etcd, Readiness::available));
  }
  // Steps that change nothing don't count.
  bool step_is(ControlPlanePart part, api::PlanStepState state) const {
    return std::any_of(decision_.steps.begin(), decision_.steps.end(), [&](const api::UpgradeStep& step) {
      return step.component == component_name(part) && step.state == state &&
             (step.from != step.to || step.from_settings != step.to_settings);
    });
  }
  void go_on(ControlPlanePart part, const reconcile::Workload& there) {
    if (auto action = go_on_replacing(part, there)) out_.actions.push_back(std::move(*action));
  }
  // In a pause, only the version of a part is changed. Returns false if it isn't this part's turn, or if the release hasn't touched it.
  bool take_back(ControlPlanePart part, const reconcile::Workload& there) {
    const auto& target = decision_.targets[static_cast<std::size_t>(part)];
    const auto package = in_.facts.packages.find(target);
    if (!step_is(part, api::PlanStepState::running) || package == in_.facts.packages.end() || there.metadata.deleting()) return false;
    if (there.metadata.annotations.get(api::annotation::package_version) == target && has_released_settings(pass_, part))
      go_on(part, there);
    else
      change(part, released_workload(pass_, part, *package->second), there, target, api::operation::control_plane_rollback);
    return true;
  }
  bool waits_for_members(const reconcile::Workload& etcd, const ChildObject& wanted) {
    if (!must_wait_for_members(site_, in_.facts, etcd, wanted)) return false;
    if (out_.control_plane.status == ConditionStatus::false_)
      out_.control_plane.message += "; a change of etcd waits until all of its members are ready";
    return true;
  }
  void change(ControlPlanePart part, const ChildObject& wanted, const reconcile::Workload& there, const std::string& target,
              std::string_view operation) {
    const bool same = there.metadata.annotations.get(api::annotation::package_version) == target;
    auto action = apply(wanted, there.metadata, there.spec, "a new version");
    if (operation == api::operation::certificate_rotation)
      action.why = "it must load other certificates";
    else if (operation == api::operation::control_plane_rollback)
      action.why = same ? "it isn't as it should be" : "back to the last version at which it was healthy";
    action.guarded = true;
    out_.actions.push_back(std::move(action));
    if (out_.permit) return;
    out_.permit = permit(operation, target + "/" + std::string(suffix(part)), there.metadata.generation.value_or(0));
    // A rollback may change several parts at once.
    if (decision_.phase != ReleasePhase::rolling_back) out_.permit->component = suffix(part);
  }
  // `attempt` is the workload's generation, so that a repeated request for the same change isn't counted again.
  reconcile::PermitRequest permit(std::string_view operation, const std::string& revision, std::int64_t attempt) const {
    const auto& meta = in_.cluster.metadata;
    return {.cluster = meta.key(),
            .operation = operation,
            .subject = meta.key(),
            .subject_uid = meta.uid,
            .revision = revision,
            .attempt = attempt,
            .domain = {},
            .lasts = std::chrono::seconds(60)};  // its lock may end before the guard has seen it
  }

  // ---- etcd's members ----

  void members(bool busy) {
    const auto* package = pass_.etcd_package();
    const auto all_available = std::all_of(std::begin(all_parts), std::end(all_parts),
                                           [&](ControlPlanePart p) { return pass_.rolled_out(p, Readiness::available); });
    auto plan = plan_members({.site = site_,
                              .facts = in_.facts,
                              .before = in_.cluster.status.control_plane.etcd,
                              .image = package ? package->spec.components.etcd.image.str() : std::string(),
                              .created = !release_.current.empty(),
                              .busy = busy || decision_.phase != ReleasePhase::steady || !all_available,
                              .settled = pass_.rolled_out(ControlPlanePart::etcd, Readiness::ready),
                              .patient = !has_former_pods(*pass_.found(ControlPlanePart::etcd)),
                              .quota = package ? quota_of(site_, with_released_args(pass_, package->spec.components).etcd) : 0,
                              .now = in_.now,
                              .wipe_since = compacts_since(in_.facts.encryption)});
    // Guarded actions need their own permit. If the plan has one already, they wait for the next pass.
    for (auto& a : plan.actions) {
      if (a.guarded && out_.permit) continue;
      out_.actions.push_back(std::move(a));
    }
    if (!plan.permit.empty() && !out_.permit) {
      out_.permit = permit(api::operation::control_plane_repair, plan.permit, 0);
      if (!plan.event.empty()) pass_.event(true, reason::etcd_member_lost, "Replace", plan.event);
    }
    for (auto& q : plan.queries) out_.queries.push_back(std::move(q));
    if (plan.has_joined) out_.status.etcd->joining = site_.joining > 1 ? std::optional(site_.joining - 1) : std::nullopt;
    if (!plan.full.empty()) out_.control_plane = is_false(reason::etcd_full, plan.full);
    if (!plan.members.empty()) {
      if (!out_.status.etcd) out_.status.etcd.emplace();
      out_.status.etcd->members = std::move(plan.members);
      out_.status.etcd->members_time = plan.members_time;
    }
    if (plan.problem)
      pass_.problem(plan.problem->reason, plan.problem->kind, plan.problem->name, plan.problem->message, plan.problem->serious);
    if (!plan.progress.empty() && out_.control_plane.status == ConditionStatus::false_)
      out_.control_plane = is_false(reason::etcd_member_lost, plan.progress);
    pass_.look_again_after(plan.again);
  }

  // ---- replicas ----

  // Repairs are counted only if they are permitted.
  void repair() {
    auto plan = plan_repair({.site = site_, .facts = in_.facts, .before = in_.cluster.status.control_plane.repairs, .now = in_.now});
    if (plan.problem)
      pass_.problem(plan.problem->reason, plan.problem->kind, plan.problem->name, plan.problem->message, plan.problem->serious);
    if (!plan.actions.empty() && out_.permit) return;
    for (auto& a : plan.actions) out_.actions.push_back(std::move(a));
    if (!plan.permit.empty()) out_.permit = permit(api::operation::control_plane_repair, plan.permit, 0);
    if (!plan.event.empty()) pass_.event(true, reason::replica_failing, "Repair", plan.event);
    out_.status.repairs = std::move(plan.repairs);
    // A replica is considered unhealthy after some time, which no watch event reports.
    if (out_.control_plane.status != ConditionStatus::true_) pass_.look_again_after(30s);
  }

  HostedPass& pass_;
  // The same data, by shorter names.
  const HostedInput& in_;
  const Site& site_;
  const ReleaseInput& release_;
  const ReleaseDecision& decision_;
  HostedPlan& out_;
};

}  // namespace

void plan_writes(HostedPass& pass) { HostedWriter(pass).run(); }
void plan_paused_writes(HostedPass& pass) { HostedWriter(pass).run_paused(); }

}  // namespace endstate::cluster
