// After the drain, a host isn't released while volumes are attached to its node. The attach-detach controller detaches them when the pods
// are gone. If the host were wiped before that, they would stay attached for minutes (k8s.io/kubernetes pkg/controller/volume/attachdetach:
// maxWaitForUnmountDuration), and their pods would wait for them on other nodes.
#include <algorithm>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/refusals.hpp"
#include "controllers/machine/remains.hpp"
#include "controllers/model/local_volumes.hpp"

namespace endstate::machine {

namespace {

constexpr std::chrono::seconds detach_again{10};

// VolumeAttachments can't be selected by node, so this lists those of all nodes, from the API server's watch cache. If a big cluster has
// more than a list may hold (Code::invalid), the Node's own list is used instead, which doesn't name the VolumeAttachments.
void ask_for_volumes(Pass& p) {
  reconcile::Query q{.id = std::string(volumes_query), .cluster = p.in.connection, .resource = attachments.resource};
  q.query = "resourceVersion=0";
  q.max_age = std::chrono::milliseconds(5'000);
  q.items = &attachments;
  p.out.queries.push_back(std::move(q));
}

void ask_for_node(Pass& p) {
  reconcile::Query q{.id = std::string(node_volumes_query), .cluster = p.in.connection, .resource = &reconcile::resource_of<Node>};
  q.name = p.in.node->metadata.name.str();
  q.query = "resourceVersion=0";
  q.max_age = std::chrono::milliseconds(5'000);
  p.out.queries.push_back(std::move(q));
}

std::string name_of_attachment(const Attachment& a) {
  return a.metadata.name.str() + " (" + (a.spec.source.volume.empty() ? "" : "PersistentVolume " + a.spec.source.volume.str() + ", ") +
         a.spec.attacher.str() + ")";
}

template <class T, class Name>
std::string name_some(const std::vector<T>& all, Name name) {
  std::string text = std::to_string(all.size()) + (all.size() == 1 ? " volume is" : " volumes are") + " still attached: ";
  for (std::size_t i = 0; i < std::min<std::size_t>(3, all.size()); ++i) text += (i ? ", " : "") + name(all[i]);
  return all.size() > 3 ? text + ", ..." : text;
}

bool wait(Pass& p, std::string_view kind, std::string_view name, const std::string& message, std::chrono::nanoseconds left) {
  if (left.count() <= 0) {
    p.warn(reason::volumes_attached, "Delete", "going on all the same: " + message);
    return true;
  }
  if (!name.empty()) p.block(kind, name, reason::volumes_attached, message);
  p.condition(api::condition::deleting, ConditionStatus::true_, reason::volumes_attached, message);
  p.again(std::min<std::chrono::nanoseconds>(detach_again, left));
  return false;
}

bool wait_by_node(Pass& p, std::chrono::nanoseconds left) {
  ask_for_node(p);
  const auto& name = p.in.node->metadata.name;
  if (!p.in.node_volumes) return wait(p, {}, {}, "looking for volumes that are still attached", left);
  if (!*p.in.node_volumes)
    return wait(p, "Node", name, "the Node's attached volumes can't be read: " + message_of(p.in.node_volumes->error()), left);
  const auto& volumes = (*p.in.node_volumes)->status.volumes;
  if (volumes.empty()) return true;
  return wait(p, "Node", name, name_some(volumes, [](const AttachedVolume& v) { return v.name.str(); }), left);
}

}  // namespace

bool volumes_detached(Pass& p) {
  // There is no use in waiting if the node can't be reached, or if pods were left there, because then the volumes aren't detached.
  const auto* drained = find_condition(p.status.conditions, api::condition::drained);
  const bool unreachable = p.silent() || p.node_ready().status == ConditionStatus::unknown;
  if (!p.in_service || p.node_is != NodeIs::ours || is_drain_skipped(p) || unreachable || !drained ||
      drained->status != ConditionStatus::true_)
    return true;
  const std::chrono::nanoseconds left = p.left(drained->last_transition_time, volume_detach_timeout(p.limits()));
  ask_for_volumes(p);
  if (!p.in.volumes) return wait(p, {}, {}, "looking for volumes that are still attached", left);
  if (!*p.in.volumes) {
    const auto& error = p.in.volumes->error();
    if (error.code == reconcile::Code::invalid) return wait_by_node(p, left);
    const std::string message = "attached volumes can't be listed: " + message_of(error);
    if (error.code != reconcile::Code::forbidden) return wait(p, "Node", p.in.node->metadata.name, message, left);
    p.warn(reason::rights_missing, "Delete",
           message + ": the host is given back without waiting for them; kubectl endstate rights CLUSTER prints the rule that lacks");
    return true;
  }
  if ((**p.in.volumes).empty()) return true;
  return wait(p, "VolumeAttachment", (**p.in.volumes).front()->metadata.name,
              name_some(**p.in.volumes, [](const auto& a) { return name_of_attachment(*a); }), left);
}

// A listing that fails is tried again for the time limit of a wipe. After that, the host counts as one that may have volumes.
std::optional<std::string> local_volume_on_host(Pass& p) {
  const auto node = p.node_is == NodeIs::ours ? p.in.node->metadata : node_named(node_name_of(*p.in.host));
  const auto& answer = p.in.local_volumes;
  if (!answer || !answer->body) {
    p.out.queries.push_back(ask_for_local_volumes(p.in.connection, detach_again / 2, &node));
    p.again(detach_again);
  }
  const auto& shown = p.machine.status.blocked_by;
  const bool has_failed_before = shown && shown->reason == reason::local_volumes;
  if (!answer) {
    if (has_failed_before) p.status.blocked_by = shown;
    return std::nullopt;
  }
  const auto& cluster = p.machine.spec.cluster_name;
  auto found = local_volume_in(*answer, node, cluster);
  const auto left = p.left(has_failed_before ? shown->since : p.now, node_deletion_timeout(p.limits()));
  if (!is_worth_asking_again(*answer) || !p.forced().empty() || left <= left.zero()) return found;
  p.block("Cluster", cluster, reason::local_volumes, found);
  return std::nullopt;
}

// A wipe leaves the data of volumes alone, so the next cluster would get them with the host. If the cluster can't be seen, the
// Host stays marked as not wiped, and plan_remains() looks for volumes before it ends that.
bool local_volumes_recorded(Pass& p) {
  if (!p.in.host || !p.seen() || !p.in_service || p.orphans || keeps_local_volumes(*p.in.host)) return true;
  const auto& host = *p.in.host;
  const auto found = local_volume_on_host(p);
  if (!found) {
    p.condition(api::condition::deleting, ConditionStatus::true_, reason::deleting, "looking for local volumes");
    return false;
  }
  if (found->empty()) return true;
  p.out.actions.push_back(mark_local_volumes(host, *found, p.now));
  p.warn(reason::not_wiped, "Delete", "Host " + host.metadata.name.str() + " is kept from being claimed: " + *found);
  return false;
}

}  // namespace endstate::machine
