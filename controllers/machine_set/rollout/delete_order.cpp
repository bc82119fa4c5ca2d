#include "controllers/machine_set/rollout/delete_order.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <tuple>

namespace endstate::machine_set {
namespace {

struct RankedMachine {
  int rank = 0;  // lower goes first
  WallTime created;
  const MachineFact* fact = nullptr;
};

int health_rank(const MachineFact& f) {
  if (!f.has_host || !f.has_node) return 0;
  if (!f.ready && !f.unseen) return 1;
  if (f.cordoned) return 2;
  return f.has_faults ? 3 : 4;
}

int rank_of(const MachineFact& f, const Revisions& revisions, const RolloutPlan& rollout) {
  if (f.delete_first) return 0;
  const bool forward = rollout.direction == RolloutPlan::Direction::forward;
  const bool is_canary = forward && f.revision == revisions.update && f.has_host;
  const bool is_bad = f.revision.empty() || rollout.is_rejected(f.revision);
  const int revision = is_bad ? 0 : f.revision == (forward ? revisions.update : rollout.current) ? 2 : 1;
  return 1 + (f.volume_claim.empty() ? 0 : 128) + (f.paused ? 64 : 0) + (is_canary ? 32 : 0) + health_rank(f) * 4 + revision;
}

// Counts the machines that stay in each rack and each data center.
class RackCounts {
 public:
  explicit RackCounts(const Facts& facts) {
    for (const auto& f : facts.live) add(f, 1);
  }

  // Appends machines of one rank to `out` until it has `count`: each from the rack that has the most, and of equal racks from the data
  // center that has the most. Within a rack they keep their order.
  void take(std::span<const RankedMachine> machines, std::size_t count, std::vector<const MachineFact*>& out) {
    std::map<std::string_view, std::vector<const RankedMachine*>> by_rack;  // the next one is last
    for (auto m = machines.rbegin(); m != machines.rend(); ++m) by_rack[rack_of(*m->fact)].push_back(&*m);
    const auto weight = [&](const auto& rack) {
      return std::tuple(racks_[rack.first], centers_[center_of(rack.first)], machines.data() - rack.second.back());
    };
    while (!by_rack.empty() && out.size() < count) {
      const auto fullest = std::ranges::max_element(by_rack, {}, weight);
      out.push_back(fullest->second.back()->fact);
      add(*out.back(), -1);
      fullest->second.pop_back();
      if (fullest->second.empty()) by_rack.erase(fullest);
    }
  }

 private:
  static std::string_view rack_of(const MachineFact& f) { return f.machine->status.failure_domain.view(); }
  static std::string_view center_of(std::string_view rack) { return rack.substr(0, rack.find('/')); }
  void add(const MachineFact& f, std::int64_t n) {
    racks_[rack_of(f)] += n;
    centers_[center_of(rack_of(f))] += n;
  }

  std::map<std::string_view, std::int64_t> racks_, centers_;
};

}  // namespace

std::vector<const MachineFact*> delete_order(const Facts& facts, const Revisions& revisions, const RolloutPlan& rollout,
                                             std::size_t count) {
  std::vector<RankedMachine> all;
  all.reserve(facts.live.size());
  for (const auto& f : facts.live)
    if (!f.protected_) all.push_back({rank_of(f, revisions, rollout), f.machine->metadata.creation_timestamp.value_or(WallTime{}), &f});
  std::sort(all.begin(), all.end(), [](const RankedMachine& a, const RankedMachine& b) {
    if (a.rank != b.rank) return a.rank < b.rank;
    if (a.created != b.created) return a.created > b.created;
    return a.fact->machine->metadata.name.view() > b.fact->machine->metadata.name.view();
  });
  RackCounts racks(facts);
  std::vector<const MachineFact*> out;
  for (auto begin = all.begin(); begin != all.end() && out.size() < count;) {
    const auto end = std::find_if(begin, all.end(), [&](const RankedMachine& m) { return m.rank != begin->rank; });
    racks.take({begin, end}, count, out);
    begin = end;
  }
  return out;
}

}  // namespace endstate::machine_set
