#include "src/catalog/publishers.hpp"

#include <algorithm>
#include <fstream>

#include "reconcile/base/strings.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/transport/url.hpp"
#include "src/catalog/fields.hpp"
#include "src/catalog/lock.hpp"
#include "src/catalog/web.hpp"

namespace endstate {
namespace {

using reconcile::Code, reconcile::fail, reconcile::Result;

constexpr int deepest_manifest = 16;
constexpr const char* accept_manifests =
    "Accept: application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json, "
    "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json";
constexpr const char* fill_the_mirror = "`kubectl endstate catalog export` saves what a mirror needs";

struct ChecksumFile {
  std::string text, sha256;
};

Result<ChecksumFile> read_checksum_file(const Web& web, const CatalogFile& file, const std::string& mirror) {
  const auto url = mirrored(file.checksum_url, mirror);
  const auto answer = web.get(url);
  if (!answer) return fail(answer.error());
  if (answer->status != 200) {
    auto error = refusal_of(url, answer->status);
    const auto what = file.key == "kubelet" ? "Kubernetes v" + file.version : file.key + " " + file.version;
    if (error.code == Code::not_found && mirror.empty())
      error.message =
          what + " isn't published for " + file.arch + " (" + error.message + "): check the version at https://kubernetes.io/releases/";
    else if (error.code == Code::not_found)
      error.message = "the mirror has no " + what + " for " + file.arch + " (" + error.message + "): check the version; " + fill_the_mirror;
    else
      error.message += ": try again later, or give a lock from `kubectl endstate catalog lock` with --lock";
    return fail(std::move(error));
  }
  const auto sum = checksum_in(answer->body, file.url.substr(file.url.rfind('/') + 1));
  if (!sum) return fail(Code::unavailable, url + " " + sum.error().message + ": is it the publisher's file, or the page of a proxy?");
  return ChecksumFile{answer->body, *sum};
}

// Returns the manifest or the index of an image, byte for byte. `which` is a tag or a digest.
Result<std::string> read_image_manifest(const Web& web, const ImageName& name, const std::string& which, const std::string& registry) {
  const std::string scheme = registry.starts_with("http://") ? "http://" : "https://";
  const auto url = scheme + (name.host == "docker.io" ? "registry-1.docker.io" : name.host) + "/v2/" + name.path + "/manifests/" + which;
  auto answer = web.get(url, {accept_manifests});
  if (!answer) return fail(answer.error());
  if (const auto realm = token_url(answer->challenge);
      answer->status == 401 && (realm.starts_with("https://") || realm.starts_with(scheme))) {
    const auto granted = web.get(realm);
    if (!granted) return fail(granted.error());
    const auto body = reconcile::parse_untrusted(granted->body, deepest_manifest);
    const auto token = body.contains("token") ? dig_text(body, "token") : dig_text(body, "access_token");
    // The token is for the host that asked for it, which a redirect may have led to.
    if (!token.empty() && token.find_first_of("\r\n") == std::string::npos)
      answer = web.get(std::string(answer->url), {accept_manifests, "Authorization: Bearer " + token});
    if (!answer) return fail(answer.error());
  }
  if (answer->status != 200) return fail(refusal_of(url, answer->status));
  return answer->body;
}

Result<std::string> read_image_digest(const Web& web, const CatalogImage& image, const CatalogOptions& options,
                                      const std::vector<std::string>& archs) {
  const auto name = image_name(image.reference, options.registry);
  const auto shown = name.repository() + ":" + name.tag;
  auto bytes = read_image_manifest(web, name, name.tag, options.registry);
  if (!bytes) {
    auto& error = bytes.error();
    if (error.code == Code::not_found)
      error.message = "there is no image " + shown + " (" + error.message + "): check the version" +
                      (options.registry.empty() ? "" : "; `kubectl endstate catalog export` prints the commands that fill a registry");
    if (error.code == Code::forbidden)
      error.message +=
          ": if the registry needs a password, make a lock from the publishers (`kubectl endstate catalog lock`) and give --lock";
    return fail(std::move(error));
  }
  const auto manifest = reconcile::parse_untrusted(*bytes, deepest_manifest);
  if (dig(manifest, "schemaVersion") != 2)
    return fail(Code::unavailable, "the answer for " + shown + " is no image manifest: is " + name.host + " a registry?");
  const auto& platforms = dig_items(manifest, "manifests");
  for (const auto& arch : archs) {
    const auto fits = [&](const Json& m) { return !m.contains("platform") || dig_text(m, "platform.architecture") == arch; };
    if (!platforms.empty() && std::none_of(platforms.begin(), platforms.end(), fits))
      return fail(Code::not_found,
                  std::string("the image ").append(shown).append(" isn't there for ").append(arch).append(": check --arch"));
  }
  return "sha256:" + sha256_of_text(*bytes);
}

std::string checksum_mismatch(const std::string& url, const std::string& found, const CatalogFile& file) {
  return "wrong checksum: " + url + " has the SHA-256 " + found + ", but " + file.key + " " + file.version + " must have " + file.sha256;
}

Result<void> save_verified(const Web& web, const CatalogFile& file, const std::string& url, const std::filesystem::path& path) {
  const std::filesystem::path part = path.string() + ".part";
  std::error_code error;
  // What an earlier run has left may be a part of something else, so a resumed download gets a second try from the beginning.
  for (bool resumed = std::filesystem::exists(part, error);; resumed = false) {
    if (auto done = web.download(url, part); !done) return done;
    const auto sum = sha256_of_file(part);
    if (sum == file.sha256) break;
    std::filesystem::remove(part, error);
    if (!resumed) return fail(Code::unavailable, checksum_mismatch(url, sum, file) + "; it wasn't saved: check the lock and the server");
  }
  std::filesystem::rename(part, path, error);
  if (error) return fail(Code::invalid, "can't create " + path.string() + ": " + error.message());
  return {};
}

}  // namespace

std::string token_url(std::string_view challenge) {
  const auto lowered = reconcile::lower(challenge);
  if (!lowered.starts_with("bearer ")) return {};
  const auto parameter = [&](const std::string& name) {
    const auto at = lowered.find(name + "=\"");
    if (at == std::string::npos) return std::string_view();
    const auto value = challenge.substr(at + name.size() + 2);
    return value.substr(0, value.find('"'));
  };
  const std::string realm(parameter("realm"));
  const auto query = reconcile::encode_query({{"service", parameter("service")}, {"scope", parameter("scope")}});
  return realm.empty() || query.empty() ? realm : realm + (realm.find('?') == std::string::npos ? "?" : "&") + query;
}

Result<CatalogRelease> make_lock(const CatalogOptions& options, std::ostream& log) {
  const Web web(options.ca_file, options.ca);
  auto lock = catalog_sources(options.version, options.archs, options.uses, options.layout);
  log << catalog_warning(options.version) << "Reading the checksums and digests of Kubernetes " << options.version << "\n" << std::flush;
  // The kubelet is the last file, and the one that shows a wrong version.
  for (auto file = lock.files.rbegin(); file != lock.files.rend(); ++file) {
    const auto found = read_checksum_file(web, *file, options.mirror);
    if (!found) return fail(found.error());
    file->sha256 = found->sha256;
  }
  for (auto& image : lock.images) {
    const auto digest = read_image_digest(web, image, options, archs_of(lock));
    if (!digest) return fail(digest.error());
    image.digest = *digest;
  }
  return lock;
}

Result<void> check_copies(const CatalogRelease& lock, const CatalogOptions& options, std::ostream& log) {
  const Web web(options.ca_file, options.ca);
  std::vector<std::string> wrong;
  if (!options.mirror.empty()) log << "Checking the files in " << options.mirror << "\n" << std::flush;
  for (const auto& file : options.mirror.empty() ? std::vector<CatalogFile>() : lock.files) {
    const auto url = mirrored(file.url, options.mirror);
    const auto sum = web.sha256(url);
    if (!sum && sum.error().code != Code::not_found)
      return fail(Code::unavailable, sum.error().message + "; if only the hosts can use the mirror, add --check=false");
    if (!sum) wrong.push_back("missing: " + url);
    if (sum && *sum != file.sha256) wrong.push_back(checksum_mismatch(url, *sum, file));
  }
  for (const auto& image : options.registry.empty() || options.lock.empty() ? std::vector<CatalogImage>() : lock.images) {
    const auto name = image_name(image.reference, options.registry);
    const auto manifest = read_image_manifest(web, name, image.digest, options.registry);
    if (!manifest && manifest.error().code != Code::not_found) {
      log << "Warning: the images weren't checked: " << manifest.error().message << "\n";
      break;
    }
    if (!manifest) wrong.push_back("missing: " + name.repository() + "@" + image.digest);
  }
  if (wrong.empty()) return {};
  return fail(Code::unavailable, "hosts would refuse or miss these:\n  " + join_with(wrong, "\n  ") +
                                     "\nCopy them again: `kubectl endstate catalog export` saves the files, and prints commands that keep "
                                     "the digests of the images");
}

Result<void> save_files(const CatalogRelease& lock, const CatalogOptions& options, const std::filesystem::path& folder, std::ostream& log) {
  const Web web(options.ca_file, options.ca);
  for (const auto& file : lock.files) {
    const auto path = folder / mirror_path(file.url), sums = folder / mirror_path(file.checksum_url);
    std::error_code error;
    for (const auto& parent : {path.parent_path(), sums.parent_path()})
      if (std::filesystem::create_directories(parent, error); error)
        return fail(Code::invalid, "can't create " + parent.string() + ": " + error.message());
    const bool is_there = sha256_of_file(path) == file.sha256;
    log << (is_there ? "Keeping " : "Saving ") << path.string() << "\n" << std::flush;
    if (!is_there)
      if (auto saved = save_verified(web, file, mirrored(file.url, options.mirror), path); !saved) return saved;

    const auto published = read_checksum_file(web, file, options.mirror);
    if (!published) return fail(published.error());
    if (published->sha256 != file.sha256)
      return fail(Code::unavailable, "wrong checksum: " + mirrored(file.checksum_url, options.mirror) + " says " + published->sha256 +
                                         ", but the lock says " + file.sha256 + ": find out which of them was changed");
    if (std::ofstream out(sums, std::ios::binary); !(out << published->text).flush())
      return fail(Code::invalid, "can't write " + sums.string());
  }
  return {};
}

}  // namespace endstate
