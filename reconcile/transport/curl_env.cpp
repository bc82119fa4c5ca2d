#include "reconcile/transport/curl_env.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <ctime>
#include <deque>
#include <exception>
#include <map>
#include <mutex>
#include <random>
#include <stdexcept>
#include <thread>
#include <unordered_map>
#include <utility>

#include "reconcile/base/server_clock.hpp"
#include "reconcile/base/url_secrets.hpp"
#include "reconcile/plan/http.hpp"
#include "reconcile/transport/curl/connection.hpp"
#include "reconcile/transport/curl/mono_now.hpp"
#include "reconcile/transport/curl/transfer.hpp"
#include "reconcile/transport/curl/transfers.hpp"
#include "reconcile/transport/poller.hpp"
#include "reconcile/transport/thread_pool.hpp"
#include "reconcile/transport/timer_heap.hpp"
#include "reconcile/transport/url.hpp"

namespace reconcile {
namespace {

using namespace std::chrono_literals;
using curl::mono_now;

constexpr auto longest_poll = 60s;
// Interrupt moderation, as in network cards: a turn costs nearly the same for one answer as for fifty, and a busy server's answers arrive
// one by one. This limits the loop to 500 turns a second under load and delays a call by at most 2 ms.
constexpr auto shortest_turn = 2ms;

WallTime local_wall() { return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now()); }

std::chrono::milliseconds until(std::optional<MonoTime> due, std::chrono::milliseconds at_most) {
  if (!due) return at_most;
  return std::clamp(std::chrono::ceil<std::chrono::milliseconds>(*due - mono_now()), 0ms, at_most);
}

// libcurl doesn't block SIGPIPE itself because of CURLOPT_NOSIGNAL, and OpenSSL may raise it if a peer has closed the connection.
class SigpipeBlocked {
 public:
  SigpipeBlocked() {
    sigemptyset(&sigpipe_);
    sigaddset(&sigpipe_, SIGPIPE);
    pthread_sigmask(SIG_BLOCK, &sigpipe_, &before_);
  }
  ~SigpipeBlocked() {
    if (sigismember(&before_, SIGPIPE) == 1) return;
    const timespec none{};
    while (sigtimedwait(&sigpipe_, nullptr, &none) == SIGPIPE) {
    }
    pthread_sigmask(SIG_SETMASK, &before_, nullptr);
  }
  SigpipeBlocked(const SigpipeBlocked&) = delete;
  SigpipeBlocked& operator=(const SigpipeBlocked&) = delete;

 private:
  sigset_t sigpipe_{}, before_{};
};

bool is_header_name(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
  });
}

// Returns why an http() call isn't sent, or nullopt if it may be sent.
std::optional<Error> refusal_of(const HttpCall& call) {
  const auto invalid = [](std::string why) { return Error{Code::invalid, std::move(why), {}, {}}; };
  if (authority_of(call.url).empty()) return invalid("url: must start with http:// or https:// and a host, without a user");
  const bool secret = !call.bearer_token.empty() || !call.username.empty() || !call.password.empty() ||
                      std::any_of(call.headers.begin(), call.headers.end(), [](const HttpHeader& h) { return h.is_secret; });
  if (auto safe = may_carry_token(call.url); secret && !safe) return safe.error();
  constexpr std::string_view breaks("\r\n\0", 3);
  const auto is_broken = [&](const std::string& text) { return text.find_first_of(breaks) != std::string::npos; };
  if (is_broken(call.method) || is_broken(call.content_type) || is_broken(call.bearer_token) ||
      std::any_of(call.headers.begin(), call.headers.end(), [&](const HttpHeader& h) { return is_broken(h.name) || is_broken(h.value); }))
    return invalid("an HTTP call may have no line breaks in its headers");
  const auto is_complete = [](const HttpHeader& h) { return is_header_name(h.name) && !h.value.empty(); };
  if (!std::all_of(call.headers.begin(), call.headers.end(), is_complete))
    return invalid("an HTTP header must have a name of letters, digits and dashes, and a value");
  if (call.username.find(':') != std::string::npos) return invalid("username: may have no colon (RFC 7617)");
  return std::nullopt;
}

