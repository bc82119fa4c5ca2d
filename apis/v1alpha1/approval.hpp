// An Approval is one person's decision about one gate of one release. manifests/policies/releases.yaml says who may create it.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

enum class WaveGate : std::uint8_t { before, after };
consteval auto describe(const WaveGate*) {
  return names("WaveGate says whether a gate is before a wave begins, or after it is done.", "Before", "After");
}
enum class ApprovalDecision : std::uint8_t { approve, reject };
consteval auto describe(const ApprovalDecision*) { return names("ApprovalDecision is the decision of a person.", "Approve", "Reject"); }

struct ChannelIdentity {
  Text name, uid;
  friend bool operator==(const ChannelIdentity&, const ChannelIdentity&) = default;
};
consteval auto describe(const ChannelIdentity*) {
  return object(
      "ChannelIdentity identifies a ReleaseChannel.",
      field<&ChannelIdentity::name>("name", "name is the name of the ReleaseChannel.", required_name),
      field<&ChannelIdentity::uid>("uid", "uid is its metadata.uid, so that the Approval is void for another channel of that name.",
                                   {.required = true, .min_length = 1, .max_length = 64}));
}

struct ApprovalSpec {
  ChannelIdentity channel;
  Text release_hash, wave;
  WaveGate gate{};
  ApprovalDecision decision{};
  Text approved_by, comment;
  friend bool operator==(const ApprovalSpec&, const ApprovalSpec&) = default;
};
consteval auto describe(const ApprovalSpec*) {
  using S = ApprovalSpec;
  return object(
      "ApprovalSpec describes a decision.", field<&S::channel>("channel", "channel identifies the ReleaseChannel.", {.required = true}),
      field<&S::release_hash>("releaseHash", "releaseHash is the channel's status.releaseHash. After an edit it has another one.",
                              {.required = true, .min_length = 1, .max_length = 64}),
      field<&S::wave>("wave", "wave is the name of the wave.", slot_name),
      field<&S::gate>("gate", "gate says whether the decision is about the beginning of the wave, or about going on after it.",
                      {.required = true}),
      field<&S::decision>("decision", "decision is Approve or Reject. One rejection ends the release like a failure.", {.required = true}),
      field<&S::approved_by>("approvedBy", "approvedBy is the user name of whoever creates the Approval.",
                             {.required = true, .min_length = 1, .max_length = 253}),
      field<&S::comment>("comment", "comment is a text for the channel's history.", text(256)));
}

struct Approval {
  ObjectMeta metadata;
  ApprovalSpec spec;
  friend bool operator==(const Approval&, const Approval&) = default;
};
consteval auto describe(const Approval*) {
  return object(
      "Approval approves or rejects one gate of exactly one release of a ReleaseChannel. Deleting it before the gate has passed takes it "
      "back. endstate deletes it when the release is over.",
      field<&Approval::metadata>("metadata", "metadata is the standard object metadata."),
      field<&Approval::spec>(
          "spec", "spec describes the decision. It can't be changed.",
          {.required = true, .cel = {{{"self == oldSelf", "an Approval can't change: delete it, and create another one"}}}}));
}
constexpr Resource resource(const Approval*) { return api("approvals", "Approval", false); }
inline constexpr Column approval_columns[] = {
    {"Channel", "string", ".spec.channel.name", "The ReleaseChannel."},
    {"Wave", "string", ".spec.wave", "The wave."},
    {"Gate", "string", ".spec.gate", "Before or After the wave."},
    {"Decision", "string", ".spec.decision", "Approve or Reject."},
    {"By", "string", ".spec.approvedBy", "Who has decided."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the decision."},
    {"Comment", "string", ".spec.comment", "What they have said.", 1},
};
constexpr Crd crd(const Approval*) {
  return {.singular = "approval", .short_name = "eap", .category = category, .columns = approval_columns, .status = false};
}

}  // namespace endstate::v1alpha1
