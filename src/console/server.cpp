// The console's HTTP server: who is let in, and the routes.
#include <httplib.h>
#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <iostream>

#include "reconcile/json/untrusted.hpp"
#include "src/common/memory.hpp"
#include "src/common/signals.hpp"
#include "src/common/version.hpp"
#include "src/console/actions/actions.hpp"
#include "src/console/assets.hpp"
#include "src/console/model/mirror.hpp"
#include "src/console/origins.hpp"
#include "src/console/pages/asked.hpp"
#include "src/console/pages/pages.hpp"
#include "src/console/run.hpp"
#include "src/console/stream.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::console {
namespace {

using namespace std::chrono_literals;
using httplib::Request, httplib::Response;
namespace exit_code = kubectl::exit_code;

constexpr std::string_view api_prefix = "/api/v1/";
constexpr std::size_t request_threads = 48;  // beside those of streams
constexpr std::size_t max_body = 4'096, max_paths = 4;
constexpr int backlog = 512;
constexpr auto slow_reader = 5s, first_picture = 10s;
constexpr const char* content_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'";

WallTime wall_now() { return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now()); }

std::string new_secret() {
  constexpr std::string_view digits = "0123456789abcdef";
  std::array<unsigned char, 40> bytes{};
  if (RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) != 1) throw std::runtime_error("there are no random numbers");
  std::string out;
  for (const auto byte : bytes) out += digits[byte % digits.size()];
  return out;
}

bool is_secret(const std::string& given, const std::string& secret) {
  return given.size() == secret.size() && CRYPTO_memcmp(given.data(), secret.data(), secret.size()) == 0;
}

// cpp-httplib would compress a plain body with Brotli's slowest setting. It leaves alone what a provider of a known length gives it.
void send_bytes(Response& response, std::string_view type, std::string_view bytes, Ref<void> owner = nullptr) {
  if (bytes.empty()) return;
  response.set_content_provider(bytes.size(), std::string(type),
                                [bytes, owner = std::move(owner)](std::size_t from, std::size_t size, httplib::DataSink& sink) {
                                  return from <= bytes.size() && size <= bytes.size() - from && sink.write(bytes.data() + from, size);
                                });
}
void send_reply(Response& response, const Ref<ApiReply>& reply) {
  response.status = reply->status;
  send_bytes(response, reply->type, reply->body, reply);
}
void send_reply(Response& response, ApiReply reply) { send_reply(response, std::make_shared<const ApiReply>(std::move(reply))); }

bool send_asset(const Request& request, Response& response, std::string_view path) {
  const auto asset = std::ranges::find(assets(), path, &Asset::path);
  if (asset == assets().end()) return false;
  const bool compresses = !asset->gzip.empty() && request.get_header_value("Accept-Encoding").find("gzip") != std::string::npos;
  if (compresses) response.set_header("Content-Encoding", "gzip");
  send_bytes(response, asset->type, compresses ? asset->gzip : asset->bytes);
  return true;
}

// Each stream holds a thread.
class StreamPlaces {
 public:
  explicit StreamPlaces(const kubectl::ConsoleArgs& args) : args_(args) {}
  // The place is free again when the result is dropped. Null: there is none.
  std::shared_ptr<void> take(const std::string& user) {
    const std::lock_guard lock(mutex_);
    if (users_.size() >= args_.max_streams || users_.count(user) >= args_.max_streams_per_user) return nullptr;
    return {this, [this, place = users_.insert(user)](void*) {
              const std::lock_guard again(mutex_);
              users_.erase(place);
            }};
  }

 private:
  const kubectl::ConsoleArgs& args_;
  std::mutex mutex_;
  std::multiset<std::string> users_;
};

