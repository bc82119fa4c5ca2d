#include "reconcile/facts/exchange.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/facts/http_answers.hpp"
#include "reconcile/facts/logins.hpp"
#include "reconcile/facts/reference.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/tls/base64.hpp"

namespace reconcile {
namespace {

constexpr std::size_t max_session = 64u << 10;        // bytes of the answer that describes a session
constexpr std::chrono::milliseconds login_poll{250};  // while another exchange tries the same password
constexpr int longest_rest = 4;                       // times HttpLogin::rest_after_refusal, after so many refusals in a row

// Returns the values of If-Match in the order in which they are tried. "" is none.
std::vector<std::string> etags_to_try(const HttpBody& body) {
  if (body.json.empty()) return {""};
  std::vector<std::string> out;
  if (!body.if_match.empty()) out.push_back(body.if_match);
  if (body.if_match.starts_with("W/")) out.push_back(body.if_match.substr(2));
  out.insert(out.end(), {"", "*"});
  return out;
}

void hide_secret(std::string& text, std::string_view secret) {
  constexpr std::string_view hidden = "[secret]";
  if (secret.size() < 4) return;  // it would match parts of other words
  for (auto at = text.find(secret); at != std::string::npos; at = text.find(secret, at + hidden.size()))
    text.replace(at, secret.size(), hidden);
}

// One request, from the reading of its references to its answer. Each step begins the next one.
class HttpExchange {
 public:
  HttpExchange(Reader& env, std::shared_ptr<HttpLogins> logins, HttpQuery query, HttpBody body, std::function<bool()> may_send,
               std::function<void(Result<HttpAnswer>)> end)
      : env_(env),
        logins_(std::move(logins)),
        query_(std::move(query)),
        body_(std::move(body)),
        may_send_(std::move(may_send)),
        end_(std::move(end)),
        etags_(etags_to_try(body_)),
        url_(query_.url) {}
  HttpExchange(const HttpExchange&) = delete;
  HttpExchange& operator=(const HttpExchange&) = delete;
  ~HttpExchange() {
    if (state_) logins_->release(*state_);
    for (auto* secret : {&token_, &login_.username, &login_.password, &session_}) wipe(*secret);
    for (auto& header : headers_) wipe(header.value);
  }

  void begin() {
    if (!query_.bearer_token) return need_ca();
    running_ = read_secret_key(env_, *query_.bearer_token, [this](Result<std::string> token) {
      const auto held = std::exchange(running_, nullptr);
      if (!token) return finish(fail(std::move(token.error())));
      token_ = std::move(*token);
      need_ca();
    });
  }

 private:
  // ---- references ----

  void need_ca() {
    if (!query_.ca) return need_headers();
    running_ = read_config_key(env_, *query_.ca, [this](Result<std::string> pem) {
      const auto held = std::exchange(running_, nullptr);
      if (!pem) return finish(fail(std::move(pem.error())));
      ca_ = std::move(*pem);
      need_headers();
    });
  }
  void need_headers() {
    if (headers_.size() == query_.headers.size()) return need_login();
    const auto& field = query_.headers[headers_.size()];
    if (!field.secret) {
      headers_.push_back({.name = field.name, .value = field.value, .is_secret = false});
      return need_headers();
    }
    running_ = read_secret_key(env_, *field.secret, [this, &field](Result<std::string> value) {
      const auto held = std::exchange(running_, nullptr);
      if (!value) return finish(fail(std::move(value.error())));
      const auto& text = headers_.emplace_back(HttpHeader{field.name, std::move(*value)}).value;
      if (!text.empty() && std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c < 0x7f; })) return need_headers();
      finish(fail(Code::invalid, "Secret " + field.secret->name_space + "/" + field.secret->name + ": data." + field.secret->key +
                                     " must be one line of printable ASCII, because it is the value of the header " + field.name));
    });
  }
  void need_login() {
    if (!query_.login) return send();
    running_ = read_login(env_, query_.login->name_space, query_.login->name, [this](Result<LoginData> login) {
      const auto held = std::exchange(running_, nullptr);
      if (!login) return finish(fail(std::move(login.error())));
      login_ = std::move(*login);
      if (query_.login->session_url.empty()) return send();
      state_ = &logins_->use(*query_.login, login_);
      credentials_ = state_->credentials;
      wait_until_ = env_.now().mono + 2 * query_.timeout;
      log_in();
    });
  }

