// Turns the output of `ansible-inventory --list`, with or without --export, into the table of an inventory. Pure.
#pragma once
#include "src/kubectl/input/csv.hpp"

namespace endstate::kubectl {

struct AnsibleTable {
  std::vector<CsvRow> rows;           // the first is the header, and each other begins with a host's name
  std::vector<std::string> problems;  // variables whose values are no texts; they aren't quoted
};
// Only the variables that have a column are read. An inventory often has servers that aren't meant for Kubernetes, so it fails if no group
// is chosen.
reconcile::Result<AnsibleTable> ansible_table(std::string_view json, const std::vector<std::string>& chosen);

}  // namespace endstate::kubectl
