#include "reconcile/parse/yaml_spaces.hpp"

#include <algorithm>

namespace reconcile {
namespace {

struct OddSpace {
  std::string_view bytes, name;
  bool invisible = false;
};
constexpr OddSpace odd_spaces[] = {
    {"\u00A0", "a non-breaking space (U+00A0)"},
    {"\u00AD", "a soft hyphen (U+00AD)", true},
    {"\u2002", "an en space (U+2002)"},
    {"\u2003", "an em space (U+2003)"},
    {"\u2004", "a three-per-em space (U+2004)"},
    {"\u2005", "a four-per-em space (U+2005)"},
    {"\u2006", "a six-per-em space (U+2006)"},
    {"\u2007", "a non-breaking space (U+2007)"},
    {"\u2008", "a punctuation space (U+2008)"},
    {"\u2009", "a thin space (U+2009)"},
    {"\u200A", "a hair space (U+200A)"},
    {"\u200B", "a zero-width space (U+200B)", true},
    {"\u200C", "a zero-width non-joiner (U+200C)", true},
    {"\u200D", "a zero-width joiner (U+200D)", true},
    {"\xE2\x80\x8E", "a left-to-right mark (U+200E)", true},
    {"\xE2\x80\x8F", "a right-to-left mark (U+200F)", true},
    {"\u202F", "a narrow non-breaking space (U+202F)"},
    {"\u2060", "a zero-width word joiner (U+2060)", true},
    {"\u3000", "a full-width space (U+3000)"},
    {"\uFEFF", "a byte order mark (BOM, U+FEFF)", true},
};

const OddSpace* odd_space_at(std::string_view text, std::size_t at) {
  if (static_cast<unsigned char>(text[at]) < 0xC2U) return nullptr;
  const auto* found = std::ranges::find_if(odd_spaces, [&](const OddSpace& s) { return text.substr(at).starts_with(s.bytes); });
  return found == std::end(odd_spaces) ? nullptr : found;
}

// Reads line by line, with just enough of YAML's syntax to tell structure from text.
class OddSpaceScanner {
 public:
  struct Found {
    std::size_t misplaced = std::string_view::npos;  // where YAML needs a space, or in a key
    std::size_t any = std::string_view::npos;
  };

  Found scan(std::string_view line) {
    const auto indent = std::min(line.find_first_not_of(" \r"), line.size());
    if (block_indent_ != std::string_view::npos && (indent > block_indent_ || indent == line.size())) return {};
    block_indent_ = std::string_view::npos;
    Found out;
    char last = '\0';  // the last character that isn't white space
    bool in_value = false;
    for (std::size_t i = indent; i < line.size(); ++i) {
      const char c = line[i];
      const bool begins_token = last == '\0' || std::string_view(":-,[{").find(last) != std::string_view::npos;
      if (quote_ != '\0') {
        if (c == quote_) quote_ = '\0';
        if (c == '\\' && quote_ == '"') ++i;
      } else if (c == '#' && (i == 0 || line[i - 1] == ' ' || line[i - 1] == '\t')) {
        break;
      } else if (const auto* odd = odd_space_at(line, i)) {
        out.any = std::min(out.any, i);
        if (!in_value) out.misplaced = std::min(out.misplaced, i);
        i += odd->bytes.size() - 1;
      } else if (c == '\t') {
        if (flow_ == 0 && !in_value && (last == '\0' || last == '-')) out.misplaced = std::min(out.misplaced, i);
      } else if (c != ' ' && c != '\r') {
        if (begins_token && (c == '"' || c == '\'')) quote_ = c;
        if (begins_token && (c == '[' || c == '{')) ++flow_;
        if (flow_ > 0 && (c == ']' || c == '}')) --flow_;
        if (begins_token && flow_ == 0 && (c == '|' || c == '>')) block_indent_ = indent;
        in_value = in_value || (c == ':' && i + 1 < line.size() && line[i + 1] == ' ');
        last = c;
      }
    }
    return out;
  }

 private:
  std::size_t block_indent_ = std::string_view::npos;  // of the line that has begun a block of text
  char quote_ = '\0';
  int flow_ = 0;  // open brackets, within which tabs are white space
};

}  // namespace

std::size_t find_odd_space(std::string_view text, std::size_t from) {
  for (auto at = from; at < text.size(); ++at)
    if (odd_space_at(text, at) != nullptr) return at;
  return std::string_view::npos;
}

std::string odd_space_message(std::string_view text, std::size_t offset, std::size_t line) {
  const auto before = text.substr(0, offset);
  const auto column = std::ranges::count_if(before.substr(before.rfind('\n') + 1),  // npos + 1 is 0
                                            [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; });
  const auto where = "line " + std::to_string(line) + ", column " + std::to_string(column + 1) + ": ";
  const auto* odd = odd_space_at(text, offset);
  if (odd == nullptr) return where + "a tab, with which YAML can't be indented: replace it by spaces";
  return where + std::string(odd->name) + ", which YAML reads as text: " + (odd->invisible ? "remove it" : "replace it by a normal space");
}

std::optional<std::string> odd_space_behind_error(std::string_view yaml, std::size_t line) {
  OddSpaceScanner scanner;
  std::optional<std::string> out;
  std::size_t begin = 0;
  for (std::size_t number = 1; number <= line && begin < yaml.size(); ++number) {
    const auto text = yaml.substr(begin, yaml.find('\n', begin) - begin);
    begin += text.size() + 1;
    if (text.starts_with("---") && number < line) out.reset();  // the documents before it were good
    const auto found = scanner.scan(text);
    const bool is_blank = text.find_first_not_of(" \t\r") == std::string_view::npos;
    if (found.misplaced != std::string_view::npos && (!is_blank || number == line))
      out = odd_space_message(text, found.misplaced, number);
    else if (number == line && !out && found.any != std::string_view::npos)
      out = odd_space_message(text, found.any, number);
  }
  return out;
}

}  // namespace reconcile
