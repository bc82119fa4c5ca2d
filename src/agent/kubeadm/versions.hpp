// Plans the upgrade of a node, and the renewal of a member's certificates. Versions have no "v". Pure.
#pragma once
#include "src/agent/kubeadm/changes.hpp"
#include "src/agent/kubeadm/facts.hpp"

namespace endstate::agent::kubeadm {

// Copies the manifests, by which hand edits are told.
Changes plan_acceptance(const NodeFacts& facts);
Changes plan_note(const NodeFacts& facts, const std::string& version);

Result<void> check_no_restore(const NodeFacts& facts);
reconcile::Error edited_by_hand(const NodeFacts& facts, const std::string& manifest);
Result<void> check_upgrade(const NodeFacts& facts, const std::string& version);

bool needs_upgrade(const NodeFacts& facts, const std::string& version);
// `is_first`: no other member has that version yet.
Changes plan_upgrade(const NodeFacts& facts, const std::string& version, bool is_first);
// These two are planned after kubeadm has ended.
Changes plan_end_of_upgrade(const NodeFacts& facts, const std::string& version);
Changes plan_after_failed_upgrade(const NodeFacts& facts);

// `expiry` is what `kubeadm certs check-expiration` has printed as JSON.
Changes plan_renewal(const NodeFacts& facts, std::string_view expiry, std::chrono::days before);

}  // namespace endstate::agent::kubeadm
