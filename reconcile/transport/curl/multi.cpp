#include "reconcile/transport/curl/multi.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <new>
#include <stdexcept>
#include <string>
#include <utility>

#include "reconcile/transport/curl/easy.hpp"
#include "reconcile/transport/curl/mono_now.hpp"

namespace reconcile::curl {
namespace {

constexpr int rounds_a_turn = 4;  // how often a turn serves libcurl's timer; further calls wait for the next turn
constexpr std::size_t spare_handles = 16;
// The limit for idle connections. libcurl's default is four per running transfer, so a few calls to many servers would need a new TLS
// connection each time. This is two for each of 500 servers; the connection that was unused for longest is closed first.
constexpr long kept_connections = 1'000;
// After a socket was last ready, and after that. The second is for a process so busy that the first came before libcurl's own timers.
constexpr std::chrono::milliseconds first_nudge{20}, last_nudge{500};

// curl_global_init must be called exactly once in a process.
void init_curl() {
  static std::once_flag once;
  std::call_once(once, [] {
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) throw std::runtime_error("libcurl can't be initialised");
  });
}

}  // namespace

Multi::Multi(const CurlEnvOptions& options, Poller& poller) : options_(options), poller_(poller) {
  init_curl();
  multi_.reset(curl_multi_init());
  if (!multi_) throw std::bad_alloc();
  curl_multi_setopt(multi_.get(), CURLMOPT_PIPELINING, CURLPIPE_MULTIPLEX);
  curl_multi_setopt(multi_.get(), CURLMOPT_MAX_HOST_CONNECTIONS, static_cast<long>(options.max_connections));
  curl_multi_setopt(multi_.get(), CURLMOPT_MAXCONNECTS, kept_connections);
  // Event-driven, because curl_multi_perform would poll() every transfer each time, even if most of them are silent watches.
  curl_multi_setopt(multi_.get(), CURLMOPT_SOCKETFUNCTION, &Multi::on_interest);
  curl_multi_setopt(multi_.get(), CURLMOPT_SOCKETDATA, this);
  curl_multi_setopt(multi_.get(), CURLMOPT_TIMERFUNCTION, &Multi::on_timer);
  curl_multi_setopt(multi_.get(), CURLMOPT_TIMERDATA, this);
}

void Multi::add(Transfer& t) {
  if (spares_.empty()) {
    t.easy.reset(curl_easy_init());
    if (!t.easy) throw std::bad_alloc();
  } else {
    t.easy = std::move(spares_.back());
    spares_.pop_back();
  }
  CURL* const easy = t.easy.get();
  set(easy, CURLOPT_SOCKOPTFUNCTION, &Multi::on_socket);
  set(easy, CURLOPT_SOCKOPTDATA, this);
  set(easy, CURLOPT_CLOSESOCKETFUNCTION, &Multi::on_close);
  set(easy, CURLOPT_CLOSESOCKETDATA, this);
  set_options(t, options_);
  if (LIBCURL_VERSION_MAJOR >= 8) t.watch_began = &watch_began_;
  if (t.connection && !t.connection->id.empty() && t.shape != Shape::whole) t.pace = &pace_;  // the meta cluster is trusted
  if (const auto result = curl_multi_add_handle(multi_.get(), easy); result != CURLM_OK)
    throw std::logic_error(std::string("curl_multi_add_handle: ") + curl_multi_strerror(result));
}

void Multi::remove(Transfer& t) {
  if (!t.easy) return;
  std::erase(pace_.waiting, &t);
  std::erase_if(failed_, [&](const Done& done) { return done.id == t.id; });
  curl_multi_remove_handle(multi_.get(), t.easy.get());
  curl_easy_reset(t.easy.get());
  if (spares_.size() < spare_handles) spares_.push_back(std::move(t.easy));
  t.easy.reset();
  t.headers.reset();
  t.connect_to.reset();
}

void Multi::resume() {
  ++pace_.turn;
  for (Transfer* t : std::exchange(pace_.waiting, {}))
    if (const auto code = curl_easy_pause(t->easy.get(), CURLPAUSE_CONT); code != CURLE_OK) failed_.push_back({t->id, code});
}

