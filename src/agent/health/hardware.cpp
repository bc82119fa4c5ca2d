#include "src/agent/health/hardware.hpp"

#include <algorithm>
#include <ranges>

#include "src/agent/health/smart.hpp"
#include "src/agent/health/sysfs.hpp"

namespace endstate::agent {
namespace {

// Returns "" if one of the two is missing.
std::string_view between(std::string_view text, std::string_view before, std::string_view after) {
  const auto begin = text.find(before);
  if (begin == std::string_view::npos) return {};
  text.remove_prefix(begin + before.size());
  return text.contains(after) ? text.substr(0, text.find(after)) : std::string_view();
}

class HardwareReader : Sysfs {
 public:
  explicit HardwareReader(HostSystem& host) : Sysfs(host), system_(host) {}

  HardwareFaults run() {
    read_log();
    read_memory();
    read_smart(system_, out_);
    for (const auto& name : names_in("/sys/block", "md")) read_array(name);
    for (const auto& name : names_in("/proc/net/bonding", "")) read_bond(name);
    return std::move(out_);
  }

 private:
  void read_log() {
    const auto log = system_.kernel_errors();
    out_.has_whole_log = log && log->size() < max_kernel_errors;
    if (!out_.has_whole_log) out_.unknown.insert("the kernel's log is flooded, or can't be read");
    if (!log) return;
    std::set<std::string> disks;
    for (const auto one : std::views::split(*log, '\n')) {
      const std::string_view line(one);
      // A disk also refuses commands that it merely lacks, such as DISCARD.
      if (const auto disk = between(line, " error, dev ", ", sector "); !disk.empty() && has_any(line, {"(READ)", "(WRITE)", "(FLUSH)"}))
        disks.insert(as_name(disk));
      else if (const auto task = between(line, "INFO: task ", " blocked for more than "); !task.empty())
        out_.hung.insert(as_name(task.substr(0, task.rfind(':'))));
      else if (line.contains("PCIe Bus Error: severity=Uncorrect"))
        (line.contains("(Fatal)") ? out_.failed : out_.degraded).insert("PCIe device " + as_name(between(line, "", ": ")) + " has errors");
      else if (line.contains("[Hardware Error]"))
        out_.degraded.insert("the processor or the firmware has reported a machine check");
    }
    for (const auto& disk : disks)
      if (is_own_disk(disk)) out_.failed.insert("disk " + with_serial(disk, "/sys/block/" + disk) + " has I/O errors");
  }

  // Corrected errors count when the kernel itself gives a page up.
  void read_memory() {
    const std::string edac = "/sys/devices/system/edac/mc/";
    for (const auto& controller : names_in(edac, "mc")) {
      const auto folder = edac + controller + "/";
      if (!has_counted(folder + "ue_count")) continue;
      std::string modules;
      for (const auto& dimm : names_in(folder, "dimm"))
        if (has_counted(folder + dimm + "/dimm_ue_count"))
          modules += (modules.empty() ? "" : ", ") + word_in(folder + dimm + "/dimm_label");
      out_.failed.insert("memory " + (modules.empty() ? "of controller " + controller : modules) + " has uncorrected errors");
    }
    if (between(text_of("/proc/meminfo"), "HardwareCorrupted:", " kB").find_first_of("123456789") != std::string_view::npos)
      out_.degraded.insert("the kernel has taken faulty memory out of use");
  }

  void read_array(const std::string& name) {
    const auto folder = "/sys/block/" + name + "/md/";
    const bool is_broken = word_in(folder + "array_state") == "broken";
    if (!is_broken && !has_counted(folder + "degraded")) return;
    std::string text = "RAID " + name + (is_broken ? " is broken" : " lacks a disk");
    for (const auto& member : names_in(folder, "dev-"))
      if (word_in(folder + member + "/state").contains("faulty"))
        text += ", " + with_serial(member.substr(4), folder + member + "/block") + " is faulty";
    (is_broken ? out_.failed : out_.degraded).insert(std::move(text));
  }

  void read_bond(const std::string& name) {
    const auto text = text_of("/proc/net/bonding/" + name);
    for (const auto paragraph : std::views::split(text, std::string_view("\n\n"))) {
      const auto link = between(std::string_view(paragraph), "Slave Interface: ", "\nMII Status: down");
      if (!link.empty()) out_.degraded.insert("link " + as_name(link) + " of " + name + " is down");
    }
  }

  HostSystem& system_;
  HardwareFaults out_;
};

}  // namespace

HardwareFaults find_hardware_faults(HostSystem& host) { return HardwareReader(host).run(); }

}  // namespace endstate::agent
