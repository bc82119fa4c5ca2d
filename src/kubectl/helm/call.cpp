#include "src/kubectl/helm/call.hpp"

#include <charconv>

#include "reconcile/parse/yaml.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {

using reconcile::Code, reconcile::fail;

int leading_number(std::string_view text) {
  int out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

Result<int> usable_helm() {
  constexpr int oldest_minor = 17;  // has --take-ownership
  const auto version = output_of({{"helm", "version", "--template", "{{.Version}}"}});
  const auto parts = split_at(version.value_or("v").substr(1), '.');
  const int major = parts.size() < 2 ? 0 : leading_number(parts[0]);
  if (major > 3 || (major == 3 && leading_number(parts[1]) >= oldest_minor)) return major;
  return fail(Code::invalid, "this needs Helm 3.17 or newer, which the plugin's tarball has: " +
                                 (version ? "the program helm is " + *version : version.error().message));
}

Result<void> HelmCall::begin_chart() {
  auto folder = TemporaryFolder::make();
  if (!folder) return fail(folder.error());
  folder_ = std::move(*folder);
  // In kubectl's cache, Helm would leave a list of resources from before the CRDs.
  add_variable("KUBECACHEDIR=" + (folder_.path() / "cache").string());
  add_word(folder_.path() / "chart");
  return {};
}

Result<void> HelmCall::write_chart_file(std::string_view path, std::string_view content) const {
  const auto file = folder_.path() / "chart" / path;
  std::error_code ignored;  // the next step then fails
  std::filesystem::create_directories(file.parent_path(), ignored);
  return write_private(file, content);
}

Result<std::string> read_value_file(const std::string& path) {
  auto text = read_whole_file(path);
  const auto json = text ? reconcile::yaml_config_to_json(*text) : text;
  if (json && (json->starts_with('{') || *json == "null")) return text;
  return fail(Code::invalid, "--values " + path + ": " + (json ? "it must have lines like 'replicas: 2'" : json.error().message));
}

}  // namespace endstate::kubectl