  // ---- the login at a server with sessions ----

  // Only one exchange at a time sends a password that isn't known to be right. The others wait for what it finds.
  void log_in() {
    const auto now = env_.now().mono;
    if (state_->refusals > 0 && now < state_->refused_at + query_.login->rest_after_refusal * std::min(state_->refusals, longest_rest))
      return finish(fail(state_->refusal));
    session_ = state_->token;
    if (!session_.empty() || state_->basic_works) return send();
    if (!turn_ && !state_->trying.expired()) {
      if (now > wait_until_) return finish(fail(Code::unavailable, "the server hasn't answered an earlier login"));
      running_ = env_.at(now + login_poll, [this] {
        const auto held = std::exchange(running_, nullptr);
        log_in();
      });
      return;
    }
    turn_ = std::make_shared<int>();
    state_->trying = turn_;
    if (state_->wants_session) return open_session(query_.login->session_url);
    send();
  }
  void unauthorized() {
    if (session_.empty()) {
      is_basic_refused_ = state_->wants_session = true;
      state_->basic_works = false;
      return log_in();
    }
    if (state_->token == session_) {
      if (!has_logged_in_) state_->goodbye.reset();  // the server has ended it
      logins_->end_session(*state_);
    }
    // The server has just accepted the password, so it is the session that isn't valid any more. Another one may last longer.
    if (has_logged_in_) return finish(fail(Code::unavailable, "the server ended the session too early"));
    log_in();
  }
  void open_session(const std::string& url) {
    if (!may_send_()) return refuse();
    HttpCall call = call_of("POST", url);
    call.max_bytes = max_session;
    call.content_type = "application/json";
    call.body = "{\"UserName\":" + quote(login_.username) + ",\"Password\":" + quote(login_.password) + "}";
    call.keep = {"x-auth-token", "location", "retry-after"};
    running_ = env_.http(std::move(call), [this, url](Result<HttpAnswer> answer) {
      const auto held = std::exchange(running_, nullptr);
      if (!answer) {
        // A session may have been opened, but the request itself was not carried out.
        if (answer.error().code == Code::maybe_done) answer.error().code = Code::unavailable;
        return finish(std::move(answer));
      }
      const bool may_follow = query_.follow_redirect && url == query_.login->session_url;
      if (const auto to = may_follow ? redirect_of(*answer, "POST", url) : ""; !to.empty() && to != url) return open_session(to);
      session_answered(std::move(*answer));
    });
  }
  void session_answered(HttpAnswer answer) {
    const auto status = "HTTP " + std::to_string(answer.status);
    const bool is_good = answer.status >= 200 && answer.status < 300;
    if (!is_good && says_no_free_session(answer.body))
      return finish(fail(Code::unavailable, "the server has no free session (" + status + "): end those that aren't needed"));
    if (answer.status == 429 || (answer.status >= 500 && answer.status != 501)) return finish(std::move(answer));  // it may work later
    session_ = is_good ? header_of(answer, "x-auth-token") : "";
    if (session_.empty()) {
      if (state_->credentials != credentials_) return finish(fail(Code::unavailable, "the password has changed during the login"));
      state_->wants_session = false;
      state_->refused_at = env_.now().mono;
      ++state_->refusals;
      state_->refusal = {.code = Code::forbidden,
                         .message = "the server refuses the login (" +
                                    std::string(is_basic_refused_ ? "HTTP 401 for basic authentication, " : "") + status +
                                    (is_good ? " without a token" : "") + " for a session): check the username and password in Secret " +
                                    query_.login->name_space + "/" + query_.login->name + ", and whether the account is locked",
                         .http_status = 401};
      return finish(fail(state_->refusal));
    }
    has_logged_in_ = true;
    state_->refusals = 0;
    state_->token = session_;
    if (const auto url = session_in(answer, query_.login->session_url); !url.empty()) {
      state_->goodbye = call_of("DELETE", url);
      state_->goodbye->headers.push_back({"X-Auth-Token", session_});
    }
    turn_.reset();
    send();
  }

  // ---- the request ----

