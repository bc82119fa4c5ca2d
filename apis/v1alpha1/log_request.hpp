// `kubectl endstate logs` asks a host's agent for the end of its journal. The request is an annotation of the Host, which the operator
// copies to the HostAssignment. The answer is one of the agent's Lease, which it copies to the Host. It is encrypted for the key in the
// request, so the right to ask (manifests/policies/tenants.yaml) is the only one by which the lines can be read.
#pragma once
#include "apis/v1alpha1/common.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::v1alpha1 {

struct LogRequest {
  Text unit;
  std::int64_t lines = 0;
  Text key;
};
consteval auto describe(const LogRequest*) {
  return object("LogRequest asks for the last lines of a host's journal.",
                field<&LogRequest::unit>("unit", "unit names a unit of systemd. Without it, the lines are the kernel's."),
                field<&LogRequest::lines>("lines", "lines is how many are wanted."),
                field<&LogRequest::key>("key", "key is the public key for the answer (reconcile/tls/sealed.hpp)."));
}

namespace logs {
inline constexpr std::string_view request = "endstate.dev/logs";
inline constexpr std::string_view answer = "endstate.dev/logs-answer";  // answer_prefix(), and the sealed lines
inline std::string answer_prefix(std::string_view request_text) { return reconcile::hash_of(request_text) + " "; }
inline constexpr std::string_view read = "+", unread = "-";  // the sealed text begins so; after the second comes an error
inline constexpr std::int64_t most_lines = 1000;
inline constexpr std::size_t most_bytes = std::size_t{64} << 10U, longest_answer = 2 * most_bytes, longest_request = 2048;
inline constexpr std::chrono::seconds request_lasts{60};  // then the operator removes it
}  // namespace logs

}  // namespace endstate::v1alpha1
