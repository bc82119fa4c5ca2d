// The lines of a program's output.
#pragma once
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

namespace endstate {

// Empty ones are left out.
inline std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> out;
  for (const auto line : std::views::split(text, '\n'))
    if (!line.empty()) out.emplace_back(line.begin(), line.end());
  return out;
}

}  // namespace endstate
