#include "src/agent/host/reserve.hpp"

#include "src/agent/types/reasons.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

Result<void> write_with_reserve(HostSystem& host, const std::string& path, const std::string& content, std::uint32_t mode) {
  auto written = host.write(path, content, mode);
  if (written || written.error().reason != reason::disk_full) return written;
  if (auto gone = host.remove(state_path("reserve")); !gone) return gone;
  return host.write(path, content, mode);
}

}  // namespace endstate::agent
