#include "src/agent/health/health_memory.hpp"

#include <cstddef>
#include <utility>

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::agent {
namespace {

constexpr std::size_t max_health_memory = std::size_t{1} << 20U;
constexpr const char* health_memory_path = "/run/endstate/health.json";

}  // namespace

HealthMemory read_health_memory(HostSystem& host) {
  const auto text = host.read(health_memory_path, max_health_memory);
  if (!text) return {};
  reconcile::Pool pool;
  auto memory = reconcile::decode<HealthMemory>(*text, pool);
  return memory ? std::move(*memory) : HealthMemory();
}

Result<void> make_run_folder(HostSystem& host) {
  if (auto made = host.make_folder("/run", 0755); !made) return made;
  return host.make_folder(std::string(run_folder), 0755);
}

Result<void> write_health_memory(HostSystem& host, const HealthMemory& memory) {
  if (auto made = make_run_folder(host); !made) return made;
  return host.write(health_memory_path, reconcile::encode(memory), 0600);
}

}  // namespace endstate::agent
