// Drains a node: our taint and our cordon keep new pods away, and the present ones are evicted by the eviction API, which respects
// PodDisruptionBudgets. Pods are never deleted.
//
// As with kubectl drain and Cluster API, pods of DaemonSets, mirror pods and completed pods stay. A pod that tolerates our taint may come
// back at once. When the pods of one controller have come back twice, they may stay, too. After the deadline, the drain is held and
// calls a person, or leaves the pods behind (onDrainTimeout). The status and the events name such pods.
#include <algorithm>
#include <limits>

#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/refusals.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {

using reconcile::kind_of, reconcile::Verb;

namespace {

constexpr std::chrono::seconds ask_again{5};  // as in kubectl drain
// Pods of a kubelet that is gone never terminate. Cluster API waits for them as long (SkipWaitForDeleteTimeoutSeconds of an unreachable
// node).
constexpr std::chrono::minutes unreachable_wait{5};
constexpr std::size_t max_comebacks = 2;  // during one drain, of the pods of one controller

struct Drain {  // one drain, which is a part of an operation
  const api::Operation& op;
  WallTime start;
  std::chrono::nanoseconds time_left;
  bool late() const { return time_left.count() <= 0; }
};

// ---- which pods ----

// The pods of add-ons serve the others to the end. When the last machines go, they have no other place, and their PodDisruptionBudgets
// would never allow the last eviction. The same holds for a cluster's only machine.
bool stays_to_the_end(const Pass& p, const DrainPod& pod) {
  const auto* owner = pod.controller();
  const auto& counted = p.in.cluster->status.machines;
  const bool is_alone = counted && counted->replicas == 1 && !p.machine.metadata.deleting();
  if ((!p.in.is_among_last && !is_alone) || owner == nullptr) return false;
  const auto name = owner->name.view();
  const bool is_of_deployment = owner->kind == "ReplicaSet";  // which is called <deployment>-<hash>
  const auto is_owner = [&](const api::AddonObject& o) {
    return o.name_space == pod.metadata.name_space &&
           (is_of_deployment ? o.kind == "Deployment" && o.name == name.substr(0, name.rfind('-'))
                             : o.kind == owner->kind && o.name == name);
  };
  return std::ranges::any_of(p.in.cluster->status.addons, [&](const auto& addon) { return std::ranges::any_of(addon.objects, is_owner); });
}

bool tolerates_isolation(const DrainPod& pod) {
  return std::any_of(pod.spec.tolerations.begin(), pod.spec.tolerations.end(), [](const DrainToleration& t) {
    if (!t.effect.empty() && !(t.effect == api::taint::no_schedule)) return false;
    if (t.key.empty()) return t.op == "Exists";
    return t.key == api::taint::isolated && (t.op == "Exists" || t.value == isolated_value);
  });
}

// Returns whether the pod was created after the node had been closed. Both times are in whole seconds: a pod that was created in the very
// second of the start may have been there before, so it is evicted once more.
bool came_back(const DrainPod& pod, const Drain& d) {
  return pod.controller() && pod.metadata.creation_timestamp && *pod.metadata.creation_timestamp > d.start && tolerates_isolation(pod);
}

// A Node whose runtime is dead ends no pods either, and a drain that is held would wait for them for ever.
bool ends_no_pods(const Pass& p, const Drain& d) {
  const auto ready = p.node_ready().status;
  return ready == ConditionStatus::unknown || (ready == ConditionStatus::false_ && d.late() && holds_drain(p, d.op));
}

using Pods = std::vector<Ref<DrainPod>>;
struct Left {
  Pods waiting, returning;  // those that must still go; those that come back each time
};

Left left_on_node(const Pass& p, const Pods& pods, const Drain& d) {
  Left out;
  for (const auto& pod : pods) {
    if (pod->outlasts_drain() || stays_to_the_end(p, *pod)) continue;
    const auto& deleted = pod->metadata.deletion_timestamp;
    if (deleted && ends_no_pods(p, d) && p.elapsed(*deleted) > unreachable_wait) continue;
    const auto again = pod->controller() ? p.in.evicted_again.find(pod->controller()->uid) : p.in.evicted_again.end();
    const bool returning = !deleted && again != p.in.evicted_again.end() && again->second >= max_comebacks && came_back(*pod, d);
    (returning ? out.returning : out.waiting).push_back(pod);
  }
  return out;
}

std::string name_some(const Pods& pods, std::string_view what) {
  std::string text = std::to_string(pods.size()) + (pods.size() == 1 ? " pod " : " pods ") + std::string(what);
  for (std::size_t i = 0; i < std::min<std::size_t>(3, pods.size()); ++i) text += (i ? ", " : "") + pods[i]->key();
  return pods.size() > 3 ? text + ", ..." : text;
}

std::string name_left(const Left& left) {
  std::string text = name_some(left.waiting, "left: ");
  if (!left.returning.empty()) text += "; " + name_some(left.returning, "that came back each time: ");
  return text;
}

// ---- queries and writes ----

// For polling, the API server's watch cache is good enough. Its index by node (k8s.io/kubernetes pkg/registry/core/pod: Indexers) makes
// this cheap, while a query without a version reads all pods of the cluster from etcd.
void ask_for_pods(Pass& p, std::string_view id, const char* version) {
  reconcile::Query q{.id = std::string(id), .cluster = p.in.connection, .resource = drain_pods.resource};
  q.query = "fieldSelector=spec.nodeName%3D" + p.in.node->metadata.name.str() + version;
  q.max_age = std::chrono::milliseconds(2'000);
  q.items = &drain_pods;
  p.out.queries.push_back(std::move(q));
}

void evict(Pass& p, const DrainPod& pod, const Drain& d) {
  const auto& meta = pod.metadata;
  reconcile::Action a{.operation = reconcile::write::Evict{meta.uid}, .kind = &kind_of<Pod>, .cluster = p.in.connection};
  a.name_space = meta.name_space;
  a.name = meta.name;
  a.guarded = true;
  a.why = "evict " + pod.key();
  if (came_back(pod, d)) a.mark = comeback_mark(d.op.id, pod.controller()->uid) + meta.uid.str();
  p.out.actions.push_back(std::move(a));
}

// A pod that doesn't end, long after it should have, holds no other back.
std::int64_t present_turn(const Pass& p, const Pods& pods) {
  auto turn = std::numeric_limits<std::int64_t>::max();
  for (const auto& pod : pods) {
    const auto& deleted = pod->metadata.deletion_timestamp;
    const bool is_stuck = deleted && (p.node_ready().status != ConditionStatus::true_ || p.elapsed(*deleted) > unreachable_wait);
    if (!is_stuck) turn = std::min(turn, pod->turn());
  }
  return turn;
}

void evict_some(Pass& p, const Pods& pods, const Drain& d) {
  const auto turn = present_turn(p, pods);
  std::size_t evicted = 0;
  for (const auto& pod : pods) {
    if (pod->metadata.deletion_timestamp || pod->turn() > turn || evicted == evictions_a_pass) continue;
    evict(p, *pod, d);
    ++evicted;
  }
}

// ---- status and events ----

bool is_shown(const Pass& p, std::string_view why) {
  const auto* shown = find_condition(p.machine.status.conditions, api::condition::drained);
  return shown && shown->reason == why;
}

// Returns whether the operation goes on.
bool give_up(Pass& p, const Drain& d, const std::string& message) {
  if (holds_drain(p, d.op)) {
    p.condition(api::condition::drained, ConditionStatus::false_, reason::drain_held, message);
    if (!is_shown(p, reason::drain_held)) p.warn(reason::drain_held, "Drain", "waiting beyond the drain's time limit: " + message);
    p.again(ask_again);
    return false;
  }
  p.condition(api::condition::drained, ConditionStatus::false_, reason::drain_timed_out, "the drain's deadline has passed; " + message);
  if (!is_shown(p, reason::drain_timed_out)) p.warn(reason::drain_timed_out, "Drain", "going on without draining: " + message);
  return true;
}

bool report_drained(Pass& p, const Left& left) {
  if (left.returning.empty()) {
    p.condition(api::condition::drained, ConditionStatus::true_, reason::drained);
    return true;
  }
  const std::string message =
      name_some(left.returning, "left, which came back each time: ") + ": they tolerate the taint " + std::string(api::taint::isolated);
  p.condition(api::condition::drained, ConditionStatus::true_, reason::pods_come_back, message);
  if (!is_shown(p, reason::pods_come_back)) p.note(reason::pods_come_back, "Drain", "going on: " + message);
  return true;
}

// While the pods can't be listed, none is evicted. At the deadline, an event reports that.
bool not_listed(Pass& p, const Drain& d, const Listed<DrainPod>& pods) {
  std::string message = "listing the pods of the node";
  if (pods) message = "the pods of the node can't be listed: " + message_of(pods->error());
  if (d.late() && pods) return give_up(p, d, message);
  if (const auto* held = held_drain(p.machine.status); held && d.late() && holds_drain(p, d.op)) {
    p.status.blocked_by = p.machine.status.blocked_by;
    return give_up(p, d, held->message.str());
  }
  if (pods) p.block("Node", p.in.node->metadata.name, reason::draining, message);
  p.condition(api::condition::drained, ConditionStatus::false_, reason::draining, message);
  p.again(ask_again);
  return false;
}

struct Refusals {
  const reconcile::Outcome* first = nullptr;
  std::size_t more = 0;
};

Refusals refused_evictions(const Pass& p) {
  Refusals out;
  for (const auto& f : p.in.failures) {
    if (!f.resource || f.resource->plural != "pods" || f.verb != Verb::create || !is_refusal(f.error)) continue;
    if (out.first)
      ++out.more;
    else
      out.first = &f;
  }
  return out;
}

// Shows a refused eviction in the Machine's status until the pod is gone. Returns whether it is too early to try again.
bool report_refused(Pass& p, const Left& left, std::string& message) {
  const auto refused = refused_evictions(p);
  const auto& shown = p.machine.status.blocked_by;
  const bool still_there = shown && shown->kind == "Pod" && std::any_of(left.waiting.begin(), left.waiting.end(), [&](const auto& pod) {
                             return pod->metadata.name == shown->name && !pod->metadata.deletion_timestamp;
                           });
  if (refused.first) {
    message += "; " + message_of(refused.first->error);
    if (refused.more > 0) message += " (and " + std::to_string(refused.more) + " more are refused)";
    p.block("Pod", refused.first->key.name, eviction_reason(refused.first->error), message);
  } else if (still_there) {
    message = shown->message.str();
    p.block("Pod", shown->name, shown->reason, message);
  } else {
    return false;
  }
  p.condition(api::condition::drained, ConditionStatus::false_, p.status.blocked_by->reason, message);
  return refused.first || p.in.eviction_refused.value_or(ask_again) < ask_again;
}

// Returns false while there are pods to wait for.
bool wait_for_pods(Pass& p, const Drain& d) {
  const auto* before = find_condition(p.machine.status.conditions, api::condition::drained);
  const bool was_drained = before && before->status == ConditionStatus::true_ && before->last_transition_time >= d.start;
  ask_for_pods(p, pods_query, "&resourceVersion=0");
  if (!p.in.pods || !*p.in.pods) {
    if (!was_drained) return not_listed(p, d, p.in.pods);
    p.condition(api::condition::drained, ConditionStatus::true_, before->reason, before->message);
    return true;
  }
  auto left = left_on_node(p, **p.in.pods, d);
  if (left.waiting.empty() && !was_drained) {  // the watch cache may be outdated, so etcd decides
    ask_for_pods(p, pods_now_query, "");
    if (!p.in.pods_now || !*p.in.pods_now) return not_listed(p, d, p.in.pods_now);
    left = left_on_node(p, **p.in.pods_now, d);
  }
  if (left.waiting.empty()) return report_drained(p, left);
  std::string message = name_left(left);
  p.condition(api::condition::drained, ConditionStatus::false_, reason::draining, message);
  const bool waits = report_refused(p, left, message);
  if (!d.late())
    p.again(std::min<std::chrono::nanoseconds>(ask_again, d.time_left));
  else if (give_up(p, d, message))
    return true;
  if (!waits) evict_some(p, left.waiting, d);
  return false;
}

// If the node can't be closed, a deletion goes on without that at the deadline of the drain. An update doesn't: it fails at its own
// deadline.
bool close_first(Pass& p, const Drain& d) {
  node_waits(p);
  const auto* refusal = node_refusal(p);
  if (refusal && (d.op.type == api::OperationType::delete_ || d.op.owner == maintenance_owner) && d.late())
    return give_up(p, d, refusal->message.str());
  p.condition(api::condition::drained, ConditionStatus::false_, refusal ? refusal->reason.view() : reason::draining,
              refusal ? refusal->message.view() : "closing the node first");
  return false;
}

}  // namespace

std::string comeback_mark(std::string_view operation, std::string_view controller) {
  return "came-back/" + std::string(operation) + "/" + std::string(controller) + "/";
}

bool carries_operator_alone(const Pass& p) {
  return is_member(p.machine, p.in.cluster.get()) && p.in.connection.empty() && p.in.set && api::replicas(*p.in.set) == 1;
}

std::optional<api::OnDrainTimeout> on_drain_timeout(const Pass& p) {
  const auto& own = p.machine.spec.on_drain_timeout;
  return own || !p.in.set ? own : p.in.set->spec.rollout.on_drain_timeout;
}

bool goes_with_cluster(const Pass& p) {
  const auto& cluster = p.in.cluster->metadata;
  return cluster.deleting() && cluster.annotations.get(api::annotation::delete_protection) == api::protection::cascading;
}

// A repair's step Evict fails at its time limit, and its workflow says what follows. Whoever deletes a Cluster with all its machines means
// the last pods, too. On a dead host there is nothing left to protect.
bool holds_drain(const Pass& p, const api::Operation& op) {
  if (op.owner == maintenance_owner) return true;
  if (op.step || goes_with_cluster(p) || (op.type == api::OperationType::delete_ && is_known_dead(p))) return false;
  return api::holds_drains(on_drain_timeout(p));
}

std::optional<std::string> pods_in_the_way(Pass& p, bool unless_evicted) {
  ask_for_pods(p, pods_query, "&resourceVersion=0");
  if (!p.in.pods) return std::nullopt;
  if (!*p.in.pods) return "pods that can't be listed (" + message_of(p.in.pods->error()) + ")";
  auto pods = **p.in.pods;
  std::erase_if(pods, [&](const auto& pod) {
    return pod->outlasts_drain() || (unless_evicted && (pod->metadata.deletion_timestamp || stays_to_the_end(p, *pod)));
  });
  return pods.empty() ? "" : name_some(pods, "(") + ")";
}

bool is_drain_skipped(const Pass& p) {
  return p.orphans || p.machine.metadata.annotations.has(api::annotation::exclude_node_draining) || !p.forced().empty();
}

std::optional<bool> has_pods_to_evict(Pass& p, std::string_view query) {
  ask_for_pods(p, query, "");
  if (!p.in.pods_now || !*p.in.pods_now) return std::nullopt;
  const api::Operation none{.owner = maintenance_owner};
  return !left_on_node(p, **p.in.pods_now, {none, p.now, {}}).waiting.empty();
}

bool drain(Pass& p, const api::Operation& op) {
  const bool excluded = op.type == api::OperationType::delete_ ? is_drain_skipped(p) : carries_operator_alone(p);
  if (p.node_is != NodeIs::ours || !p.in_service || excluded) {
    p.condition(api::condition::drained, ConditionStatus::true_, excluded ? reason::drain_skipped : reason::drain_not_needed);
    return true;
  }
  const WallTime start = op.drain_start_time == WallTime{} ? op.start_time : op.drain_start_time;
  const Drain d{op, start, p.left(start, drain_timeout(p.limits()))};
  close_for_drain(p, 0);
  const bool awaits_cordon = p.cordons && !p.in.node_denied;  // if the API server refuses it, the taint alone must do
  return isolated_by_us(*p.in.node) && !awaits_cordon ? wait_for_pods(p, d) : close_first(p, d);
}

}  // namespace endstate::machine
