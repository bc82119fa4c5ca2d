// The reserve is a file that is deleted when the disk is full (types.hpp). So the agent can still write the small files without which it
// can't go on, or would lose its clusters.
#pragma once
#include "src/agent/host/host.hpp"

namespace endstate::agent {

// As HostSystem::write(). If the disk is full, it deletes the reserve and tries again.
Result<void> write_with_reserve(HostSystem& host, const std::string& path, const std::string& content, std::uint32_t mode);

}  // namespace endstate::agent
