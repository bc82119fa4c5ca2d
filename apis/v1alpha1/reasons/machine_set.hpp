// Reasons of MachineSets and their rollouts.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view waiting_for_control_plane = "WaitingForControlPlane";
inline constexpr std::string_view rolling_out = "RollingOut";
inline constexpr std::string_view not_rolling_out = "NotRollingOut";
inline constexpr std::string_view rolling_back = "RollingBack";
inline constexpr std::string_view rolled_back = "RolledBack";
inline constexpr std::string_view revision_rejected = "RevisionRejected";
inline constexpr std::string_view waiting_for_promotion = "WaitingForPromotion";
inline constexpr std::string_view step_pause = "StepPause";
inline constexpr std::string_view waiting_for_set = "WaitingForSet";
inline constexpr std::string_view progress_deadline_exceeded = "ProgressDeadlineExceeded";
inline constexpr std::string_view too_many_failures = "TooManyFailures";  // never reported
inline constexpr std::string_view machines_lost = "MachinesLost";
inline constexpr std::string_view machine_failed = "MachineFailed";
inline constexpr std::string_view rejected_by_user = "RejectedByUser";
inline constexpr std::string_view promotion_timed_out = "PromotionTimedOut";
inline constexpr std::string_view promotion_ignored = "PromotionIgnored";  // of a Warning event: the requested promotion isn't possible
inline constexpr std::string_view rejection_ignored = "RejectionIgnored";  // the same for a rejection
inline constexpr std::string_view retry_ignored = "RetryIgnored";          // the same for a retry: it was done once already
inline constexpr std::string_view failed_create = "FailedCreate";          // the API server refuses to create a Machine
inline constexpr std::string_view failed_delete = "FailedDelete";          // the API server refuses to delete a Machine
inline constexpr std::string_view successful_create = "SuccessfulCreate";  // of events, as with ReplicaSets
inline constexpr std::string_view successful_delete = "SuccessfulDelete";
inline constexpr std::string_view adopted = "Adopted";                   // of an event: the set has adopted a Machine without an owner
inline constexpr std::string_view too_many_to_adopt = "TooManyToAdopt";  // more such Machines than replicas: none is adopted
inline constexpr std::string_view rollback_too_large = "RollbackTooLarge";
inline constexpr std::string_view analyzing = "Analyzing";
inline constexpr std::string_view analysis_failed = "AnalysisFailed";
inline constexpr std::string_view analysis_inconclusive = "AnalysisInconclusive";
inline constexpr std::string_view metric_source_not_found = "MetricSourceNotFound";
inline constexpr std::string_view probe_failed = "ProbeFailed";
inline constexpr std::string_view health_degraded = "HealthDegraded";
inline constexpr std::string_view preflight_pending = "PreflightPending";
inline constexpr std::string_view preflight_failed = "PreflightFailed";
inline constexpr std::string_view unknown_preflight_check = "UnknownPreflightCheck";
inline constexpr std::string_view revision_not_found = "RevisionNotFound";
inline constexpr std::string_view partition_reached = "PartitionReached";
inline constexpr std::string_view no_machine_to_update = "NoMachineToUpdate";
inline constexpr std::string_view machines_protected = "MachinesProtected";
inline constexpr std::string_view local_volumes = "LocalVolumes";
inline constexpr std::string_view scaling_up = "ScalingUp";
inline constexpr std::string_view not_scaling_up = "NotScalingUp";
inline constexpr std::string_view scaling_down = "ScalingDown";
inline constexpr std::string_view not_scaling_down = "NotScalingDown";
inline constexpr std::string_view available = "Available";
inline constexpr std::string_view not_available = "NotAvailable";

// Of the Normal events of a rollout.
inline constexpr std::string_view rollout_started = "RolloutStarted";
inline constexpr std::string_view rollout_requested = "RolloutRequested";
inline constexpr std::string_view step_started = "StepStarted";
inline constexpr std::string_view rollout_complete = "RolloutComplete";
inline constexpr std::string_view rollout_reverted = "RolloutReverted";
inline constexpr std::string_view preflight_skipped = "PreflightSkipped";
inline constexpr std::string_view current_revision_unknown = "CurrentRevisionUnknown";

}  // namespace endstate::v1alpha1::reason
