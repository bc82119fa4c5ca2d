#include "src/agent/health/hardware.hpp"

#include <algorithm>
#include <initializer_list>
#include <ranges>

namespace endstate::agent {
namespace {

using Words = std::initializer_list<std::string_view>;

bool has_any(std::string_view text, Words words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return text.contains(word); });
}

// Returns "" if one of the two is missing.
std::string_view between(std::string_view text, std::string_view before, std::string_view after) {
  const auto begin = text.find(before);
  if (begin == std::string_view::npos) return {};
  text.remove_prefix(begin + before.size());
  return text.contains(after) ? text.substr(0, text.find(after)) : std::string_view();
}

// Firmware and processes choose these texts.
std::string as_name(std::string_view text) {
  constexpr std::size_t longest_name = 64;
  auto out = text | std::views::filter([](char c) { return c >= ' ' && c <= '~'; }) | std::ranges::to<std::string>();
  out.erase(0, out.find_first_not_of(' '));
  out.resize(std::min(out.find_last_not_of(' ') + 1, longest_name));
  return out;
}

class HardwareReader {
 public:
  explicit HardwareReader(HostSystem& host) : host_(host) {}

  HardwareFaults run() {
    read_log();
    read_memory();
    for (const auto& name : names_in("/sys/block", "md")) read_array(name);
    for (const auto& name : names_in("/proc/net/bonding", "")) read_bond(name);
    return std::move(out_);
  }

 private:
  std::string text_of(const std::string& path) { return host_.read(path, 65'536).value_or(""); }
  std::string word_in(const std::string& path) { return as_name(text_of(path)); }
  bool has_counted(const std::string& path) { return word_in(path).find_first_not_of('0') != std::string::npos; }
  std::vector<std::string> names_in(const std::string& folder, std::string_view prefix) {
    auto names = host_.list(folder).value_or({});
    std::erase_if(names, [&](const std::string& name) { return !name.starts_with(prefix); });
    return names;
  }

  // `folder` is that of a disk or of its partition. SCSI's page 0x80 has a header of four bytes.
  std::string with_serial(const std::string& name, const std::string& folder) {
    const auto disk = folder + (has_counted(folder + "/partition") ? "/.." : "");
    const auto page = text_of(disk + "/device/vpd_pg80");
    auto serial = word_in(disk + "/serial") + word_in(disk + "/device/serial");
    if (serial.empty() && page.size() > 4) serial = as_name(std::string_view(page).substr(4));
    return name + (serial.empty() ? "" : " (serial number " + serial + ")");
  }
  // The volumes of pods come over iSCSI, Fibre Channel or fabrics, and a BMC's virtual media over USB. Their errors aren't the server's.
  bool is_own_disk(const std::string& name) {
    const auto link = host_.look("/sys/block/" + name);
    return link && *link && !name.starts_with("sr") && !has_any((*link)->target, {"/virtual/", "/session", "/rport-", "/usb", "/rbd/"});
  }

  void read_log() {
    const auto log = host_.kernel_errors();
    out_.is_complete = log && log->size() < max_kernel_errors;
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

  HostSystem& host_;
  HardwareFaults out_;
};

}  // namespace

HardwareFaults find_hardware_faults(HostSystem& host) { return HardwareReader(host).run(); }

}  // namespace endstate::agent
