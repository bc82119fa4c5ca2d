#include "src/agent/packages/fetcher.hpp"

#include <curl/curl.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <array>
#include <cerrno>
#include <memory>

#include "apis/v1alpha1/proxy.hpp"
#include "reconcile/tls/system_ca.hpp"
#include "src/agent/host/tree.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

using Curl = std::unique_ptr<CURL, decltype(&curl_easy_cleanup)>;

constexpr long range_not_satisfiable = 416;  // HTTP's answer if the range begins at or after the end of the artifact

Error unavailable(std::string message) { return {Code::unavailable, std::move(message), {}, std::string(reason::artifact_unavailable)}; }
Error bad_artifact(std::string message) { return {Code::invalid, std::move(message), {}, std::string(reason::artifact_rejected)}; }

struct Sink {
  int fd = -1;
  CURL* curl = nullptr;
  std::uint64_t resumed = 0, size = 0, limit = 0;
  const Cancelled* cancelled = nullptr;
  std::uint64_t keep_free = 0, unseen = 0;  // unseen: bytes written since the disk space was last checked
  bool started = false, too_big = false;
  int error = 0;
  std::optional<Error> full;
};

std::string mebibytes(std::uint64_t bytes) { return std::to_string((bytes + (std::uint64_t{1} << 20U) - 1) >> 20U) + " MiB"; }

// Returns whether `more` bytes fit on the disk while keep_free stays free. If not, sets sink.full.
bool has_room(Sink& sink, std::uint64_t more, const std::string& what) {
  struct statvfs s {};
  if (sink.keep_free == 0 || ::fstatvfs(sink.fd, &s) != 0) return true;
  const auto free = std::uint64_t{s.f_bavail} * s.f_frsize;
  if (free >= sink.keep_free + more) return true;
  sink.full = Error{
      Code::unavailable,
      what + ": the disk has " + mebibytes(free) + " free, and the last " + mebibytes(sink.keep_free) + " of it are left to what runs here",
      {},
      std::string(reason::disk_full)};
  return false;
}