class ConsoleServer : private httplib::Server {
 public:
  ConsoleServer(const reconcile::Credentials& credentials, std::shared_ptr<Viewer> owner, std::vector<reconcile::Watched> watched,
                const kubectl::ConsoleArgs& args)
      : args_(args), owner_(std::move(owner)), viewers_(credentials), mirror_(credentials, std::move(watched)), places_(args) {
    new_task_queue = [&args] { return new httplib::ThreadPool(args.max_streams + request_threads); };
    set_default_headers({{"Content-Security-Policy", content_policy},
                         {"X-Content-Type-Options", "nosniff"},
                         {"Cross-Origin-Resource-Policy", "same-origin"},
                         {"Cross-Origin-Opener-Policy", "same-origin"},
                         {"Referrer-Policy", "no-referrer"},
                         {"Cache-Control", "no-store"}});
    // Without SO_REUSEPORT, which cpp-httplib would set, no other process can listen on the same port.
    set_socket_options([](socket_t socket) {
      const int yes = 1;
      setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    });
    set_payload_max_length(max_body).set_write_timeout(slow_reader).set_keep_alive_timeout(2).set_tcp_nodelay(true);
    set_keep_alive_max_count(1);  // the body of a refused request is never read, and must not be taken for the next request
    set_exception_handler([](const Request&, Response& response, const std::exception_ptr&) {
      send_reply(response, refusal(500, "The console has a bug."));
    });
    // cpp-httplib refuses such a request itself, and without a word.
    set_error_handler([](const Request&, Response& response) {
      if (response.status == 400 && !response.has_header("Content-Type"))
        send_reply(
            response,
            refusal(400,
                    "The request can't be read. A header may have 8 KB: have the proxy keep its sessions in Redis, and not in cookies."));
    });
    set_pre_routing_handler([this](const Request& request, Response& response) {
      const_cast<Request&>(request).ranges.clear();  // NOLINT(cppcoreguidelines-pro-type-const-cast): nothing here is served in parts
      if (request.method == "POST" && request.path.starts_with("/api/v1/actions") && request.has_header("Content-Length") &&
          !request.has_header("Transfer-Encoding") && !request.has_header("Content-Encoding"))
        return HandlerResponse::Unhandled;
      serve(request, response);
      return HandlerResponse::Handled;
    });
    Post("/api/v1/actions(/preview)?", [this](const Request& request, Response& response) { serve(request, response); });
  }

  int run() {
    const bool is_everywhere = args_.address == "*";
    if (!listen_at(is_everywhere ? "::" : args_.address) && is_everywhere) listen_at("0.0.0.0");  // the kernel may have no IPv6
    if (port_ < 0 || ::listen(svr_sock_, backlog) != 0) {
      std::cerr << "kubectl-endstate: can't listen on " << args_.address << ":" << args_.port << "; --port 0 takes a free port\n";
      return exit_code::no;
    }
    announce("The console is at ");
    const StopSignal on_signal([this] {
      stopping_ = true;
      while (!is_running()) std::this_thread::sleep_for(10ms);
      stop();
    });
    listen_after_bind();
    return exit_code::good;
  }

 private:
  bool listen_at(const std::string& address) {
    port_ = args_.port == 0 ? bind_to_any_port(address) : bind_to_port(address, args_.port) ? args_.port : -1;
    return port_ >= 0;
  }

  std::string cookie_name() const { return "endstate-console-" + std::to_string(port_); }

  void announce(const char* words) {
    token_ = new_secret();
    const auto host = args_.address.find(':') == std::string::npos ? args_.address : "[" + args_.address + "]";
    std::cout << words << "http://" << host << ":" << port_ << (args_.for_team ? "/" : "/?token=" + token_) << std::endl;
  }

  // The token of the printed address is valid once, because it stays in the browser's history.
  void take_token(const Request& request, Response& response) {
    const std::lock_guard lock(token_mutex_);
    if (is_secret(request.get_param_value("token"), token_)) {
      response.set_header("Set-Cookie", cookie_name() + "=" + cookie_ + "; Path=/api/; HttpOnly; SameSite=Strict");
      announce("For another browser: ");
    }
    response.set_redirect("/", 303);
  }

