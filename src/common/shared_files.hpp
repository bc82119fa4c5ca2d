// The files that all members of a control plane on machines have: keys, the files of volumes, and further static pods. Pure.
#pragma once
#include <charconv>
#include <ranges>
#include <string>
#include <vector>

#include "reconcile/tls/base64.hpp"

namespace endstate {

struct SharedFile {
  unsigned mode = 0;
  std::string path, content;
};

// Each line is "MODE PATH BASE64".
inline std::vector<SharedFile> shared_files_in(std::string_view lines) {
  std::vector<SharedFile> out;
  for (const auto line : std::views::split(lines, '\n')) {
    const auto words = std::views::split(line, ' ') | std::ranges::to<std::vector<std::string>>();
    if (words.size() < 2) continue;
    auto& file = out.emplace_back(0, words[1], reconcile::from_base64(words.size() > 2 ? words[2] : "").value_or(""));
    std::from_chars(words[0].data(), words[0].data() + words[0].size(), file.mode, 8);
  }
  return out;
}

}  // namespace endstate