  HttpCall call_of(std::string method, std::string url) const {
    HttpCall call;
    call.method = std::move(method);
    call.url = std::move(url);
    call.ca_pem = ca_;
    call.timeout = query_.timeout;
    call.longer = body_.longer;
    call.verify = query_.verify;
    call.inside = query_.inside;
    call.reserved = query_.reserved;
    return call;
  }
  void send() {
    if (!may_send_()) return refuse();
    HttpCall call = call_of(query_.method, url_);
    call.max_bytes = query_.max_bytes;
    call.body = body_.json;
    call.headers = headers_;
    if (!body_.json.empty()) call.content_type = "application/json";
    if (!etags_.front().empty()) call.headers.push_back({.name = "If-Match", .value = etags_.front(), .is_secret = false});
    call.keep = {"retry-after", "location", "etag"};
    if (session_.empty()) {
      call.bearer_token = token_;
      call.username = login_.username;
      call.password = login_.password;
    } else {
      call.headers.push_back({"X-Auth-Token", session_});
    }
    running_ = env_.http(std::move(call), [this](Result<HttpAnswer> answer) { answered(std::move(answer)); });
  }
  void answered(Result<HttpAnswer> answer) {
    const auto held = std::exchange(running_, nullptr);
    if (!answer) return finish(std::move(answer));
    if (answer->status == 401 && state_) return unauthorized();
    if (state_ && session_.empty() && answer->status >= 200 && answer->status < 300) {
      state_->basic_works = true;
      state_->refusals = 0;
    }
    if (query_.follow_redirect && url_ == query_.url)
      if (auto to = redirect_of(*answer, query_.method, url_); !to.empty() && to != url_) {
        url_ = std::move(to);
        return send();
      }
    if ((answer->status != 412 && answer->status != 428) || etags_.size() == 1) return finish(std::move(answer));
    etags_.erase(etags_.begin());
    send();
  }

  void refuse() {
    running_ = env_.at(env_.now().mono, [this] {
      const auto held = std::exchange(running_, nullptr);
      finish(fail(Code::fenced, "not the leader: nothing was sent"));
    });
  }
  // Plans quote the text of an error in statuses and events, and some servers quote the request in it.
  void hide_secrets(std::string& text) const {
    if (!login_.password.empty()) hide_secret(text, to_base64(login_.username + ":" + login_.password));
    for (const auto* secret : {&token_, &login_.password, &session_}) hide_secret(text, *secret);
    for (const auto& header : headers_)
      if (header.is_secret) hide_secret(text, std::string_view(header.value).substr(header.value.rfind(' ') + 1));  // "Bearer ..."
  }
  void finish(Result<HttpAnswer> answer) {
    if (answer && answer->status >= 300) hide_secrets(answer->body);
    turn_.reset();
    if (state_) logins_->release(*std::exchange(state_, nullptr));
    const auto end = std::move(end_);
    end(std::move(answer));  // may destroy this object
  }

  Reader& env_;
  const std::shared_ptr<HttpLogins> logins_;
  const HttpQuery query_;
  const HttpBody body_;
  const std::function<bool()> may_send_;
  std::function<void(Result<HttpAnswer>)> end_;
  std::vector<std::string> etags_;  // that are left to try
  std::string url_;                 // of the query, or of its redirect
  std::string token_, ca_;
  std::vector<HttpHeader> headers_;
  LoginData login_;
  LoginState* state_ = nullptr;  // null: the server has no sessions
  std::size_t credentials_ = 0;  // of that state, when this exchange began
  Handle turn_;                  // see LoginState::trying
  MonoTime wait_until_{};        // for that turn
  bool is_basic_refused_ = false, has_logged_in_ = false;
  std::string session_;  // the token with which the request is sent; empty: there is none
  Handle running_;       // of the current step
};

}  // namespace

Handle exchange_http(Reader& env, std::shared_ptr<HttpLogins> logins, const HttpQuery& query, HttpBody body, std::function<bool()> may_send,
                     std::function<void(Result<HttpAnswer>)> end) {
  if (!logins) logins = std::make_shared<HttpLogins>(env);
  auto exchange = std::make_shared<HttpExchange>(env, std::move(logins), query, std::move(body), std::move(may_send), std::move(end));
  exchange->begin();
  return exchange;
}

Handle ask_by_http(Reader& env, std::shared_ptr<HttpLogins> logins, const HttpQuery& query, std::function<void(Result<HttpAnswer>)> end) {
  if (query.method != "GET" && query.method != "HEAD") throw std::logic_error("a query must not change anything: " + query.method);
  return exchange_http(
      env, std::move(logins), query, {}, [] { return true; }, std::move(end));
}

}  // namespace reconcile
