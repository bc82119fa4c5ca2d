#include "src/helm/command.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <format>
#include <numeric>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/catalog/web.hpp"
#include "src/helm/values.hpp"

namespace endstate {
namespace {

// POSIX's ustar format.
std::string tar_entry(std::string_view name, std::string_view content) {
  constexpr std::size_t block = 512, mode_at = 100, size_at = 124, sum_at = 148, type_at = 156;
  std::string out(block, '\0');
  const auto put = [&](std::size_t at, std::size_t number, int digits) { std::snprintf(&out[at], digits + 1, "%0*zo", digits, number); };
  out.replace(0, name.size(), name);
  put(mode_at, 0644, 7);
  put(size_at, content.size(), 11);
  out.replace(sum_at, 8, 8, ' ');
  out[type_at] = '0';
  put(sum_at, std::accumulate(out.begin(), out.end(), std::size_t{0}), 6);
  return out.append(content).append((block - content.size() % block) % block, '\0');
}

}  // namespace

std::string archive_with_template(std::string_view text) {
  const auto tar = tar_entry("endstate/Chart.yaml", "{apiVersion: v2, name: endstate-stand-in, version: 1.0.0}") +
                   tar_entry("endstate/templates/all.yaml", text) + std::string(1024, '\0');
  return reconcile::from_base64(addons::compressed_manifest(tar)).value_or("");
}

Result<std::string> preview_chart(const addons::ChartWithValues& chart, const std::string& kubernetes,
                                  const std::vector<std::string>& apis) {
  const auto& spec = chart.version->spec;
  HelmCommand call(spec.name_space.empty() ? "default" : spec.name_space.view(), {"template", "--skip-tests", spec.addon_name.str()});
  if (!kubernetes.empty()) call.add_word("--kube-version=" + kubernetes);
  for (const auto& api : apis) call.add_word("--api-versions=" + api);
  const auto added = call.add_chart(chart);
  return added ? call.run() : reconcile::fail(added.error());
}

HelmCommand::HelmCommand(std::string_view name_space, std::vector<std::string> words) : call_{std::move(words)} {
  call_.words.insert(call_.words.begin(), {"helm", "--namespace", std::string(name_space)});
}

void HelmCommand::add_file(const char* flag, std::string_view content) {
  add_word(flag);
  add_archive(content);
}

void HelmCommand::add_archive(std::string_view bytes) { add_word(files_.emplace_back(OpenFile::in_memory(bytes)).path()); }

Result<void> HelmCommand::add_chart(const addons::ChartWithValues& chart) {
  using reconcile::Code, reconcile::fail;
  const auto& stored = *chart.version->spec.chart;
  const auto bytes = reconcile::from_base64_lines(stored.archive.view()).value_or("");
  if (stored.digest != "sha256:" + sha256_of_text(bytes))
    return fail(Code::invalid, "the chart in the AddonVersion " + chart.version->metadata.name.str() + " isn't that of its digest");
  add_archive(bytes);
  Json merged = Json::object();
  std::vector<std::pair<std::string, std::string>> secret_numbers;
  for (const auto& values : chart.values) {
    const auto tree = parse_chart_values(values.yaml);
    if (!tree) return fail(Code::invalid, (values.is_secret ? "the values in its Secret: " : "its values: ") + tree.error().message);
    merge_chart_values(merged, *tree);
    if (values.is_secret) {
      collect_texts(*tree, secrets_);
      secret_numbers.append_range(large_integers_in(*tree));
    }
    if (!tree->empty()) add_file("--values", values.yaml);
  }
  // Each user of the node can read a command line. So a secret number comes from a file, and is a string.
  for (const auto& [path, digits] : large_integers_in(merged))
    if (std::ranges::contains(secret_numbers, std::pair(path, digits)))
      add_word(std::format("--set-file={}={}", path, files_.emplace_back(OpenFile::in_memory(digits)).path()));
    else
      add_word(std::format("--set={}={}", path, digits));
  return {};
}

void HelmCommand::hide(std::string_view secret_values) { collect_texts(parse_chart_values(secret_values).value_or(Json()), secrets_); }

Result<std::string> HelmCommand::run() const {
  auto out = output_of(call_);
  if (!out) out.error().message = "helm: " + helm_error_in(out.error().message, secrets_);
  return out;
}

}  // namespace endstate