curl::Shape shape_of(Verb verb) {
  return verb == Verb::list ? curl::Shape::list : verb == Verb::watch ? curl::Shape::watch : curl::Shape::whole;
}

struct PendingJob {
  std::atomic<bool> cancelled{false};
  std::function<std::function<void()>()> work;
};

}  // namespace

// The event loop: it runs posted tasks, timers, jobs and transfers in turns.
struct CurlEnv::Core : std::enable_shared_from_this<CurlEnv::Core> {
  enum class What : std::uint8_t { timer, transfer, job };
  struct Ticket {
    std::weak_ptr<Core> core;
    What what;
    std::uint64_t id;
    Ticket(std::weak_ptr<Core> c, What w, std::uint64_t i) : core(std::move(c)), what(w), id(i) {}
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    ~Ticket() {
      if (const auto alive = core.lock()) alive->cancel(what, id);
    }
  };

  explicit Core(CurlEnvOptions o);
  ~Core() { workers.stop(); }  // waits for a running job, which may still post
  Handle handle(What what, std::uint64_t id) { return std::make_shared<Ticket>(weak_from_this(), what, id); }

  // May be called from any thread.
  void post(std::function<void()> task);
  void stop();

  // To be called on the owner's thread only.
  void run();
  void turn();
  std::chrono::milliseconds time_to_wait();
  void cancel(What what, std::uint64_t id);
  Result<void> connect(const std::string& cluster, Credentials credentials);
  void disconnect(const std::string& cluster);
  std::uint64_t compute(std::function<std::function<void()>()> work);

  const CurlEnvOptions options;
  ServerClock clock{{mono_now(), local_wall()}};
  std::mt19937_64 random;
  TimerHeap timers;
  std::map<std::string, std::shared_ptr<curl::Connection>, std::less<>> connections;
  std::uint64_t last_job = 0;
  std::unordered_map<std::uint64_t, std::shared_ptr<PendingJob>> jobs;
  Poller poller;
  curl::Transfers transfers;  // declared after the members that it uses

  std::atomic<bool> stopping{false};
  std::mutex inbox_mutex;
  std::deque<std::function<void()>> inbox;
  ThreadPool workers;  // declared last, so that its threads end before any other member is destroyed
};

CurlEnv::Core::Core(CurlEnvOptions o) : options(std::move(o)), transfers(options, timers, poller), workers(options.workers) {
  std::random_device device;
  std::seed_seq seed{device(), device(), device(), device(), device(), device(), device(), device()};
  random.seed(seed);
}

void CurlEnv::Core::post(std::function<void()> task) {
  {
    const std::lock_guard lock(inbox_mutex);
    inbox.push_back(std::move(task));
  }
  poller.wake();
}

void CurlEnv::Core::stop() {
  stopping = true;
  poller.wake();
}

void CurlEnv::Core::run() {
  const SigpipeBlocked no_sigpipe;
  while (!stopping) {
    const auto began = mono_now();
    turn();
    if (stopping) break;
    if (time_to_wait() > 0ms) std::this_thread::sleep_for(shortest_turn - (mono_now() - began));
    poller.wait(until(transfers.due(), time_to_wait()));
  }
  stopping = false;
}

void CurlEnv::Core::turn() {
  std::size_t posted = 0;
  {
    const std::lock_guard lock(inbox_mutex);
    posted = inbox.size();
  }
  for (; posted > 0 && !stopping; --posted) {  // tasks that are posted by these run in the next turn
    std::function<void()> task;
    {
      const std::lock_guard lock(inbox_mutex);
      task = std::move(inbox.front());
      inbox.pop_front();
    }
    task();
  }
  const auto now = mono_now();
  for (auto n = timers.size(); n > 0 && !stopping; --n) {  // timers that are added by these run in the next turn
    const auto task = timers.take_due(now);
    if (!task) break;
    task();
  }
  transfers.turn();
}

