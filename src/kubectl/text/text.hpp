// Formats text for users: tables as in kubectl, trees, ages. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/text.hpp"
#include "reconcile/base/time.hpp"
#include "src/kubectl/client/plain.hpp"

namespace endstate::kubectl {

// Pads all columns but the last one to their widest cell, with three blanks between them.
std::string table(const std::vector<std::vector<std::string>>& rows);

// Returns a line of CSV (RFC 4180). No cell is a formula to a spreadsheet.
std::string csv_line(const std::vector<std::string>& cells);

// A line, and the lines below it.
struct TextTree {
  std::string text;
  std::vector<TextTree> below{};
  TextTree& add(std::string line) {
    below.push_back({std::move(line)});
    return below.back();
  }
};
std::string draw(const TextTree& tree);

// Returns an age such as "3m20s", or "-" if the time is unknown.
std::string age(reconcile::WallTime since, reconcile::WallTime now);
// Returns "none", "a", "a, b", or the first `most` names and "... and 37 more".
std::string some_of(const std::vector<reconcile::Text>& names, std::size_t most);
std::string counted(std::int64_t n, std::string_view thing);  // "1 machine", "2 machines"
// Cuts a line to a number of terminal columns. UTF-8 sequences are not split.
std::string clip(std::string_view line, std::size_t columns);

}  // namespace endstate::kubectl
