// Opens and closes a Node, and keeps the labels and taints of the spec on it. Only endstate's own taints are touched. Each JSON patch first
// tests that the taint is still where it was seen, because a Node's taints are an atomic list that others write, too. A test of the whole
// Node's version would fail at every heartbeat.
//
// Labels, taints and the opening are written as one patch. If the API server refuses that, each of them gets a patch of its own: then a
// label that no Node can have doesn't prevent a taint, and neither of them keeps a machine in service closed.
//
// A machine that is being repaired may be isolated for hours (repair/fence.cpp). That taint stays, and the Node counts as it should be, so
// that an update or a rollback of the machine can end meanwhile.
#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/refusals.hpp"
#include "controllers/model/members.hpp"

namespace endstate::machine {

using reconcile::Action, reconcile::JsonPatch, reconcile::kind_of, reconcile::name_of, reconcile::pointer, reconcile::Taint,
    reconcile::Verb;
namespace write = reconcile::write;

namespace {

const Taint* find_taint(const Node& node, std::string_view key) {
  for (const Taint& t : node.spec.taints)
    if (t.key == key) return &t;
  return nullptr;
}

// A Node has at most one taint with the same key and effect (k8s.io/kubernetes pkg/apis/core/validation: validateNodeTaints).
const Taint* find_taint(const Node& node, std::string_view key, std::string_view effect) {
  for (const Taint& t : node.spec.taints)
    if (t.key == key && t.effect == effect) return &t;
  return nullptr;
}

bool is_ours(const Taint& t) { return t.key == api::taint::not_ready || (t.key == api::taint::isolated && t.value == isolated_value); }

// Returns whether the taint is removed when the Node is opened.
bool is_opened_by(const Pass& p, const Taint& t) { return is_ours(t) && !(t.key == api::taint::isolated && stays_isolated(p)); }
bool is_opening(const Pass& p) {
  const auto& taints = p.in.node->spec.taints;
  return std::any_of(taints.begin(), taints.end(), [&](const Taint& t) { return is_opened_by(p, t); });
}

bool is_owned_label(const Pass& p, const Text& key) {
  const auto& owned = p.machine.status.owned;
  return owned && std::find(owned->labels.begin(), owned->labels.end(), key) != owned->labels.end();
}

struct Which {
  bool opening = false, spec = false;
};

void take_off(JsonPatch& patch, std::size_t index, const Taint& t) {
  const std::string place = "/spec/taints/" + std::to_string(index);
  patch.test(place + "/key", t.key).test(place + "/effect", t.effect).remove(place);
}

// Removes taints from the back of the list, so that the indexes stay valid, and then appends those of the spec.
void put_taints(const Pass& p, Which which, JsonPatch& patch) {
  const Node& node = *p.in.node;
  const auto& taints = node.spec.taints;
  std::size_t left = taints.size();
  for (std::size_t i = taints.size(); i-- > 0;) {
    const Taint& t = taints[i];
    const auto* want = wanted_taint(p, t.key, t.effect);
    const bool is_fence = !want && t.key == "node.kubernetes.io/out-of-service";  // repair/fence.cpp says when that one goes
    const bool other = which.spec && !is_fence && owns_taint(p, t.key, t.effect) && !(want && want->value == t.value);
    if (!(which.opening && is_opened_by(p, t)) && !other) continue;
    take_off(patch, i, t);
    --left;
  }
  if (which.opening && !(isolated_by_us(node) && stays_isolated(p))) put_uncordon(node, patch);
  if (!which.spec) return;
  for (const auto& want : p.machine.spec.taints) {
    const auto effect = name_of(want.effect);
    const Taint* have = find_taint(node, want.key, effect);
    if (!owns_taint(p, want.key, effect) || (have && have->value == want.value)) continue;
    const Taint t{.key = want.key, .value = want.value, .effect = effect, .time_added = {}};
    if (taints.empty() && left == 0) {
      patch.test("/metadata/resourceVersion", node.metadata.resource_version);
      patch.add("/spec/taints", std::vector<Taint>{t});
    } else {
      patch.add("/spec/taints/-", t);
    }
    ++left;
  }
}

// If the Node has no such map, the patch adds one. This would overwrite a map that was added meanwhile, so it tests the whole Node's
// version.
struct MapPatch {
  JsonPatch& patch;
  std::string_view map;
  const reconcile::Labels& have;
  const Text& version;
  bool made = false;

