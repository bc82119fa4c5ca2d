// HttpExchange sends one HTTP request of a plan: it reads what the request refers to, opens a session if the server wants one, and sends
// the request. Only this folder calls Reader::http, and only the actor's sender calls exchange_http(), so hack/checks/seams.sh can show
// that a query changes nothing. To be used on the Env's thread only.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "reconcile/base/env.hpp"
#include "reconcile/plan/http.hpp"

namespace reconcile {

class HttpLogins;  // logins.hpp

// What changes something. All are empty for a query.
struct HttpBody {
  std::string json{};  // sent as application/json
  // An ETag, for servers that demand one. It is no precondition: many refuse their own ETags, so after 412 or 428 the request is sent
  // again without "W/", then without If-Match (both as in sushy's connector.py), and then with "*".
  std::string if_match{};
  std::chrono::milliseconds longer{0};  // as HttpCall::longer
};

// Sends the request. `may_send` is asked immediately before each request, also before a session is opened: if it returns false, nothing
// more is sent, and the result is Code::fenced. If the request may have arrived but no answer came, the result is Code::maybe_done. If a
// server with sessions refuses the login, it is Code::forbidden with the HTTP status 401. Secrets that an error's answer repeats are taken
// out. `end` is called once, and never from inside this call. Dropping the handle cancels.
//
// Without `logins`, nothing is known of earlier logins, and a session ends by the server's own timeout.
[[nodiscard]] Handle exchange_http(Reader& env, std::shared_ptr<HttpLogins> logins, const HttpQuery& query, HttpBody body,
                                   std::function<bool()> may_send, std::function<void(Result<HttpAnswer>)> end);

// A query: throws std::logic_error unless its method is GET or HEAD.
[[nodiscard]] Handle ask_by_http(Reader& env, std::shared_ptr<HttpLogins> logins, const HttpQuery& query,
                                 std::function<void(Result<HttpAnswer>)> end);

}  // namespace reconcile
