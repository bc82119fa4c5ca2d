// Errors as values. Result<T> is std::expected<T, Error>, made [[nodiscard]]. Exceptions are thrown only for bugs (a broken invariant);
// every failure with an external cause is returned as an Error.
#pragma once
#include <chrono>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

namespace reconcile {

enum class Code : std::uint8_t {
  not_found,  // HTTP 404
  exists,     // 409 AlreadyExists
  conflict,   // 409 Conflict: a uid or resourceVersion precondition failed; read the object again before retrying, not from the same cache
  gone,       // 410, or an in-band ERROR Expired: the watch must relist
  invalid,    // 400, 415, 422, or bad input that this code rejected: retrying is useless until the input changes
  forbidden,  // 401, 403
  throttled,  // 429: retry only after retry_after; also the answer to an eviction that a PodDisruptionBudget forbids
  unavailable,  // 5xx, or no connection: the request was not executed
  maybe_done,   // the reply was lost after the request was sent: it may have been executed, so read the state before repeating it
  fenced,       // this process is not, or not certainly, the leader any more: nothing was sent
  cancelled,    // the caller or a shutdown cancelled the request
};

// Why an API server has refused a request, if code must know more than Error::code. Only api_error() finds that out, and gives it here, so
// that nothing else depends on the text of a message.
enum class Cause : std::uint8_t {
  other,
  admission,          // a webhook or a policy denied it, or can't be asked
  disruption_budget,  // a PodDisruptionBudget doesn't allow the eviction
  failed_test,        // a JSON patch doesn't fit the object: mostly, its test failed, because the object has changed
};

struct Error {
  Code code = Code::invalid;
  std::string message;                       // for users: what failed, on which object, and how to fix it if that is known
  std::chrono::milliseconds retry_after{0};  // 0: not given by the server
  std::string reason{};                      // metav1.Status.reason, or a reason of the program; may be empty
  int http_status = 0;                       // of the answer; 0: there was none
  Cause cause = Cause::other;
};

template <class T>
struct [[nodiscard]] Result : std::expected<T, Error> {
  using std::expected<T, Error>::expected;
};

// return fail(Code::invalid, "spec.replicas: must be 0 or more");
inline std::unexpected<Error> fail(Code code, std::string message) { return std::unexpected<Error>(Error{code, std::move(message)}); }
inline std::unexpected<Error> fail(Error error) { return std::unexpected<Error>(std::move(error)); }

constexpr std::string_view code_name(Code code) {
  constexpr std::string_view names[] = {"not found", "already exists", "conflict",   "gone",   "invalid",  "forbidden",
                                        "throttled", "unavailable",    "reply lost", "fenced", "cancelled"};
  return names[static_cast<std::size_t>(code)];
}

}  // namespace reconcile
