// The first two numbers of a version. Pure.
#pragma once
#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace endstate::cluster {

struct Minor {
  int major = 0, minor = 0;
  friend auto operator<=>(const Minor&, const Minor&) = default;
};
std::string text(const Minor& minor);
// Reads "v1.34.4", "1.34" or "1:1.34.4+k3s1". Returns nullopt if the text doesn't begin with two numbers.
std::optional<Minor> minor_of(std::string_view version);

}  // namespace endstate::cluster
