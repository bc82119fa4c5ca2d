#include "e2e/soak/schedule.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "src/fleet/host/random.hpp"

namespace endstate::soak {
namespace {

using fleet::Random;
using std::chrono::seconds;
using Names = std::vector<std::string>;

// The machine loop counts an agent as silent after three minutes at the soonest (controllers/machine/input.hpp, agent_fresh).
constexpr seconds agent_patience{180};

template <class T>
void shuffle(std::vector<T>& items, Random& random) {
  for (auto i = items.size(); i > 1; --i) std::swap(items[i - 1], items[random.next() % i]);
}

// Takes one name of each pile in turn. So neighbours in the result belong to different piles, and no rack or set gets many faults at once
// by chance: that would look like a common fault, and rightly so.
Names deal(const std::map<std::string, Names>& piles) {
  Names out;
  for (std::size_t round = 0;; ++round) {
    const auto before = out.size();
    for (const auto& [key, pile] : piles)
      if (round < pile.size()) out.push_back(pile[round]);
    if (out.size() == before) return out;
  }
}

class Scheduler {
 public:
  explicit Scheduler(const SoakPlan& plan) : plan_(plan), random_(plan.seed), open_(plan.open), limited_(plan.limited) {
    const auto by_host = [](const Place& a, const Place& b) { return a.host < b.host; };
    std::sort(open_.begin(), open_.end(), by_host);
    std::sort(limited_.begin(), limited_.end(), by_host);
    shuffle(open_, random_);
    shuffle(limited_, random_);
    window_ = std::max(plan.lasts - plan.for_seconds - 2 * plan.workflow - plan.spare, seconds(1));
  }

  std::vector<Injection> run() {
    add_common();
    add_single();
    add_decoys();
    add_disks();
    add_crowds();
    std::stable_sort(out_.begin(), out_.end(), [](const Injection& a, const Injection& b) { return a.at < b.at; });
    return std::move(out_);
  }

 private:
  static bool is_trial(const Place& p) { return p.set.starts_with(trial_prefix); }

  // Whole racks and revisions take turns, so that the same kind of group is never suspected twice at the same time.
  void add_common() {
    std::map<std::string, Names> racks, trials;
    for (const auto& p : open_) {
      racks[p.rack].push_back(p.host);
      if (is_trial(p)) trials[p.set].push_back(p.host);
    }
    std::vector<Names> off, bad;
    for (auto& [rack, hosts] : racks) off.push_back(std::move(hosts));
    shuffle(off, random_);
    for (auto left = plan_.racks_of_disks; left > 0 && off.size() > plan_.racks; --left, off.pop_back()) {
      taken_.insert(off.back().begin(), off.back().end());
      add_failed_disks(Fault::rack_disks, std::move(off.back()));
    }
    off.resize(std::min(off.size(), plan_.racks));
    for (const auto& hosts : off) taken_.insert(hosts.begin(), hosts.end());
    for (auto& [set, hosts] : trials) {
      const auto victims = (hosts.size() * plan_.victims + 99) / 100;
      std::erase_if(hosts, [&](const std::string& h) { return taken_.contains(h); });
      hosts.resize(std::min(hosts.size(), victims));
      bad.push_back(std::move(hosts));
    }
    const auto all = off.size() + bad.size();
    for (std::size_t i = 0; i < all; ++i) {
      const auto at = part_of_window(4 * i + 1, 4 * all);
      const bool rack = bad.empty() || (i % 2 == 1 && !off.empty());
      auto& from = rack ? off : bad;
      add(rack ? Fault::rack_off : Fault::revision, at, at + (rack ? 5 : 3) * plan_.for_seconds, rack ? "HostDown" : "NodeNotReady",
          std::move(from.back()));
      from.pop_back();
    }
  }

