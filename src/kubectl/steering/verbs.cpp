#include "src/kubectl/steering/verbs.hpp"

#include <algorithm>
#include <format>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/member_settings.hpp"
#include "reconcile/json/patch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::MergePatch, reconcile::Text, reconcile::Value;
using What = WriteDecision::What;

// Returns a patch that applies only to exactly the version of the object that was read.
MergePatch patch_of(const reconcile::ObjectMeta& meta) {
  return MergePatch().set({"metadata", "uid"}, meta.uid).set({"metadata", "resourceVersion"}, meta.resource_version);
}

WriteDecision annotate(const reconcile::ObjectMeta& meta, std::string_view key, Value value, std::string message, std::string request) {
  return {.what = What::write,
          .message = std::move(message),
          .body = patch_of(meta).set({"metadata", "annotations", std::string(key)}, std::move(value)).json(),
          .request = std::move(request)};
}

// It was asked for before, and the operator may still have to take it.
WriteDecision asked_before(std::string message, std::string request) {
  return {.what = What::nothing, .message = std::move(message), .request = std::move(request)};
}

std::string name_of_set(const api::MachineSet& set) { return "machineset/" + set.metadata.name.str(); }

// What a set and a Cluster have in common.
struct Pausable {
  const reconcile::ObjectMeta& meta;
  std::string name;
  bool by_spec, aborted_in_pause;

  bool by_annotation() const { return meta.annotations.has(api::annotation::paused); }
  bool paused() const { return by_spec || by_annotation(); }
};
Pausable pausable(const api::MachineSet& set) {
  return {set.metadata, name_of_set(set), set.spec.paused.value_or(false),
          set.status.rollout && set.status.rollout->aborted_in_pause.value_or(false)};
}

// Returns the value for an annotation that requests an action. The operator ignores a value that it has already handled, so a repeated
// request gets a unique suffix after an @. A first request has none, so it equals the annotation that a user would write.
std::string request_value(const api::MachineSet& set, const std::string& value, const Text& handled) {
  if (handled.view().substr(0, handled.view().find('@')) != value) return value;
  return value + "@" + set.metadata.resource_version.str();
}

// Returns whether the annotation already requests this and the operator hasn't handled it yet.
bool is_requested(const api::MachineSet& set, std::string_view key, const std::string& value, const Text& handled) {
  const auto requested = set.metadata.annotations.get(key);
  return requested.substr(0, requested.find('@')) == value && !(handled == requested);
}

WriteDecision pause(const Pausable& object, const FieldOwners& owners) {
  const std::string value = "kubectl endstate rollout pause", request = "the pause of " + object.name;
  if (object.paused() && object.aborted_in_pause)
    return {What::refused,
            object.name + " is paused, but goes back because it was aborted meanwhile. To stop that, resume it and pause it again"};
  // A field gets a new manager only with a new value.
  if (object.by_annotation() && owners.flux_ends_pause)
    return annotate(object.meta, api::annotation::paused,
                    std::string(object.meta.annotations.get(api::annotation::paused)) + " (" + value + ")",
                    object.name + " paused again, so that Flux doesn't end the pause", request);
  if (object.paused())
    return asked_before(object.name + " is paused already" + (object.by_annotation() ? "" : ", by its spec.paused"), request);
  return annotate(object.meta, api::annotation::paused, value, object.name + " paused", request);
}

WriteDecision resume(const Pausable& object, const FieldOwners& owners) {
  const auto request = "the end of the pause of " + object.name;
  if (!object.paused()) return asked_before(object.name + " isn't paused", request);
  auto patch = patch_of(object.meta);
  if (object.by_annotation()) patch.remove({"metadata", "annotations", std::string(api::annotation::paused)});
  if (object.by_spec) patch.remove({"spec", "paused"});
  WriteDecision out{.what = What::write, .message = object.name + " resumed", .body = patch.json(), .request = request};
  if (object.by_spec) out.message += "; spec.paused was true and is taken out: take it out of the files that it is applied from, too";
  if (!owners.of_pause.empty()) out.notes.push_back(owners.of_pause + " applies this pause, and puts it back unless you remove it in Git");
  return out;
}

