// Writes parts of shell scripts. Pure.
#pragma once
#include <string>
#include <string_view>

namespace endstate {

inline std::string sh_assignment(std::string_view name, std::string_view value) {
  std::string out = std::string(name) + "='";
  for (const char c : value) out.append(c == '\'' ? "'\\''" : std::string(1, c));
  return out + "'\n";
}

// Returns an embedded script from "#!" on.
inline std::string_view script_body(std::string_view embedded) { return embedded.substr(embedded.find("#!")); }

}  // namespace endstate
