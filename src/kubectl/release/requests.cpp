#include "src/kubectl/release/requests.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/model/history.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/patch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using api::ApprovalDecision, api::WaveGate, reconcile::Code, reconcile::fail;

struct GateOfWave {
  reconcile::Text wave;
  WaveGate gate{};
  bool is_next = true;  // of its wave, so the status shows who has approved it
};

// A release can be rejected at any time. An approval ahead of time must name its wave, so that a repeated command opens no second gate.
Result<GateOfWave> next_gate(const api::ReleaseChannel& channel, bool rejects) {
  const auto& waves = channel.status.waves;
  const auto waiting = std::ranges::find(waves, api::WavePhase::waiting_for_approval, &api::WaveStatus::phase);
  const auto next = waiting != waves.end() ? waiting : std::ranges::find_if(waves, [](const auto& w) { return w.gate.has_value(); });
  if (next == waves.end() || !next->gate)
    return fail(Code::invalid, std::string("the release has no gate left") +
                                   (rejects ? "; to roll it back: kubectl endstate release undo " + channel.metadata.name.str() : ""));
  if (waiting == waves.end() && !rejects)
    return fail(Code::invalid, "the release waits at no gate now; --wave " + next->name.str() + " approves the next one ahead of time");
  return GateOfWave{next->name, *next->gate};
}

Result<GateOfWave> named_gate(const ReleaseArgs& args, const api::ReleaseChannel& channel) {
  const auto wave = std::ranges::find(channel.spec.waves, args.wave, &api::Wave::name);
  const auto status = std::ranges::find(channel.status.waves, args.wave, &api::WaveStatus::name);
  if (wave == channel.spec.waves.end() || status == channel.status.waves.end()) {
    std::string all;
    for (const auto& w : channel.spec.waves) all.append(all.empty() ? "" : ", ").append(w.name.view());
    return fail(Code::invalid, "there is no wave " + args.wave + "; there are: " + all);
  }
  if (!wave->approval) return fail(Code::invalid, "wave " + args.wave + " needs no approval");
  const auto gate = args.gate.empty()       ? status->gate.value_or(WaveGate::before)
                    : args.gate == "Before" ? WaveGate::before
                                            : WaveGate::after;
  if (!args.gate.empty() && !has_gate(*wave, gate)) return fail(Code::invalid, "wave " + args.wave + " has no gate " + args.gate);
  if (!status->gate || gate < *status->gate) return fail(Code::invalid, "that gate of wave " + args.wave + " has passed");
  return GateOfWave{wave->name, gate, gate == *status->gate};
}

std::string why_no_decision(const ReleaseArgs& args, const api::ReleaseChannel& channel) {
  const auto& id = channel.spec.release.id;
  if (!is_spec_seen(channel)) return "the operator hasn't seen the last edit of the channel, and nothing was written. Does it run?";
  if (!args.release.empty() && !(id == args.release)) return "the channel has release " + id.str() + " now, and not " + args.release;
  const auto& record = channel.status.history.back();
  if (record.result != api::ChannelResult::none)
    return "release " + id.str() + " is over: " + std::string(reconcile::name_of(record.result));
  return record.way_back.value_or(false) ? "release " + id.str() + " is a rollback, and has no gates" : "";
}

}  // namespace

bool is_spec_seen(const api::ReleaseChannel& channel) {
  return channel.status.observed_generation == channel.metadata.generation && !channel.status.history.empty();
}