// A rollout also has the phase Paused when it waits by itself, and `resume` doesn't end that.
WriteDecision resume_set(const api::MachineSet& set, const std::string& by_cluster, const FieldOwners& owners) {
  auto out = resume(pausable(set), owners);
  const bool writes = out.what == What::write;
  if (!by_cluster.empty() && !writes) return {What::refused, name_of_set(set) + " stays paused: " + by_cluster};
  out.held = by_cluster;
  const auto& rollout = set.status.rollout;
  if (!rollout || rollout->phase != api::RolloutPhase::paused || set.metadata.deleting()) return out;
  const auto waits = "its rollout waits: " + rollout->message.str();
  if (!writes) return {What::refused, name_of_set(set) + " has no pause that resume can end; " + waits + " (see promote, retry and abort)"};
  out.notes.push_back(waits);
  return out;
}

bool under_way(const api::MachineSet& set) {
  const auto& st = set.status;
  return st.rollout && st.rollout->revision == st.update_revision && !(st.update_revision == st.current_revision) &&
         !rejection(set, st.update_revision);
}

// `paused` says why the set is paused, or is empty.
WriteDecision promote(const api::MachineSet& set, const std::string& step, const std::string& paused) {
  const auto& st = set.status;
  if (!under_way(set)) return {What::refused, "no rollout of " + name_of_set(set) + " is under way: there is nothing to promote"};
  if (is_abort_pending(set, st.update_revision))
    return {What::refused, "revision " + st.update_revision.str() + " is being aborted: there is nothing to promote"};
  const auto& rollout = *st.rollout;
  const std::string at = step.empty() ? rollout.step.str() : step;
  const auto steps = machine_set::resolve_steps(set.spec.rollout, api::replicas(set));
  const auto index = [&](const std::string& name) {
    return std::find_if(steps.begin(), steps.end(), [&](const auto& s) { return s.name == name; }) - steps.begin();
  };
  if (at.empty()) return {What::refused, "the rollout hasn't reached its first step: " + rollout.message.str()};
  if (index(at) == static_cast<std::ptrdiff_t>(steps.size())) {
    std::string names;
    for (const auto& s : steps) names.append(names.empty() ? "" : ", ").append(s.name.view());
    return {What::refused, "there is no step " + at + "; the steps are " + names};
  }
  if (!rollout.step.empty() && index(at) < index(rollout.step.str()))
    return {What::nothing, "step " + at + " is past already; the rollout is at step " + rollout.step.str()};
  const bool is_early = !(rollout.step == at) || rollout.phase != api::RolloutPhase::paused;
  if (!paused.empty() && (!is_early || step.empty())) return {What::refused, "step " + at + " can't go on: " + paused};
  if (step.empty() && is_early)
    return {What::refused, "step " + at + " isn't waiting (" + std::string(reconcile::name_of(rollout.phase)) +
                               "): its machines are on the way. To promote it ahead of time, name it: --step " + at};
  if (!is_early && rollout.pause_start_time == reconcile::WallTime{} && rollout.lost == 0)
    return {What::refused, "step " + at + " waits for something that a promotion doesn't end: " + rollout.message.str()};
  const std::string value = st.update_revision.str() + "/" + at,
                    request = is_early ? "" : "the promotion of step " + at + " of " + name_of_set(set);
  if (is_requested(set, api::annotation::promote, value, st.handled.promote))
    return asked_before("step " + at + " is promoted already", request);
  auto out =
      annotate(set.metadata, api::annotation::promote, request_value(set, value, st.handled.promote),
               "step " + at + " of revision " + st.update_revision.str() + " promoted" + (is_early ? " ahead of time" : ""), request);
  if (const auto other = set.metadata.annotations.get(api::annotation::promote); !other.empty() && !(st.handled.promote == other))
    out.notes.push_back("this replaces the promotion " + std::string(other) + ": a set keeps only one");
  if (!paused.empty()) out.notes.push_back(paused);
  return out;
}