// Returns how long the loop may wait for tasks and timers. libcurl's timer is not considered here, so that it can't shorten a turn.
std::chrono::milliseconds CurlEnv::Core::time_to_wait() {
  {
    const std::lock_guard lock(inbox_mutex);
    if (!inbox.empty()) return 0ms;
  }
  return transfers.has_ended() ? 0ms : until(timers.next(), longest_poll);
}

void CurlEnv::Core::cancel(What what, std::uint64_t id) {
  if (what == What::timer) return timers.cancel(id);
  if (what == What::transfer) return transfers.cancel(id);
  const auto node = jobs.extract(id);
  if (node) node.mapped()->cancelled = true;
}

Result<void> CurlEnv::Core::connect(const std::string& cluster, Credentials credentials) {
  auto endpoint = parse_server(credentials.server);
  if (!endpoint) return fail(Code::invalid, credentials.origin + ": server: " + endpoint.error().message);
  auto secrets = load_secrets(credentials);
  if (!secrets) return fail(secrets.error());
  auto& connection = connections[cluster];
  if (!connection) connection = std::make_shared<curl::Connection>();
  connection->id = cluster;
  if (connection->replace(std::move(credentials), std::move(*endpoint), std::move(*secrets))) transfers.end_replaced(connection);
  return {};
}

void CurlEnv::Core::disconnect(const std::string& cluster) {
  if (const auto node = connections.extract(cluster)) transfers.end_disconnected(node.mapped());
}

std::uint64_t CurlEnv::Core::compute(std::function<std::function<void()>()> work) {
  const auto id = ++last_job;
  const auto job = std::make_shared<PendingJob>();
  job->work = std::move(work);
  jobs.emplace(id, job);
  // The Core outlives its workers. The worker passes the job and its result back, so that both are destroyed on the owner's thread.
  std::function<void()> task = [this, id, job] {
    auto mine = std::exchange(job->work, nullptr);
    std::function<void()> then;
    std::exception_ptr thrown;
    try {
      if (!job->cancelled) then = mine();
    } catch (...) {
      thrown = std::current_exception();
    }
    post([this, id, mine = std::move(mine), then = std::move(then), thrown = std::move(thrown)] {
      if (!jobs.extract(id)) return;
      if (thrown) std::rethrow_exception(thrown);
      if (then) then();
    });
  };
  if (!workers.submit(task)) post(std::move(task));  // if the queue is full, the owner's thread runs the job itself, which slows it down
  return id;
}

CurlEnv::CurlEnv(CurlEnvOptions options, std::optional<Credentials> meta) : core_(std::make_shared<Core>(std::move(options))) {
  if (!meta) return;
  auto connection = std::make_shared<curl::Connection>();
  auto endpoint = parse_server(meta->server);
  if (endpoint)
    connection->endpoint = std::move(*endpoint);
  else
    throw std::invalid_argument("CurlEnv: server: " + endpoint.error().message);
  connection->credentials = std::move(*meta);
  if (core_->options.server_time)
    connection->dated = [core = core_.get()](WallTime date, MonoTime sent, MonoTime received) {  // the Core owns the connection
      const auto jump = core->clock.take(date, sent, received);
      if (jump && core->options.clock_jumped)
        core->post([core, jump] { core->options.clock_jumped(jump->before, jump->after); });  // posted, because libcurl is calling this
    };
  core_->connections.emplace("", std::move(connection));
}

CurlEnv::~CurlEnv() = default;

void CurlEnv::run() { core_->run(); }
void CurlEnv::stop() { core_->stop(); }
void CurlEnv::post(std::function<void()> task) { core_->post(std::move(task)); }

Now CurlEnv::now() const {
  const auto mono = mono_now();
  return {mono, core_->options.server_time ? core_->clock.wall(mono) : local_wall()};
}