GateDecision decide_gate(const ReleaseArgs& args, const api::ReleaseChannel& channel, const std::string& user) {
  if (auto why = why_no_decision(args, channel); !why.empty()) return {{WriteDecision::What::refused, std::move(why)}};
  const bool rejects = args.verb == ReleaseVerb::reject;
  const auto at = args.wave.empty() ? next_gate(channel, rejects) : named_gate(args, channel);
  if (!at) return {{WriteDecision::What::refused, at.error().message}};
  api::Approval approval;
  auto& spec = approval.spec;
  spec = {.channel = {channel.metadata.name, channel.metadata.uid},
          .release_hash = channel.status.release_hash,
          .wave = at->wave,
          .gate = at->gate,
          .decision = rejects ? ApprovalDecision::reject : ApprovalDecision::approve,
          .approved_by = user};
  approval.metadata.name = channel.metadata.name.str() + "-" + at->wave.str() + "-" + reconcile::hash_of(reconcile::encode(spec));
  spec.comment = args.comment;
  const auto what =
      "release " + channel.spec.release.id.str() + ", " + reconcile::lower(reconcile::name_of(at->gate)) + " wave " + at->wave.str();
  const auto& resource = reconcile::resource_of<api::Approval>;
  return {{.what = WriteDecision::What::write,
           .message = what + (rejects ? ": rejected by " : ": approved by ") + user + " (approval/" + approval.metadata.name.str() + ")",
           .body = reconcile::encode_object(reconcile::api_version(resource), resource.kind, reconcile::type_of<api::Approval>, &approval),
           .request = rejects || at->is_next ? "the decision about " + what : ""},
          spec};
}

RequestEffect effect_of_decision(const api::ApprovalSpec& spec, const api::ReleaseChannel& now) {
  using Is = RequestEffect::Is;
  if (!(now.status.release_hash == spec.release_hash) || !(now.metadata.uid == spec.channel.uid))
    return {Is::missed, "the channel was edited meanwhile"};
  const auto& record = now.status.history.back();
  const auto is_it = [&](const api::ApprovalRecord& a) {
    return a.wave == spec.wave && a.gate == spec.gate && a.decision == spec.decision && a.approved_by == spec.approved_by;
  };
  if (std::ranges::any_of(record.approvals, is_it)) return {Is::reached};
  if (record.result != api::ChannelResult::none) return {Is::missed, "the release has ended meanwhile"};
  const auto* ready = reconcile::find_condition(now.status.conditions, api::condition::ready);
  if (ready != nullptr && ready->reason == api::reason::approvals_not_enforced) return {Is::missed, ready->message.str()};
  const auto wave = std::ranges::find(now.status.waves, spec.wave, &api::WaveStatus::name);
  const bool approves = spec.decision == ApprovalDecision::approve;
  if (wave == now.status.waves.end() || !wave->gate || *wave->gate > spec.gate)
    return {approves ? Is::reached : Is::missed, "the gate has passed without it"};
  if (!approves || std::ranges::count(wave->approved_by, spec.approved_by) == 0) return {};
  const auto needed = std::ranges::find(now.spec.waves, spec.wave, &api::Wave::name);
  const auto missing = needed != now.spec.waves.end() && needed->approval ? count(*needed->approval) - std::ssize(wave->approved_by) : 0;
  return {Is::reached,
          missing > 0 ? std::to_string(missing) + " more of the group " + needed->approval->group.str() + " must approve" : ""};
}

const api::ReleaseRecord* completion_to_restore(const api::ReleaseChannel& channel, const std::string& id) {
  const auto& history = channel.status.history;
  if (id.empty()) return channel::way_back_from(history, channel::content_of(channel.spec.release));
  const auto named = std::find_if(history.rbegin(), history.rend(), [&](const auto& r) {
    return r.result == api::ChannelResult::complete && !r.undone && r.release.id == id;
  });
  return named != history.rend() ? &*named : nullptr;
}

api::ChannelRelease restoring_release(const api::ReleaseChannel& channel, const api::ReleaseRecord& to, const std::string& user) {
  const auto& id = to.release.id;
  api::ChannelRelease release{.id = id == channel.spec.release.id ? std::string(reconcile::cut(id, 58)) + "-back" : id.str(),
                              .author = user,
                              .packages = to.release.packages};
  release.addons = to.release.addons;
  release.kubernetes_version = to.release.kubernetes_version;
  if (!to.release.control_plane.empty() && release.kubernetes_version.empty()) release.control_plane = {{to.release.control_plane}};
  if (!to.release.cluster_class.empty()) release.class_ref = {to.release.cluster_class};
  return release;
}