WriteDecision retry(const api::MachineSet& set, const std::string& paused) {
  const auto& revision = set.status.update_revision;
  if (is_abort_pending(set, revision)) return {What::refused, "revision " + revision.str() + " is being aborted: retry it after that"};
  const auto* stalled = reconcile::find_condition(set.status.conditions, api::condition::stalled);
  const bool is_stalled = stalled && stalled->status == api::ConditionStatus::true_;
  if (revision.empty() || (!rejection(set, revision) && !(is_stalled && stalled->reason == api::reason::analysis_inconclusive))) {
    const auto text = "revision " + revision.str() + " of " + name_of_set(set) + " isn't rejected: there is nothing to retry";
    if (is_stalled) return {What::refused, text + ", and it stays stalled: " + stalled->reason.str() + ": " + stalled->message.str()};
    return {What::nothing, text};
  }
  if (!paused.empty()) return {What::refused, "revision " + revision.str() + " can't be tried: " + paused};
  return annotate(set.metadata, api::annotation::retry, request_value(set, revision.str(), set.status.handled.retry),
                  "revision " + revision.str() + " is tried again", "the retry of revision " + revision.str() + " of " + name_of_set(set));
}

WriteDecision abort(const api::MachineSet& set, const std::string& by_cluster) {
  const auto& st = set.status;
  const auto& revision = st.update_revision;
  if (!st.rollout || revision == st.current_revision)
    return {What::refused, "no rollout of " + name_of_set(set) + " is under way: there is nothing to abort"};
  const auto own = pausable(set);
  const bool is_retried = set.metadata.annotations.has(api::annotation::retry);
  const bool stands_still = !by_cluster.empty() || (own.paused() && !own.aborted_in_pause);
  const auto phase = st.rollout->phase;
  const bool goes_back = phase == api::RolloutPhase::rolled_back || (phase == api::RolloutPhase::rolling_back && !stands_still);
  if (const auto* why = rejection(set, revision); why && goes_back && !is_retried)
    return {What::nothing, "revision " + revision.str() + " is rejected already, since " + reconcile::format_rfc3339(why->time)};
  auto out = asked_before("revision " + revision.str() + " is aborted already",
                          "the abort of revision " + revision.str() + " of " + name_of_set(set));
  out.held = by_cluster;
  if (own.paused()) out.notes.push_back(name_of_set(set) + " stays paused for everything else");
  if (is_abort_pending(set, revision) && !is_retried) return out;
  auto patch = patch_of(set.metadata);
  patch.set({"metadata", "annotations", std::string(api::annotation::reject)}, request_value(set, revision.str(), st.handled.reject));
  for (const auto overruled : {api::annotation::retry, api::annotation::promote})  // the last word counts
    if (set.metadata.annotations.has(overruled)) patch.remove({"metadata", "annotations", std::string(overruled)});
  out.what = What::write;
  out.message = "revision " + revision.str() + " aborted: its machines go back to " + st.current_revision.str();
  out.body = patch.json();
  return out;
}

WriteDecision abort_release(const api::Cluster& cluster, const Pausable& own) {
  const auto& plane = cluster.status.control_plane;
  if (cluster.spec.control_plane.type != api::ControlPlaneType::hosted || !cluster.spec.package_version)
    return {What::refused,
            "endstate doesn't run the control plane of " + own.name + ": there is nothing to abort. Name its MachineSets instead"};
  const auto* turn = channel::follows(cluster) ? channel::turn_of(cluster) : nullptr;
  const auto wanted = (turn != nullptr ? turn->release.control_plane : cluster.spec.package_version->name).str();
  const auto request = "the abort of the rollout of " + wanted + " of " + own.name;
  const bool stands_still = own.paused() && !own.aborted_in_pause && !plane.upgrade_plan.empty();
  if (plane.rejected_package_version == wanted && !stands_still)
    return {What::nothing, "the rollout of " + wanted + " is rejected already"};
  const bool has_steps = std::ranges::any_of(plane.upgrade_plan, [](const auto& step) { return step.state != api::PlanStepState::done; });
  if (plane.package_version.empty() || (plane.package_version == wanted && !has_steps))
    return {What::refused, "no upgrade or update of the control plane of " + own.name + " is under way: there is nothing to abort"};
  if (cluster.metadata.annotations.get(api::annotation::reject) == wanted)
    return asked_before("the rollout of " + wanted + " is aborted already", request);
  return annotate(cluster.metadata, api::annotation::reject, wanted,
                  "the rollout of " + wanted + " is aborted: the control plane goes back to " + plane.package_version.str(), request);
}

