#include "reconcile/transport/curl/outcome.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "reconcile/base/url_secrets.hpp"
#include "reconcile/plan/http.hpp"
#include "reconcile/transport/api_error.hpp"
#include "reconcile/transport/secret_error.hpp"

namespace reconcile::curl {

bool is_lost_connection(CURLcode code) {
  switch (code) {
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE:
    case CURLE_HTTP2:
    case CURLE_HTTP2_STREAM: return true;
    default: return false;
  }
}

Error explain(const Transfer& t, Error error) {
  std::string message = t.label;
  if (t.connection && !t.connection->id.empty()) message.append(" (cluster ").append(t.connection->id).append(")");
  error.message = without_url_secrets(message.append(": ").append(error.message));
  return error;
}

Error failure_of(const Transfer& t, CURLcode code) {
  if (!t.sent && !t.refused_address.empty())
    return explain(t, {Code::invalid,
                       "the address " + t.refused_address + " isn't in a range that is allowed",
                       {},
                       std::string(http_error::not_allowed)});
  std::string what = t.detail[0] != '\0' && !t.sent_twice ? t.detail : curl_easy_strerror(t.sent_twice ? CURLE_RECV_ERROR : code);
  if (code == CURLE_PEER_FAILED_VERIFICATION) what.append(" (check certificate-authority, and tls-server-name if the name differs)");
  const bool perhaps = t.sent && !t.read;
  if (perhaps) what.insert(0, "the reply was lost: ");
  const bool untrusted = !t.connection && (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE);
  const std::string_view reason = untrusted ? http_error::bad_certificate : std::string_view();
  return explain(t, {perhaps ? Code::maybe_done : Code::unavailable, std::move(what), {}, std::string(reason)});
}

std::chrono::milliseconds retry_after(const Transfer& t) {
  curl_off_t seconds = 0;
  curl_easy_getinfo(t.easy.get(), CURLINFO_RETRY_AFTER, &seconds);
  return std::chrono::seconds(std::clamp<curl_off_t>(seconds, 0, 3600));
}

Error rejection_of(const Transfer& t) {
  Error error = api_error(t.status, t.body, !t.read, retry_after(t));
  const auto* resource = t.call.resource;
  if (resource != nullptr && resource->group.empty() && resource->plural == "secrets")
    error = without_secret_values(std::move(error), t.request.body);
  if (t.status < 400) {
    char* where = nullptr;
    curl_easy_getinfo(t.easy.get(), CURLINFO_REDIRECT_URL, &where);
    error.message = "the server answered a redirect (HTTP " + std::to_string(t.status) + ") to " + std::string(where ? where : "nowhere") +
                    "; redirects are not followed: check the server's address";
  }
  return explain(t, std::move(error));
}

Error timeout_of(const Transfer& t, std::chrono::milliseconds limit) {
  const bool perhaps = t.stage == Stage::on_wire && t.sent && !t.read;
  std::string what = t.shape == Shape::watch ? "silent for " : perhaps ? "the reply was lost: none within " : "no reply within ";
  what.append(std::to_string(limit.count())).append(" ms");
  if (t.stage == Stage::waiting) what.append(" (waiting for its turn)");
  return explain(t, {perhaps ? Code::maybe_done : Code::unavailable, std::move(what), {}, {}});
}

Exchange exchange_of(const Transfer& t, MonoTime now) {
  Exchange e;
  e.status = t.status;
  long version = 0;
  if (t.status != 0) curl_easy_getinfo(t.easy.get(), CURLINFO_HTTP_VERSION, &version);
  e.http_version = version == CURL_HTTP_VERSION_2_0 ? 20 : version == CURL_HTTP_VERSION_3 ? 30 : version == 0 ? 0 : 11;
  e.waited = t.tries == 1 ? t.started - t.asked : std::chrono::nanoseconds(0);
  e.took = now - t.started;
  e.bytes = t.bytes;
  if (t.connection) {
    e.cluster = t.connection->id;
    e.verb = verb_name(t.call.verb);
    e.resource = t.call.resource ? t.call.resource->plural : std::string_view(t.call.path);
    e.subresource = t.call.subresource;
  } else {
    e.verb = "http";
    e.resource = t.plain.inside ? std::string_view("device") : authority_of(t.plain.url);
  }
  return e;
}

}  // namespace reconcile::curl
