#include "src/kubectl/input/csv.hpp"

#include <iconv.h>

#include <algorithm>
#include <optional>

#include "reconcile/base/strings.hpp"

namespace endstate::kubectl {
namespace {

std::optional<std::string> utf8_from(const char* encoding, std::string_view bytes) {
  iconv_t converter = ::iconv_open("UTF-8", encoding);
  if (converter == reinterpret_cast<iconv_t>(-1)) return std::nullopt;
  std::string in(bytes), out(bytes.size() * 3, '\0');
  char *from = in.data(), *to = out.data();
  std::size_t left = in.size(), room = out.size();
  const bool failed = ::iconv(converter, &from, &left, &to, &room) == static_cast<std::size_t>(-1);
  ::iconv_close(converter);
  if (failed) return std::nullopt;
  out.resize(out.size() - room);
  return out;
}

// Returns null unless the text has units of several bytes. Without a mark, the zero bytes of its ASCII characters show their order.
const char* wide_encoding(std::string_view bytes) {
  if (bytes.starts_with(std::string_view("\xFF\xFE\0\0", 4))) return "UTF-32LE";
  if (bytes.starts_with(std::string_view("\0\0\xFE\xFF", 4))) return "UTF-32BE";
  if (bytes.starts_with("\xFF\xFE")) return "UTF-16LE";
  if (bytes.starts_with("\xFE\xFF")) return "UTF-16BE";
  std::size_t even = 0, odd = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i)
    if (bytes[i] == '\0') ++(i % 2 == 0 ? even : odd);
  if (std::max(even, odd) <= bytes.size() / 8) return nullptr;
  return odd > even ? "UTF-16LE" : "UTF-16BE";
}

// Returns the length of the first of `all` with which the text begins, or 0.
std::size_t leading_one_of(std::string_view text, std::initializer_list<std::string_view> all) {
  for (const auto one : all)
    if (text.starts_with(one)) return one.size();
  return 0;
}

std::string tidy_cell(std::string_view raw) {
  std::string out;
  bool gap = false;
  while (!raw.empty()) {
    // Invisible: marks of byte order and direction, joiners, the soft hyphen, and DOS's end of a file.
    if (const auto n = leading_one_of(raw, {"\uFEFF", "\u200B", "\u200C", "\u200D", "\u200E", "\u200F", "\u2060", "\u00AD", "\x1A"})) {
      raw.remove_prefix(n);
    } else if (const auto blank = leading_one_of(raw, {" ", "\t", "\r", "\n", "\u00A0", "\u2007", "\u2009", "\u202F", "\u3000"})) {
      raw.remove_prefix(blank);
      gap = !out.empty();
    } else {
      if (gap) out += ' ';
      gap = false;
      out += raw.front();
      raw.remove_prefix(1);
    }
  }
  // A formula by which exports keep a spreadsheet from reading a text as a number.
  if (out.size() >= 3 && out.starts_with("=\"") && out.ends_with('"')) return out.substr(2, out.size() - 3);
  return out;
}

// Reads one cell, up to the separator or the end of the line that follows it.
std::string take_cell(std::string_view& text, char separator, bool& broken) {
  const std::string ends{separator, '\r', '\n'};
  const auto take_rest = [&] {
    const auto rest = text.substr(0, text.find_first_of(ends));
    text.remove_prefix(rest.size());
    return tidy_cell(rest);
  };
  const auto first = text.find_first_not_of(' ');
  if (first == std::string_view::npos || text[first] != '"') return take_rest();
  text.remove_prefix(first + 1);
  std::string cell;
  for (;;) {
    const auto quote = text.find('"');
    if (quote == std::string_view::npos) {
      broken = true;
      text = {};
      return {};
    }
    cell.append(text.substr(0, quote));
    text.remove_prefix(quote + 1);
    if (!text.starts_with('"')) break;
    cell += '"';
    text.remove_prefix(1);
  }
  if (!take_rest().empty()) broken = true;
  return tidy_cell(cell);
}

}  // namespace

reconcile::Result<std::string> table_text(std::string_view bytes) {
  using reconcile::Code, reconcile::fail;
  if (bytes.starts_with("PK\x03\x04") || bytes.starts_with("\xD0\xCF\x11\xE0"))
    return fail(Code::invalid, "this is a workbook or an archive: save the sheet as CSV");
  const char* wide = wide_encoding(bytes);
  auto text = utf8_from(wide != nullptr ? wide : "UTF-8", bytes);
  if (!text && wide == nullptr && !bytes.starts_with("\uFEFF")) text = utf8_from("WINDOWS-1252", bytes);
  if (!text || text->find('\0') != std::string::npos)
    return fail(Code::invalid, "this is no text in UTF-8, UTF-16 or Windows-1252, or it is damaged: save it as CSV in UTF-8");
  while (text->starts_with("\uFEFF")) text->erase(0, 3);
  return *text;
}

std::vector<CsvRow> csv_rows(std::string_view text, char separator) {
  std::vector<CsvRow> rows;
  while (!text.empty()) {
    CsvRow row{.number = rows.size() + 1};
    for (bool more = true; more;) {
      row.cells.push_back(take_cell(text, separator, row.broken));
      more = text.starts_with(separator);
      if (!text.empty()) text.remove_prefix(std::max<std::size_t>(1, leading_one_of(text, {"\r\r\n", "\r\n"})));
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

std::string take_separators(std::string_view& text) {
  const auto line = text.substr(0, text.find_first_of("\r\n"));
  const std::size_t at = line.starts_with('"') ? 5 : 4;
  if (line.size() <= at || reconcile::lower(line.substr(at - 4, 4)) != "sep=") return ",;\t|";
  text.remove_prefix(line.size());
  text.remove_prefix(leading_one_of(text, {"\r\n", "\r", "\n"}));
  return std::string(line.substr(at, 1));
}

}  // namespace endstate::kubectl