  void add_single() {
    std::map<std::string, Names> racks;
    for (const auto& p : open_)
      if (!is_trial(p) && !taken_.contains(p.host)) racks[p.rack].push_back(p.host);
    free_ = deal(racks);
    std::reverse(free_.begin(), free_.end());  // taken from the end
    const auto counts = counts_of(plan_);
    for (std::size_t i = 0; i < counts.size(); ++i)
      for (std::size_t n = 0; n < counts[i]; ++n) add_one(static_cast<Fault>(i), moment(n, counts[i]), n % 2 == 1);
  }

  void add_decoys() {
    constexpr Fault kinds[] = {Fault::blip, Fault::flap, Fault::silent};
    const std::size_t count = plan_.lasts > agent_patience ? 3 : 2;  // a shorter soak ends before an agent counts as silent
    for (std::size_t i = 0; i < plan_.decoys; ++i) add_one(kinds[i % count], moment(i, plan_.decoys), false);
  }

  void add_disks() {
    for (auto left = plan_.disks; left > 0 && !free_.empty(); --left, free_.pop_back()) add_failed_disks(Fault::disk, {free_.back()});
  }
  // After the other faults have begun: with them, too many machines would be ill at once.
  void add_failed_disks(Fault fault, Names hosts) {
    const auto at = std::max(window_ + plan_.workflow, plan_.settle);
    add(fault, at, at + 3 * plan_.for_seconds, "DiskFails", std::move(hosts));
  }

  // The sets take turns, and no rack or kernel gets more than its share: else it would be suspected, and rightly so.
  void add_crowds() {
    std::map<std::string, double> size, broken;
    for (const auto& p : limited_) ++size[p.rack], ++size[p.kernel];
    const auto cost = [&](const Place& p) {
      const auto share = [&](const std::string& group) { return (broken[group] + 1) / size[group]; };
      return std::pair(broken[p.set], share(p.rack) + share(p.kernel));
    };
    auto left = limited_;
    for (std::size_t i = 0; i < plan_.crowds; ++i)
      for (std::size_t n = 0; n < plan_.crowd && !left.empty(); ++n) {
        const auto next = std::ranges::min_element(left, {}, cost);
        for (const auto* group : {&next->set, &next->rack, &next->kernel}) ++broken[*group];
        add(Fault::crowd, part_of_window(i, plan_.crowds), {}, "KernelDeadlock,heals=Reboot", {next->host});
        left.erase(next);
      }
  }

  // Every second fault that only a reboot heals, or nothing, leaves the Node Ready: only node-problem-detector's condition shows it.
  void add_one(Fault fault, seconds at, bool of_kernel) {
    if (free_.empty()) return;
    const auto pulse = plan_.for_seconds * 5 / 12;
    const std::string what = of_kernel ? "KernelDeadlock" : "NodeNotReady";
    Names host{std::move(free_.back())};
    free_.pop_back();
    switch (fault) {
      case Fault::passes:  // well before its workflow ends, after which it would be right to call a person
        return add(fault, at, at + plan_.for_seconds + plan_.workflow * 2 / 3, "NodeNotReady", std::move(host));
      case Fault::service: return add(fault, at, {}, "NodeNotReady,heals=Restart", std::move(host));
      case Fault::reboot: return add(fault, at, {}, what + ",heals=Reboot", std::move(host));
      case Fault::broken:
        return add(fault, at, std::max(at + plan_.for_seconds, plan_.settle) + 2 * plan_.workflow + plan_.spare, what, std::move(host));
      case Fault::blip: return add(fault, at, at + pulse, "NodeNotReady", std::move(host));
      case Fault::flap:
        add(fault, at, at + 8 * pulse, "NodeNotReady", std::move(host));
        out_.back().pulse = pulse;
        return;
      case Fault::silent: return add(fault, at, at + agent_patience + plan_.for_seconds * 5 / 2, "AgentSilent", std::move(host));
      case Fault::disk:
      case Fault::rack_disks:
      case Fault::crowd:
      case Fault::rack_off:
      case Fault::revision: return;  // not of single machines
    }
  }

