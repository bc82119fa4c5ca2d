// What a command that controls something sends to the API server. The pure functions in verbs.hpp and requests.hpp return it.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>

namespace endstate::kubectl {

inline constexpr std::string_view field_manager = "kubectl-endstate";  // of all that the plugin writes

// One write, or the reason why nothing is written.
struct WriteDecision {
  enum class What : std::uint8_t { write, nothing, refused } what{};
  std::string message;      // one line: what was done, or why not
  std::string body{};       // set if `what` is `write`
  bool json_patch = false;  // otherwise a merge patch
};

}  // namespace endstate::kubectl
