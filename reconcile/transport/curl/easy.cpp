#include "reconcile/transport/curl/easy.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <ctime>
#include <new>
#include <string_view>

#include "reconcile/tls/system_ca.hpp"
#include "reconcile/transport/curl/mono_now.hpp"
#include "reconcile/transport/url.hpp"

namespace reconcile::curl {
namespace {

constexpr long upload_buffer = 16L << 10;  // libcurl's minimum: bodies are small, and every spare handle would keep its default of 64 KiB

void set_blob(CURL* easy, CURLoption option, const std::string& text) {
  curl_blob blob{const_cast<char*>(text.data()), text.size(), CURL_BLOB_NOCOPY};  // the transfer owns the text and outlives its use
  set(easy, option, &blob);
}

std::string bracketed(const std::string& host) { return host.find(':') == std::string::npos ? host : "[" + host + "]"; }

// The callbacks of libcurl. `self` is the Transfer.

std::size_t on_body(char* data, std::size_t, std::size_t size, void* self) {
  auto& t = *static_cast<Transfer*>(self);
  if (t.stage == Stage::over) return 0;
  t.heard = mono_now();
  if (t.waits_for_turn(size)) return CURL_WRITEFUNC_PAUSE;
  t.bytes += size;
  try {
    if (auto ok = t.take({data, size}); !ok) t.broken = ok.error();
  } catch (...) {
    t.thrown = std::current_exception();  // exceptions must not pass through libcurl
  }
  return t.broken || t.thrown ? 0 : size;
}

std::size_t on_header(char* data, std::size_t, std::size_t size, void* self) {
  auto& t = *static_cast<Transfer*>(self);
  t.heard = mono_now();
  const std::string_view line(data, size);
  if (line == "\r\n" && t.shape == Shape::watch && t.ok()) {  // end of the header: the server has accepted the watch
    if (t.watch_began != nullptr) *t.watch_began = true;
    try {
      t.hand_out({});
    } catch (...) {
      t.thrown = std::current_exception();  // exceptions must not pass through libcurl
    }
    return t.thrown ? 0 : size;
  }
  if (t.connection && t.connection->dated && line.size() < 64 && curl_strnequal(data, "date:", 5) != 0) {
    const time_t date = curl_getdate(std::string(line.substr(5)).c_str(), nullptr);
    if (date > 0) t.connection->dated(WallTime(std::chrono::seconds(date)), t.started, t.heard);
  }
  if (!t.connection) t.keep_header(line);
  if (line.substr(0, 5) != "HTTP/") return size;  // after 1xx replies, the last status counts
  t.kept.clear();
  long status = 0;
  curl_easy_getinfo(t.easy.get(), CURLINFO_RESPONSE_CODE, &status);
  t.status = static_cast<int>(status);
  return size;
}

// Called before each request is sent. If a reused connection breaks, libcurl resends the request by itself, even a POST
// (Curl_retry_request). This callback aborts the second attempt, so that a request is never sent twice without CurlEnv's decision.
int on_send(void* self, char* peer, char*, int peer_port, int local_port) {
  auto& t = *static_cast<Transfer*>(self);
  if (t.plain.inside && !t.may_reach(peer)) return CURL_PREREQFUNC_ABORT;  // another call has opened this connection
  t.sent_twice = t.sent;
  t.sent = true;
  t.ends = {peer, peer_port, local_port};
  return t.sent_twice ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

// Called before a connection is opened, with one of the addresses to which the server's name was resolved.
curl_socket_t on_open(void* self, curlsocktype, curl_sockaddr* address) {
  const sockaddr* const to = &address->addr;
  const void* const bytes = address->family == AF_INET6 ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in6*>(to)->sin6_addr)
                                                        : &reinterpret_cast<const sockaddr_in*>(to)->sin_addr;
  char text[INET6_ADDRSTRLEN]{};
  if (inet_ntop(address->family, bytes, text, sizeof text) == nullptr || !static_cast<Transfer*>(self)->may_reach(text))
    return CURL_SOCKET_BAD;
  return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

// Sets the URL, the name that TLS verifies, and the proxy.
void set_route(Transfer& t) {
  CURL* const easy = t.easy.get();
  if (!t.connection) {
    set(easy, CURLOPT_URL, t.plain.url.c_str());
    set(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_2TLS));
    if (!t.plain.inside) return;
    set(easy, CURLOPT_PROXY, "");  // with a proxy, its address would be checked instead of the server's
    set(easy, CURLOPT_OPENSOCKETFUNCTION, &on_open);
    set(easy, CURLOPT_OPENSOCKETDATA, &t);
    return;
  }
  const ServerEndpoint& e = t.connection->endpoint;
  const Credentials& c = t.connection->credentials;
  const bool renamed = !c.tls_server_name.empty() && c.tls_server_name != e.host;
  const std::string host = bracketed(e.host) + ":" + e.port, name = bracketed(c.tls_server_name) + ":" + e.port;
  const std::string url = (e.tls ? "https://" : "http://") + (renamed ? name : host) + e.path + t.request.target;
  set(easy, CURLOPT_URL, url.c_str());
  set(easy, CURLOPT_HTTP_VERSION, static_cast<long>(e.tls ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_1_1));
  t.connect_to.reset(renamed ? curl_slist_append(nullptr, (name + ":" + host).c_str()) : nullptr);
  if (renamed) set(easy, CURLOPT_CONNECT_TO, t.connect_to.get());
  constexpr std::string_view socks = "socks5:";  // Go lets the proxy resolve the name, which libcurl calls socks5h
  if (!c.proxy_url.empty())
    set(easy, CURLOPT_PROXY, (c.proxy_url.starts_with(socks) ? "socks5h:" + c.proxy_url.substr(socks.size()) : c.proxy_url).c_str());
  else if (e.loopback)
    set(easy, CURLOPT_PROXY, "");  // ignore the environment's proxy, as Go's http.ProxyFromEnvironment does for loopback
}

void set_trust(Transfer& t) {
  CURL* const easy = t.easy.get();
  // Watches use their own connection. If they share one with dozens of writes, an API server that is short of CPU serves the connection's
  // streams so late that it ends its watches as unresponsive (seen on 1.34). libcurl shares a connection only between transfers with equal
  // TLS settings; these two settings have the same effect but aren't equal.
  const long newest = t.shape == Shape::watch ? CURL_SSLVERSION_MAX_TLSv1_3 : CURL_SSLVERSION_MAX_DEFAULT;
  set(easy, CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2 | newest);
  const bool insecure = t.connection ? t.connection->credentials.insecure : !t.plain.verify;
  set(easy, CURLOPT_SSL_VERIFYPEER, insecure ? 0L : 1L);
  set(easy, CURLOPT_SSL_VERIFYHOST, insecure ? 0L : 2L);
  if (!t.secrets->ca_pem.empty()) {
    set_blob(easy, CURLOPT_CAINFO_BLOB, t.secrets->ca_pem);
    set(easy, CURLOPT_CAPATH, static_cast<char*>(nullptr));  // trust only that CA, not the system's
  } else {
    set(easy, CURLOPT_CAINFO, system_ca_file());
  }
  if (!t.secrets->certificate_pem.empty()) {
    set_blob(easy, CURLOPT_SSLCERT_BLOB, t.secrets->certificate_pem);
    set_blob(easy, CURLOPT_SSLKEY_BLOB, t.secrets->key_pem);
  }
}

// Sets the method, the headers and the body.
void set_request(Transfer& t, const CurlEnvOptions& options) {
  CURL* const easy = t.easy.get();
  curl_slist* list = nullptr;
  const auto header = [&list](const std::string& line) {
    curl_slist* const longer = curl_slist_append(list, line.c_str());
    if (longer == nullptr) throw std::bad_alloc();
    list = longer;
  };
  const std::string comment = options.comment ? options.comment() : std::string();
  header("User-Agent: " + options.user_agent + (comment.empty() ? "" : " (" + comment + ")"));
  header("Expect:");  // don't wait for a 100 Continue
  if (t.connection) {
    const bool wants_table = t.call.query.contains("includeObject=");  // that option is of nothing else
    header(wants_table ? "Accept: application/json;as=Table;v=v1;g=meta.k8s.io" : "Accept: application/json");
    const ServerEndpoint& e = t.connection->endpoint;
    if (t.connect_to) header("Host: " + bracketed(e.host) + ":" + e.port);
    const Impersonation& as = t.connection->credentials.as;  // as client-go's transport/round_trippers.go sends it
    if (!as.user.empty()) header("Impersonate-User: " + as.user);
    if (!as.uid.empty()) header("Impersonate-Uid: " + as.uid);
    for (const auto& group : as.groups) header("Impersonate-Group: " + group);
    for (const auto& [key, value] : as.extra) header("Impersonate-Extra-" + percent_encode(key) + ": " + value);
  }
  if (!t.secrets->token.empty()) header("Authorization: Bearer " + t.secrets->token);
  for (const auto& h : t.plain.headers) header(h.name + ": " + h.value);
  if (!t.plain.username.empty()) {
    set(easy, CURLOPT_HTTPAUTH, static_cast<long>(CURLAUTH_BASIC));  // no other method, so the first request has the password already
    set(easy, CURLOPT_USERNAME, t.plain.username.c_str());
    set(easy, CURLOPT_PASSWORD, t.plain.password.c_str());
  }
  header(t.request.content_type.empty() ? "Content-Type:" : "Content-Type: " + std::string(t.request.content_type));
  t.headers.reset(list);
  set(easy, CURLOPT_HTTPHEADER, t.headers.get());
  if (!t.request.body.empty() || t.request.method == "POST") {
    set(easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(t.request.body.size()));
    set(easy, CURLOPT_POSTFIELDS, t.request.body.data());
  }
  if (t.request.method == "HEAD") set(easy, CURLOPT_NOBODY, 1L);
  set(easy, CURLOPT_CUSTOMREQUEST, std::string(t.request.method).c_str());
}

}  // namespace

void set_options(Transfer& t, const CurlEnvOptions& options) {
  CURL* const easy = t.easy.get();
  set(easy, CURLOPT_PRIVATE, &t);
  set(easy, CURLOPT_ERRORBUFFER, static_cast<char*>(t.detail));
  set(easy, CURLOPT_NOSIGNAL, 1L);
  set(easy, CURLOPT_PROTOCOLS_STR, "https,http");
  set(easy, CURLOPT_FOLLOWLOCATION, 0L);
  set(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);  // the reply of a proxy is not the server's
  set(easy, CURLOPT_PIPEWAIT, 1L);                  // wait for a connection that is being opened instead of opening another one
  set(easy, CURLOPT_UPLOAD_BUFFERSIZE, upload_buffer);
  set(easy, CURLOPT_TCP_KEEPALIVE, 1L);
  set(easy, CURLOPT_TCP_KEEPIDLE, 15L);
  set(easy, CURLOPT_TCP_KEEPINTVL, 10L);
  set(easy, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.connect_timeout.count()));
  set(easy, CURLOPT_WRITEFUNCTION, &on_body);
  set(easy, CURLOPT_WRITEDATA, &t);
  set(easy, CURLOPT_HEADERFUNCTION, &on_header);
  set(easy, CURLOPT_HEADERDATA, &t);
  set(easy, CURLOPT_PREREQFUNCTION, &on_send);
  set(easy, CURLOPT_PREREQDATA, &t);
  set_route(t);
  set_trust(t);
  set_request(t, options);
}

}  // namespace reconcile::curl
