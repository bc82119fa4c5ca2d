// The one place that decides whether etcd's data and the cluster's keys may leave this host, and keeps copies of them. Pure.
#pragma once
#include "src/agent/kubeadm/changes.hpp"
#include "src/agent/kubeadm/facts.hpp"

namespace endstate::agent::kubeadm {

enum class FateOfData : std::uint8_t {
  unknown,       // etcd's manifest can't be read, or a restore is between two versions of them, so nothing may be touched
  leaves_first,  // it has a vote, until another member says that it is out
  is_kept,       // it has no vote, but this may be the only copy: of a first start that hasn't ended, or of somebody else
  may_go
};
FateOfData fate_of_data(const NodeFacts& facts);

// Leaves the host without data, or changes nothing of them. Also stops the kubelet. `copy` names a new folder for what is kept.
Result<Changes> plan_removal_of_data(const NodeFacts& facts, const std::string& copy);

// Around the uninstall hooks of any package (converge/member_data.hpp). The copy stays if they have deleted one of its `originals`, unless
// they have said that the data may go.
inline constexpr auto originals_file = "originals";
Changes plan_safety_copy(const NodeFacts& facts, const std::string& copy);
Changes plan_end_of_safety_copy(const std::string& copy, bool has_originals, bool may_go);

}  // namespace endstate::agent::kubeadm
