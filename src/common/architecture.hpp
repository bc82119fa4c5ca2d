// Names architectures as Go and Kubernetes do.
#pragma once
#include <string>

namespace endstate {

// `machine` is what `uname -m` prints.
inline std::string architecture_of(const std::string& machine) {
  return machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : machine;
}

}  // namespace endstate
