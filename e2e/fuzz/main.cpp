// The entry of libFuzzer. FUZZ_TARGET chooses the target.
#include <cstdint>
#include <cstdio>
#include <cstdlib>

#include "e2e/fuzz/targets.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto target = [] {
    const char* name = std::getenv("FUZZ_TARGET");
    const auto found = endstate::fuzz::find_target(name == nullptr ? "" : name);
    if (found != nullptr) return found;
    std::fputs("FUZZ_TARGET names no target: e2e/fuzz/run.sh lists them\n", stderr);
    std::_Exit(2);
  }();
  target({reinterpret_cast<const char*>(data), size});
  return 0;
}