// If the server doesn't support ranges, it sends the whole artifact again, and the file is written from its beginning.
bool begin(Sink& sink) {
  sink.started = true;
  long status = 0;
  curl_easy_getinfo(sink.curl, CURLINFO_RESPONSE_CODE, &status);
  if (status >= 300) return false;                    // the body of a redirect or an error is no part of the artifact
  const bool goes_on = status == 206 || status == 0;  // 0: a file
  if (!goes_on) sink.size = 0;
  if (!goes_on && (::ftruncate(sink.fd, 0) != 0 || ::lseek(sink.fd, 0, SEEK_SET) != 0)) return false;
  curl_off_t length = 0;
  curl_easy_getinfo(sink.curl, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
  if (length <= 0) return true;  // no length: the space is checked while the bytes are written
  const auto rest = static_cast<std::uint64_t>(length);
  const auto whole = sink.size + rest;
  return has_room(sink, rest + whole, "an artifact of " + mebibytes(whole) + ", which needs twice that to be unpacked, doesn't fit");
}

std::size_t on_bytes(char* bytes, std::size_t, std::size_t n, void* self) {
  auto& sink = *static_cast<Sink*>(self);
  if (!sink.started && !begin(sink)) return 0;
  if (sink.size + n > sink.limit) {
    sink.too_big = true;
    return 0;
  }
  if (auto written = write_all(sink.fd, {bytes, n}, ""); !written) {
    sink.error = errno;
    return 0;
  }
  sink.size += n;
  sink.unseen += n;
  if (sink.unseen < (std::uint64_t{8} << 20U)) return n;
  sink.unseen = 0;
  return has_room(sink, 0, "an artifact of more than " + mebibytes(sink.size) + " doesn't fit") ? n : 0;
}

int on_progress(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) { return *static_cast<Sink*>(self)->cancelled ? 1 : 0; }

Curl easy(const std::string& url) {
  Curl curl(curl_easy_init(), curl_easy_cleanup);
  curl_easy_setopt(curl.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl.get(), CURLOPT_PROTOCOLS_STR, "http,https,file");
  curl_easy_setopt(curl.get(), CURLOPT_USERAGENT, "endstate-agent");
  curl_easy_setopt(curl.get(), CURLOPT_NOPROXY, std::string(v1alpha1::never_proxied).c_str());
  curl_easy_setopt(curl.get(), CURLOPT_CONNECTTIMEOUT_MS, 10'000L);
  return curl;
}

// The host's proxy file comes before the environment. libcurl reads no_proxy only if CURLOPT_NOPROXY isn't set.
void use_proxy(CURL* curl, const std::string& url, const std::string& file) {
  const auto proxy = v1alpha1::proxy_value(file, url.starts_with("https:") ? "https_proxy" : "http_proxy");
  if (!proxy.empty()) curl_easy_setopt(curl, CURLOPT_PROXY, proxy.c_str());
  auto direct = std::string(v1alpha1::never_proxied) + "," + v1alpha1::proxy_value(file, "no_proxy");
  for (const char* name : {"no_proxy", "NO_PROXY"})
    if (const char* more = std::getenv(name)) direct.append(",").append(more);  // NOLINT(concurrency-mt-unsafe): nothing sets it
  curl_easy_setopt(curl, CURLOPT_NOPROXY, direct.ends_with(",*") ? "*" : direct.c_str());
}

// One request of a download: to an allowed address, or to where a redirect leads.
struct Hop {
  std::string url, shown;  // shown: for messages
  bool foreign = false;    // it isn't below an allowed prefix
  bool may_log_in = true;  // with the password that the netrc file has for its own host
  std::string port{};      // of the URL, if it is foreign
  std::string refused{};   // the local address to which its name leads
  long status = 0;         // of the answer; 0: there was none
  std::string location{};  // of a redirect
};

std::string port_of_url(const std::string& url) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parts(curl_url(), curl_url_cleanup);
  char* port = nullptr;
  if (curl_url_set(parts.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK ||
      curl_url_get(parts.get(), CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) != CURLUE_OK)
    return {};
  const std::unique_ptr<char, decltype(&curl_free)> owned(port, curl_free);
  return port;
}

// Checks the address that libcurl connects to, because a name may resolve to another one each time. A connection to another port than the
// URL's is one to the host's proxy, which may be local.
curl_socket_t open_unless_local(void* self, curlsocktype, curl_sockaddr* to) {
  auto& hop = *static_cast<Hop*>(self);
  std::array<char, NI_MAXHOST> address{};
  std::array<char, NI_MAXSERV> port{};
  if (::getnameinfo(&to->addr, to->addrlen, address.data(), address.size(), port.data(), port.size(), NI_NUMERICHOST | NI_NUMERICSERV) != 0)
    return CURL_SOCKET_BAD;
  const bool to_proxy = !hop.port.empty() && hop.port != port.data();
  if (to_proxy || !v1alpha1::is_local_address(address.data())) return ::socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
  hop.refused = address.data();
  return CURL_SOCKET_BAD;
}

// Succeeds if the artifact has come, or a redirect.
Result<void> request_hop(Hop& hop, const Fetch& what, const Fd& file, std::uint64_t have, const Cancelled& cancelled) {
  auto curl = easy(hop.url);
  use_proxy(curl.get(), hop.url, what.proxy);
  if (hop.foreign) {
    hop.port = port_of_url(hop.url);
    curl_easy_setopt(curl.get(), CURLOPT_OPENSOCKETFUNCTION, open_unless_local);
    curl_easy_setopt(curl.get(), CURLOPT_OPENSOCKETDATA, &hop);
  }
  if (::lseek(file.get(), static_cast<off_t>(have), SEEK_SET) < 0) return fail(file_error(errno, "write", "an artifact"));
  // The credentials are sent only to the host for which the file has them (libcurl looks it up), and only over https.
  if (!what.netrc.empty() && hop.may_log_in && hop.url.starts_with("https://")) {
    curl_easy_setopt(curl.get(), CURLOPT_NETRC, static_cast<long>(CURL_NETRC_OPTIONAL));
    curl_easy_setopt(curl.get(), CURLOPT_NETRC_FILE, what.netrc.c_str());
  }
  curl_easy_setopt(curl.get(), CURLOPT_CAINFO, what.ca.empty() ? reconcile::system_ca_file() : what.ca.c_str());
  Sink sink{.fd = file.get(),
            .curl = curl.get(),
            .resumed = have,
            .size = have,
            .limit = what.size != 0 ? what.size : what.max_bytes,
            .cancelled = &cancelled,
            .keep_free = what.keep_free};
  curl_easy_setopt(curl.get(), CURLOPT_WRITEFUNCTION, on_bytes);
  curl_easy_setopt(curl.get(), CURLOPT_WRITEDATA, &sink);
  curl_easy_setopt(curl.get(), CURLOPT_XFERINFOFUNCTION, on_progress);
  curl_easy_setopt(curl.get(), CURLOPT_XFERINFODATA, &sink);
  curl_easy_setopt(curl.get(), CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl.get(), CURLOPT_LOW_SPEED_LIMIT, 1024L);
  curl_easy_setopt(curl.get(), CURLOPT_LOW_SPEED_TIME, 30L);
  // CURLOPT_RESUME_FROM can't be used: with it libcurl fails if the server doesn't support ranges. begin() handles such servers.
  if (have > 0) curl_easy_setopt(curl.get(), CURLOPT_RANGE, (std::to_string(have) + "-").c_str());
  const auto code = curl_easy_perform(curl.get());
  curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &hop.status);
  if (cancelled) return fail(Code::cancelled, "the agent stops");
  if (sink.full) return fail(std::move(*sink.full));
  if (sink.error != 0) return fail(file_error(sink.error, "store", "an artifact"));
  if (sink.too_big) return fail(bad_artifact(hop.shown + " has more than " + std::to_string(sink.limit) + " bytes"));
  if (v1alpha1::is_redirect(static_cast<int>(hop.status))) {
    curl_header* header = nullptr;
    if (curl_easy_header(curl.get(), "Location", 0, CURLH_HEADER, -1, &header) == CURLHE_OK) hop.location = header->value;
    return {};
  }
  if (hop.status >= 300) return fail(unavailable(hop.shown + " answers " + std::to_string(hop.status)));
  if (code == CURLE_COULDNT_CONNECT && !hop.refused.empty())
    return fail(unavailable(hop.shown + " is at the loopback or link-local address " + hop.refused +
                            ": name the file's own address in the package"));
  if (code != CURLE_OK) return fail(unavailable(hop.shown + (hop.shown == hop.url ? ": " : " fails: ") + curl_easy_strerror(code)));
  return {};
}

// Sets `status` to that of the last answer, or to 0 if there was none. libcurl doesn't follow the redirects itself, because each target
// has rules of its own. Every try begins at `url` again: the signed addresses of publishers expire within minutes.
Result<void> from_one(const std::string& url, const Fetch& what, const Fd& file, std::uint64_t have, const Cancelled& cancelled,
                      long& status) {
  Hop hop{.url = url, .shown = url};
  for (int number = 1;; ++number) {  // redirect_refusal() ends it
    auto got = request_hop(hop, what, file, have, cancelled);
    status = hop.status;
    if (!got || !v1alpha1::is_redirect(static_cast<int>(status))) return got;
    const auto target = v1alpha1::redirect_target(hop.url, hop.location);
    if (const auto why = redirect_refusal(target, number, what.rules); !why.empty()) return fail(unavailable((url + " ").append(why)));
    const bool foreign = !stays_allowed(target, what.rules);
    hop = {.url = target,
           .shown = url + " redirects to " + v1alpha1::url_for_message(target) + ", which",
           .foreign = foreign,
           .may_log_in = !foreign || v1alpha1::url_origin(target) == v1alpha1::url_origin(url)};
  }
}

// Fails unless the file has the expected size and SHA-256.
Result<void> check(const Fetch& what, const Fd& file, const std::string& url) {
  struct stat s {};
  if (::fstat(file.get(), &s) != 0 || ::lseek(file.get(), 0, SEEK_SET) != 0) return fail(file_error(errno, "read", "an artifact"));
  const auto size = static_cast<std::uint64_t>(s.st_size);
  if (what.size != 0 && size != what.size)
    return fail(
        bad_artifact(url + " has " + std::to_string(size) + " bytes, not the " + std::to_string(what.size) + " that the package says"));
  auto digest = sha256_of(file.get(), "an artifact");
  if (!digest) return fail(digest.error());
  if (*digest != what.sha256)
    return fail(bad_artifact("checksum mismatch: " + url + " has the SHA-256 " + *digest + ", the package says " + what.sha256));
  return {};
}

}  // namespace

