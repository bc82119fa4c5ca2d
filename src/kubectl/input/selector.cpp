#include "src/kubectl/input/selector.hpp"

#include <regex>

namespace endstate::kubectl {
namespace {

constexpr std::size_t longest_requirement = 2048;  // std::regex needs stack for each character

// Commas separate requirements, but not within parentheses.
std::vector<std::string> selector_requirements(std::string_view text) {
  std::vector<std::string> out(1);
  bool within = false;
  for (const char c : text) {
    within = c == '(' || (within && c != ')');
    if (c == ',' && !within)
      out.emplace_back();
    else
      out.back() += c;
  }
  return out;
}

}  // namespace

reconcile::Result<v1alpha1::LabelSelector> parse_selector(std::string_view text) {
  using How = v1alpha1::SelectorOperator;
  const std::string name = "[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?", key = "\\s*((?:[a-z0-9][-a-z0-9.]*/)?" + name + ")";
  const auto equality = key + "\\s*(==?|!=)\\s*(" + name + ")?\\s*", existence = "\\s*(!?)" + key + "\\s*";
  const auto membership = key + "\\s+(in|notin)\\s*\\(\\s*(" + name + "(?:\\s*,\\s*" + name + ")*)\\s*\\)\\s*";
  v1alpha1::LabelSelector out;
  if (text.empty()) return out;
  for (const auto& requirement : selector_requirements(text)) {
    std::smatch parts;
    const auto is = [&](const std::string& form) {
      return requirement.size() <= longest_requirement && std::regex_match(requirement, parts, std::regex(form));
    };
    if (is(equality)) {
      if (parts[2] == "!=" || out.match_labels.has(parts[1].str()))
        out.match_expressions.push_back({parts[1].str(), parts[2] == "!=" ? How::not_in : How::in, {reconcile::Text(parts[3].str())}});
      else
        out.match_labels.set(parts[1].str(), parts[3].str());
    } else if (is(membership)) {
      out.match_expressions.push_back({parts[1].str(), parts[2] == "in" ? How::in : How::not_in, {}});
      for (const auto& value : selector_requirements(std::regex_replace(parts[3].str(), std::regex("\\s"), "")))
        out.match_expressions.back().values.emplace_back(value);
    } else if (is(existence)) {
      out.match_expressions.push_back({parts[2].str(), parts[1] == "!" ? How::does_not_exist : How::exists, {}});
    } else {
      return reconcile::fail(reconcile::Code::invalid,
                             "can't read '" + requirement + "': write it as for kubectl -l, like gpu=a100 or 'endstate.dev/idc in (a,b)'");
    }
  }
  return out;
}

}  // namespace endstate::kubectl
