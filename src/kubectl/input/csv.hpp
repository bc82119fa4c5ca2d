// Reads tables as spreadsheets save them: RFC 4180, with other separators, encodings and ends of lines. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

// Converts UTF-8, UTF-16 or UTF-32, with or without a byte order mark, to UTF-8. Anything else is taken as Windows-1252, except for a
// workbook or another binary file, which is an error.
reconcile::Result<std::string> table_text(std::string_view bytes);

struct CsvRow {
  std::size_t number = 0;          // as a spreadsheet counts: from 1, and a cell with several lines counts once
  std::vector<std::string> cells;  // without quotes and outer blanks; inner blanks of any kind are one space
  bool broken = false;             // a quote isn't closed, or text follows it
};
std::vector<CsvRow> csv_rows(std::string_view text, char separator);

// Removes Excel's first line "sep=;", and returns the separator that it names. Without that line, returns all the usual ones.
std::string take_separators(std::string_view& text);

}  // namespace endstate::kubectl
