// What the commands `repair start|ack|release|cancel` write. Pure: each function converts the present object to one patch, or to a reason
// not to write.
//
// A request is an annotation that the operator reads. Its patch has the uid but no resourceVersion, because it doesn't depend on the rest
// of the object: a Repair's status may change every second.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/cache/view.hpp"
#include "src/kubectl/client/decision.hpp"

namespace endstate::kubectl {

// Returns the value of the annotation endstate.dev/remediate-machine that asks for this rule ("" for the one that fits its signs). It is
// another one for each version of the Machine, because the operator carries out the same text only once.
std::string start_value(const v1alpha1::Machine& machine, const std::string& rule);
// What may be paused or in maintenance around a Machine. Null: there is none, or it can't be read.
struct MachineSurroundings {
  reconcile::Ref<v1alpha1::Cluster> cluster{};
  reconcile::Ref<v1alpha1::MachineSet> set{};
  reconcile::Ref<v1alpha1::Host> host{};
};
// `policies` are all of the Machine's namespace, and `open` is the Machine's open Repair, or null. It is refused if no rule would be used,
// or another one than `rule` names, or if a person has stopped the repairs of the Machine. Nothing is written while `open` is Running. In
// any other phase the operator ends it for the request.
WriteDecision start_repair(const v1alpha1::Machine& machine, const std::vector<reconcile::Ref<v1alpha1::RepairPolicy>>& policies,
                           const v1alpha1::Repair* open, const std::string& rule, const MachineSurroundings& around = {});

WriteDecision acknowledge_repair(const v1alpha1::Repair& repair, const std::string& text);
WriteDecision release_repair(const v1alpha1::Repair& repair, const std::string& text);
WriteDecision cancel_repair(const v1alpha1::Repair& repair, const std::string& text);

// Ends the quarantine of a Host. The patch is for the subresource `status`. It has the resourceVersion, because it replaces all conditions.
WriteDecision release_host(const v1alpha1::Host& host);

}  // namespace endstate::kubectl
