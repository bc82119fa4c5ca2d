#include "src/catalog/sources.hpp"

#include <algorithm>
#include <regex>
#include <set>

#include "controllers/common/minor.hpp"
#include "controllers/model/support.hpp"
#include "reconcile/base/strings.hpp"
#include "src/catalog/embedded.hpp"
#include "src/catalog/templates.hpp"
#include "src/common/architecture.hpp"

namespace endstate {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

Json catalog_data() { return template_documents(catalog_versions_yaml()).at(0); }

// Returns "1.34" for "v1.34.3".
std::string minor_of_release(const std::string& version) { return version.substr(1, version.find('.', version.find('.') + 1) - 1); }

std::string newest_known_minor(const Json& data) { return std::prev(data.at("minors").end()).key(); }
bool is_newer_than_catalog(const Json& data, const std::string& version) {
  return version.starts_with("v1.") && cluster::minor_of(version) > cluster::minor_of(newest_known_minor(data));
}

Result<void> check_uses(const CatalogOptions& options) {
  const auto data = catalog_data();
  std::vector<std::string> names{"etcd"};
  for (const auto& item : data.at("versions").items()) names.push_back(item.key());
  for (const auto& use : options.uses)
    if (use.size() > 100 || !std::regex_match(use, std::regex("(" + join_with(names, "|") + ")=[0-9]+([.-][a-z0-9]+)+")))
      return fail(Code::invalid, "--use: give NAME=VERSION without a v, like containerd=2.3.10; the names are " + join_with(names, ", "));
  return {};
}

std::string without_last_slashes(std::string text) {
  while (text.ends_with('/')) text.pop_back();
  return text;
}

Result<std::vector<std::string>> checked_archs(const std::vector<std::string>& given) {
  const auto known = catalog_data().at("architectures").get<std::vector<std::string>>();
  std::set<std::string> out;
  for (const auto& word : given) {
    const auto arch = architecture_of(word);
    if (std::find(known.begin(), known.end(), arch) == known.end())
      return fail(Code::invalid, "--arch: there are no files for '" + word + "'; give one of " + join_with(known, ", "));
    out.insert(arch);
  }
  return std::vector<std::string>(out.begin(), out.end());
}

}  // namespace

Result<std::string> catalog_version(std::string_view text) {
  const std::regex form(R"(v?((0|[1-9][0-9]{0,3})\.(0|[1-9][0-9]{0,3})\.(0|[1-9][0-9]{0,3})(-(alpha|beta|rc)\.[0-9]{1,3})?))");
  const auto typed = reconcile::lower(reconcile::cut(text, 64));
  std::smatch parts;
  if (!std::regex_match(typed, parts, form))
    return fail(Code::invalid, "'" + typed + "' is no version of Kubernetes: give all three numbers, as in v1.34.3");
  auto version = "v" + parts[1].str();
  const auto data = catalog_data();
  const auto& minors = data.at("minors");
  if (minors.contains(minor_of_release(version)) || is_newer_than_catalog(data, version)) return version;
  return fail(Code::invalid, "this plugin's catalog has Kubernetes " + minors.begin().key() + " and later minor versions, not " + version);
}

std::string catalog_warning(const std::string& version) {
  return catalog_warning(version, std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()));
}

std::string catalog_warning(const std::string& version, reconcile::WallTime now) {
  const auto data = catalog_data();
  const auto minor = minor_of_release(version), newest = newest_known_minor(data);
  if (is_newer_than_catalog(data, version))
    return "Warning: this plugin doesn't know Kubernetes " + minor + " yet, and takes the runtime and add-ons of " + newest +
           "; --use NAME=VERSION chooses others.\n";
  const auto* end = support_end_of(version);
  if (end == nullptr || now < end->time() - support_notice) return {};
  return "Warning: Kubernetes " + minor + (now < end->time() ? " gets no patches after " : " has got no patches since ") +
         std::string(end->day) + ".\n";
}