std::uint64_t CurlEnv::random() { return core_->random(); }

Handle CurlEnv::at(MonoTime when, std::function<void()> task) {
  return core_->handle(Core::What::timer, core_->timers.add(when, std::move(task)));
}

Handle CurlEnv::call(Call call, std::function<void(std::string_view frame)> frame, std::function<void(Result<void>)> end) {
  auto t = std::make_shared<curl::Transfer>();
  t->label = describe_call(call);
  t->frame = std::move(frame);
  t->end = std::move(end);
  t->timeout = call.timeout;
  t->read = is_read(call.verb);
  t->repeatable = call.verb == Verb::get || call.verb == Verb::list;
  if (call.resource) t->shape = shape_of(call.verb);
  std::optional<Error> refusal;
  if (auto request = request_of(call))
    t->request = std::move(*request);
  else
    refusal = Error{Code::invalid, t->label + ": " + request.error().message, {}, {}};
  if (const auto it = core_->connections.find(call.cluster); it != core_->connections.end())
    t->connection = it->second;
  else if (!refusal)
    refusal = Error{Code::unavailable, t->label + ": cluster '" + call.cluster + "' is not connected", {}, {}};
  call.body.clear();
  t->call = std::move(call);
  return core_->handle(Core::What::transfer, core_->transfers.start(t, std::move(refusal)));
}

Handle CurlEnv::http(HttpCall call, std::function<void(Result<HttpAnswer>)> end) {
  auto t = std::make_shared<curl::Transfer>();
  auto body = std::make_shared<std::string>();
  t->frame = [body](std::string_view text) { *body = text; };
  // The transfer lives until `end` was called.
  t->end = [body, &status = t->status, &kept = t->kept, end = std::move(end)](Result<void> result) {
    if (result)
      end(HttpAnswer{status, std::move(*body), std::move(kept)});
    else
      end(fail(result.error()));
  };
  t->request.body = std::exchange(call.body, {});
  t->plain = std::move(call);
  t->request.method = t->plain.method;
  t->request.content_type = t->plain.content_type;
  t->label = t->plain.method + " " + without_url_secrets(t->plain.url.substr(0, t->plain.url.find('?')));
  t->timeout = t->plain.timeout;
  t->max_body = t->plain.max_bytes;
  t->read = t->repeatable = t->plain.method == "GET" || t->plain.method == "HEAD";
  t->secrets = std::make_shared<const Secrets>(Secrets{.ca_pem = t->plain.ca_pem, .token = t->plain.bearer_token});
  auto refusal = refusal_of(t->plain);
  if (t->plain.inside) t->may_connect = core_->options.may_connect;
  if (t->plain.inside && !t->may_connect)
    refusal = Error{Code::invalid, t->label + ": no address is allowed", {}, std::string(http_error::not_allowed)};
  return core_->handle(Core::What::transfer, core_->transfers.start(t, std::move(refusal)));
}

Handle CurlEnv::compute(std::function<std::function<void()>()> job) {
  return core_->handle(Core::What::job, core_->compute(std::move(job)));
}

Result<void> CurlEnv::connect(const std::string& cluster, std::string_view kubeconfig) {
  auto credentials = parse_kubeconfig(kubeconfig, {}, {}, "kubeconfig of cluster " + cluster);
  if (!credentials) return fail(credentials.error());
  return core_->connect(cluster, std::move(*credentials));
}

Result<Credentials> CurlEnv::credentials(const std::string& cluster) const {
  const auto found = core_->connections.find(cluster);
  if (found == core_->connections.end()) return fail(Code::unavailable, "there is no connection to the cluster " + cluster);
  return found->second->credentials;
}

Result<void> CurlEnv::connect(const std::string& cluster, Credentials credentials) {
  return core_->connect(cluster, std::move(credentials));
}

void CurlEnv::disconnect(const std::string& cluster) { core_->disconnect(cluster); }

}  // namespace reconcile
