// Places limits how many passes may run at once for each line. A line is a connection that the passes use, or the permits of one cluster.
// If no place is free, the pass waits in that line, and uses no other resource. So an API server that hangs or is slow delays only its own
// line. If an API server answers with Retry-After, its line rests: it gives out no place until then.
//
// Within a line, groups take turns, and the keys of a group wait in order. Each loop has two groups: passes that need a permit, and the
// others. So neither a Cluster nor a Machine that is nearly done waits for 10,000 Machines that want to begin.
//
// A pure data structure: the caller passes the time. Memory: one entry per line that is used, waited for, or resting.
#pragma once
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reconcile/base/time.hpp"
#include "reconcile/kube/meta.hpp"

namespace reconcile {

class Places {
 public:
  using Waiter = std::pair<std::size_t, Key>;  // the number of a loop, and its key
  static constexpr std::chrono::seconds longest_rest{60};

  // Returns false if none of `limit` places is free. `who` then waits in that line, and give() or rested() returns it when it got a place.
  bool take(const std::string& line, int limit, const Waiter& who, MonoTime now, bool needs_permit = false);
  std::vector<Waiter> give(const std::string& line, MonoTime now);  // frees a place and returns those that got one

  void rest(const std::string& line, MonoTime until, MonoTime now);  // never shortens a rest; lasts at most longest_rest
  std::optional<MonoTime> rests(std::string_view line, MonoTime now) const;
  std::vector<Waiter> rested(MonoTime now);  // returns those that got a place because their line's rest is over
  std::optional<MonoTime> next() const;      // when rested() should be called next

  std::vector<Waiter> dismiss(const std::string& line);  // removes and returns all who wait there; they get no place
  std::vector<Waiter> dismiss_all();
  std::map<std::string, std::size_t> waiting() const;  // the number of those that wait, by line
  bool empty() const { return lines_.empty(); }

 private:
  struct Line {
    int taken = 0, limit = 0;
    std::map<std::size_t, std::deque<Waiter>> waiting;  // by group; none is empty
    std::size_t next_group = 0;
    MonoTime rests_until = MonoTime::min();
  };
  using Lines = std::map<std::string, Line, std::less<>>;
  static void fill(Line& line, MonoTime now, std::vector<Waiter>& out);

  Lines lines_;
};

}  // namespace reconcile
