// Asks the container runtime for an image as a kubelet does, so that its own proxy, mirrors and passwords are used. Blocking.
#pragma once
#include <chrono>
#include <string>

#include "reconcile/base/result.hpp"
#include "src/agent/host/cancelled.hpp"

namespace endstate::agent {

// `socket` is the path as this process opens it. An error has the runtime's words, without secrets.
reconcile::Result<void> pull_through_cri(const std::string& socket, const std::string& image, std::chrono::milliseconds timeout,
                                         const Cancelled& cancelled);

}  // namespace endstate::agent