  void set(std::string_view key, std::string_view value) {
    if (have.has(key) && have.get(key) == value) return;
    if (have.empty() && !made) patch.test("/metadata/resourceVersion", version).add(std::string(map), reconcile::Labels());
    made = true;
    patch.add(std::string(map) + "/" + pointer(key), value);
  }
  void drop(std::string_view key) {
    if (have.has(key)) patch.remove(std::string(map) + "/" + pointer(key));
  }
};

// The set names the labels that come with the machine's packages (machine_set/write.cpp). They wait until these are installed.
bool waits_for_packages(const Pass& p, const Text& key) {
  const auto keys = p.machine.metadata.annotations.get("endstate.dev/labels-with-revision");
  const bool judged = !p.gates.empty();  // not during a pause
  if (keys.empty() || !p.in_service || (!p.differs && (!judged || p.packages_ready().status == ConditionStatus::true_))) return false;
  return ("," + std::string(keys) + ",").find("," + key.str() + ",") != std::string::npos;
}

void put_labels(const Pass& p, JsonPatch& patch) {
  const auto& meta = p.in.node->metadata;
  MapPatch labels{patch, "/metadata/labels", meta.labels, meta.resource_version};
  const auto wanted = wanted_labels(p);
  labels.set(api::label::cluster_name, p.machine.spec.cluster_name);
  for (const auto& [key, value] : wanted)
    if (is_owned_label(p, key) && !waits_for_packages(p, key)) labels.set(key, value);
  if (!p.machine.status.owned) return;
  for (const Text& key : p.machine.status.owned->labels)
    if (!wanted.has(key) && !waits_for_packages(p, key)) labels.drop(key);
}

// These annotations say whose Node it is, for people and for the caches' indexes. They prove nothing.
void put_marks(const Pass& p, JsonPatch& patch) {
  const auto& meta = p.in.node->metadata;
  MapPatch annotations{patch, "/metadata/annotations", meta.annotations, meta.resource_version};
  annotations.set(api::annotation::machine, p.key());
  annotations.set(api::annotation::machine_uid, api::identity_of(p.machine.metadata));
  if (!patch.empty()) annotations.drop(api::annotation::owned);  // the record of an older version; that alone is no reason for a write
}

// cluster-autoscaler finds a Node by the last part of its providerID (cloudprovider/clusterapi: normalizedProviderString). The field can't
// be changed once it is set, so it is left to a cloud controller manager that has yet to initialize the Node, and to whoever must set the
// one in the Machine's spec.
void put_provider_id(const Pass& p, JsonPatch& patch) {
  const Node& node = *p.in.node;
  if (!node.spec.provider_id.empty() || !p.machine.spec.provider_id.empty()) return;
  if (has_taint(node, "node.cloudprovider.kubernetes.io/uninitialized")) return;
  // It may be given back, also after its Node was deleted and has registered again.
  if (has_kubeadm(p) && !adopted_node(p.machine, p.in.host.get()).empty()) return;
  const auto& meta = p.machine.metadata;
  patch.add("/spec/providerID",
            "endstate://" + meta.name_space.str() + "/" + node.metadata.name.str() + "/" + api::identity_of(meta).str());
}

Action node_patch(const Pass& p, const JsonPatch& patch, std::string why) {
  Action a = write::on(kind_of<Node>, p.in.node->metadata, write::PatchSteps{patch}, std::move(why), false);
  a.cluster = p.in.connection;
  return a;
}

// If the Node has no taints, the patch adds the list. This would overwrite a list that was added meanwhile, so it tests the whole Node's
// version.
JsonPatch adding_patch(const Node& node, const Taint& t) {
  JsonPatch patch;
  if (!node.spec.taints.empty()) return patch.add("/spec/taints/-", t);
  patch.test("/metadata/resourceVersion", node.metadata.resource_version);
  return patch.add("/spec/taints", std::vector<Taint>{t});
}

// Returns whether a taint of the spec would keep pods away, or evict those that run there. While the same patch opens the node (`opens`),
// taints may keep pods away, because none could come before (controllers/guard/loop/disruptive.hpp).
bool adds_closing_taint(const Pass& p, bool opens) {
  const auto& wanted = p.machine.spec.taints;
  return std::any_of(wanted.begin(), wanted.end(), [&](const api::NodeTaint& t) {
    const Taint* have = find_taint(*p.in.node, t.key, name_of(t.effect));
    return owns_taint(p, t.key, name_of(t.effect)) && !(have && have->value == t.value) &&
           (t.effect == api::TaintEffect::no_execute || (t.effect == api::TaintEffect::no_schedule && !opens));
  });
}

// Asks for the permit of the operation in progress, or for one of its own if there is none.
bool may_close(Pass& p) {
  const auto& op = p.machine.status.operation;
  if (op && op->type != api::OperationType::create) return p.hold(*op);
  if (p.out.permit) {  // a pass has one permit
    p.again(refusal_settle);
    return false;
  }
  auto request = p.request(api::operation::close_scheduling, {}, p.machine.metadata.generation.value_or(0));
  request.lasts = std::chrono::seconds(300);
  return p.ask(std::move(request));
}

void put(Pass& p, const JsonPatch& patch, bool guarded, const char* why) {
  if (patch.empty() || (guarded && !may_close(p))) return;
  p.out.actions.push_back(node_patch(p, patch, why));
  p.out.actions.back().guarded = guarded;
}

// Another component has set a taint with the same key and effect. A Node can't have both, and endstate doesn't overwrite that one.
void report_contested(Pass& p, const Taint& t) {
  p.block("Taint", t.key, reason::node_refused,
          "Node " + p.in.node->metadata.name.str() + " has the taint " + t.key.str() + "=" + t.value.str() + ":" + t.effect.str() +
              ", which endstate didn't set: take it off there, or choose another key in the machine's spec.taints");
}

struct Missing {
  JsonPatch opening, labels, taints;
};

Missing missing_parts(const Pass& p) {
  Missing m;
  put_taints(p, {.opening = true}, m.opening);
  put_marks(p, m.opening);
  put_labels(p, m.labels);
  put_taints(p, {.spec = true}, m.taints);
  return m;
}

bool is_refused(const Pass& p) {
  const auto& shown = p.machine.status.blocked_by;
  return shown && shown->kind == "Node" && shown->reason == reason::node_refused;
}

const reconcile::Outcome* refused_write(const Pass& p) {
  for (const auto& f : p.in.failures)
    if (f.resource && f.resource->plural == "nodes" && f.verb == Verb::json_patch && is_refusal(f.error)) return &f;
  return nullptr;
}

// `whole`: the node is opened only after all labels and taints are set. Otherwise a missing label doesn't keep a machine in service closed.
void put_missing(Pass& p, const Missing& m, bool whole) {
  const bool opens = is_opening(p), guarded = adds_closing_taint(p, opens);
  if (!is_refused(p) && !(guarded && p.in.refused)) {  // labels don't wait for the permit of a taint
    JsonPatch all;
    put_taints(p, {.opening = true, .spec = true}, all);
    put_labels(p, all);
    put_marks(p, all);
    put_provider_id(p, all);
    return put(p, all, guarded, opens ? "open the node for pods" : "keep the labels and taints of the spec on the node");
  }
  put(p, m.taints, adds_closing_taint(p, false), "keep the taints of the spec on the node");
  put(p, m.labels, false, "keep the labels of the spec on the node");
  if (!whole || (m.taints.empty() && m.labels.empty())) put(p, m.opening, false, "open the node for pods");
}

bool reconcile_node(Pass& p, bool whole) {
  if (p.node_is != NodeIs::ours) return false;
  p.node_kept = true;
  const bool as_wanted = is_open(p) || (isolated_by_us(*p.in.node) && stays_isolated(p));
  const bool recorded = record_owned(p);
  const auto contested = contested_taints(p);
  if (!contested.empty()) report_contested(p, *contested.front());
  const Missing m = missing_parts(p);
  const bool nothing = m.opening.empty() && m.labels.empty() && m.taints.empty();
  if (nothing && recorded) return as_wanted && (!whole || contested.empty());
  // The record must be stored first, in a pass of its own: if the operator died between the two writes, a label that isn't recorded would
  // stay on the Node for ever.
  const bool only_opening = !whole && m.labels.empty() && m.taints.empty();
  if ((recorded || only_opening) && !node_waits(p)) put_missing(p, m, whole);
  return as_wanted && !whole;
}

// A new Node gets everything with the patch that opens it, unless that takes long: a pod that is its gate may need a label.
bool is_worth_a_patch(const Pass& p) {
  constexpr std::chrono::seconds joins_within{60};
  const auto& created = p.in.node->metadata.creation_timestamp;
  return p.in_service || p.status.phase == api::MachinePhase::failed || (created && p.elapsed(*created) >= joins_within);
}

// What else the machine waits for stays in its status.
void put_spec(Pass& p) {
  const bool recorded = record_owned(p);
  const Missing m = missing_parts(p);
  if (!recorded || (m.labels.empty() && m.taints.empty())) return;
  const auto blocked_by = p.status.blocked_by;
  const bool waits = blocked_by ? p.in.node_refused.value_or(node_retry) < node_retry : node_waits(p);
  if (waits) return p.again(node_retry);
  if (blocked_by && (p.differs || p.machine.metadata.deleting())) p.refused_wait = false;  // the guard has refused that, and not a taint
  put(p, m.taints, adds_closing_taint(p, false), "keep the taints of the spec on the node");
  put(p, m.labels, false, "keep the labels of the spec on the node");
  if (blocked_by) p.status.blocked_by = blocked_by;
}

bool writes_node(const Pass& p) {
  return std::ranges::any_of(p.out.actions, [](const Action& a) { return a.kind == &kind_of<Node>; });
}

void send_closing(Pass& p, const JsonPatch& patch, std::uint8_t stage, std::string why) {
  p.out.actions.push_back(node_patch(p, patch, std::move(why)));
  p.out.actions.back().stage = stage;
  p.out.actions.back().guarded = true;
}

Taint isolation() { return {.key = api::taint::isolated, .value = isolated_value, .effect = api::taint::no_schedule, .time_added = {}}; }

}  // namespace

bool has_taint(const Node& node, std::string_view key) { return find_taint(node, key) != nullptr; }
bool isolated_by_us(const Node& node) {
  const Taint* t = find_taint(node, api::taint::isolated);
  return t && t->value == isolated_value;
}
bool isolated_by_other(const Node& node) {
  const Taint* t = find_taint(node, api::taint::isolated);
  return t && !(t->value == isolated_value);
}

bool is_open(const Pass& p) {
  if (!has_opened_node(p)) return false;
  const Node& node = *p.in.node;
  return !has_taint(node, api::taint::not_ready) && !has_taint(node, api::taint::isolated) && !cordoned_by_us(node);
}

bool node_waits(Pass& p) {
  const auto* refused = refused_write(p);
  if (!refused && !is_refused(p)) return false;
  const auto& shown = p.machine.status.blocked_by;
  p.block("Node", p.in.node->metadata.name, reason::node_refused,
          refused ? "the API server refuses a change of Node " + p.in.node->metadata.name.str() + ": " + message_of(refused->error)
                  : shown->message.str());
  const auto ago = refused ? std::chrono::nanoseconds(0) : p.in.node_refused.value_or(node_retry);
  const bool waits = ago < node_retry;  // the API server would refuse it again
  p.again(waits ? node_retry - ago : node_retry);
  return waits;
}

const api::BlockedBy* node_refusal(const Pass& p) {
  const auto& b = p.status.blocked_by;
  return b && b->reason == reason::node_refused ? &*b : nullptr;
}

bool keep_node(Pass& p) { return reconcile_node(p, false); }
bool complete_node(Pass& p) { return reconcile_node(p, true); }

bool node_follows_spec(const Pass& p) {
  if (p.node_is != NodeIs::ours) return true;
  const auto& labels = p.in.node->metadata.labels;
  const auto is_there = [&](const api::NodeTaint& t) {
    const Taint* have = find_taint(*p.in.node, t.key, name_of(t.effect));
    return have && have->value == t.value;
  };
  const Missing m = missing_parts(p);  // knows only what is recorded
  return m.labels.empty() && m.taints.empty() && labels.contains(p.machine.spec.labels) &&
         std::ranges::all_of(p.machine.spec.taints, is_there);
}

void keep_node_spec(Pass& p) {
  if (p.node_is != NodeIs::ours || p.lock_written || p.is_last || writes_node(p) || !is_worth_a_patch(p)) return;
  if (p.machine.metadata.deleting() && (!p.assignment || has_ended(p.assignment->spec.state))) return;
  if (!p.node_kept) put_spec(p);
  if (writes_node(p) || !p.in_service || p.in.node_refused.value_or(node_retry) < node_retry) return;
  JsonPatch patch;
  // A Node that has registered again may stay closed for long. If the status is lost meanwhile, only the mark says that it has served.
  if (was_in_service(p.machine) && has_taint(*p.in.node, api::taint::not_ready)) put_marks(p, patch);
  put_provider_id(p, patch);
  // After somebody has uncordoned the Node, the next cordon is theirs.
  if (!p.cordons && !cordoned_by_us(*p.in.node)) put_uncordon(*p.in.node, patch);
  put(p, patch, false, "keep endstate's marks on the node");
}

bool unmark_node(Pass& p) {
  const Node& node = *p.in.node;
  const auto& meta = node.metadata;
  JsonPatch patch;
  for (std::size_t i = node.spec.taints.size(); i-- > 0;)
    if (is_ours(node.spec.taints[i])) take_off(patch, i, node.spec.taints[i]);
  put_uncordon(node, patch);
  MapPatch{patch, "/metadata/labels", meta.labels, meta.resource_version}.drop(api::label::cluster_name);
  MapPatch annotations{patch, "/metadata/annotations", meta.annotations, meta.resource_version};
  for (const auto key : {api::annotation::machine, api::annotation::machine_uid, api::annotation::owned}) annotations.drop(key);
  put(p, patch, false, "the node is given back");
  return !patch.empty();
}

void add_taint(Pass& p, const Taint& taint, std::uint8_t stage, std::string why) {
  if (!node_waits(p)) send_closing(p, adding_patch(*p.in.node, taint), stage, std::move(why));
}

bool remove_taint(Pass& p, std::string_view key, std::string why) {
  if (node_waits(p)) return false;
  const auto& taints = p.in.node->spec.taints;
  JsonPatch patch;
  for (std::size_t i = taints.size(); i-- > 0;)
    if (taints[i].key == key && (is_ours(taints[i]) || owns_taint(p, key, taints[i].effect))) take_off(patch, i, taints[i]);
  if (key == api::taint::isolated) put_uncordon(*p.in.node, patch);
  if (patch.empty()) return false;
  p.out.actions.push_back(node_patch(p, patch, std::move(why)));
  return true;
}

void close_node(Pass& p) {
  add_taint(p, {.key = api::taint::not_ready, .value = {}, .effect = api::taint::no_schedule, .time_added = {}}, 0,
            "close the node: " + p.worst().type.str() + " is False");
}

void isolate(Pass& p, std::uint8_t stage) { add_taint(p, isolation(), stage, "no new pods, before those that run are moved"); }

void close_for_drain(Pass& p, std::uint8_t stage) {
  const bool isolated = isolated_by_us(*p.in.node);
  JsonPatch patch = isolated ? JsonPatch() : adding_patch(*p.in.node, isolation());
  put_cordon(p, patch);
  if (!patch.empty() && (isolated || !node_waits(p))) send_closing(p, patch, stage, "no new pods, before those that run are moved");
}

}  // namespace endstate::machine
