// Plans how a member gets the data of a backup, and how an empty server becomes the only member. The plugin starts each step on all
// members before the next. Pure.
#pragma once
#include "src/agent/kubeadm/changes.hpp"
#include "src/agent/kubeadm/facts.hpp"

namespace endstate::agent::kubeadm {

using given::RestoreRequest;

// Puts the restored data beside the member's own, which go on being used.
Result<Changes> plan_unpacking(const NodeFacts& facts, const RestoreRequest& request);
Changes plan_end_of_unpacking();

std::string restored_data(const NodeFacts& facts, const RestoreRequest& request);
std::string former_data(const NodeFacts& facts, const RestoreRequest& request);
Changes plan_switch(const NodeFacts& facts, const RestoreRequest& request);
// Starts what was stopped, but never without data: etcd would begin an empty cluster, and the kubelets would stop their pods.
Changes plan_restart(const NodeFacts& facts);

Result<void> check_empty_server(const NodeFacts& facts, const RestoreRequest& request);
Changes plan_layout(const NodeFacts& facts, const RestoreRequest& request);  // all but the data; its pods are stopped until plan_restart()
Changes plan_registration();

}  // namespace endstate::agent::kubeadm
