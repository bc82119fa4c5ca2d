#include "src/catalog/lock.hpp"

#include <algorithm>
#include <regex>
#include <set>
#include <sstream>

#include "reconcile/base/strings.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/catalog/fields.hpp"

namespace endstate {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

constexpr std::string_view lock_kind = "CatalogLock";
constexpr std::size_t longest_lock_field = 512, sha256_digits = 64;

struct LockField {
  const char *name, *form, *meaning;
  bool any_case = false;
};
// No segment begins with a dot, so the path of a URL can't lead out of the folder of an export.
constexpr const char* lock_url_form = "https://[A-Za-z0-9][A-Za-z0-9.:-]*(/[A-Za-z0-9_][A-Za-z0-9._+~-]*)+";
constexpr LockField lock_key{"key", "[a-z0-9-]+", "a name in lower case"};
constexpr LockField lock_version{"version", "[0-9][a-z0-9]*([.-][a-z0-9]+)*", "a version without a v, like 2.2.10"};
constexpr LockField lock_arch{"arch", "[a-z0-9]{1,16}", "an architecture, like amd64"};
constexpr LockField lock_url{"url", lock_url_form, "an https URL without a query"};
constexpr LockField lock_checksum_url{"checksumURL", lock_url_form, "an https URL without a query"};
constexpr LockField lock_sha256{"sha256", "[0-9a-f]{64}", "64 hexadecimal digits", true};
constexpr LockField lock_reference{"reference", "[A-Za-z0-9][A-Za-z0-9.:-]*(/[a-z0-9][a-z0-9._-]*)+:[A-Za-z0-9_][A-Za-z0-9._-]*",
                                   "HOST/PATH:TAG"};
constexpr LockField lock_digest{"digest", "sha256:[0-9a-f]{64}", "sha256: and 64 hexadecimal digits", true};

// Returns the values of these fields, in their order.
Result<std::vector<std::string>> lock_entry(const Json& entry, const std::string& where, const std::vector<LockField>& fields) {
  std::vector<std::string> out;
  for (const auto& field : fields) {
    const auto text = field.any_case ? reconcile::lower(dig_text(entry, field.name)) : dig_text(entry, field.name);
    if (text.size() > longest_lock_field || !std::regex_match(text, std::regex(field.form)))
      return fail(Code::invalid, where + "." + field.name + " must be " + field.meaning);
    out.push_back(text);
  }
  for (const auto& item : entry.items())
    if (std::none_of(fields.begin(), fields.end(), [&](const LockField& f) { return item.key() == f.name; }))
      return fail(Code::invalid, where + " has the unknown field '" + item.key() + "'");
  return out;
}

// A lock has exactly the entries that the templates use.
Result<void> check_lock_entries(const CatalogRelease& lock) {
  const auto entries = [](const CatalogRelease& release) {
    std::multiset<std::string> out;
    for (const auto& file : release.files) out.insert("the file " + file.key + " for " + file.arch);
    for (const auto& image : release.images) out.insert("the image " + image.key);
    return out;
  };
  const auto has = entries(lock), needs = entries(catalog_sources(lock.kubernetes, archs_of(lock), {}, layout_of(lock)));
  for (const auto& entry : has) {
    if (has.count(entry) > 1) return fail(Code::invalid, "it has " + entry + " twice");
    if (!needs.contains(entry)) return fail(Code::invalid, "it has " + entry + ", which this plugin doesn't know");
  }
  for (const auto& entry : needs)
    if (!has.contains(entry)) return fail(Code::invalid, "it lacks " + entry);
  for (const auto& file : lock.files) {
    const auto& first = *std::find_if(lock.files.begin(), lock.files.end(), [&](const CatalogFile& f) { return f.key == file.key; });
    const auto expected = file.key == "kubelet" || file.key == "kubeadm" ? lock.kubernetes.substr(1) : first.version;
    if (file.version != expected)
      return fail(Code::invalid, "its " + file.key + " for " + file.arch + " has the version " + file.version + ", not " + expected);
  }
  return {};
}

bool is_sha256_text(std::string_view text) {
  return text.size() == sha256_digits && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

}  // namespace

std::string lock_text(const CatalogRelease& lock) {
  std::ostringstream out;
  out << "# The files and images of Kubernetes " << lock.kubernetes << ", for: kubectl endstate catalog add --lock FILE\n"
      << "kind: " << lock_kind << "\nkubernetes: " << lock.kubernetes << "\nfiles:\n";
  for (const auto& f : lock.files)
    out << "- key: " << f.key << "\n  version: \"" << f.version << "\"\n  arch: " << f.arch << "\n  url: " << f.url
        << "\n  checksumURL: " << f.checksum_url << "\n  sha256: \"" << f.sha256 << "\"\n";
  out << "images:\n";
  for (const auto& i : lock.images) out << "- key: " << i.key << "\n  reference: " << i.reference << "\n  digest: " << i.digest << "\n";
  return out.str();
}

Result<CatalogRelease> read_lock(std::string_view text) {
  const auto documents = reconcile::yaml_documents(text);
  if (!documents) return fail(documents.error());
  for (const auto& d : *documents)
    if (!d.oddities.empty()) return fail(Code::invalid, d.oddities.front().message);  // a lock has only names and addresses
  const auto document = documents->size() == 1 ? Json::parse(documents->front().json, nullptr, false) : Json();
  if (dig_text(document, "kind") != lock_kind) return fail(Code::invalid, "it isn't one YAML document of the kind CatalogLock");
  const auto version = catalog_version(dig_text(document, "kubernetes"));
  if (!version) return fail(Code::invalid, "kubernetes: " + version.error().message);
  CatalogRelease lock{.kubernetes = *version, .files = {}, .images = {}};
  for (const auto& entry : dig_items(document, "files")) {
    const auto f = lock_entry(entry, "files[" + std::to_string(lock.files.size()) + "]",
                              {lock_key, lock_version, lock_arch, lock_url, lock_checksum_url, lock_sha256});
    if (!f) return fail(f.error());
    lock.files.push_back({f->at(0), f->at(1), f->at(2), f->at(3), f->at(4), f->at(5)});
  }
  for (const auto& entry : dig_items(document, "images")) {
    const auto i = lock_entry(entry, "images[" + std::to_string(lock.images.size()) + "]", {lock_key, lock_reference, lock_digest});
    if (!i) return fail(i.error());
    lock.images.push_back({i->at(0), i->at(1), i->at(2)});
  }
  if (const auto complete = check_lock_entries(lock); !complete) return fail(complete.error());
  return lock;
}

Result<CatalogRelease> narrowed(CatalogRelease lock, const std::vector<std::string>& archs) {
  const auto has = archs_of(lock);
  for (const auto& arch : archs)
    if (std::find(has.begin(), has.end(), arch) == has.end())
      return fail(Code::invalid, "it has files for " + join_with(has, ", ") + ", not for " + arch);
  std::erase_if(lock.files, [&](const CatalogFile& f) { return !archs.empty() && std::count(archs.begin(), archs.end(), f.arch) == 0; });
  return lock;
}

Result<std::string> checksum_in(std::string_view text, std::string_view name) {
  std::set<std::string> named, bare;
  std::size_t lines = 0;
  for (const auto& line : split_at(text, '\n')) {
    std::string sum, file;
    std::istringstream(line) >> sum >> file;
    if (!sum.empty()) ++lines;
    sum = reconcile::lower(sum);
    if (!is_sha256_text(sum)) continue;
    if (file.empty()) bare.insert(sum);
    if (file.substr(file.find_last_of("/*") + 1) == name) named.insert(sum);  // '*' marks sha256sum's binary mode
  }
  if (named.size() > 1) return fail(Code::invalid, "has several checksums for " + std::string(name));
  if (!named.empty()) return *named.begin();
  if (lines == 1 && !bare.empty()) return *bare.begin();
  return fail(Code::invalid, "has no SHA-256 for " + std::string(name));
}

}  // namespace endstate
