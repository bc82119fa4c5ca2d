#include "src/agent/health/sysfs.hpp"

#include <algorithm>
#include <ranges>

namespace endstate::agent {

bool has_any(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return text.contains(word); });
}

std::string as_name(std::string_view text) {
  constexpr std::size_t longest_name = 64;
  auto out = text | std::views::filter([](char c) { return c >= ' ' && c <= '~'; }) | std::ranges::to<std::string>();
  out.erase(0, out.find_first_not_of(' '));
  out.resize(std::min(out.find_last_not_of(' ') + 1, longest_name));
  return out;
}

std::vector<std::string> Sysfs::names_in(const std::string& folder, std::string_view prefix) const {
  auto names = host_.list(folder).value_or({});
  std::erase_if(names, [&](const std::string& name) { return !name.starts_with(prefix); });
  return names;
}

// SCSI's page 0x80 has a header of four bytes.
std::string Sysfs::serial_of(const std::string& folder) const {
  const auto disk = folder + (has_counted(folder + "/partition") ? "/.." : "");
  if (auto serial = word_in(disk + "/serial") + word_in(disk + "/device/serial"); !serial.empty()) return as_name(serial);
  const auto page = text_of(disk + "/device/vpd_pg80");
  return page.size() > 4 ? as_name(std::string_view(page).substr(4)) : "";
}

std::string Sysfs::with_serial(const std::string& name, const std::string& folder) const {
  const auto serial = serial_of(folder);
  return name + (serial.empty() ? "" : " (serial number " + serial + ")");
}

bool Sysfs::is_own_disk(const std::string& name) const {
  const auto link = host_.look("/sys/block/" + name);
  return link && *link && !name.starts_with("sr") && !has_any((*link)->target, {"/virtual/", "/session", "/rport-", "/usb", "/rbd/"});
}

std::vector<std::string> Sysfs::own_disks() const {
  auto names = names_in("/sys/block", "");
  std::erase_if(names, [&](const std::string& name) { return !is_own_disk(name); });
  return names;
}

}  // namespace endstate::agent
