// Refused requests wait in a line until there is room. Invitations calls on_room for the first ones, as many as there is room for, so that
// loops needn't repeat their requests all the time. WaitingLine keeps the requests.
#pragma once
#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/guard/loop/ledger_guard_context.hpp"
#include "controllers/guard/loop/ledger_guard_questions.hpp"
#include "controllers/guard/snapshot.hpp"
#include "reconcile/base/env.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

// The oldest requests come first. The length is limited: requests without a place must be repeated by their loops.
class WaitingLine {
 public:
  // Returns false if there is no place.
  bool add(const reconcile::PermitRequest& request) {
    const Who who = who_of(request);
    if (const auto at = places_.find(who); at != places_.end()) {
      *at->second = request;
      return true;
    }
    if (places_.size() >= max_waiting) return false;
    places_[who] = waiting_.insert(waiting_.end(), request);
    return true;
  }
  void remove(const reconcile::PermitRequest& request) {
    const auto at = places_.find(who_of(request));
    if (at == places_.end()) return;
    waiting_.erase(at->second);
    places_.erase(at);
  }
  // Returns the first ones, and moves them to the end, so that requests behind one that waits for a schedule get their turn.
  std::vector<reconcile::PermitRequest> next(std::size_t n) {
    std::vector<reconcile::PermitRequest> out;
    for (; out.size() < n && out.size() < places_.size(); waiting_.splice(waiting_.end(), waiting_, waiting_.begin()))
      out.push_back(waiting_.front());
    return out;
  }
  bool empty() const { return places_.empty(); }
  std::size_t size() const { return places_.size(); }
  void clear() {
    waiting_.clear();
    places_.clear();
  }

 private:
  static constexpr std::size_t max_waiting = 10'000;
  using Who = std::pair<reconcile::Text, reconcile::Text>;
  static Who who_of(const reconcile::PermitRequest& r) { return {r.subject_uid, r.component}; }
  std::list<reconcile::PermitRequest> waiting_;
  std::map<Who, std::list<reconcile::PermitRequest>::iterator> places_;
};

class Invitations {
 public:
  // Returns what to decide by, or nullopt if the ledger is unknown or is being written now.
  using Look = std::function<std::optional<GuardSnapshot>(const v1alpha1::Cluster&)>;
  // Loops repeat a request that waits in the line after this time.
  static constexpr std::chrono::milliseconds wait{30'000};

  Invitations(const BookContext& context, Look look) : context_(context), look_(std::move(look)) {}

  // Adds the requests that were refused by a budget or by the ledger to the line, and raises their retry_after. `verdicts` are the answers
  // to all requests of `batch`, in the same order.
  void add_refused(const std::vector<Questions::Question>& batch, std::vector<reconcile::Verdict>& verdicts);
  void look_soon();  // looks for room soon, if requests are waiting
  bool has_line() const { return !line_.empty(); }
  void clear();
  void stop();  // clears the line, and doesn't look for room until there is a request in it again

 private:
  void look_for_room(std::chrono::milliseconds after);
  void let_in();

  const BookContext& context_;
  Look look_;
  WaitingLine line_;
  std::vector<std::pair<reconcile::PermitRequest, reconcile::MonoTime>> invited_;  // with the time until which room is kept for them
  reconcile::MonoTime look_at_{};
  reconcile::Handle timer_;
};

}  // namespace endstate::guard
