// Reads what the kernel says about devices in /sys and /proc. What can't be read is empty.
#pragma once
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "src/agent/host/host.hpp"

namespace endstate::agent {

bool has_any(std::string_view text, std::initializer_list<std::string_view> words);
std::string as_name(std::string_view text);  // short and printable: firmware and processes choose these texts

class Sysfs {
 public:
  explicit Sysfs(HostSystem& host) : host_(host) {}

  std::string text_of(const std::string& path) const { return host_.read(path, 65'536).value_or(""); }
  std::string word_in(const std::string& path) const { return as_name(text_of(path)); }
  bool has_counted(const std::string& path) const { return word_in(path).find_first_not_of('0') != std::string::npos; }
  bool exists(const std::string& path) const { return host_.look(path).value_or(std::nullopt).has_value(); }
  std::vector<std::string> names_in(const std::string& folder, std::string_view prefix) const;

  // `folder` is that of a disk or of its partition.
  std::string serial_of(const std::string& folder) const;
  std::string with_serial(const std::string& name, const std::string& folder) const;
  // The volumes of pods come over iSCSI, Fibre Channel or fabrics, and a BMC's virtual media over USB. They aren't the server's.
  bool is_own_disk(const std::string& name) const;
  std::vector<std::string> own_disks() const;

 private:
  HostSystem& host_;
};

}  // namespace endstate::agent