  void add(Fault fault, seconds at, seconds ends, std::string annotation, Names hosts) {
    if (hosts.empty()) return;
    out_.push_back({.fault = fault, .at = at, .ends = ends, .annotation = std::move(annotation), .hosts = std::move(hosts)});
  }

  seconds part_of_window(std::size_t part, std::size_t all) const {
    return seconds(window_.count() * static_cast<std::int64_t>(part) / static_cast<std::int64_t>(all));
  }
  // Returns a random time in the n-th of `all` equal parts of the window.
  seconds moment(std::size_t n, std::size_t all) {
    const auto share = (static_cast<double>(n) + random_.share()) / static_cast<double>(all);
    return seconds(static_cast<std::int64_t>(share * static_cast<double>(window_.count())));
  }

  const SoakPlan& plan_;
  Random random_;
  std::vector<Place> open_, limited_;
  seconds window_{};  // in which faults begin
  std::set<std::string> taken_;
  Names free_;
  std::vector<Injection> out_;
};

}  // namespace

reconcile::Result<Mix> parse_mix(std::string_view text) {
  const auto wrong = [&] {
    return reconcile::fail(reconcile::Code::invalid, "\"" + std::string(text) +
                                                         "\" is no mix: it must be four percentages with the sum 100, of faults that pass, "
                                                         "need a service, need a reboot, and can't be healed, e.g. 25,25,25,25");
  };
  Mix mix;
  int sum = 0;
  const auto* at = text.data();
  const auto* const end = at + text.size();
  for (std::size_t i = 0; i < mix.parts.size(); ++i) {
    if (i > 0 && (at == end || *at++ != ',')) return wrong();
    const auto [next, error] = std::from_chars(at, end, mix.parts[i]);
    if (error != std::errc() || mix.parts[i] < 0 || mix.parts[i] > 100) return wrong();
    at = next;
    sum += mix.parts[i];
  }
  if (at != end || sum != 100) return wrong();
  return mix;
}

SoakPlan short_plan() {
  SoakPlan plan;
  plan.lasts = seconds(160);
  plan.for_seconds = seconds(15);
  plan.workflow = seconds(30);
  plan.spare = seconds(25);
  plan.faults = 24;
  plan.decoys = 12;
  plan.racks = 1;
  plan.disks = 3;
  plan.racks_of_disks = 1;
  plan.victims = 60;  // with more, a third of all machines would be ill
  plan.crowds = 2;
  plan.crowd = 8;
  return plan;
}

std::array<std::size_t, 4> counts_of(const SoakPlan& plan) {
  std::array<std::size_t, 4> counts{};
  std::size_t sum = 0;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    counts[i] = plan.faults * static_cast<std::size_t>(plan.mix.parts[i]) / 100;
    sum += counts[i];
  }
  const auto first = std::find_if(counts.begin(), counts.end(), [](std::size_t count) { return count > 0; });
  if (first != counts.end()) *first += plan.faults - sum;  // what rounding has left over
  return counts;
}

std::vector<Injection> schedule(const SoakPlan& plan) { return Scheduler(plan).run(); }

std::vector<Change> changes(const std::vector<Injection>& injections) {
  std::vector<Change> out;
  for (const auto& i : injections)
    for (const auto& host : i.hosts) {
      const auto on = [&](seconds at) { out.push_back({at, i.fault, host, i.annotation}); };
      const auto off = [&](seconds at) { out.push_back({at, i.fault, host, {}}); };
      if (i.pulse == seconds(0)) {
        on(i.at);
        if (i.ends != seconds(0)) off(i.ends);
        continue;
      }
      for (auto at = i.at; at < i.ends; at += 2 * i.pulse) {
        on(at);
        off(at + i.pulse);
      }
    }
  std::stable_sort(out.begin(), out.end(), [](const Change& a, const Change& b) { return a.at < b.at; });
  return out;
}

}  // namespace endstate::soak
