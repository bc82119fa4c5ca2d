// Checks the cells of an inventory, and returns them in the form that a Host has. An error says what is wrong and what to write instead,
// without the value. What a spreadsheet may have changed is refused, never guessed. Pure.
#pragma once
#include <map>
#include <string>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

reconcile::Result<std::string> name_cell(const std::string& cell);
reconcile::Result<std::string> address_cell(const std::string& cell);
reconcile::Result<std::string> bmc_cell(const std::string& cell);  // an address, a name or a URL; returns a URL without a path
reconcile::Result<std::string> serial_cell(const std::string& cell);
reconcile::Result<std::string> text_cell(const std::string& cell, std::size_t most_characters);
// KEY=VALUE, separated by commas, semicolons or blanks.
reconcile::Result<std::map<std::string, std::string>> labels_cell(const std::string& cell);

// Returns why a cell of any column stands for a value instead of being one, such as a template, or "". It may hold a password.
std::string unfinished_value(const std::string& cell);
// Returns whether people or programs write this for "no value": "-", "n/a", "None".
bool is_placeholder(const std::string& cell);

}  // namespace endstate::kubectl
