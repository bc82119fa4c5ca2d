// Creates and deletes Repairs. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "controllers/model/rules.hpp"
#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

// Returns "<subject>-<8 hex digits of a hash of its uid and the time of the first sign>", so that a lost reply leads to no second Repair.
// A long name of the subject is cut.
std::string repair_name(const api::RepairSubject& subject, WallTime onset);

// Returns the Repair for a Machine that a rule has matched. It has no status yet: the next pass writes it. Its name also depends on the
// types of the signs, but not on the rule: if a user has cancelled it, no other rule may begin again because of the same signs.
api::Repair new_repair(const api::Machine& machine, const Match& match);

// Returns the name of the Repair for that request of a user.
std::string request_name(const api::Machine& machine, const Text& request);
// Returns whether the Machine has begun an order for that request, also if its Repair has been deleted.
bool has_carried_out(const api::Machine& machine, const Text& request);
// Returns the name of the Repair that is opened for the same signs after this one has given way to another rule.
std::string successor_name(const api::Repair& superseded);

// What endstate does by itself for the replicas of a Hosted control plane (Cluster.status.controlPlane.repairs), as Repairs without a
// policy and without orders. They are a record for people. One for an etcd member whose node is lost needs a person: its pod is never
// deleted by force.
std::vector<api::Repair> control_plane_repairs(const api::Cluster& cluster, const std::vector<Ref<api::Repair>>& known, WallTime now);
api::RepairStatus control_plane_status(const api::Repair& repair, const api::Cluster& cluster, WallTime now);

// Returns the ended Repairs that are deleted now, the oldest first: by their age, and by the counts in snapshot.hpp.
std::vector<Ref<api::Repair>> outdated(const std::vector<Ref<api::Repair>>& repairs, WallTime now);

}  // namespace endstate::repair
