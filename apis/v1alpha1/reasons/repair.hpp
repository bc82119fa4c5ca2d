// Names of self-healing (docs/repair.md): reasons, conditions, annotations, and the types of endstate's own signs. Only the files that deal
// with repairs include this header.
#pragma once
#include <string_view>

namespace endstate::v1alpha1 {

namespace reason {
// A Repair is Held: nothing is ordered until this changes.
inline constexpr std::string_view observe_only = "ObserveOnly";
inline constexpr std::string_view policy_not_found = "PolicyNotFound";
inline constexpr std::string_view scope_suspected = "ScopeSuspected";
inline constexpr std::string_view revision_judged = "RevisionJudged";
inline constexpr std::string_view remediation_skipped = "RemediationSkipped";
inline constexpr std::string_view too_many_unhealthy = "TooManyUnhealthy";
inline constexpr std::string_view repairs_limited = "RepairsLimited";
inline constexpr std::string_view repaired_lately = "RepairedLately";
inline constexpr std::string_view planned_downtime = "PlannedDowntime";
inline constexpr std::string_view creations_fail = "CreationsFail";  // also of a Repair that NeedsHuman
// A user's request for a repair can't be carried out.
inline constexpr std::string_view rule_not_found = "RuleNotFound";
// A Repair NeedsHuman.
inline constexpr std::string_view repaired_too_often = "RepairedTooOften";
inline constexpr std::string_view held_too_long = "HeldTooLong";
inline constexpr std::string_view workflow_exhausted = "WorkflowExhausted";
inline constexpr std::string_view escalated = "Escalated";
inline constexpr std::string_view hardware_repair_wanted = "HardwareRepairWanted";
inline constexpr std::string_view no_spare_host = "NoSpareHost";
inline constexpr std::string_view too_many_quarantined = "TooManyQuarantined";
inline constexpr std::string_view not_replaceable = "NotReplaceable";
// A Repair is at work, or over.
inline constexpr std::string_view repairing = "Repairing";
inline constexpr std::string_view repair_ended = "RepairEnded";
// A Host is not claimed, because its Machine was replaced.
inline constexpr std::string_view quarantined = "Quarantined";
// An order could not be carried out by the host or its baseboard management controller.
inline constexpr std::string_view repair_request_failed = "RepairRequestFailed";
inline constexpr std::string_view installer_failed = "InstallerFailed";
inline constexpr std::string_view no_bmc = "NoBmc";
inline constexpr std::string_view bmc_not_allowed = "BmcNotAllowed";
inline constexpr std::string_view bmc_mismatch = "BmcMismatch";
inline constexpr std::string_view bmc_refused = "BmcRefused";
inline constexpr std::string_view bmc_unreachable = "BmcUnreachable";
inline constexpr std::string_view power_unchanged = "PowerUnchanged";
}  // namespace reason

namespace condition {
// Host: True from the order to replace its Machine until a person releases the Host. No Machine claims it meanwhile.
inline constexpr std::string_view quarantined = "Quarantined";
// Machine: True when its Repair asks its set for another Machine on another Host. Absent otherwise.
inline constexpr std::string_view replacement_wanted = "ReplacementWanted";
// Machine: True while its Repair wants no new pods, and none can come. Absent otherwise.
inline constexpr std::string_view isolated = "Isolated";
// Cluster: True while status.suspects has a group. Absent otherwise.
inline constexpr std::string_view common_fault = "CommonFault";
}  // namespace condition

namespace annotation {
// Repair: any text. A person knows of it, so that its alert is silent. It is removed by a release, and when a person is called anew.
inline constexpr std::string_view acknowledge = "endstate.dev/acknowledge";
// Repair: any text, and each time another one. The Repair goes on with the next step, or begins again after the last one.
inline constexpr std::string_view release = "endstate.dev/release";
// Repair: any text. The Repair ends.
inline constexpr std::string_view cancel = "endstate.dev/cancel";
// Host: the name of the Repair that asks for work on the hardware. It is removed when that Repair ends or is released.
inline constexpr std::string_view hardware_repair = "endstate.dev/hardware-repair";
}  // namespace annotation

// Types of MachineSign that no other component reports. All others are types of conditions or names of alerts.
namespace sign {
inline constexpr std::string_view repair_requested = "RepairRequested";  // the annotation endstate.dev/remediate-machine
inline constexpr std::string_view powered_off = "PoweredOff";            // the BMC reads Off, and the agent is silent
inline constexpr std::string_view flapping = "Flapping";                 // well again 5 times within 30 minutes
inline constexpr std::string_view any = "AnySign";                       // in a rule only: it stands for every sign
}  // namespace sign

}  // namespace endstate::v1alpha1
