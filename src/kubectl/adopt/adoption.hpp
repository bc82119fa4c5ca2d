// Plans the objects by which endstate takes over the nodes that were found. Equal nodes share a MachineSet. Pure.
#pragma once
#include "src/kubectl/args/ground_args.hpp"
#include "src/kubectl/kubeadm/inspection.hpp"
#include "src/kubectl/kubeadm/members.hpp"

namespace endstate::kubectl {

struct AdoptionInput {
  AdoptArgs args;
  std::string name_space;
  KubeadmCluster cluster{};
  std::map<std::string, std::string> patches{};  // of --patches
  std::vector<FoundNode> nodes{};                // that no Machine has yet
  std::vector<Json> hosts{}, sets{};             // of the namespace
  std::vector<Json> secrets{};                   // those for packages
};

struct AdoptedHost {
  std::string node, name;
  bool exists = false;
  Json object;  // a Host, or a merge patch if it exists
};
struct AdoptedSet {
  Json set;
  std::vector<Json> packages;
  std::vector<AdoptedHost> hosts{};
  Json kubelet_patch{}, keys{};  // keys: a Secret; null unless its nodes are the control plane
  std::vector<std::string> notes{};
};
struct AdoptedSets {
  GroundObjects objects;
  std::vector<AdoptedSet> sets{};  // workers first
  std::vector<std::string> refusals{};
};
AdoptedSets plan_adoption(const AdoptionInput& in);

// Returns the Host that has the Node's address, or null.
const Json* host_at(const std::vector<Json>& hosts, const Json& node);
// Returns how many Machines a set has when it has taken all Nodes that wait for it.
std::int64_t adopted_replicas(const std::vector<Json>& hosts, const std::string& set);
std::string adoption_text(const AdoptedSets& plan);

}  // namespace endstate::kubectl
