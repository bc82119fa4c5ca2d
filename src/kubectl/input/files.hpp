// Reads the files that the user names.
#pragma once
#include <istream>
#include <string>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

// Both fail above 64 MiB. Errors don't name the file.
reconcile::Result<std::string> read_whole_input(std::istream& in);
reconcile::Result<std::string> read_whole_file(const std::string& path);

}  // namespace endstate::kubectl