  std::shared_ptr<Viewer> viewer_of(const Request& request) {
    if (!args_.for_team) {
      const auto cookies = cookies_named(request.get_header_value("Cookie"), cookie_name());
      return std::ranges::any_of(cookies, [&](const auto& value) { return is_secret(value, cookie_); }) ? owner_ : nullptr;
    }
    constexpr std::string_view bearer = "Bearer ";
    const auto header = request.get_header_value("Authorization");
    return header.starts_with(bearer) ? viewers_.with_token(header.substr(bearer.size())) : nullptr;
  }

  ApiReply not_signed_in(const std::string& why) const {
    return reply_with({{"error", why}, {"signIn", args_.for_team ? "Token" : "Address"}}, 401);
  }
  ApiReply refusal_of(const reconcile::Error& error) const {
    if (!is_refused(error)) return rights_unknown();
    return not_signed_in("The API server refuses your credentials. They may have expired.");
  }

  void serve(const Request& request, Response& response) {
    if (request.path == "/healthz" || request.path == "/readyz")
      return send_reply(response, request.path == "/healthz" || mirror_.picture() ? reply_with(json::object()) : refusal(503, "Starting."));
    if (!args_.for_team && !is_loopback_host(request.get_header_value("Host")))
      return send_reply(response, refusal(403, "Use the address that was printed."));
    const bool writes = request.method == "POST";
    if (writes != request.path.starts_with("/api/v1/actions") || (!writes && request.method != "GET" && request.method != "HEAD"))
      return send_reply(response, refusal(405, "Actions take POST, and everything else GET."));
    if (request.path.starts_with("/api/")) return serve_api(request, response, writes);
    if (!args_.for_team && request.has_param("token")) return take_token(request, response);
    if (!send_asset(request, response, request.path)) send_asset(request, response, "/index.html");
  }

  void serve_api(const Request& request, Response& response, bool writes) {
    const auto header = [&](const char* name) { return request.get_header_value(name); };
    if (const auto why = why_foreign({header("Host"), header("Origin"), header("Sec-Fetch-Site"), header("Content-Type"), writes});
        !why.empty())
      return send_reply(response, refusal(403, std::string(why)));
    if (send_asset(request, response, request.path)) return;
    const auto viewer = viewer_of(request);
    if (!viewer) return send_reply(response, not_signed_in("You aren't signed in."));
    const auto user = viewer->name();
    if (!user) return send_reply(response, refusal_of(user.error()));
    const auto address =
        parse_address(request.target.starts_with(api_prefix) ? std::string_view(request.target).substr(api_prefix.size()) : "");
    if (writes || address.is({"rights"}) || is_asked_for(address)) return send_reply(response, pass_on(request, *viewer, address));
    const auto picture = mirror_.next(nullptr, first_picture);
    if (!picture) return send_reply(response, refusal(503, "The console is still reading the fleet."));
    if (address.is({"stream"})) return open_stream(request, response, viewer, *user);
    if (address.is({"session"}))
      return send_reply(
          response,
          reply_with(
              {{"user", *user}, {"version", version}, {"forTeam", args_.for_team}, {"freshness", freshness_of(*picture, wall_now())}}));
    if (!picture->stale.why.empty()) response.set_header("Endstate-Stale-Since", reconcile::format_rfc3339(picture->stale.since));
    const auto part = viewer->part_of(picture);
    send_reply(response, part ? page_of(*part, address) : std::make_shared<const ApiReply>(rights_unknown()));
  }

  // These requests wait for the API server. If that hangs, they must leave threads to the others.
  ApiReply pass_on(const Request& request, Viewer& viewer, const PageAddress& address) {
    const std::shared_ptr<void> counted(nullptr, [this](void*) { --waiting_; });
    if (++waiting_ > request_threads / 2) return refusal(429, "Too many requests wait for the API server. Try again.");
    if (request.method != "POST")
      return address.is({"rights"}) ? rights_of(viewer, address.get("namespace")) : ask_for_page(viewer, address);
    if (request.target.find('?') != std::string::npos)
      return refusal(400, "An action has no parameters in its address. For a dry run, ask /api/v1/actions/preview.");
    const auto body = reconcile::parse_untrusted(request.body, 4);
    if (!body.is_object()) return refusal(400, "The body must be a JSON object, sent with Content-Length.");
    return request.path.ends_with("/preview") ? preview_action(viewer, body) : run_action(viewer, body);
  }

