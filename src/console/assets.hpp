// The files that the console serves. web/bundle.mjs writes their table at build time.
#pragma once
#include <span>
#include <string_view>

namespace endstate::console {

struct Asset {
  std::string_view path, type, bytes;
  std::string_view gzip;  // empty: there is no compressed form
};
std::span<const Asset> assets();

}  // namespace endstate::console
