#include "src/agent/health/parts.hpp"

#include <algorithm>
#include <charconv>

#include "src/agent/health/sysfs.hpp"

namespace endstate::agent {
namespace {

std::int64_t number_in(const Sysfs& sysfs, const std::string& path, int base) {
  const auto word = sysfs.word_in(path);
  std::int64_t number = 0;
  std::from_chars(word.data(), word.data() + word.size(), number, base);
  return number;
}

// Of the entries such as cpu0 and cpu1, which are there also while they are offline.
std::int64_t count_numbered(const Sysfs& sysfs, const std::string& folder, std::string_view prefix) {
  const auto is_numbered = [&](const std::string& name) {
    return name.find_first_not_of("0123456789", prefix.size()) == std::string::npos;
  };
  return std::ranges::count_if(sysfs.names_in(folder, prefix), is_numbered);
}

}  // namespace

v1alpha1::Parts find_parts(HostSystem& host) {
  const Sysfs sysfs(host);
  v1alpha1::Parts out;
  out.processors = count_numbered(sysfs, "/sys/devices/system/cpu", "cpu");
  // MemTotal lacks what the kernel reserves, as for a crash kernel.
  const std::string memory = "/sys/devices/system/memory";
  out.memory_mib = count_numbered(sysfs, memory, "memory") * (number_in(sysfs, memory + "/block_size_bytes", 16) >> 20);
  for (const auto& name : sysfs.own_disks()) {
    const auto folder = "/sys/block/" + name, serial = sysfs.serial_of(folder);
    const auto mib = number_in(sysfs, folder + "/size", 10) / 2048;
    if (mib > 0) out.disks.emplace_back(serial.empty() ? std::to_string(mib) + " MiB" : serial);
  }
  // Not interfaces, which pods may take. Virtual functions come and go.
  for (const auto& address : sysfs.names_in("/sys/bus/pci/devices", "")) {
    const auto folder = "/sys/bus/pci/devices/" + address;
    if (sysfs.word_in(folder + "/class").starts_with("0x02") && !sysfs.exists(folder + "/physfn")) out.links.emplace_back(as_name(address));
  }
  for (auto* list : {&out.disks, &out.links}) {
    std::sort(list->begin(), list->end());
    list->resize(std::min(list->size(), v1alpha1::max_parts));
  }
  return out;
}

}  // namespace endstate::agent