Result<void> fetch_into(const Fetch& what, const std::string& part, const Cancelled& cancelled) {
  const Fd file(::open(part.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file) return fail(file_error(errno, "write", part));
  Error last = unavailable("the package names no address");
  bool refused = false;
  for (const auto& url : what.urls) {
    auto have = ::lseek(file.get(), 0, SEEK_END);
    if (have < 0) return fail(file_error(errno, "read", part));
    // The file may already be complete. Then a server would answer 416, because the range begins at the end.
    for (int tries = 0; tries < 2; ++tries) {
      long status = 0;
      auto got = have > 0 && check(what, file, part) ? Result<void>()
                                                     : from_one(url, what, file, static_cast<std::uint64_t>(have), cancelled, status);
      if (got) got = check(what, file, url);
      if (got) return {};
      const auto& e = got.error();
      if (e.reason == reason::disk_full) (void)!::ftruncate(file.get(), 0);  // pods need the space more than the next try does
      if (e.code == Code::cancelled || e.reason == reason::disk_full) return fail(e);
      const bool other_bytes = e.reason == reason::artifact_rejected;
      if (!refused || other_bytes) last = e;
      refused = refused || other_bytes;
      if (!other_bytes && !(have > 0 && status == range_not_satisfiable)) break;
      // A part of the file may come from another artifact (of a mirror), so this address is tried once more from the beginning.
      if (::ftruncate(file.get(), 0) != 0 || ::lseek(file.get(), 0, SEEK_SET) != 0) return fail(file_error(errno, "write", part));
      if (have == 0) break;
      have = 0;
    }
  }
  return fail(last);
}

Result<int> http_status_of(const std::string& url, std::chrono::milliseconds timeout, const Cancelled& cancelled) {
  auto curl = easy(url);
  Sink sink{.cancelled = &cancelled};
  curl_easy_setopt(curl.get(), CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  curl_easy_setopt(curl.get(), CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(curl.get(), CURLOPT_XFERINFOFUNCTION, on_progress);
  curl_easy_setopt(curl.get(), CURLOPT_XFERINFODATA, &sink);
  curl_easy_setopt(curl.get(), CURLOPT_NOPROGRESS, 0L);
  // A probe only asks whether something on this host answers. The certificate is often self-signed and proves nothing more.
  curl_easy_setopt(curl.get(), CURLOPT_SSL_VERIFYPEER, 0L);
  curl_easy_setopt(curl.get(), CURLOPT_SSL_VERIFYHOST, 0L);
  std::uint64_t seen = 0;
  curl_easy_setopt(curl.get(), CURLOPT_WRITEDATA, &seen);
  curl_easy_setopt(
      curl.get(), CURLOPT_WRITEFUNCTION, +[](char*, std::size_t, std::size_t n, void* total) -> std::size_t {
        auto& sum = *static_cast<std::uint64_t*>(total);
        sum += n;
        return sum > (1U << 20U) ? 0 : n;
      });
  const auto code = curl_easy_perform(curl.get());
  if (cancelled) return fail(Code::cancelled, "the agent stops");
  long status = 0;
  curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &status);
  if (status == 0) return fail(unavailable(url + ": " + curl_easy_strerror(code)));
  return static_cast<int>(status);
}

}  // namespace endstate::agent