Result<CatalogOptions> checked_options(CatalogOptions options) {
  if (!options.version.empty()) {
    const auto version = catalog_version(options.version);
    if (!version) return fail(version.error());
    options.version = *version;
  }
  if (const auto usable = check_uses(options); !usable) return fail(usable.error());
  const auto archs = checked_archs(options.archs);
  if (!archs) return fail(archs.error());
  options.archs = *archs;

  constexpr std::size_t longest_address = 256;
  const auto fits = [](const std::string& text, const char* form) {
    return text.size() <= longest_address && std::regex_match(text, std::regex(form));
  };
  if (options.mirror.find('@') != std::string::npos)
    return fail(Code::invalid,
                "--mirror: leave out the name and the password, because the packages would show them to everyone; "
                "hosts take them from the agent's option netrc");
  if (!options.mirror.empty() && !fits(options.mirror, R"(https?://[\]\[A-Za-z0-9.:_-]+(/[A-Za-z0-9._~%+=:/-]*)?)"))
    return fail(Code::invalid, "--mirror: give a URL without a query, like https://mirror.example.com/files");
  options.mirror = without_last_slashes(options.mirror);

  if (options.registry.starts_with("https://")) options.registry.erase(0, std::string_view("https://").size());
  if (!options.registry.empty() &&
      !fits(options.registry, R"((http://)?[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?(/[a-z0-9][a-z0-9._-]*)*/*)"))
    return fail(Code::invalid, "--registry: give HOST[:PORT][/PREFIX] with a prefix in lower case, like registry.example.com:5000/k8s");
  options.registry = without_last_slashes(options.registry);
  if (const auto host = image_name("-/-:-", options.registry).host;
      !options.registry.empty() && host.find_first_of(".:") == std::string::npos && host != "localhost")
    return fail(Code::invalid, "--registry: container runtimes take '" + host + "' for a user of Docker Hub; add its domain or its port");
  return options;
}

CatalogRelease catalog_sources(const std::string& version, const std::vector<std::string>& archs, const std::vector<std::string>& uses,
                               Layout layout) {
  const auto data = catalog_data();
  TemplateValues values{{"version.kubernetes", version.substr(1)}};
  const auto minor = is_newer_than_catalog(data, version) ? newest_known_minor(data) : minor_of_release(version);
  for (const auto* versions : {&data.at("versions"), &data.at("minors").at(minor)})
    for (const auto& [name, number] : versions->items()) values["version." + name] = number.get<std::string>();

  for (const auto& use : uses) values["version." + use.substr(0, use.find('='))] = use.substr(use.find('=') + 1);
  CatalogRelease out{.kubernetes = version, .files = {}, .images = {}};
  for (const auto& entry : data.at(layout == Layout::kubeadm ? "kubeadmFiles" : "files"))
    for (const auto& arch : archs.empty() ? std::vector<std::string>{"amd64"} : archs) {
      values["arch"] = arch;
      const auto file = filled(entry, values);
      const auto url = dig_text(file, "url");
      out.files.push_back({dig_text(file, "key"), dig_text(file, "version"), arch, url,
                           file.contains("checksumURL") ? dig_text(file, "checksumURL") : url + dig_text(file, "checksumSuffix")});
    }
  if (layout == Layout::kubeadm) return out;  // kubeadm names its images itself
  for (const auto& image : filled(data.at("images"), values)) out.images.push_back({dig_text(image, "key"), dig_text(image, "reference")});
  return out;
}

Layout layout_of(const CatalogRelease& release) {
  return std::ranges::count(release.files, "kubeadm", &CatalogFile::key) > 0 ? Layout::kubeadm : Layout::endstate;
}

std::vector<std::string> archs_of(const CatalogRelease& release) {
  std::set<std::string> out;
  for (const auto& file : release.files) out.insert(file.arch);
  return {out.begin(), out.end()};
}

std::string default_verify_image() {
  for (const auto& image : catalog_sources("v" + catalog_data().at("minors").begin().key() + ".0", {}).images)
    if (image.key == "agnhost") return image.reference;
  return {};
}

std::string mirror_path(std::string_view url) { return std::string(url.substr(url.find("://") + 3)); }

std::string mirrored(const std::string& url, const std::string& mirror) { return mirror.empty() ? url : mirror + "/" + mirror_path(url); }

ImageName image_name(std::string_view reference, std::string_view registry) {
  if (registry.starts_with("http://")) registry.remove_prefix(std::string_view("http://").size());
  const auto whole = registry.empty() ? std::string(reference) : std::string(registry).append(reference.substr(reference.find('/')));
  const auto slash = whole.find('/'), colon = whole.rfind(':');
  return {whole.substr(0, slash), whole.substr(slash + 1, colon - slash - 1), whole.substr(colon + 1)};
}

}  // namespace endstate
