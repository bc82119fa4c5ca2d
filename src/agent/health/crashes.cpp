#include "src/agent/health/crashes.hpp"

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {
namespace {

struct BootRecord {
  Text runs_in;
  std::int64_t crashes = 0;
};
consteval auto describe(const BootRecord*) {
  return object("BootRecord tells a crash from a shutdown.",
                field<&BootRecord::runs_in>("runsIn", "runsIn is the boot in which an agent has started, and not stopped."),
                field<&BootRecord::crashes>("crashes", "crashes counts the boots that have ended so."));
}

BootRecord read_boot_record(HostSystem& host) {
  reconcile::Pool pool;
  return reconcile::decode<BootRecord>(host.read(state_path("boot.json"), 4096).value_or(""), pool).value_or(BootRecord{});
}

// On a full disk the record goes, or the next shutdown would count as a crash.
void write_boot_record(HostSystem& host, const BootRecord& record) {
  if (!host.write(state_path("boot.json"), reconcile::encode(record), 0600)) (void)host.remove(state_path("boot.json"));
}

}  // namespace

std::int64_t note_start(HostSystem& host) {
  auto record = read_boot_record(host);
  const auto boot = host.boot_id();
  if (!boot) return record.crashes;
  if (!record.runs_in.empty() && record.runs_in != *boot) ++record.crashes;
  record.runs_in = Text(*boot);
  write_boot_record(host, record);
  return record.crashes;
}

void note_stop(HostSystem& host) {
  if (const auto record = read_boot_record(host); !record.runs_in.empty()) write_boot_record(host, {.crashes = record.crashes});
}

}  // namespace endstate::agent