  void open_stream(const Request& request, Response& response, const std::shared_ptr<Viewer>& viewer, const std::string& user) {
    std::vector<std::string> paths;
    for (std::size_t i = 0; i < request.get_param_value_count("path"); ++i) paths.push_back(request.get_param_value("path", i));
    if (paths.size() > max_paths) return send_reply(response, refusal(400, "A stream follows at most 4 paths."));
    auto place = places_.take(user);
    if (!place) return send_reply(response, refusal(429, "There are too many streams. Ask for the pages now and then instead."));
    response.set_header("X-Accel-Buffering", "no");
    const auto provide = [this, viewer, place, stream = TabStream(paths), seen = Ref<FleetPicture>()](std::size_t,
                                                                                                      httplib::DataSink& sink) mutable {
      seen = mirror_.next(seen, 1s);
      const auto name = viewer->name();
      const auto part = name ? viewer->part_of(seen) : nullptr;
      const auto text = part ? stream.news(part, wall_now()) : event_text("end", (name ? rights_unknown() : refusal_of(name.error())).body);
      if (stopping_ || !sink.is_writable() || (!text.empty() && !sink.write(text.data(), text.size()))) return false;
      if (!part) sink.done();
      return true;
    };
    response.set_chunked_content_provider("text/event-stream", provide);
  }

  const kubectl::ConsoleArgs& args_;
  const std::shared_ptr<Viewer> owner_;
  Viewers viewers_;
  Mirror mirror_;
  StreamPlaces places_;
  int port_ = 0;
  std::atomic<bool> stopping_ = false;
  std::atomic<std::size_t> waiting_ = 0;
  const std::string cookie_ = new_secret();
  std::mutex token_mutex_;
  std::string token_;
};

// A kind that isn't watched looks empty. The owner is told that it is hidden, but the viewers of a team may have more rights.
reconcile::Result<std::vector<reconcile::Watched>> watches_for(Viewer& owner, const std::string& name_space, bool only_there,
                                                               bool for_team) {
  std::vector<reconcile::Watched> watched;
  std::string problem;
  Shown kinds;
  each_list(kinds, [&](const auto& list) {
    const auto& kind = kind_in<decltype(list)>;
    const ViewerRight right{"list", kind.resource->plural};
    const bool is_here = kind.resource->namespaced && (only_there || (!for_team && owner.may(right, {}) == false));
    const auto may = owner.may(right, is_here ? Text(name_space) : Text());
    if (may == true) watched.push_back({.kind = &kind, .name_space = is_here ? name_space : ""});
    if (!may) problem = "the API server doesn't say what you may list";
    if (may == false && for_team) problem = "--team needs the right to " + right.text();
  });
  if (problem.empty() && watched.empty())
    problem = "you may list none of endstate's kinds in the namespace " + name_space + "; -n names another one";
  if (!problem.empty()) return reconcile::fail(reconcile::Code::forbidden, problem);
  return watched;
}

}  // namespace

int run_console(const reconcile::Credentials& credentials, const std::string& name_space, bool only_there,
                const kubectl::ConsoleArgs& args) {
  keep_memory_small();
  auto owner = std::make_shared<Viewer>(credentials);
  if (const auto user = owner->name(); !user) {
    std::cerr << "kubectl-endstate: " << kubectl::explain_error(user.error()) << "\n";
    return exit_code::server;
  }
  auto watched = watches_for(*owner, name_space, only_there, args.for_team);
  if (!watched) {
    std::cerr << "kubectl-endstate: " << watched.error().message << "\n";
    return exit_code::server;
  }
  return ConsoleServer(credentials, std::move(owner), std::move(*watched), args).run();
}

}  // namespace endstate::console
