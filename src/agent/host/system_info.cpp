#include "src/agent/host/system_info.hpp"

#include <cctype>

#include "reconcile/base/strings.hpp"

namespace endstate::agent {

SystemInfo system_info(HostSystem& host) {
  SystemInfo info;
  if (const auto kernel = host.sysctl("kernel.osrelease")) info.kernel = reconcile::cut(*kernel, 128);
  const auto uuid = host.read("/sys/class/dmi/id/product_uuid", 64);  // machines without DMI don't have it
  for (const char c : uuid ? reconcile::lower(*uuid) : std::string())
    if (std::isxdigit(static_cast<unsigned char>(c)) != 0 || c == '-') info.uuid += c;
  return info;
}

}  // namespace endstate::agent
