#include "src/kubectl/archive/bucket.hpp"

#include <algorithm>
#include <cstdlib>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/input/files.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr const char* owner_file = "owner.json";

std::string from_environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

bool names_version(const std::string& name) {
  return reconcile::matches_pattern("-v[0-9]{4}-[0-9]{2}-[0-9]{2}-[0-9]{6}-[0-9]{3}[.]", name);
}

struct KnownFailure {
  std::string_view sign, meaning;
};
// S3's error codes, MinIO's own, and those of Go's network.
constexpr std::array<KnownFailure, 15> known_failures{{{"InvalidAccessKeyId", "the credentials are wrong"},
                                                       {"SignatureDoesNotMatch", "the credentials are wrong"},
                                                       {"ExpiredToken", "the credentials have expired"},
                                                       {"AccessDenied", "the credentials don't permit this"},
                                                       {"NoSuchBucket", "the bucket doesn't exist"},
                                                       {"directory not found", "the bucket doesn't exist"},
                                                       {"StorageFull", "the bucket is full"},
                                                       {"QuotaExceeded", "the bucket is full"},
                                                       {"no space left on device", "the bucket is full"},
                                                       {"x509:", "its server's certificate isn't trusted"},
                                                       {"proxyconnect", "its proxy can't be reached"},
                                                       {"unknown flag: --s3-", "this rclone doesn't know an option"},
                                                       {"request send failed", "its server can't be reached"},
                                                       {"send request failed", "its server can't be reached"},
                                                       {"dial tcp", "its server can't be reached"}}};
// A server, credentials or an rclone that never list versions say one of these.
constexpr std::array<std::string_view, 5> no_versions{"AccessDenied", "NotImplemented", "MethodNotAllowed", "directory not found",
                                                      "unknown flag: --s3-versions"};

}  // namespace

Result<BucketAccess> access_from(const BucketArgs& args) {
  constexpr std::string_view scheme = "s3://";
  auto path = args.url.starts_with(scheme) ? args.url.substr(scheme.size()) : std::string();
  path.erase(path.find_last_not_of('/') + 1);
  if (path.empty() || path.front() == '/') return fail(Code::invalid, "'" + args.url + "' isn't like s3://BUCKET/PREFIX");
  const auto slash = path.find('/');
  BucketAccess out{.place = {.endpoint = args.endpoint,
                             .bucket = path.substr(0, slash),
                             .prefix = slash == std::string::npos ? "" : path.substr(slash + 1),
                             .region = args.region,
                             .options = {args.options.begin(), args.options.end()},
                             .proxy = args.proxy},
                   .access_key = from_environment(access_key_name),
                   .secret_key = from_environment(secret_key_name),
                   .session_token = from_environment("AWS_SESSION_TOKEN")};
  if (out.access_key.empty() || out.secret_key.empty())
    return fail(Code::invalid, std::string("set the bucket's credentials in ") + access_key_name + " and " + secret_key_name);
  for (const auto& option : args.options)
    if (!reconcile::matches_pattern("^[a-z0-9_]+=[ -~]*$", option))
      return fail(Code::invalid, "--option: give NAME=VALUE as in rclone's configuration, like force_path_style=false");
  if (args.ca_file.empty()) return out;
  auto ca = read_whole_file(args.ca_file);
  if (!ca) return fail(Code::invalid, "--ca-file: " + ca.error().message);
  out.ca = std::move(*ca);
  return out;
}

std::string BackupBucket::url() const {
  return "s3://" + access_.place.bucket.str() + (access_.place.prefix.empty() ? "" : "/") + access_.place.prefix.str();
}

// An upload isn't compared with its ETag, which is no MD5 with SSE-KMS, and needs more rights with versioning. The index has a SHA-256.
ProgramCall BackupBucket::rclone(const std::string& verb, const std::string& path) const {
  const auto& place = access_.place;
  ProgramCall out{
      .words = {"rclone", verb, ":s3:" + url().substr(5) + "/" + path, "--config=", "--log-format=", "--retries=1", "--low-level-retries=4",
                "--contimeout=15s", "--timeout=2m", "--s3-no-check-bucket", "--s3-no-head", "--ignore-checksum"},
      .environment = {std::string("RCLONE_S3_PROVIDER=") + (place.endpoint.empty() ? "AWS" : "Other"),
                      "RCLONE_S3_ENDPOINT=" + place.endpoint.str(), "RCLONE_S3_REGION=" + place.region.str(),
                      "RCLONE_S3_ACCESS_KEY_ID=" + access_.access_key, "RCLONE_S3_SECRET_ACCESS_KEY=" + access_.secret_key,
                      "RCLONE_S3_SESSION_TOKEN=" + access_.session_token, "RCLONE_S3_USE_MULTIPART_ETAG=false"}};
  if (!access_.ca.empty()) out.words.push_back("--ca-cert=" + ca_.path());
  for (const auto& option : place.options) {  // as flags, because rclone ignores a variable that it doesn't know
    auto flag = "--s3-" + option.str();
    std::replace(flag.begin(), std::ranges::find(flag, '='), '_', '-');
    out.words.push_back(std::move(flag));
  }
  if (access_.uses_proxy && !place.proxy.empty())
    for (const char* name : {"HTTPS_PROXY=", "HTTP_PROXY="}) out.environment.push_back(name + place.proxy.str());
  return out;
}

