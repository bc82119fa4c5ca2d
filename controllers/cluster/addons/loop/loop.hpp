// AddonsLoop observes a cluster for the plan of its add-ons (plan.hpp). It writes into that cluster. In the meta cluster it only needs the
// rights to write a Cluster's status, and to read the Secrets of AddonVersions.
#pragma once
#include <map>
#include <memory>
#include <mutex>

#include "apis/v1alpha1/packages.hpp"
#include "controllers/cluster/addons/loop/versions.hpp"
#include "controllers/cluster/addons/plan.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::addons {

class AddonsLoop final : public reconcile::Loop {
 public:
  // The kinds must outlive all calls to the API server. If the Env outlives this loop, the caller must keep them.
  explicit AddonsLoop(std::shared_ptr<Kinds> kinds = std::make_shared<Kinds>(), AskHelm helm = {})
      : kinds_(std::move(kinds)), helm_(std::move(helm)) {}
  std::string_view name() const override { return "addons"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  struct Read;  // the add-ons of one version with one cluster's settings, parsed by the first plan that needs them
  std::shared_ptr<Read> of(const api::Cluster& cluster, const Ref<api::ClusterPackageVersion>& version, std::vector<VersionInForce> own,
                           std::string_view root_ca) const;

  // By Cluster. Those with the same input share one. To be used on the Env's thread only, unlike the kinds.
  mutable std::map<reconcile::Key, std::shared_ptr<Read>> read_;
  std::shared_ptr<Kinds> kinds_;
  AskHelm helm_;
};

}  // namespace endstate::addons
