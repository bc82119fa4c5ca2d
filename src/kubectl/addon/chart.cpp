#include "src/kubectl/addon/chart.hpp"

#include <format>
#include <random>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/secret_error.hpp"
#include "src/catalog/web.hpp"
#include "src/helm/objects.hpp"
#include "src/helm/values.hpp"
#include "src/kubectl/addon/chart_archive.hpp"
#include "src/kubectl/helm/call.hpp"
#include "src/kubectl/input/csv.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr std::size_t longest_release_name = 53;

bool sounds_secret(const std::string& text) {
  const auto lower = reconcile::lower(text);
  constexpr std::array words{"pass", "pwd", "secret", "token", "key", "credential", "auth", "salt", "seed", "cert", "licen", "dsn", "://"};
  return std::ranges::any_of(words, [&](const char* word) { return lower.find(word) != std::string::npos; });
}

class ValueSorter {
 public:
  explicit ValueSorter(const std::vector<Json>* objects) : is_blind_(objects == nullptr) {
    std::vector<std::string> open, closed;
    for (std::size_t i = 0; objects != nullptr && i < objects->size(); ++i) {
      const auto& object = (*objects)[i];
      collect_texts(has_secret_data(object) ? dig(object, "metadata") : object, open);
      if (!has_secret_data(object)) continue;
      collect_texts(dig(object, "stringData"), closed);
      collect_texts(dig(object, "data"), closed);
      for (const auto& value : dig(object, "data")) closed.push_back(reconcile::from_base64_lines(dig_text(value, "")).value_or(""));
    }
    shown_ = join_with(open, "\n");
    in_secrets_ = "\n" + join_with(closed, "\n") + "\n";
  }

  void sort(const Json& values, const std::string& path, const SortedValues& before, Json& open, Json& secret) const {
    const auto below = [](const Json& map, const std::string& key) { return map.is_object() ? map.value(key, Json()) : Json(); };
    for (const auto& [key, value] : values.items()) {
      if (value.is_object() && !value.empty()) {
        Json more_open, more_secret;
        sort(value, path + key + ".", {below(before.open, key), below(before.secret, key)}, more_open, more_secret);
        if (!more_open.is_null()) open[key] = std::move(more_open);
        if (!more_secret.is_null()) secret[key] = std::move(more_secret);
      } else {
        const bool is_secret = before.secret.contains(key) || (value != below(before.open, key) && is_hidden(path + key, value));
        (is_secret ? secret : open)[key] = value;
      }
    }
  }

 private:
  // Line by line, because a template may indent a text. A short one is in any Secret by chance.
  bool is_hidden(const std::string& path, const Json& value) const {
    constexpr std::size_t shortest_part = 4;
    std::vector<std::string> texts;
    collect_texts(value, texts);
    const bool may_be_secret = is_blind_ || sounds_secret(path + value.dump());
    return std::ranges::any_of(split_at(join_with(texts, "\n"), '\n'), [&](const std::string& line) {
      return !line.empty() && (in_secrets_.find(line.size() < shortest_part ? "\n" + line + "\n" : line) != std::string::npos ||
                               (may_be_secret && shown_.find(line) == std::string::npos));
    });
  }

  bool is_blind_;
  std::string shown_, in_secrets_;
};

std::string values_text(const Json& values) {
  return values.empty() ? "" : yaml_stream(std::vector<Json>(1, values)).substr(std::string_view("---\n").size());
}

// Helm itself reads --set.
Result<Json> with_given_values(Json values, const AddonSource& source) {
  for (const auto& path : source.value_files) {
    const auto bytes = read_whole_file(path);
    const auto text = bytes ? table_text(*bytes) : bytes;
    const auto tree = text ? parse_chart_values(*text) : fail(text.error());
    if (!tree) return fail(Code::invalid, "--values " + path + ": " + tree.error().message);
    merge_chart_values(values, *tree);
  }
  if (source.value_sets.empty()) return Result<Json>(std::in_place, std::move(values));
  HelmCommand call("default", {"template", "values"});
  call.add_archive(archive_with_template("all: {{ toJson .Values | b64enc }}"));
  call.add_file("--values", values.dump());
  for (const auto& [path, digits] : large_integers_in(values)) call.add_word(std::format("--set={}={}", path, digits));
  for (const auto& set : source.value_sets) call.add_word("--set=" + set);
  const auto printed = call.run();
  const auto all = printed ? parse_chart_values(*printed) : fail(printed.error());
  return all ? parse_chart_values(reconcile::from_base64(dig_text(*all, "all")).value_or("?")) : all;
}

