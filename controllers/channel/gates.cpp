// Which Approvals count. The API server checks who creates one (manifests/policies/releases.yaml), so an Approval counts only if these
// policies were there before it, and still were after it.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "controllers/channel/pass.hpp"

namespace endstate::channel {
namespace {

using namespace std::chrono_literals;

constexpr reconcile::Resource admission_policies{"admissionregistration.k8s.io", "v1", "validatingadmissionpolicies",
                                                 "ValidatingAdmissionPolicy", false};
constexpr reconcile::Resource admission_bindings{"admissionregistration.k8s.io", "v1", "validatingadmissionpolicybindings",
                                                 "ValidatingAdmissionPolicyBinding", false};
constexpr std::string_view policy_names[] = {"approvals.endstate.dev", "releases.endstate.dev"};
constexpr auto policy_period = 30s;

struct Enforcement {
  WallTime since{}, until = WallTime::max();  // all policies were there for this time; `until` is WallTime{} if that isn't known
  std::string problem{};
};

void add_answer(const reconcile::Query& query, const reconcile::Fact& fact, Enforcement& out) {
  const auto what = std::string(query.resource->kind) + " " + query.name;
  out.until = std::min(out.until, fact.time);
  if (!fact.body) {
    const auto& error = fact.body.error();
    out.problem = what + (error.code == reconcile::Code::not_found ? " doesn't exist" : " can't be read: " + error.message);
    return;
  }
  const auto object = nlohmann::json::parse(*fact.body, nullptr, false);
  const auto at = [&](const char* path) {
    const nlohmann::json::json_pointer pointer(path);
    return object.is_object() && object.contains(pointer) ? object[pointer] : nlohmann::json();
  };
  const auto created = at("/metadata/creationTimestamp"), actions = at("/spec/validationActions");
  if (created.is_string()) out.since = std::max(out.since, reconcile::parse_rfc3339(created.get<std::string>()).value_or(WallTime{}));
  if (query.resource == &admission_bindings && std::ranges::find(actions, "Deny") == actions.end())
    out.problem = what + " doesn't say Deny";
}

// `newest` is the time of the newest Approval: it needs answers from after it.
Enforcement ask_for_policies(ChannelPass& p, WallTime newest) {
  Enforcement out;
  for (const auto* resource : {&admission_policies, &admission_bindings})
    for (const auto name : policy_names) {
      reconcile::Query query{
          .id = std::string(resource->plural) + "/" + std::string(name), .resource = resource, .name = std::string(name)};
      const auto fact = p.s.facts.find(query.id);
      const bool is_known = fact != p.s.facts.end();
      if (is_known) add_answer(query, fact->second, out);
      if (!is_known) out.until = {};
      const std::chrono::seconds max_age = is_known && fact->second.time > newest + 1s ? policy_period : 1s;
      query.max_age = max_age;
      reconcile::look_again(p.again, max_age);
      p.plan.queries.push_back(std::move(query));
    }
  return out;
}

WallTime time_of(const api::Approval& a) { return a.metadata.creation_timestamp.value_or(WallTime{}); }

// By the stored status: an Approval is deleted only when the history has it.
bool is_void(const ChannelPass& p, const api::Approval& a) {
  const auto& stored = p.channel.status;
  if (!(stored.release_hash == p.s.release_hash) || stored.history.empty()) return false;
  return !(a.spec.channel.uid == p.channel.metadata.uid) || !(a.spec.release_hash == p.s.release_hash) ||
         stored.history.back().result != api::ChannelResult::none;
}

}  // namespace

void read_approvals(ChannelPass& p) {
  const auto remove = [&](const api::Approval& a, const char* why) {
    p.plan.actions.push_back(reconcile::write::remove(reconcile::kind_of<api::Approval>, a.metadata, why));
  };
  std::vector<const api::Approval*> present;
  WallTime newest{};
  for (const auto& a : p.s.approvals) {
    if (a->metadata.deleting()) continue;
    if (is_void(p, *a)) {
      remove(*a, "its release is over, or was edited");
    } else if (a->spec.channel.uid == p.channel.metadata.uid && a->spec.release_hash == p.s.release_hash) {
      present.push_back(a.get());
      newest = std::max(newest, time_of(*a));
    }
  }
  if (!p.is_on_trial() || std::ranges::none_of(p.channel.spec.waves, [](const api::Wave& w) { return w.approval.has_value(); })) return;
  const auto enforced = ask_for_policies(p, newest);
  if (!enforced.problem.empty()) {
    p.unenforced = ChannelProblem{api::reason::approvals_not_enforced,
                                  "no Approval counts, because " + enforced.problem + ": install manifests/policies/releases.yaml"};
    return;
  }
  if (enforced.until == WallTime{}) return;
  for (const auto* a : present) {
    const bool is_own = a->spec.decision == api::ApprovalDecision::approve && a->spec.approved_by == p.channel.spec.release.author;
    if (time_of(*a) <= enforced.since + 1s || is_own)  // an API server loads new policies once a second
      remove(*a, "the API server didn't check it");
    else if (time_of(*a) + 1s < enforced.until)
      p.approvals.push_back(a);
  }
}

std::vector<const api::Approval*> approvals_of(const ChannelPass& p, const api::Wave& wave, api::WaveGate gate,
                                               api::ApprovalDecision decision) {
  std::vector<const api::Approval*> out;
  for (const auto* a : p.approvals) {
    const auto is_same_user = [&](const auto* other) { return other->spec.approved_by == a->spec.approved_by; };
    if (a->spec.wave == wave.name && a->spec.gate == gate && a->spec.decision == decision && std::ranges::none_of(out, is_same_user))
      out.push_back(a);
  }
  return out;
}

void record_approval(ChannelPass& p, const api::Approval& a) {
  auto& all = p.record().approvals;
  if (all.size() >= api::max_recorded_approvals) all.erase(all.begin());
  all.push_back({.wave = a.spec.wave,
                 .gate = a.spec.gate,
                 .decision = a.spec.decision,
                 .approved_by = a.spec.approved_by,
                 .comment = a.spec.comment,
                 .time = time_of(a)});
}

}  // namespace endstate::channel
