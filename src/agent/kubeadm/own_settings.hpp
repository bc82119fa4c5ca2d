// Gives a member's static pods the Cluster's own settings, as the patches have them (apis/v1alpha1/kubeadm_node.hpp). Pure.
//
// kubeadm applies a patch to the manifest that the member has, so nothing else changes, and no API server is needed. The journal's
// manifests are replaced only when all components run, so they are the way back.
#pragma once
#include "src/agent/kubeadm/changes.hpp"
#include "src/agent/kubeadm/facts.hpp"

namespace endstate::agent::kubeadm {

// Fails if the patches would take away a key that the API server writes with, as those of an earlier revision may.
Result<void> check_keys(const NodeFacts& facts);

// In this order. Only the first does anything on a host that has yet to join.
Result<Changes> plan_server_files(const NodeFacts& facts);
Result<Changes> plan_rendering(const NodeFacts& facts);
Result<Changes> plan_new_manifests(const NodeFacts& facts);

Changes plan_former_manifests(const NodeFacts& facts);
Changes plan_end_of_settings(const NodeFacts& facts);

}  // namespace endstate::agent::kubeadm
