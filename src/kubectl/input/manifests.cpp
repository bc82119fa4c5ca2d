#include "src/kubectl/input/manifests.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/parse/yaml_manifests.hpp"
#include "src/kubectl/input/kinds.hpp"

namespace endstate::kubectl {
namespace {

using nlohmann::json;
using reconcile::Code, reconcile::fail, reconcile::Result, reconcile::text_at;
namespace fs = std::filesystem;

// Within a sentence such a character is probably meant, unlike in a name, in a number or after a colon.
std::string mistaken_oddity(const reconcile::YamlDocument& document) {
  for (const auto& o : document.oddities) {
    const auto odd = static_cast<std::size_t>(std::ranges::find_if(o.scalar, [](unsigned char c) { return c > 0x7f; }) - o.scalar.begin());
    if (o.is_key || odd == 0 || o.scalar[odd - 1] == ':' || o.scalar.find_first_of(" \n") == std::string::npos) return o.message;
  }
  return {};
}

Result<void> take(const json& object, const std::string& where, const reconcile::YamlDocument& document,
                  std::vector<ManifestDocument>& out) {
  const auto oddity = mistaken_oddity(document);
  const auto refuse = [&](const std::string& what) {
    return fail(Code::invalid, where + ": " + (oddity.empty() ? what : oddity + " (" + what + ")"));
  };
  if (!object.is_object()) return refuse("a document is not an object");
  ManifestDocument m{.where = where, .api_version = text_at(object, "apiVersion"), .kind = text_at(object, "kind"), .oddity = oddity};
  if (m.kind.ends_with("List") && object.contains("items") && object["items"].is_array()) {
    for (auto item : object["items"]) {
      if (m.kind != "List" && item.is_object() && !item.contains("kind"))  // as in the answers of an API server
        item.update({{"apiVersion", m.api_version}, {"kind", m.kind.substr(0, m.kind.size() - 4)}});
      if (auto done = take(item, where, document, out); !done) return done;
    }
    return {};
  }
  if (const auto meta = object.find("metadata"); meta != object.end() && meta->is_object()) {
    m.name = text_at(*meta, "name");
    m.name_space = text_at(*meta, "namespace");
    if (const auto labels = meta->find("labels"); labels != meta->end() && labels->is_object())
      for (const auto& label : labels->items()) m.labels.set(label.key(), text_at(*labels, label.key()));
  }
  if (const auto typo = mistyped_kind(m.api_version, m.kind); !typo.empty()) return refuse(typo);
  if (m.api_version.empty() || m.kind.empty()) return refuse("a document has no apiVersion and kind");
  if (m.name.empty()) return refuse("a " + m.kind + " has no metadata.name");
  m.json = object.dump();
  if (kind_named(m.api_version, m.kind) != nullptr)
    for (const auto& o : document.oddities)
      if (o.is_key && m.json.find(json(o.scalar).dump() + ":") != std::string::npos) return fail(Code::invalid, where + ": " + o.message);
  if (out.size() >= max_manifests) return fail(Code::invalid, "more than " + std::to_string(max_manifests) + " objects");
  out.push_back(std::move(m));
  return {};
}

Result<void> read(std::istream& in, const std::string& where, std::vector<ManifestDocument>& out) {
  const std::string text((std::istreambuf_iterator<char>(in)), std::istreambuf_iterator<char>());
  const auto documents = reconcile::yaml_manifests(text);
  if (!documents) return fail(Code::invalid, where + ": " + documents.error().message);
  for (const auto& d : *documents)
    if (auto done = take(json::parse(d.json, nullptr, false), where, d, out); !done) return done;
  return {};
}

bool is_manifest(const fs::path& file) {
  const auto ext = file.extension();
  return ext == ".yaml" || ext == ".yml" || ext == ".json";
}

Result<void> read_file(const fs::path& file, std::vector<ManifestDocument>& out) {
  std::ifstream in(file, std::ios::binary);
  if (!in) return fail(Code::invalid, "can't read " + file.string());
  return read(in, file.string(), out);
}

}  // namespace

Result<std::vector<ManifestDocument>> read_manifests(const std::vector<std::string>& names, std::istream& standard_input, bool recursive) {
  std::vector<ManifestDocument> out;
  for (const auto& name : names) {
    if (name == "-") {
      if (auto done = read(standard_input, "standard input", out); !done) return fail(std::move(done.error()));
      continue;
    }
    std::error_code error;
    std::vector<fs::path> files;
    if (fs::is_directory(name, error)) {
      for (fs::recursive_directory_iterator at(name, error); !error && at != fs::recursive_directory_iterator(); at.increment(error)) {
        if (!recursive) at.disable_recursion_pending();
        if (std::error_code ignored; at->is_regular_file(ignored) && is_manifest(at->path())) files.push_back(at->path());
      }
      if (error) return fail(Code::invalid, "can't read all of " + name + ": " + error.message());
      std::sort(files.begin(), files.end());
      if (files.empty()) return fail(Code::invalid, name + ": no .yaml, .yml or .json in this folder");
    } else if (fs::exists(name, error)) {
      files.emplace_back(name);
    } else {
      return fail(Code::invalid, "there is no file " + name);
    }
    for (const auto& file : files)
      if (auto done = read_file(file, out); !done) return fail(std::move(done.error()));
  }
  if (out.empty()) return fail(Code::invalid, "the files hold no object");
  return out;
}

}  // namespace endstate::kubectl
