// Deletes a Hosted control plane after its Cluster: first the API servers, controller managers and schedulers, then etcd, then Services and
// policies, then the keys. Volumes are deleted with their StatefulSet if the policy says so (persistentVolumeClaimRetentionPolicy). If they
// are kept, the CAs and the other keys are kept too, because the data would be of little use without them. A Cluster that never had data
// keeps none of the keys that were made for it.
#include <utility>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/past/recall.hpp"
#include "controllers/cluster/hosted/past/retained_data.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/cluster/hosted/replica_repair.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;

std::string owner_of(const reconcile::Text& finalizer) {
  // Terminated pods count, too (k8s.io/kubernetes pkg/controller/volume/pvcprotection).
  if (finalizer == "kubernetes.io/pvc-protection") return "pods that use it, ended ones too: `kubectl describe` names them, delete those";
  return "the owner of its finalizer " + finalizer.str();
}

class TeardownPlanner {
 public:
  explicit TeardownPlanner(const HostedInput& in) : in_(in), site_(site_of(in.cluster)) {}

  Teardown run() {
    for (const auto& [name, w] : in_.facts.workloads) {
      const bool store = name == site_.child("etcd");
      take(store ? reconcile::kind_of<reconcile::StatefulSet> : reconcile::kind_of<reconcile::Deployment>, w.metadata, store ? 1 : 0);
    }
    for (const auto& pod : in_.facts.pods)
      if (is_isolated(*pod)) evict_isolated(*pod);
    for (const auto& job : in_.facts.jobs) take(reconcile::kind_of<reconcile::Job>, job->metadata, 0);
    for (const auto& c : in_.facts.children)
      if (!site_.keep_data || c.kind != &reconcile::kind_of<reconcile::PersistentVolumeClaim>) take(*c.kind, c.metadata, 2);
    for (const auto& [name, secret] : in_.facts.secrets)
      if (!site_.keep_data || !is_lasting_key(name) || (is_new(in_) && is_made_for(*secret, in_.cluster)))
        take(reconcile::kind_of<reconcile::Secret>, secret->metadata, 3);
    if (count_ > 0)
      out_.left = std::to_string(count_) + " objects of its control plane are still there: " + (held_.empty() ? "e.g. " + first_ : held_);
    if (auto first = settle_volumes()) out_.actions = std::move(*first);
    if (!out_.actions.empty()) {
      const auto& meta = in_.cluster.metadata;
      out_.permit = reconcile::PermitRequest{.cluster = meta.key(),
                                             .operation = api::operation::teardown,
                                             .subject = meta.key(),
                                             .subject_uid = meta.uid,
                                             .revision = {},
                                             .domain = {}};
    }
    return std::move(out_);
  }

 private:
  // A user may edit the deletion policy just before the deletion, or while nothing may be changed. So etcd's StatefulSet gets it first,
  // and nothing is deleted before its controller has observed that. Returns nullopt if there is nothing to wait for.
  std::optional<std::vector<reconcile::Action>> settle_volumes() const {
    const auto found = in_.facts.workloads.find(site_.child("etcd"));
    if (found == in_.facts.workloads.end() || found->second.metadata.deleting()) return std::nullopt;
    const auto& etcd = found->second;
    if (keeps_volumes(etcd) == site_.keep_data) {
      const auto observed = etcd.status.observed_generation;
      if (observed && observed < etcd.metadata.generation) return std::vector<reconcile::Action>();
      return std::nullopt;
    }
    const std::string_view policy = site_.keep_data ? "Retain" : "Delete";
    auto changes = reconcile::MergePatch().set({"spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted"}, policy);
    auto action = reconcile::write::patch(reconcile::kind_of<reconcile::StatefulSet>, etcd.metadata, std::move(changes),
                                          "its volumes are treated as the Cluster's policy says");
    action.guarded = true;
    return std::vector{std::move(action)};
  }
  // An isolated pod has no owner that would delete it.
  void evict_isolated(const reconcile::Pod& pod) {
    if (count_++ == 0) first_ = "Pod " + pod.metadata.name.str();
    if (!pod.metadata.deleting()) out_.actions.push_back(evict(pod, "its Cluster is deleted"));
  }
  void take(const reconcile::Kind& kind, const reconcile::ObjectMeta& meta, std::uint8_t stage) {
    const std::string name = std::string(kind.resource->kind) + " " + meta.name.str();
    if (count_++ == 0) first_ = name;
    if (meta.deleting()) {
      if (held_.empty() && !meta.finalizers.empty()) held_ = name + " waits for " + owner_of(meta.finalizers[0]);
      return;
    }
    auto action = reconcile::write::remove(kind, meta, "its Cluster is deleted");
    action.stage = stage;
    action.guarded = true;
    out_.actions.push_back(std::move(action));
  }

  const HostedInput& in_;
  Site site_;
  Teardown out_;
  std::size_t count_ = 0;
  std::string first_;  // the first remaining object
  std::string held_;   // the first one whose deletion waits for a finalizer
};

}  // namespace

Teardown plan_teardown(const HostedInput& input) {
  // What exists belongs to an earlier Cluster, if this one could never take it over.
  if (const auto past = recall(input); past && past->problem) return {};
  return TeardownPlanner(input).run();
}

}  // namespace endstate::cluster
