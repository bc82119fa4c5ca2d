// What a command that controls something sends to the API server. The pure functions in verbs.hpp and requests.hpp return it.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace endstate::kubectl {

// Of all that the plugin writes. Flux takes over, and then removes, the fields of managers whose names begin with "kubectl", and the
// history of a set leaves out those that begin with "endstate-", which are the operator's.
inline constexpr std::string_view field_manager = "endstate.dev/kubectl";
inline constexpr std::string_view former_field_manager = "kubectl-endstate";  // objects may still name it

// One write, or the reason why nothing is written.
struct WriteDecision {
  enum class What : std::uint8_t { write, nothing, refused } what{};
  std::string message;      // one line: what was done, or why not
  std::string body{};       // set if `what` is `write`
  bool json_patch = false;  // otherwise a merge patch
  // What the operator has to take, such as "the abort of revision x". If it is empty, the write alone is the effect.
  std::string request{};
  std::string held{};  // why the request is stored, but has no effect yet
  std::vector<std::string> notes{};
};

}  // namespace endstate::kubectl
