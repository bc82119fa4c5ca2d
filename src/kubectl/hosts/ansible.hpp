// Turns the output of `ansible-inventory --list` into the table of an inventory. Pure.
#pragma once
#include "src/kubectl/hosts/csv.hpp"

namespace endstate::kubectl {

// The first row is the header, and each other begins with a host's name. Only the variables that have a column are read.
// An inventory often has servers that aren't meant for Kubernetes, so it fails if no group is chosen.
reconcile::Result<std::vector<CsvRow>> ansible_rows(std::string_view json, const std::vector<std::string>& chosen);

}  // namespace endstate::kubectl