// If one HTTP/2 stream overflows its buffer, libcurl 7.88 stops in the middle of what it has read from the socket, and sets no timer for
// the rest (lib/http2.c, cf_h2_recv: pausedata). Unless the server sends more, the end of a list or an event of a watch would stay there.
// So libcurl is called for a socket that has become silent, as if it were readable.
void Multi::nudge() {
  const auto now = mono_now();
  int running = 0;
  for (auto it = nudges_.begin(); it != nudges_.end();) {
    auto& [socket, next] = *it;
    const bool is_due = next.at <= now, ends = is_due && next.is_last;
    if (is_due) {
      curl_multi_socket_action(multi_.get(), socket, CURL_CSELECT_IN, &running);  // it ignores a socket that it doesn't use any more
      next = {now + last_nudge, true};
    }
    it = ends ? nudges_.erase(it) : std::next(it);
  }
}

// A transfer waits for a connection that is being opened (CURLOPT_PIPEWAIT). If that turns out to be HTTP/1.1, libcurl 8 wakes it only when
// a transfer is removed, and a watch never is. So an empty one is added and removed.
void Multi::wake_parked() {
  const Easy empty(curl_easy_init());
  if (!empty || curl_multi_add_handle(multi_.get(), empty.get()) != CURLM_OK) return;
  curl_multi_remove_handle(multi_.get(), empty.get());
  due_ = mono_now();
}

std::optional<MonoTime> Multi::due() const {
  if (!pace_.waiting.empty()) return MonoTime{};
  auto first = due_;
  for (const auto& [socket, next] : nudges_) first = std::min(first.value_or(next.at), next.at);
  return first;
}

void Multi::drive() {
  resume();
  int running = 0;
  while (const auto ready = poller_.next()) {
    const int what = (ready->readable ? CURL_CSELECT_IN : 0) | (ready->writable ? CURL_CSELECT_OUT : 0);
    curl_multi_socket_action(multi_.get(), ready->socket, ready->broken ? 0 : what, &running);  // 0: libcurl checks the socket itself
    nudges_[ready->socket] = {mono_now() + first_nudge};
  }
  nudge();
  for (int round = 0; round < rounds_a_turn && due_ && *due_ <= mono_now(); ++round) {
    due_.reset();
    curl_multi_socket_action(multi_.get(), CURL_SOCKET_TIMEOUT, 0, &running);
  }
  if (std::exchange(watch_began_, false)) wake_parked();
}

std::optional<Multi::Done> Multi::next_done() {
  if (!failed_.empty()) {
    const Done done = failed_.back();
    failed_.pop_back();
    return done;
  }
  int left = 0;
  while (const CURLMsg* message = curl_multi_info_read(multi_.get(), &left)) {
    if (message->msg != CURLMSG_DONE) continue;
    char* transfer = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
    return Done{reinterpret_cast<Transfer*>(transfer)->id, message->data.result};
  }
  return std::nullopt;
}

void Multi::shut_down(const Ends& ends) {
  for (const auto socket : sockets_)
    if (ends_of(socket) == ends) shutdown(socket, SHUT_RDWR);
}

int Multi::on_socket(void* self, curl_socket_t socket, curlsocktype) {
  static_cast<Multi*>(self)->sockets_.push_back(socket);
  // Detects a peer that has vanished without closing the connection. By default that takes minutes (kubernetes#87615).
  const auto limit = static_cast<unsigned>(std::chrono::milliseconds(silent_peer).count());
  setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit, sizeof limit);
  return CURL_SOCKOPT_OK;
}

int Multi::on_close(void* self, curl_socket_t socket) {
  auto& multi = *static_cast<Multi*>(self);
  std::erase(multi.sockets_, socket);
  multi.poller_.forget(socket);
  return close(socket);
}

// noexcept: if a socket can't be watched, its calls would never end. It is better to terminate the process, so that it is restarted.
int Multi::on_interest(CURL*, curl_socket_t socket, int what, void* self, void*) noexcept {
  auto& poller = static_cast<Multi*>(self)->poller_;
  if (what == CURL_POLL_REMOVE)
    poller.forget(socket);
  else
    poller.watch(socket, (what & CURL_POLL_IN) != 0, (what & CURL_POLL_OUT) != 0);
  return 0;
}

int Multi::on_timer(CURLM*, long milliseconds, void* self) {
  auto& due = static_cast<Multi*>(self)->due_;
  if (milliseconds < 0)
    due.reset();
  else
    due = mono_now() + std::chrono::milliseconds(milliseconds);
  return 0;
}

}  // namespace reconcile::curl
