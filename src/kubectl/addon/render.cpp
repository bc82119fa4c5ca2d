#include "src/kubectl/addon/render.hpp"

#include <algorithm>
#include <map>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/helm/call.hpp"
#include "src/kubectl/hosts/csv.hpp"
#include "src/kubectl/hosts/input.hpp"

namespace endstate::kubectl {
namespace {

namespace fs = std::filesystem;
using reconcile::Code, reconcile::fail;

constexpr int deepest_addon_object = 100;

void add_with_items(Json object, std::vector<Json>& out) {
  if (dig_text(object, "kind").ends_with("List") && dig(object, "items").is_array())
    for (auto& item : object["items"]) out.push_back(std::move(item));
  else if (!object.empty())
    out.push_back(std::move(object));
}

// Helm's parser quotes the value that it can't read, which may be a password that begins with '*' or '{'. It also quotes signs like ':'.
std::string without_quoted_yaml(const std::string& error) {
  const bool has_line = error.find("yaml: line ") != std::string::npos && error.find('`') == std::string::npos;
  return has_line ? error : "the document is no YAML that Helm can read: put values that begin with '*', '!' or '{' into quotes";
}

// `texts` are by their names for messages.
Result<std::vector<Json>> read_by_helm(const std::map<std::string, std::string>& texts) {
  std::map<std::string, std::string> files{
      {"Chart.yaml", "{apiVersion: v2, name: reader, version: 1.0.0}"},
      {"templates/all.yaml",
       R"({{ $all := list }}{{ range $path, $_ := .Files.Glob "documents/*" }}{{ $all = append $all ($.Files.Get $path | fromYaml) }}{{ end }})"
       R"(all: {{ toJson $all | b64enc }})"}};
  std::vector<std::string> places;
  std::size_t size = 0;
  for (const auto& [name, text] : texts) {
    size += text.size();
    if (size > v1alpha1::max_addon_bytes) return fail(Code::invalid, "the add-on has more than 8 MiB");
    for (auto& document : addons::split_documents(text)) {
      constexpr std::size_t first = 10'000;  // so that the names sort as the numbers do
      if (places.size() == first) return fail(Code::invalid, "the add-on has too many documents");
      files["documents/" + std::to_string(first + places.size())] = std::move(document.text);
      places.push_back(name + ", line " + std::to_string(document.line));
    }
  }
  HelmCall call("default", {"template", "reader"});
  const auto printed = then(call.add_chart(files), [&] { return call.run(); });
  if (!printed) return fail(printed.error());
  const auto start = std::min(printed->find("all: "), printed->size());
  const auto json = reconcile::from_base64_lines(std::string_view(*printed).substr(std::min(start + 5, printed->size())));
  auto all = reconcile::parse_untrusted(json.value_or(""), deepest_addon_object);
  if (!all.is_array() || all.size() != places.size()) return fail(Code::invalid, "helm has printed objects that can't be read");
  std::vector<Json> out;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (all[i].contains("Error")) return fail(Code::invalid, places[i] + ": " + without_quoted_yaml(dig_text(all[i], "Error")));
    if (!all[i].empty() && dig_text(all[i], "kind").empty()) return fail(Code::invalid, places[i] + ": the object has no kind");
    add_with_items(std::move(all[i]), out);
  }
  return Result<std::vector<Json>>(tl::in_place, std::move(out));
}

Result<RenderedAddon> read_manifest_files(const AddonSource& source) {
  std::map<std::string, std::string> texts;
  for (const auto& given : source.manifests) {
    std::vector<std::string> paths;
    std::error_code no_folder;
    for (const auto& entry : fs::directory_iterator(given, no_folder))
      if (const auto ending = entry.path().extension(); ending == ".yaml" || ending == ".yml" || ending == ".json")
        paths.push_back(entry.path());
    if (no_folder) paths = {given};
    for (const auto& path : paths) {
      const auto bytes = read_whole_file(path);
      auto text = bytes ? table_text(*bytes) : bytes;  // PowerShell redirects as UTF-16
      if (!text) return fail(Code::invalid, path + ": " + text.error().message);
      if (text->find('\n') == std::string::npos) std::ranges::replace(*text, '\r', '\n');  // else all but one document would be lost
      texts[path] = std::move(*text);
    }
  }
  RenderedAddon out{.version = source.version, .source = "manifests", .name_space = source.name_space};
  auto objects = read_by_helm(texts);
  if (!objects) return fail(objects.error());
  out.objects = std::move(*objects);
  return out;
}

// Returns the path of the chart on this machine.
Result<std::string> fetched_chart(const AddonSource& source, const fs::path& folder) {
  if (std::error_code ignored; source.repository.empty() && fs::exists(source.chart, ignored)) return fs::absolute(source.chart).string();
  HelmCall call("default", {"pull", source.chart, "--destination=" + folder.string(), "--repo=" + source.repository,
                            "--version=" + source.version, "--ca-file=" + source.ca_file});
  if (source.plain_http) call.add_word("--plain-http");
  if (const auto pulled = call.run(); !pulled) return fail(pulled.error());
  for (const auto& entry : fs::directory_iterator(folder)) return entry.path().string();
  return fail(Code::invalid, "helm has fetched nothing");
}

Result<RenderedAddon> render_addon_chart(const AddonSource& source) {
  const auto folder = TemporaryFolder::make();
  const auto chart = folder ? fetched_chart(source, folder->path()) : fail(folder.error());
  const auto shown = chart ? HelmCall("default", {"show", "chart", *chart}).run() : chart;
  if (!shown) return fail(shown.error());
  const auto about = reconcile::parse_untrusted(reconcile::yaml_config_to_json(*shown).value_or("null"), deepest_addon_object);
  RenderedAddon out{.version = dig_text(about, "version"), .name_space = source.name_space.empty() ? source.name : source.name_space};
  out.source = "chart " + dig_text(about, "name") + " " + out.version;  // not its URL, which may have a password
  HelmCall call(out.name_space, {"template", source.name, *chart, "--include-crds", "--skip-tests"});
  if (!source.kubernetes.empty()) call.add_word("--kube-version=" + source.kubernetes);
  for (const auto& api : source.api_versions) call.add_word("--api-versions=" + api);
  if (!source.default_values.empty()) call.add_file("--values", source.default_values);
  for (const auto& path : source.value_files) {
    const auto text = read_value_file(path);
    if (!text) return fail(text.error());
    call.add_file("--values", *text);
  }
  for (const auto& set : source.value_sets) call.add_word("--set=" + set);
  for (auto* into : {&out.objects, &out.again}) {
    const auto text = call.run();
    auto objects = text ? read_by_helm({{"the rendered chart", *text}}) : fail(text.error());
    if (!objects) return fail(objects.error());
    *into = std::move(*objects);
  }
  return out;
}

}  // namespace

Result<RenderedAddon> render_addon(const AddonSource& source) {
  const auto helm = usable_helm();
  auto out = !helm ? fail(helm.error()) : source.chart.empty() ? read_manifest_files(source) : render_addon_chart(source);
  if (!out) out.error().code = Code::invalid;
  return out;
}

}  // namespace endstate::kubectl
