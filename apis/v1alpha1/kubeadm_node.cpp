#include "apis/v1alpha1/kubeadm_node.hpp"

#include <ranges>
#include <utility>

namespace endstate::v1alpha1::kubeadm {
namespace {

std::string unquoted_setting(std::string_view text) {
  std::string out;
  bool is_quoted = false, is_escaped = false;
  for (const char c : text) {
    if (std::exchange(is_escaped, false) || (c != '\'' && (is_quoted || c != '\\')))
      out += c;
    else if (c == '\'')
      is_quoted = !is_quoted;
    else
      is_escaped = true;
  }
  return out;
}

}  // namespace

NodeSettings settings_in(std::string_view text) {
  NodeSettings out;
  for (const auto part : std::views::split(text, '\n')) {
    const std::string_view line(part);
    for (const auto& setting : setting_names)
      if (line.starts_with(setting.name) && line.substr(setting.name.size()).starts_with('='))
        out.*setting.value = unquoted_setting(line.substr(setting.name.size() + 1));
  }
  return out;
}

}  // namespace endstate::v1alpha1::kubeadm
