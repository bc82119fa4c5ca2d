// When a host enrols, it becomes known to API servers by the names in this file. The operator, the agent, the kubectl plugin,
// manifests/rbac/agent.yaml and manifests/policies/agents.yaml share them. docs/decisions/0010-enrolment.md describes each step.
#pragma once
#include <charconv>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace endstate::v1alpha1 {

namespace enrolment {
// Certificates and tokens identify a host by these names.
inline constexpr std::string_view user_prefix = "endstate:host:";    // with the Host's uid: common name of both certificates
inline constexpr std::string_view hosts_group = "endstate:hosts";    // organization in the certificate for the meta cluster
inline constexpr std::string_view agents_group = "endstate:agents";  // organization in the certificate for the business cluster
// All one-time tokens are in this group. The tokens of one host are also in the group with ":" and the Host's uid at the end.
inline constexpr std::string_view token_group = "system:bootstrappers:endstate";
inline std::string user(std::string_view uid) { return std::string(user_prefix).append(uid); }
inline std::string token_group_of(std::string_view uid) { return std::string(token_group).append(":").append(uid); }
// Each enrolment of a host has a number. Both certificates contain the group of their enrolment as another organization, and the host's
// roles are bound to that group. So when a host enrols again, all keys that it (or a thief) had before lose their rights. The number is 0
// if the host enrolled before enrolments were counted; its certificates don't contain such a group.
inline std::string identity_group(std::string_view uid, std::int64_t number) { return user(uid) + ":" + std::to_string(number); }
inline std::optional<std::int64_t> identity_in(std::string_view group, std::string_view uid) {
  const auto prefix = user(uid) + ":";
  if (!group.starts_with(prefix)) return std::nullopt;
  group.remove_prefix(prefix.size());
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(group.data(), group.data() + group.size(), number);
  if (error != std::errc() || end != group.data() + group.size() || number < 1) return std::nullopt;
  return number;
}

// https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#kubernetes-signers
inline constexpr std::string_view client_signer = "kubernetes.io/kube-apiserver-client";
inline constexpr std::string_view kubelet_client_signer = "kubernetes.io/kube-apiserver-client-kubelet";
inline constexpr std::string_view kubelet_serving_signer = "kubernetes.io/kubelet-serving";

// These are the names of the objects that belong to one host: its two Secrets in endstate-system (and their copies in the namespace of its
// Host), its CertificateSigningRequests in both clusters (with "-" and a hash of the key at the end), and its Role and ClusterRole with
// their bindings.
inline std::string token_secret(std::string_view uid) { return std::string("endstate-enrol-").append(uid); }
inline std::string hand_over_secret(std::string_view uid) { return std::string("endstate-host-").append(uid); }
inline std::string request_prefix(std::string_view uid) { return std::string("endstate-host-").append(uid).append("-"); }
inline std::string role(std::string_view uid) { return user(uid); }
inline constexpr std::string_view bootstrap_namespace = "kube-system";
inline constexpr std::string_view bootstrap_prefix = "bootstrap-token-";

// A Host has this annotation while a token is requested for it. Each request has its own value. The operator removes the annotation
// when the token exists, and copies the value to the token's Secret.
inline constexpr std::string_view wanted = "endstate.dev/enrol";
// The two Secrets have these annotations. They describe the token, and the claim by a Machine for which it was made.
inline constexpr std::string_view token_id = "endstate.dev/token-id";
inline constexpr std::string_view token_expires = "endstate.dev/token-expires";
// "true" if the API server knows the token, "withdrawn" when the time of the token is over.
inline constexpr std::string_view published = "endstate.dev/published";
inline constexpr std::string_view used_at = "endstate.dev/token-used-at";  // when the operator saw that the host had got its certificate
inline constexpr std::string_view claimed_by = "endstate.dev/machine-uid";
inline constexpr std::string_view cluster = "endstate.dev/cluster";    // "<namespace>/<name>"
inline constexpr std::string_view enrolled = "endstate.dev/enrolled";  // when the host enrolled; if it enrols again, it gets another token
// The two Secrets are found by this value of label::component.
inline constexpr std::string_view component = "enrolment";
// Objects in endstate-system can't have a Host of another namespace as their owner. Instead they have this annotation with the
// "<namespace>/<name>" of the Host.
inline constexpr std::string_view host = "endstate.dev/host";
// The Secrets and roles have this annotation with the number of the enrolment that they were made for.
inline constexpr std::string_view identity = "endstate.dev/identity";

// The hand-over Secret contains a kubeconfig with the address and the CA of the business cluster and the one-time token. If the business
// cluster is the meta cluster itself, there is no kubeconfig, because the host already has a certificate there.
inline constexpr std::string_view kubeconfig_key = "value";
inline constexpr std::string_view token_key = "token";

inline constexpr std::chrono::seconds token_life{3600};
// Agents request certificates for certificate_life, which is also the most that is approved, and renew them after renew_after. So a host
// may be off, or the operator away, for the rest. Kubelets renew as late as at 90 % of it (client-go util/certificate), which leaves 18
// days.
inline constexpr std::chrono::hours certificate_life{24 * 180}, renew_after{24 * 30};
// The policy and the binding of this name (manifests/policies/agents.yaml) keep each agent from writing the objects of other hosts.
inline constexpr std::string_view isolation = "agents.endstate.dev";
// After a token was used, the host can fetch its certificate with it for this long. The token is good for nothing else then.
inline constexpr std::chrono::seconds used_token_life{600};
}  // namespace enrolment

namespace condition {
// These are conditions of a Host.
inline constexpr std::string_view enrolled = "Enrolled";  // the host has a certificate of the meta cluster
// The host has a certificate, and there is an open token with which it can enrol again.
inline constexpr std::string_view token_open = "TokenOpen";
inline constexpr std::string_view joined = "Joined";  // the host also has a certificate of its Machine's cluster
}  // namespace condition

namespace reason {
inline constexpr std::string_view enrolled = "HostEnrolled";
inline constexpr std::string_view enrolment_open = "EnrolmentOpen";
inline constexpr std::string_view enrolment_expired = "EnrolmentExpired";
inline constexpr std::string_view joined = "HostJoined";
inline constexpr std::string_view handed_over = "HandedOver";
inline constexpr std::string_view certificate_refused = "CertificateRefused";
}  // namespace reason

}  // namespace endstate::v1alpha1
