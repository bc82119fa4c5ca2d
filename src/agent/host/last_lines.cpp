#include "src/agent/host/last_lines.hpp"

#include <algorithm>
#include <cctype>
#include <regex>
#include <vector>

namespace endstate::agent {
namespace {

constexpr std::size_t longest_line = 400;

struct RedactionRule {
  const char* pattern;
  bool any_case = true;
};
// The first group of a match is kept, the rest is replaced.
#define SECRET "(?:pass(?:word|wd|phrase)|secret|token|api[_-]?key|private[_-]?key|credential|authorization)[\\w.-]*"
constexpr RedactionRule rules[] = {
    {"(://)[^/\\s@]*(?=@)"},                         // https://name:password@host
    {"(authorization[\"']?\\s*[=:]\\s*).*"},         // Authorization: Basic ...
    {"(bearer\\s+)[^\\s\"',]+"},                     //
    {"(" SECRET "[\"']?\\s*[=:]\\s*[\"'])[^\"']+"},  // "token": "..."
    {"(" SECRET "=)[^\\s\"',;&]+"},                  // token=...
    {"(" SECRET ":\\s*)[^\\s\"']+$"},                // token: ... (not "token: no such file", which has no secret)
    {"(--[\\w-]*" SECRET "\\s+)[^\\s-]\\S*"},        // --token ...
    {"(\\b[A-Z][A-Z0-9_]{2,}=)[^\\s]+", false},      // A_VARIABLE=...
    {"()\\b[a-z0-9]{6}\\.[a-z0-9]{16}\\b", false},   // a bootstrap token of Kubernetes
    {"(^|: )[A-Za-z0-9+/]{60,}={0,2}\\s*$", false},  // a line of a PEM block, also after the journal's prefix
};
#undef SECRET

bool looks_random(std::string_view word) {
  const auto count = [&](auto is) { return std::count_if(word.begin(), word.end(), [&](unsigned char c) { return is(c) != 0; }); };
  const auto digits = count([](int c) { return std::isdigit(c); });
  const auto upper = count([](int c) { return std::isupper(c); });
  const auto lower = count([](int c) { return std::islower(c); });
  const bool hex = word.size() >= 32 && count([](int c) { return static_cast<int>(std::isxdigit(c) != 0 || c == '-'); }) ==
                                            static_cast<std::ptrdiff_t>(word.size());
  return hex || (digits >= 2 && upper >= 2 && lower >= 2);
}

std::string without_random_words(const std::string& line) {
  std::string out;
  for (std::size_t at = 0; at < line.size();) {
    const auto is_part = [](char c) {
      return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("+=_-").find(c) != std::string_view::npos;
    };
    auto end = at;
    while (end < line.size() && is_part(line[end])) ++end;
    const auto word = std::string_view(line).substr(at, end - at);
    out += word.size() >= 16 && looks_random(word) ? std::string_view("***") : word;
    if (end < line.size()) out += line[end++];
    at = end;
  }
  return out;
}

// Replaces control characters and all that isn't ASCII, so that the line is valid in any object.
std::string printable(std::string_view line) {
  std::string out;
  for (const char c : line)
    out += static_cast<unsigned char>(c) < 0x20 || c == 0x7f ? ' ' : static_cast<unsigned char>(c) >= 0x80 ? '?' : c;
  return out;
}

}  // namespace

std::string without_secrets(std::string line) {
  static const auto patterns = [] {
    std::vector<std::regex> all;
    for (const auto& rule : rules)
      all.emplace_back(rule.pattern, std::regex::ECMAScript | (rule.any_case ? std::regex::icase : std::regex::flag_type{}));
    return all;
  }();
  for (const auto& pattern : patterns) line = std::regex_replace(line, pattern, "$1***");
  return without_random_words(line);
}

std::string lines_without_secrets(std::string_view output) {
  constexpr std::size_t longest_output = 1024;  // std::regex needs stack for each character
  if (output.size() > longest_output) output.remove_prefix(output.size() - longest_output);
  std::string out;
  while (!output.empty()) {
    const auto line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(line.size() + 1, output.size()));
    out.append(output.starts_with("-----END") ? "***" : without_secrets(std::string(line))) += '\n';
  }
  return out;
}

std::string last_lines(std::string_view output, std::size_t lines, std::size_t bytes, const char* separator) {
  std::vector<std::string> kept;
  std::size_t size = 0;
  while (!output.empty() && kept.size() < lines && size < bytes) {
    while (output.ends_with('\n')) output.remove_suffix(1);
    const auto from = output.rfind('\n') + 1;  // npos + 1: the beginning
    const bool ends_pem = !kept.empty() && kept.back().contains("-----END");
    auto line = ends_pem ? std::string("***") : without_secrets(printable(output.substr(from, longest_line)));
    output = output.substr(0, from);
    if (line.find_first_not_of(' ') == std::string::npos) continue;
    line = line.substr(0, std::max<std::size_t>(bytes - size, 1));
    size += line.size();
    kept.push_back(std::move(line));
  }
  std::string out;
  for (auto line = kept.rbegin(); line != kept.rend(); ++line) out += (out.empty() ? "" : separator) + *line;
  return out;
}

}  // namespace endstate::agent
