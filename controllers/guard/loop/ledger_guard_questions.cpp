#include "controllers/guard/loop/ledger_guard_questions.hpp"

#include <algorithm>
#include <iterator>

namespace endstate::guard {

using namespace std::chrono_literals;
using reconcile::PermitRequest, reconcile::Result, reconcile::Verdict;

namespace {

constexpr std::chrono::milliseconds gather = 50ms;            // how long requests are gathered after a decision
constexpr std::chrono::milliseconds gather_loaded = 200ms;    // the same, if several callers asked at once
constexpr std::chrono::milliseconds gather_longest = 1250ms;  // the same, if many callers ask one after the other
constexpr std::chrono::milliseconds gather_for_each = 20ms;   // at most, for each operation that is at work
constexpr std::size_t full_group = 62;                        // with this many requests, the next write doesn't wait for more
constexpr std::size_t max_per_write = 500;                    // requests; the others are decided in the next batch

}  // namespace

void Questions::add(std::vector<PermitRequest> requests, Answer answer) {
  waiting_requests_ += requests.size();
  waiting_.push_back({std::move(requests), std::move(answer)});
  if (timer_ && waiting_requests_ >= full_group && not_before_ > stored_at_ + gather_loaded) {
    timer_.reset();
    not_before_ = stored_at_ + gather_loaded;
  }
}

void Questions::answer_at_once(std::vector<Verdict> verdicts, Answer answer) {
  known_.emplace_back(std::move(verdicts), std::move(answer));
  if (known_timer_) return;
  known_timer_ = env_.at(env_.now().mono, [this] {
    known_timer_.reset();
    for (auto& [granted, callback] : std::exchange(known_, {})) callback(std::move(granted));
  });
}

void Questions::wake() {
  if (timer_) return;
  timer_ = env_.at(std::max(env_.now().mono, not_before_), [this] {
    timer_.reset();
    due_();
  });
}

void Questions::start_batch() {
  for (std::size_t n = 0; !waiting_.empty() && (batch_.empty() || n + waiting_.front().requests.size() <= max_per_write);) {
    n += waiting_.front().requests.size();
    batch_.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
}

std::size_t Questions::batch_requests() const {
  std::size_t n = 0;
  for (const auto& question : batch_) n += question.requests.size();
  return n;
}

void Questions::mark_stored(bool others_wait, std::size_t at_work) {
  stored_at_ = env_.now().mono;
  if (batch_.size() <= 1)
    pause_ = gather;
  else if (others_wait || batch_requests() >= full_group)
    pause_ = gather_loaded;
  else
    pause_ = std::clamp(std::min(2 * pause_, gather_for_each * static_cast<std::int64_t>(at_work)), gather_loaded, gather_longest);
  not_before_ = stored_at_ + pause_;
}

void Questions::finish_batch(Result<std::vector<Verdict>> result) {
  not_before_ = std::max(not_before_, env_.now().mono + gather);
  auto batch = std::exchange(batch_, {});
  auto next = result ? result->begin() : std::vector<Verdict>::iterator();
  for (auto& question : batch) {
    waiting_requests_ -= question.requests.size();
    if (!result) {
      question.answer(reconcile::fail(result.error()));
      continue;
    }
    const auto end = next + static_cast<std::ptrdiff_t>(question.requests.size());
    question.answer(std::vector<Verdict>(std::make_move_iterator(next), std::make_move_iterator(end)));
    next = end;
  }
}

}  // namespace endstate::guard
