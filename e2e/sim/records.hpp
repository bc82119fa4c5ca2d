// Records has what the API servers store, and reports each change at the moment of its write.
#pragma once
#include <functional>
#include <map>
#include <string>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/sim/sim_api.hpp"

namespace endstate::sim {

namespace api = v1alpha1;

template <class T>
struct Stored {
  std::map<std::string, T, std::less<>> all;                       // by name
  std::function<void(const T* before, const T* after)> changed{};  // null: created, deleted. `all` has the change already
  const T* find(std::string_view name) const {
    const auto at = all.find(name);
    return at == all.end() ? nullptr : &at->second;
  }
};

class Records {
 public:
  // To be called again when a server was down or restored. What has changed meanwhile isn't reported.
  void follow(reconcile::SimApi& meta, reconcile::SimApi& business);

  Stored<api::Cluster> clusters;
  Stored<api::MachineSet> sets;
  Stored<api::Machine> machines;
  Stored<api::Host> hosts;
  Stored<api::Repair> repairs;
  Stored<api::RepairPolicy> policies;
  Stored<api::ChangeBudget> budgets;
  Stored<api::ReleaseChannel> channels;
  Stored<api::HostAssignment> assignments;  // their names are the uids of the Hosts
  Stored<reconcile::Node> nodes;
  Stored<reconcile::Pod> pods;  // each has the name of its Node

  const api::MachineSet& set() const { return sets.all.begin()->second; }
  const api::Cluster& cluster() const { return clusters.all.begin()->second; }
  const api::Machine* machine_on(std::string_view host) const;
  const api::Repair* open_repair_of(const api::Machine& machine) const;

 private:
  template <class T>
  void watch(reconcile::SimApi& server, Stored<T>& stored);

  reconcile::Pool pool_;
  std::vector<reconcile::Handle> watches_;
  bool listing_ = false;
};

}  // namespace endstate::sim
