// Reads an inventory: a table with one Host in each row (docs/hosts.md). Pure.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace endstate::kubectl {

// One row. An empty text is a value that the file doesn't have.
struct InventoryHost {
  std::size_t row = 0;
  std::string name{}, address{}, idc{}, room{}, rack{}, serial_number{}, vendor{}, model{}, bmc{};
  std::map<std::string, std::string> labels{};
};

struct InventoryFile {
  std::vector<InventoryHost> hosts;  // not to be used if there are problems
  std::vector<std::string> notes;
  std::vector<std::string> problems;  // all that were found, each with its row, value and cause
};
// No text of the result contains a value of a column that isn't read. `groups` are those of Ansible.
InventoryFile read_inventory(std::string_view bytes, const std::vector<std::string>& groups = {});

}  // namespace endstate::kubectl