// Of a MachineSet: the revision to which the last undo has led. Only the plugin reads it.
constexpr std::string_view undone_to = "endstate.dev/undone-to";

// Notes the undo, and rejects a revision that is still on trial, so that no GitOps tool begins its rollout again. Returns whether it did.
bool note_undo(const api::MachineSet& set, const Recorded& to, reconcile::JsonPatch& patch) {
  const auto& st = set.status;
  auto annotations = set.metadata.annotations;
  annotations.set(undone_to, to.hash);
  const bool rejects = to.hash == st.current_revision && !(st.update_revision == to.hash) && !rejection(set, st.update_revision);
  if (rejects) annotations.set(api::annotation::reject, request_value(set, st.update_revision.str(), st.handled.reject));
  if (set.metadata.annotations.empty()) patch.add("/metadata/annotations", Value::raw("{}"));
  for (const auto key : {undone_to, api::annotation::reject})
    if (annotations.get(key) != set.metadata.annotations.get(key))
      patch.add("/metadata/annotations/endstate.dev~1" + std::string(key.substr(key.find('/') + 1)), reconcile::Text(annotations.get(key)));
  return rejects;
}

WriteDecision undo(const RolloutArgs& args, const api::MachineSet& set, const std::vector<Recorded>& revisions, const std::string& paused,
                   const FieldOwners& owners) {
  const auto last = std::ranges::find(revisions, set.metadata.annotations.get(undone_to), [](const Recorded& r) { return r.hash.view(); });
  if (!args.revision && last != revisions.end() && last->template_ == present_template(set))
    return {What::nothing, name_of_set(set) + " was rolled back to revision " + std::to_string(last->number) +
                               " already; --to-revision names another one"};
  const auto found = undo_target(set, revisions, args.revision);
  if (!found) return {What::refused, found.error().message};
  const auto& to = **found;
  if (const auto* why = rejection(set, to.hash); why && !args.force)
    return {What::refused, "revision " + std::to_string(to.number) + " (" + to.hash.str() + ") was rejected at step " + why->step.str() +
                               ": " + why->message.str() +
                               ". --force puts it back all the same; it is tried only after: kubectl endstate rollout retry " +
                               name_of_set(set)};
  if (to.template_ == present_template(set))
    return {What::nothing,
            name_of_set(set) + " has the template of revision " + std::to_string(to.number) + " (" + to.hash.str() + ") already"};
  if (const auto pool = set.metadata.labels.get(api::label::pool); !pool.empty())
    return {What::refused, name_of_set(set) + " has the template of the pool " + std::string(pool) + " of Cluster " +
                               set.spec.cluster_name.str() +
                               ": take the edit back there, in spec.workers, class or kubernetesVersion. `kubectl endstate diff " +
                               name_of_set(set) + " --to-revision " + std::to_string(to.number) +
                               "` shows what differs, and `rollout abort` takes back a rollout that is under way"};
  if (const auto has = topology::settings_among(set.spec.template_.spec.packages); !has.empty() && !to.template_.contains(has))
    return {What::refused, std::format("revision {} has other settings than Cluster {} gives its members: take the edit back there, in "
                                       "spec.controlPlane, and any other one in the set's template",
                                       to.number, set.spec.cluster_name.view())};
  const auto restored = template_to_restore(set, to);
  if (!restored) return {What::refused, restored.error().message};
  reconcile::JsonPatch patch;
  patch.test("/metadata/uid", set.metadata.uid).test("/metadata/resourceVersion", set.metadata.resource_version);
  patch.replace("/spec/template", Value::raw(*restored));
  // It is no part of a revision.
  if (const auto& selector = set.spec.template_.spec.host_selector) patch.add("/spec/template/spec/hostSelector", *selector);
  const bool rejects = note_undo(set, to, patch);
  const auto title = "revision " + std::to_string(to.number) + " (" + to.hash.str() + ")";
  WriteDecision out{.what = What::write,
                    .message = name_of_set(set) + " rolled back to " + title,
                    .body = patch.json(),
                    .json_patch = true,
                    .request = "the return of " + name_of_set(set) + " to " + title,
                    .held = paused};
  if (rejection(set, to.hash)) out.notes.push_back("no machine gets it before: kubectl endstate rollout retry " + name_of_set(set));
  for (const auto& slot : set.spec.template_.spec.packages)
    if (to.template_.find(R"("name":")" + slot.name.str() + '"') == std::string::npos)
      out.notes.push_back("this removes the package " + slot.name.str());
  if (!owners.of_template.empty())
    out.notes.push_back(owners.of_template + " applies this template, and puts the other one back unless you revert the change in Git" +
                        (rejects ? "; it stays rejected" : ""));
  return out;
}

}  // namespace

