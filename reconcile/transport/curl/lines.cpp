#include "reconcile/transport/curl/lines.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <utility>

#include "reconcile/plan/http.hpp"

namespace reconcile::curl {
namespace {

// A busy API server can need longer than this for the writes that wait. A probe behind them would time out without being sent, and the
// server would count as unreachable because of this process's own work.
constexpr std::chrono::seconds urgent_timeout{5};

bool is_urgent(const Transfer& t) { return t.connection && t.timeout <= urgent_timeout; }

}  // namespace

std::shared_ptr<Connection> Lines::line_of(const Transfer& t) {
  if (t.connection) return t.connection;
  auto& line = authorities_[std::string(authority_of(t.plain.url))];
  if (!line) {
    line = std::make_shared<Connection>();
    line->plain = true;
  }
  return line;
}

std::optional<Error> Lines::join(Transfer& t) {
  t.line = line_of(t);
  const std::size_t limit = std::max(t.connection ? options_.max_queued : options_.max_http_queued, 1);
  if (t.line->waiting.size() >= limit) {
    // Calls that were cancelled don't count.
    std::erase_if(t.line->waiting, [this](std::uint64_t id) { return !transfers_.contains(id); });
    if (t.line->waiting.size() >= limit)
      return Error{Code::unavailable, t.label + ": " + std::to_string(limit) + " calls wait already", {}, {}};
  }
  auto& queue = t.shape == Shape::watch ? t.line->watches : t.line->waiting;
  const auto can_wait = [this](std::uint64_t id) {
    const auto it = transfers_.find(id);
    return it != transfers_.end() && !is_urgent(*it->second);
  };
  queue.insert(is_urgent(t) ? std::ranges::find_if(queue, can_wait) : queue.end(), t.id);
  if (!std::exchange(t.line->in_line, true)) busy_.push_back(t.line);
  return std::nullopt;
}

void Lines::admit(const std::function<void(const std::shared_ptr<Transfer>&)>& send) {
  if (busy_.empty()) return;
  const auto admit_from = [&](std::deque<std::uint64_t>& queue, int& in_flight, int limit) {
    for (; !queue.empty(); queue.pop_front()) {
      const auto it = transfers_.find(queue.front());
      if (it == transfers_.end() || it->second->stage != Stage::waiting) continue;  // cancelled, or timed out in the queue
      if (in_flight >= limit) return;
      ++in_flight;
      send(std::shared_ptr<Transfer>(it->second));
    }
  };
  const auto admit_on = [&](Connection& line) {
    int watches = 0;  // not limited, because watches are few and long
    admit_from(line.watches, watches, options_.max_queued);
    admit_from(line.waiting, line.in_flight, line.plain ? options_.max_http_in_flight : options_.max_in_flight);
  };
  for (const auto& line : busy_) admit_on(*line);
  std::erase_if(busy_, [](const auto& line) { return !(line->in_line = !line->waiting.empty() || !line->watches.empty()); });
  std::erase_if(authorities_, [](const auto& entry) { return entry.second->in_flight == 0 && !entry.second->in_line; });
}

}  // namespace reconcile::curl
