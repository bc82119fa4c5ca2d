// Questions gathers the requests for permits of one cluster, so that one write of its ledger answers many of them. It decides when the next
// batch is due, and gives the answers. The more callers there are, the longer it waits between two writes.
#pragma once
#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

class Questions {
 public:
  using Answer = std::function<void(reconcile::Result<std::vector<reconcile::Verdict>>)>;
  struct Question {
    std::vector<reconcile::PermitRequest> requests;
    Answer answer;
  };

  // `due` is called when a batch must be decided, but never from inside a call of this class.
  Questions(reconcile::Reader& env, std::function<void()> due) : env_(env), due_(std::move(due)) {}

  void add(std::vector<reconcile::PermitRequest> requests, Answer answer);
  // Gives an answer that needs no decision. It isn't given from inside this call either, but before any time passes.
  void answer_at_once(std::vector<reconcile::Verdict> verdicts, Answer answer);
  // Makes the next batch due as soon as possible, even without questions. Must not be called while a batch is being decided.
  void wake();

  // ---- the batch that is being decided ----
  void start_batch();
  const std::vector<Question>& batch() const { return batch_; }
  std::size_t batch_requests() const;
  // Must be called before finish_batch() if the batch was stored. The next write then waits longer, so that it stores about 50 permits.
  // Not if others wait for room in a budget: few more can come, and each permit that waits here takes that room. Nor if few
  // operations are `at_work`: a rollout may wait for these permits before it asks for more.
  void mark_stored(bool others_wait, std::size_t at_work);
  // Answers all questions of the batch. Callers may ask again from inside their callbacks.
  void finish_batch(reconcile::Result<std::vector<reconcile::Verdict>> result);

  reconcile::MonoTime stored_at() const { return stored_at_; }  // the time of the last mark_stored()
  std::size_t waiting() const { return waiting_requests_; }     // requests without an answer, including those of the batch
  bool empty() const { return waiting_.empty(); }               // apart from the batch

 private:
  reconcile::Reader& env_;
  std::function<void()> due_;
  std::deque<Question> waiting_;
  std::size_t waiting_requests_ = 0;
  std::vector<Question> batch_;
  std::vector<std::pair<std::vector<reconcile::Verdict>, Answer>> known_;  // answers of answer_at_once()
  reconcile::MonoTime stored_at_{}, not_before_{};
  std::chrono::milliseconds pause_{};  // after the last write
  reconcile::Handle timer_, known_timer_;
};

}  // namespace endstate::guard
