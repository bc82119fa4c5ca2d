// Makes text safe for a terminal. Pure.
#pragma once
#include <string>
#include <string_view>

namespace endstate::kubectl {

// Replaces control characters by blanks, so that names and messages from other users can't control the terminal.
inline std::string plain(std::string_view text) {
  std::string out(text);
  for (auto& c : out)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = ' ';
  for (auto at = out.find('\xc2'); at != std::string::npos; at = out.find('\xc2', at + 1))  // U+0080 to U+009F
    if ((static_cast<unsigned char>(out[at + 1]) & 0xe0U) == 0x80) out.replace(at, 2, " ");
  return out;
}

}  // namespace endstate::kubectl
