#include "src/kubectl/objects/kubeconfig_file.hpp"

#include <cstdlib>
#include <filesystem>

#include "src/catalog/fields.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

// The first is where kubectl reads it.
std::vector<std::string> kubeconfig_places(const Common& common) {
  const auto variable = [](const char* name) { return std::string(std::getenv(name) != nullptr ? std::getenv(name) : ""); };
  const auto listed = split_at(variable("KUBECONFIG"), ':');
  return {!common.kubeconfig.empty() ? common.kubeconfig
          : !listed.empty()          ? listed.front()
                                     : variable("HOME") + "/.kube/config",
          "meta.kubeconfig"};
}

// Credentials are renewed. kubeadm and kubectl write empty preferences up to 1.33, and leave them out from 1.34 on.
bool changes_over_time(const std::string& line) {
  return line.empty() || line == "preferences: {}" || line.find(" client-") != std::string::npos;
}

bool has_kubeconfig(const std::string& path, const std::string& text) {
  const auto lasting_lines = [](const std::string& config) {
    auto lines = split_at(config, '\n');
    std::erase_if(lines, changes_over_time);
    return lines;
  };
  return lasting_lines(read_whole_file(path).value_or("")) == lasting_lines(text);
}

}  // namespace

reconcile::Result<std::string> save_kubeconfig(const std::string& text, const std::string& wanted, const Common& common) {
  const auto places = kubeconfig_places(common);
  for (const auto& path : wanted.empty() ? places : std::vector{wanted}) {
    std::error_code ignored;
    if (wanted.empty() && std::filesystem::exists(path, ignored) && !has_kubeconfig(path, text)) continue;
    std::filesystem::create_directories(std::filesystem::path(path).parent_path(), ignored);
    if (const auto written = write_private(path, text); !written) return reconcile::fail(written.error());
    return path == places.front() ? "kubectl reads its kubeconfig from " + path
                                  : "To use it: export KUBECONFIG=" + std::filesystem::absolute(path).string();
  }
  return reconcile::fail(reconcile::Code::conflict,
                         join_with(places, " and ") + " are those of other clusters: give --kubeconfig-out FILE");
}

std::vector<std::string> saved_kubeconfigs(const std::string& text, const Common& common) {
  auto out = kubeconfig_places(common);
  std::erase_if(out, [&](const std::string& path) { return text.empty() || !has_kubeconfig(path, text); });
  return out;
}

}  // namespace endstate::kubectl