std::string paused_by_cluster(const api::MachineSet& set, const api::Cluster* cluster) {
  const auto* paused = reconcile::find_condition(set.status.conditions, api::condition::paused);
  const bool says_so = paused && paused->status == api::ConditionStatus::true_ && paused->message.view().starts_with("its Cluster");
  if (cluster != nullptr ? !is_paused(*cluster) : !says_so) return {};
  const auto name = set.spec.cluster_name.str();
  return "its Cluster " + name + " is paused; to end that: kubectl endstate rollout resume cluster/" + name;
}

bool is_template_seen(const api::MachineSet& set, const std::vector<Recorded>& revisions) {
  if (set.status.observed_generation.value_or(-1) >= set.metadata.generation.value_or(1)) return true;
  const auto canonical = present_template(set);
  return std::ranges::any_of(revisions,
                             [&](const Recorded& r) { return r.hash == set.status.update_revision && r.template_ == canonical; });
}

WriteDecision decide(const RolloutArgs& args, const api::MachineSet& set, const std::vector<Recorded>& revisions,
                     const api::Cluster* cluster, const FieldOwners& owners) {
  const auto own = pausable(set);
  const auto by_cluster = paused_by_cluster(set, cluster);
  // A pause also holds a deletion.
  if (args.verb == RolloutVerb::pause) return pause(own, owners);
  if (args.verb == RolloutVerb::resume) return resume_set(set, by_cluster, owners);
  if (set.metadata.deleting()) return {What::refused, own.name + " is being deleted"};
  if (cluster != nullptr && member_set_of(cluster->spec.control_plane) == set.metadata.name &&
      (args.verb == RolloutVerb::abort || args.verb == RolloutVerb::undo))
    if (const auto plane = control_plane_of(*cluster); plane.is_between_minors())
      return {What::refused, "a member has Kubernetes " + plane.newest +
                                 " and can't go back. To stop the upgrade where it is: kubectl endstate rollout pause " + own.name};
  const auto paused =
      !by_cluster.empty() || !own.paused() ? by_cluster : "the set is paused; to end that: kubectl endstate rollout resume " + own.name;
  if (args.verb == RolloutVerb::undo) return undo(args, set, revisions, paused, owners);
  if (!is_template_seen(set, revisions))
    return {What::refused,
            "the operator hasn't seen the last edit of " + own.name +
                ", so its revision isn't known, and nothing was written. Does the operator run? pause and undo work without it"};
  if (args.verb == RolloutVerb::promote) return promote(set, args.step, paused);
  if (args.verb == RolloutVerb::retry) return retry(set, paused);
  return args.verb == RolloutVerb::abort ? abort(set, by_cluster) : WriteDecision{What::refused, "not a verb that writes"};
}

WriteDecision decide(RolloutVerb verb, const api::Cluster& cluster, const FieldOwners& owners) {
  const Pausable own{cluster.metadata, "cluster/" + cluster.metadata.name.str(), cluster.spec.paused.value_or(false),
                     cluster.status.control_plane.aborted_in_pause.value_or(false)};
  if (verb == RolloutVerb::pause) return pause(own, owners);
  if (verb == RolloutVerb::resume) return resume(own, owners);
  if (cluster.metadata.deleting()) return {What::refused, own.name + " is being deleted"};
  return verb == RolloutVerb::abort ? abort_release(cluster, own) : WriteDecision{What::refused, "not a verb for Clusters"};
}

WriteDecision decide(RolloutVerb verb, const api::ReleaseChannel& channel, const FieldOwners& owners) {
  const Pausable own{channel.metadata, "releasechannel/" + channel.metadata.name.str(), channel.spec.paused.value_or(false), false};
  return verb == RolloutVerb::pause ? pause(own, owners) : resume(own, owners);
}

}  // namespace endstate::kubectl
