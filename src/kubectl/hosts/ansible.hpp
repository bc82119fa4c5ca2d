// Turns the output of `ansible-inventory --list` into the table of an inventory. Pure.
#pragma once
#include "src/kubectl/hosts/csv.hpp"

namespace endstate::kubectl {

// The first row is the header, and each other begins with a host's name. Only the variables that have a column are read.
reconcile::Result<std::vector<CsvRow>> ansible_rows(std::string_view json);

}  // namespace endstate::kubectl
