#include "reconcile/transport/curl/transfers.hpp"

#include <algorithm>
#include <exception>
#include <string>
#include <utility>

#include "reconcile/transport/curl/mono_now.hpp"
#include "reconcile/transport/curl/outcome.hpp"

namespace reconcile::curl {
namespace {

using namespace std::chrono_literals;

constexpr int max_tries = 3;  // for a read, if the server answers with Retry-After
constexpr auto end_look = 250ms;
constexpr std::uint64_t least_overflow = CURL_MAX_WRITE_SIZE / 2;  // a stream's buffer also holds the reply's header

}  // namespace

Transfers::Transfers(const CurlEnvOptions& options, TimerHeap& timers, Poller& poller)
    : options_(options), timers_(timers), multi_(options, poller), lines_(options, transfers_) {}

Transfers::~Transfers() {
  for (auto& [id, t] : transfers_) multi_.remove(*t);
  for (auto& t : concluded_) multi_.remove(*t);
}

void Transfers::turn() {
  finish_concluded();
  admit();
  multi_.drive();
  collect();
  finish_concluded();
  admit();
}

std::uint64_t Transfers::start(const std::shared_ptr<Transfer>& t, std::optional<Error> refusal) {
  t->id = ++last_id_;
  transfers_.emplace(t->id, t);
  if (!refusal) refusal = lines_.join(*t);
  if (refusal) {
    conclude(t, fail(std::move(*refusal)));
    return t->id;
  }
  t->asked = t->heard = mono_now();
  t->deadline = t->asked + (t->may_wait() ? options_.max_http_wait : t->timeout);
  t->timer = timers_.add(t->deadline, [this, id = t->id] { timed_out(id); });
  return t->id;
}

void Transfers::cancel(std::uint64_t id) {
  const auto it = transfers_.find(id);
  if (it == transfers_.end()) return;
  const auto t = it->second;
  if (t->stage != Stage::over) conclude(t, {});
  t->result.reset();  // it may have ended, but `end` was not called yet
}

void Transfers::end_replaced(const std::shared_ptr<Connection>& connection) {
  for (const auto& [id, t] : transfers_)
    if (t->connection == connection && t->stage == Stage::on_wire)
      conclude(t, fail(explain(*t, {t->sent && !t->read ? Code::maybe_done : Code::unavailable, "the connection was replaced", {}, {}})));
}

void Transfers::end_disconnected(const std::shared_ptr<Connection>& connection) {
  for (const auto& [id, t] : transfers_)
    if (t->connection == connection) conclude(t, fail(explain(*t, {Code::cancelled, "disconnected", {}, {}})));
  connection->waiting.clear();
  connection->watches.clear();
}

void Transfers::admit() {
  lines_.admit([this](const std::shared_ptr<Transfer>& t) { send(t); });
}

void Transfers::send(const std::shared_ptr<Transfer>& t) {
  const auto now = mono_now();
  if (t->connection) {
    t->connection->refresh(now, options_.file_interval, false);
    t->secrets = t->connection->secrets;
  } else if (t->tries == 0 && t->may_wait()) {  // the timeout starts now, because the call may have waited for long
    t->deadline = now + t->timeout;
    timers_.cancel(t->timer);
    t->timer = timers_.add(t->deadline, [this, id = t->id] { timed_out(id); });
  }
  t->begin_try(now);
  if (!t->secrets) return conclude(t, fail(Code::unavailable, t->label + ": " + t->connection->secrets_error.message));
  multi_.add(*t);
  if (t->shape != Shape::watch) look_for_end(*t);
}

// If the last frame of an HTTP/2 stream overflows the stream's buffer, libcurl 7.88 passes on its data, but learns of the stream's end only
// when the server sends something else (lib/http2.c, h2_process_pending_input). So a big reply that is complete and silent has ended.
void Transfers::look_for_end(Transfer& t) {
  t.pause = timers_.add(mono_now() + end_look, [this, id = t.id, before = t.bytes] {
    const auto it = transfers_.find(id);
    if (it == transfers_.end() || it->second->stage != Stage::on_wire) return;
    const std::shared_ptr<Transfer> again = it->second;
    const bool is_silent = again->bytes == before && before >= least_overflow;
    if (is_silent && again->has_whole_object()) return completed(again, CURLE_OK);
    look_for_end(*again);
  });
}

void Transfers::collect() {
  while (const auto done = multi_.next_done()) {
    const auto it = transfers_.find(done->id);
    if (it == transfers_.end() || it->second->stage != Stage::on_wire) continue;
    completed(std::shared_ptr<Transfer>(it->second), done->code);
  }
}

void Transfers::completed(const std::shared_ptr<Transfer>& t, CURLcode code) {
  observe(*t);
  if (t->thrown) {
    const auto thrown = t->thrown;
    conclude(t, {});
    t->result.reset();
    std::rethrow_exception(thrown);
  }
  if (t->broken) {
    if (!t->read) t->broken->code = Code::maybe_done;  // the write was executed, but its result is unknown
    return conclude(t, fail(explain(*t, *t->broken)));
  }
  if (t->status >= 300 && (code == CURLE_OK || is_lost_connection(code))) return refused(t);
  if (code != CURLE_OK) return failed(t, code);
  auto ended = t->take_end();
  if (t->stage != Stage::over) conclude(t, ended ? std::move(ended) : fail(explain(*t, ended.error())));
}

// Handles a try that got no reply or only a part of one.
void Transfers::failed(const std::shared_ptr<Transfer>& t, CURLcode code) {
  const bool lost = is_lost_connection(code) || t->sent_twice;
  if (lost && t->sent && t->read && t->shape != Shape::watch && !t->handed_out && !t->resent) {
    t->resent = true;
    return send_again(t, 0ms);
  }
  conclude(t, fail(failure_of(*t, code)));
}

// Handles a reply with an error status or a redirect.
void Transfers::refused(const std::shared_ptr<Transfer>& t) {
  if (t->status == 401 && t->connection && !t->reauthorized && !t->handed_out) {
    t->connection->refresh(mono_now(), options_.file_interval, true);
    if (t->connection->secrets != t->secrets) {  // another call may have read them meanwhile
      t->reauthorized = true;
      return send_again(t, 0ms);
    }
  }
  const auto wait = retry_after(*t);
  Error error = rejection_of(*t);
  // Don't wait until the server has seen a newer version: the caller handles that better (reflector.hpp).
  const bool later = (t->status == 429 || t->status >= 500) && wait.count() > 0 && mono_now() + wait < t->deadline &&
                     error.reason != "ResourceVersionTooLarge";
  if (later && t->repeatable && t->tries < max_tries) return send_again(t, wait);
  if (!t->connection) {  // for http(), an error status is an answer like any other
    t->hand_out(t->body);
    return conclude(t, {});
  }
  conclude(t, fail(std::move(error)));
}

void Transfers::send_again(const std::shared_ptr<Transfer>& t, std::chrono::milliseconds pause) {
  multi_.remove(*t);
  t->stage = Stage::pausing;
  timers_.cancel(t->pause);
  t->pause = timers_.add(mono_now() + pause, [this, id = t->id] {
    if (const auto it = transfers_.find(id); it != transfers_.end() && it->second->stage == Stage::pausing)
      send(std::shared_ptr<Transfer>(it->second));
  });
}

void Transfers::timed_out(std::uint64_t id) {
  const auto it = transfers_.find(id);
  if (it == transfers_.end() || it->second->stage == Stage::over) return;
  const std::shared_ptr<Transfer> t = it->second;
  if (t->shape == Shape::watch && mono_now() - t->heard < t->timeout) {
    t->timer = timers_.add(t->heard + t->timeout, [this, id] { timed_out(id); });
    return;
  }
  if (t->stage == Stage::on_wire && t->sent && t->plain.longer > 0ms) {
    t->timeout += t->plain.longer;
    t->timer = timers_.add(t->deadline + std::exchange(t->plain.longer, 0ms), [this, id] { timed_out(id); });
    return;
  }
  Error error = timeout_of(*t, t->stage == Stage::waiting && t->may_wait() ? options_.max_http_wait : t->timeout);
  if (t->stage == Stage::on_wire) {
    observe(*t);
    drop_silent_connection(*t);
  }
  conclude(t, fail(std::move(error)));
}

// HTTP/2 would send the next call on a connection whose peer may be gone. So a connection is closed if nothing was received on it since
// this call was sent, and if no other call uses it or the silence has lasted for silent_peer.
void Transfers::drop_silent_connection(const Transfer& t) {
  if (!t.sent || t.heard > t.started) return;
  bool alone = true;
  MonoTime heard = t.started;
  for (const auto& [id, other] : transfers_) {
    if (other.get() == &t || other->stage != Stage::on_wire || other->ends != t.ends) continue;
    alone = false;
    heard = std::max(heard, other->heard);
  }
  if (heard > t.started || (!alone && mono_now() - t.started < silent_peer)) return;
  multi_.shut_down(t.ends);
}

void Transfers::observe(const Transfer& t) {
  if (options_.observer) options_.observer(exchange_of(t, mono_now()));
}

// May be called from inside any callback. So finish_concluded() calls `end` and removes the transfer from libcurl later.
void Transfers::conclude(const std::shared_ptr<Transfer>& t, Result<void> result) {
  if (t->stage == Stage::over) return;
  const bool held_a_place = t->shape != Shape::watch && (t->stage == Stage::on_wire || t->stage == Stage::pausing);
  if (held_a_place) --t->line->in_flight;
  t->stage = Stage::over;
  t->result = std::move(result);
  concluded_.push_back(t);
}

void Transfers::finish_concluded() {
  for (auto n = concluded_.size(); n > 0 && !concluded_.empty(); --n) {
    const auto t = std::move(concluded_.front());
    concluded_.pop_front();
    multi_.remove(*t);
    timers_.cancel(t->timer);
    timers_.cancel(t->pause);
    transfers_.erase(t->id);
    if (!t->result) continue;
    const auto end = std::move(t->end);
    end(std::move(*t->result));
  }
}

}  // namespace reconcile::curl