Result<std::vector<Json>> objects_of_chart(const AddonSource& source, const ChartArchive& archive, const Json& spec, const Json& defaults,
                                           const Json& values) {
  auto version = std::make_shared<v1alpha1::AddonVersion>();
  version->spec = {.addon_name = source.name,
                   .name_space = source.name_space,
                   .chart = {{reconcile::to_base64(archive.bytes), dig_text(spec, "chart.digest")}}};
  const auto yaml = preview_chart({version, {{defaults.dump()}, {values.dump(), true}}}, source.kubernetes, source.api_versions);
  std::vector<Json> out;
  const auto read = !yaml ? fail(yaml.error()) : for_each_object(*yaml, [&](Json object) -> Result<void> {
    if (const auto fault = has_secret_data(object) ? reconcile::secret_fault(object.dump()) : ""; !fault.empty())
      return fail(Code::invalid, title_of_object(object) + ": " + fault);
    out.push_back(std::move(object));
    if (out.size() <= v1alpha1::max_addon_objects) return {};
    return fail(Code::invalid, "the chart makes more than " + std::to_string(v1alpha1::max_addon_objects) + " objects");
  });
  if (!read) return fail(read.error());
  return Result<std::vector<Json>>(std::in_place, std::move(out));
}

// The name of a Secret is public, so it doesn't follow from its values.
void give_to_cluster(const SortedValues& values, const AddonSource& source, const PresentValues& present, MadeAddon& out) {
  const auto text = values_text(values.open);
  out.settings["chartValues"] = values.open == present.own.open ? present.chart_values : text.empty() ? Json() : Json(text);
  out.settings["secretRef"] = values.secret.empty() ? Json() : present.secret_ref;
  if (values.secret.empty() || (values.secret == present.own.secret && !present.has_foreign_secrets)) return;
  const auto name = present.cluster + "-" + source.name + "-values-" + reconcile::hash_of(std::to_string(std::random_device()()));
  out.settings["secretRef"] = {{"name", name}};
  out.values_secret = addon_secret(name, v1alpha1::chart_values_key, values_text(values.secret));
}

Result<MadeAddon> made_of_chart(const AddonSource& source, const PresentValues* present) {
  if (source.name.size() > longest_release_name) return fail(Code::invalid, "the name of a Helm release may have 53 characters");
  const auto archive = fetch_chart(source);
  auto spec = archive ? addon_spec_of(source, archive->version) : fail(archive.error());
  if (!spec) return fail(spec.error());
  (*spec)["source"] = "chart " + archive->name + " " + archive->version;  // not its URL, which may have a password
  auto& chart =
      (*spec)["chart"] = {{"archive", reconcile::to_base64(archive->bytes)}, {"digest", "sha256:" + sha256_of_text(archive->bytes)}};
  if (source.skip_hooks) chart["skipHooks"] = true;

  const auto before = present != nullptr ? present->own : SortedValues();
  auto of_version = present != nullptr ? present->of_version : Json::object(), earlier = before.open;
  merge_chart_values(of_version, parse_chart_values(source.default_values).value());
  merge_chart_values(earlier, before.secret);
  const auto values = with_given_values(std::move(earlier), source);
  if (!values) return fail(values.error());
  MadeAddon out;
  const auto objects = objects_of_chart(source, *archive, *spec, of_version, *values);
  if (!objects) {
    const auto& why = objects.error().message;
    const bool is_of_template = why.find("execution error at") != std::string::npos || why.find("nil pointer") != std::string::npos;
    if (!archive->asks_cluster || !is_of_template) return fail(objects.error());
    out.notes.push_back("the chart asks its cluster, and can't be checked without one: " + why);
  }
  const auto sorted = sort_values(*values, before, objects ? &*objects : nullptr);
  if (present == nullptr) merge_chart_values(of_version, sorted.open);
  if (const auto size = std::max(values_text(of_version).size(), values_text(sorted.open).size()); size > v1alpha1::max_chart_values)
    return fail(Code::invalid, "the values have " + std::to_string(size >> 10U) + " KiB, and may have 64: leave out the chart's defaults");
  if (!of_version.empty()) chart["values"] = values_text(of_version);
  const bool has_secret = present == nullptr && !sorted.secret.empty();
  if (has_secret) (*spec)["secretRef"] = true;  // for the name
  out.version = addon_version_object(std::move(*spec), source.version_name);
  if (has_secret) give_secret(out, v1alpha1::chart_values_key, values_text(sorted.secret));
  if (present == nullptr) return out;
  give_to_cluster(sorted, source, *present, out);
  for (const char* field : {"chartValues", "secretRef"})  // the entry may have them from its class
    if (out.settings[field] == dig(present->entry, field)) out.settings.erase(field);
  if (!source.version_name.empty() && sorted != SortedValues())
    out.notes.push_back("the values belong to the Cluster " + present->cluster + ": other clusters don't get them with " +
                        source.version_name);
  return out;
}

}  // namespace

SortedValues sort_values(const Json& values, const SortedValues& before, const std::vector<Json>* objects) {
  SortedValues out;
  ValueSorter(objects).sort(values, "", before, out.open, out.secret);
  return out;
}

Result<MadeAddon> make_chart_addon(AddonSource source, const PresentValues* present) {
  if (source.name_space.empty()) source.name_space = source.name;
  auto out = made_of_chart(source, present);
  if (!out) out.error().code = Code::invalid;
  return out;
}

}  // namespace endstate::kubectl
