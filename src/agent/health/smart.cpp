#include "src/agent/health/smart.hpp"

#include <algorithm>

#include "reconcile/parse/decode.hpp"
#include "src/agent/health/health_memory.hpp"
#include "src/agent/health/sysfs.hpp"

namespace endstate::agent {
namespace {

struct NvmeVerdict {
  bool media_read_only = false;
};
consteval auto describe(const NvmeVerdict*) {
  return reconcile::object("The critical warnings of NVMe.", reconcile::field<&NvmeVerdict::media_read_only>("media_read_only", ""));
}
struct SmartVerdict {
  std::optional<bool> passed;
  NvmeVerdict nvme;
};
consteval auto describe(const SmartVerdict*) {
  return reconcile::object("The disk's verdict.", reconcile::field<&SmartVerdict::passed>("passed", ""),
                           reconcile::field<&SmartVerdict::nvme>("nvme", ""));
}
struct SmartAnswer {
  std::vector<std::int64_t> format;
  SmartVerdict status;
};
consteval auto describe(const SmartAnswer*) {
  return reconcile::object("The output of smartctl.", reconcile::field<&SmartAnswer::format>("json_format_version", ""),
                           reconcile::field<&SmartAnswer::status>("smart_status", ""));
}

std::string smart_answer_path(const std::string& disk) { return std::string(run_folder) + "/smart-" + disk + ".json"; }

std::vector<std::string> disks_with_smart(const Sysfs& sysfs) {
  auto disks = sysfs.own_disks();
  std::erase_if(disks, [](const std::string& name) { return !name.starts_with("sd") && !name.starts_with("nvme"); });
  return disks;
}

}  // namespace

void ask_next_disk(HostSystem& host) {
  const Sysfs sysfs(host);
  const std::string smartctl = "/usr/sbin/smartctl";
  if (!sysfs.exists(smartctl)) return;
  const auto disks = disks_with_smart(sysfs);
  const auto asked = [&](const std::string& disk) {
    const auto file = host.look(smart_answer_path(disk));
    return file && *file ? (*file)->changed : 0;
  };
  const auto next = std::ranges::min_element(disks, {}, asked);
  // The file is renewed here, too, so that a disk whose last smartctl still hangs doesn't keep its turn.
  if (next == disks.end() || !make_run_folder(host) || !host.write(smart_answer_path(*next), "", 0600)) return;
  // The controller of NVMe: with several paths, a namespace has no device of this name.
  const auto device = next->starts_with("nvme") ? next->substr(0, next->find_first_not_of("0123456789", 4)) : *next;
  host.start_apart("smart-" + *next, {smartctl, "--json", "--health", "--nocheck=standby", "/dev/" + device}, smart_answer_path(*next));
}

// A disk that sleeps, or that is behind a RAID controller, has no verdict.
void read_smart(HostSystem& host, HardwareFaults& out) {
  const Sysfs sysfs(host);
  for (const auto& name : disks_with_smart(sysfs)) {
    const auto text = host.read(smart_answer_path(name), 65'536);
    if (!text && text.error().code == Code::not_found) continue;
    reconcile::Pool pool;
    const auto answer = reconcile::decode<SmartAnswer>(text.value_or(""), pool);
    const bool is_known = answer && !answer->format.empty() && answer->format.front() == 1;
    if (is_known && answer->status.passed.value_or(true)) continue;
    const auto disk = "disk " + sysfs.with_serial(name, "/sys/block/" + name);
    if (!is_known)
      out.unknown.insert("smartctl gives no answer that is understood about " + disk);
    else if (answer->status.nvme.media_read_only)
      out.failed.insert(disk + " has made itself read-only");
    else
      out.degraded.insert(disk + " fails its SMART check");
  }
}

}  // namespace endstate::agent
