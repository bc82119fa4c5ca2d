// The loop of Clusters: collects the input of their plan (plan.hpp).
#pragma once
#include "controllers/cluster/hosted/children/hosted_network.hpp"
#include "controllers/cluster/loop/members.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::cluster {

using ObserveRehearsal = std::function<PlanRehearsal(const reconcile::Snapshot&, const api::Cluster&)>;

struct ClusterLoopOptions {
  bool hosted = false;  // whether to run Hosted control planes, and so to watch and write their objects, including Secrets
  HostedNetwork network;
  bool backups = false;  // whether the loops of BackupTargets and ClusterRestores run
  ObserveRehearsal rehearsal{};
  MakeEtcdJob etcd_job{};  // for control planes on machines; null without `backups`
  bool restoring = false;  // Machines and Hosts may still be missing (OperatorOptions::restoring)
};

class ClusterLoop final : public reconcile::Loop {
 public:
  explicit ClusterLoop(ClusterLoopOptions options = {}) : options_(std::move(options)) {}
  std::string_view name() const override { return "cluster"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  ClusterLoopOptions options_;
};

}  // namespace endstate::cluster
