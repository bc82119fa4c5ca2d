#include "controllers/cluster/addons/pattern.hpp"

// libstdc++ recurses once for each state of the automaton, and allows 100,000 of them by default: `(a?){20000}` would overflow the stack.
#ifdef _GLIBCXX_REGEX_STATE_LIMIT
#error "<regex> was included before its limit could be set"
#endif
#define _GLIBCXX_REGEX_STATE_LIMIT 2000  // NOLINT(bugprone-reserved-identifier)
#include <regex>
#include <string>

namespace endstate::addons {
namespace {

// With traits of its own, the code that has this limit isn't merged with that of other files.
struct BoundedRegexTraits : std::regex_traits<char> {};

// As the CRDs say.
constexpr std::size_t longest_pattern = 256, longest_value = 4 * std::size_t{1024};

}  // namespace

reconcile::Result<bool> matches_pattern(std::string_view pattern, std::string_view value) {
  namespace re = std::regex_constants;
  const auto refuse = [](std::string why) { return reconcile::fail(reconcile::Code::invalid, std::move(why)); };
  if (pattern.size() > longest_pattern) return refuse("it is longer than " + std::to_string(longest_pattern) + " bytes");
  if (pattern.find("(?=") != std::string_view::npos || pattern.find("(?!") != std::string_view::npos)
    return refuse("lookaheads aren't supported");
  try {
    // __polynomial selects the matcher that doesn't backtrack. It refuses backreferences.
    const std::basic_regex<char, BoundedRegexTraits> compiled(pattern.begin(), pattern.end(), re::ECMAScript | re::__polynomial);
    return value.size() <= longest_value && std::regex_match(value.begin(), value.end(), compiled);
  } catch (const std::regex_error& e) {
    if (e.code() == re::error_space) return refuse("it is too large: write + or * instead of high numbers in {}");
    if (e.code() == re::error_complexity) return refuse("backreferences aren't supported");
    return refuse(std::string("it is no regular expression: ") + e.what());
  }
}

}  // namespace endstate::addons
