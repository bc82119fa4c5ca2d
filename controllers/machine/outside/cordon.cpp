// A drain cordons its Node as kubectl drain does, because operators of databases, load balancers and autoscalers look at
// spec.unschedulable, and not at endstate's taint. The cordon is recorded in the Machine's status before it is set, and ends with that
// taint.
//
// The field doesn't say who set it, and the record says only that endstate was about to. So the patch that cordons also sets an annotation,
// and is valid only for the version of the Node that had no cordon. A kubelet gains nothing by forging it: it may uncordon its Node anyway.
#include "controllers/machine/pass.hpp"

namespace endstate::machine {

namespace {

bool is_unschedulable(const Node& node) { return node.spec.unschedulable.value_or(false); }
std::string cordon_mark_path() { return "/metadata/annotations/" + reconcile::pointer(api::annotation::cordon); }

}  // namespace

bool has_cordon_mark(const Node& node) { return node.metadata.annotations.has(api::annotation::cordon); }
bool cordoned_by_us(const Node& node) { return is_unschedulable(node) && has_cordon_mark(node); }

void put_cordon(Pass& p, reconcile::JsonPatch& patch) {
  const auto& meta = p.in.node->metadata;
  if (is_unschedulable(*p.in.node)) return;
  p.cordons = true;
  const auto& owned = p.machine.status.owned;
  const bool recorded = p.lock_written || (owned && owned->cordon.value_or(false));
  // If the API server refuses cordons, the taint alone must do.
  const bool refused = (p.in.node_denied && !patch.empty()) || p.in.node_refused.value_or(node_retry) < node_retry;
  if (!recorded || refused) return;
  patch.test("/metadata/resourceVersion", meta.resource_version).add("/spec/unschedulable", true);
  if (meta.annotations.empty()) patch.add("/metadata/annotations", reconcile::Labels());
  patch.add(cordon_mark_path(), "drain");
}

void put_uncordon(const Node& node, reconcile::JsonPatch& patch) {
  if (!has_cordon_mark(node)) return;
  if (is_unschedulable(node))
    patch.test(cordon_mark_path(), node.metadata.annotations.get(api::annotation::cordon))
        .test("/spec/unschedulable", true)
        .remove("/spec/unschedulable");
  patch.remove(cordon_mark_path());
}

void show_cordon(Pass& p) {
  const Node* node = p.node_is == NodeIs::ours ? p.in.node.get() : nullptr;
  const bool ours = node && cordoned_by_us(*node);
  auto parts = p.status.owned.value_or(api::OwnedNodeParts());
  parts.cordon = ours || p.cordons ? std::optional(true) : std::nullopt;
  keep_record(p, std::move(parts));
  if (node && is_unschedulable(*node) && !ours)
    p.condition(api::condition::cordoned, ConditionStatus::true_, reason::cordoned,
                "somebody else has cordoned Node " + node->metadata.name.str() + ", and endstate leaves it so: kubectl uncordon opens it");
}

}  // namespace endstate::machine