// By a listing, since rclone takes a single file that it can't ask for as an empty folder.
ProgramCall BackupBucket::reading(const std::string& folder, const std::string& pattern) const {
  auto out = rclone("cat", folder);
  out.words.push_back("--include=" + pattern);
  if (names_version(pattern)) out.words.emplace_back("--s3-versions");
  return out;
}

reconcile::Error BackupBucket::explained(const reconcile::Error& error) const {
  if (error.code == Code::not_found) return error;
  const auto& said = error.message;
  auto last = said.rfind("Failed to ");
  if (last == std::string::npos) last = said.rfind("unknown flag");
  auto words = last == std::string::npos ? said : said.substr(last);
  words = plain(words.substr(0, words.find("\n\tstatus code")));
  const auto known = std::ranges::find_if(known_failures, [&](const KnownFailure& f) { return said.find(f.sign) != std::string::npos; });
  return {error.code, url() + ": " + (known == known_failures.end() ? words : std::string(known->meaning) + " (" + words + ")")};
}

Result<std::string> BackupBucket::run(ProgramCall call, std::string_view input) const {
  auto out = output_of(std::move(call), input);
  if (!out) return fail(explained(out.error()));
  return out;
}

Result<std::string> BackupBucket::read(const std::string& folder, const std::string& pattern) const {
  return run(reading(folder, pattern));
}

Result<std::vector<std::string>> BackupBucket::names(const std::string& folder) const {
  auto call = rclone("lsf", folder);
  call.words.emplace_back("--files-only");
  const auto lines = run(std::move(call));
  if (!lines) return fail(lines.error());
  return split_at(*lines, '\n');
}

Result<std::vector<std::string>> BackupBucket::earlier_names(const std::string& folder, const std::string& pattern) const {
  auto call = rclone("lsf", folder);
  call.words.insert(call.words.end(), {"--files-only", "--s3-versions", "--include=" + pattern});
  const auto lines = output_of(std::move(call));
  if (!lines && std::ranges::none_of(no_versions, [&](auto sign) { return lines.error().message.find(sign) != std::string::npos; }))
    return fail(explained(lines.error()));
  auto out = split_at(lines.value_or(""), '\n');
  std::erase_if(out, [](const std::string& name) { return !names_version(name) || !reconcile::matches_pattern("^[-a-z0-9.]+$", name); });
  std::ranges::sort(out);
  return out;
}

Result<void> BackupBucket::write(const std::string& path, std::string_view text) const {
  if (const auto done = run(rclone("rcat", path), text); !done) return fail(done.error());
  return {};
}

Result<void> BackupBucket::remove(const std::string& path) const {
  if (const auto done = run(rclone("deletefile", path)); !done) return fail(done.error());
  return {};
}

Result<std::optional<BucketOwner>> BackupBucket::owner() const {
  const auto text = read("", std::string("/") + owner_file);
  if (!text) return fail(text.error());
  if (text->empty()) return std::optional<BucketOwner>();
  const auto found = reconcile::parse_untrusted(*text, 3);
  BucketOwner out{dig_text(found, "meta")};
  if (out.meta.empty())
    return fail(Code::invalid, url() + "/" + owner_file + " is damaged: delete it if only this meta cluster writes there");
  for (const auto& one : dig_items(found, "former"))
    if (one.is_string()) out.former.push_back(one.get<std::string>());
  return std::optional(std::move(out));
}

Result<void> BackupBucket::claim(const std::string& meta, const std::string& predecessor) const {
  const auto found = owner();
  if (!found) return fail(found.error());
  auto now = found->value_or(BucketOwner{});
  if (now.meta == meta) return {};
  if (!now.meta.empty() && now.meta != predecessor) {
    if (std::ranges::count(now.former, meta) == 0)
      return fail(Code::conflict, url() +
                                      " has the backups of another meta cluster. To take its place, run `kubectl endstate restore --from` "
                                      "instead, which brings its BackupTarget back. Else choose another prefix");
    return fail({.code = Code::conflict,
                 .message = "another meta cluster was restored from " + url() + ", and manages these clusters now",
                 .reason = std::string(v1alpha1::reason::bucket_taken_over)});
  }
  if (!now.meta.empty()) now.former.push_back(now.meta);
  return write(owner_file, Json{{"meta", meta}, {"former", now.former}}.dump() + "\n");
}

}  // namespace endstate::kubectl