WriteDecision decide_undo(const ReleaseArgs& args, const api::ReleaseChannel& channel, const std::string& user, const FieldOwners& owners) {
  const auto name = "releasechannel/" + channel.metadata.name.str();
  const auto present = channel::content_of(channel.spec.release);
  auto history = channel.status.history;  // as it is when the operator has seen the spec
  channel::open_record(history, channel.spec.release, {});
  if (const auto& undone = history.back().undoes; args.release.empty() && !undone.empty())
    return {WriteDecision::What::nothing, name + " has taken release " + undone.str() + " back already; --to names a release further back"};
  const auto is_named = [&](const api::ReleaseRecord& r) { return r.release.id == args.release && r.undone; };
  const auto* to = completion_to_restore(channel, args.release);
  if (to == nullptr && std::ranges::any_of(history, is_named))
    return {WriteDecision::What::refused,
            "release " + args.release + " was rolled back; to try it again, release it with a higher release.attempt"};
  if (to == nullptr)
    return {WriteDecision::What::refused, name + " has no " + (args.release.empty() ? "earlier release" : "release " + args.release) +
                                              " that was complete; kubectl endstate release history " + channel.metadata.name.str() +
                                              " lists them"};
  const auto& id = to->release.id;
  if (same_versions(to->release, present))
    return {WriteDecision::What::nothing, name + " has the versions of release " + id.str() + " already"};
  const auto release = restoring_release(channel, *to, user);
  reconcile::JsonPatch patch;
  patch.test("/metadata/uid", channel.metadata.uid).test("/metadata/generation", channel.metadata.generation.value_or(1));
  WriteDecision out{.what = WriteDecision::What::write,
                    .message = name + " goes back to release " + id.str(),
                    .body = patch.replace("/spec/release", reconcile::Value::raw(reconcile::encode(release))).json(),
                    .json_patch = true,
                    .request = "the return of " + name + " to release " + id.str()};
  if (is_paused(channel)) out.held = "the channel is paused; to end that: kubectl endstate release resume " + channel.metadata.name.str();
  if (!owners.of_template.empty())
    out.notes.push_back(owners.of_template +
                        " applies this release: revert the change in Git. If it is applied again, no cluster gets it, and the channel is "
                        "Stalled after its rollback");
  return out;
}

RequestEffect effect_of_undo(const api::ReleaseChannel& asked, const api::ReleaseChannel& now) {
  using Is = RequestEffect::Is;
  // When the undo was written, the operator hadn't yet said what its number stands for.
  const auto& wanted = asked.spec.release;
  const bool has_number = !wanted.kubernetes_version.empty();
  const auto is_taken = [&](const api::ReleaseRecord& r) {
    return r.way_back && (has_number ? r.release.id == wanted.id : same_versions(r.release, channel::content_of(wanted)));
  };
  // A GitOps tool may have applied the old release again by now. That changes nothing, if the operator has seen this one.
  const auto& history = now.status.history;
  const bool is_overwritten = has_number ? !(now.spec.release.id == wanted.id) : now.spec.release != wanted;
  if (is_overwritten ? !is_spec_seen(now) : now.status.observed_generation < asked.metadata.generation) return {Is::awaited};
  if (is_overwritten && !(history.size() > 1 && history.back().undone && is_taken(history[history.size() - 2])))
    return {Is::missed, "another client has changed the release again"};
  const auto& clusters = now.status.clusters;
  const auto paused = std::ranges::find(clusters, api::reason::paused, [](const auto& c) { return c.reason.view(); });
  if (paused == clusters.end()) return {Is::reached};
  return {Is::reached,
          "Cluster " + paused->name_space.str() + "/" + paused->name.str() + " doesn't go back yet, because " + paused->message.str()};
}

}  // namespace endstate::kubectl
