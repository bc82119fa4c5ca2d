#include "reconcile/cache/caches_excess.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "reconcile/cache/caches_entry.hpp"
#include "reconcile/cache/caches_sight.hpp"

namespace reconcile {
namespace {

constexpr double warning_share = 0.7, calm_share = 0.6;

using Usages = std::map<std::string, CacheUsage, std::less<>>;

std::string mebibytes(std::size_t bytes) { return std::to_string(bytes >> 20) + " MiB"; }

std::size_t business_bytes(const Usages& all) {
  std::size_t total = 0;
  for (const auto& [cluster, usage] : all) total += cluster.empty() ? 0 : usage.bytes;
  return total;
}

struct Excessive {
  std::string cluster, why;
};

// Returns the connection that must be dropped: `cluster` if it exceeds its own limits, the largest one if all together exceed theirs.
std::optional<Excessive> find_excessive(const Caches::Entries& entries, Usages all, const CacheLimits& limits, const std::string& cluster) {
  std::shared_ptr<Caches::Entry> biggest;
  for (const auto& e : entries_of(entries, cluster))
    if (!biggest || e->reflector.size() > biggest->reflector.size()) biggest = e;
  if (!biggest) return std::nullopt;
  const auto& mine = all[cluster];
  if (mine.objects > limits.max_objects || mine.bytes > limits.max_bytes)
    return Excessive{cluster, std::to_string(mine.objects) + " of " + mebibytes(mine.bytes) + ", " +
                                  std::to_string(biggest->reflector.size()) + " of them " +
                                  std::string(biggest->store.kind().resource->plural) + "; at most " + std::to_string(limits.max_objects) +
                                  " of " + mebibytes(limits.max_bytes) + " are taken from one cluster"};
  if (business_bytes(all) <= limits.max_total_bytes) return std::nullopt;
  all.erase("");
  const auto most = std::ranges::max_element(all, {}, [](const auto& one) { return one.second.bytes; });
  return Excessive{most->first, mebibytes(most->second.bytes) + ", the most of all clusters, which together may have " +
                                    mebibytes(limits.max_total_bytes)};
}

}  // namespace

bool Caches::Limiter::is_open_to_hosts(const Resource& r) const {
  return std::ranges::any_of(all_.options_.open_to_hosts, [&](const Resource* o) { return o->plural == r.plural && o->group == r.group; });
}

std::shared_ptr<Pool> Caches::Limiter::pool_for(const std::string& cluster, const Resource& resource) const {
  if (cluster.empty()) return is_open_to_hosts(resource) ? std::make_shared<Pool>() : all_.pool_;
  const auto others = entries_of(all_.entries_, cluster);
  return others.empty() ? std::make_shared<Pool>(all_.pool_) : others.front()->pool;
}

Usages Caches::Limiter::usage() const {
  Usages all;
  std::set<const Pool*> counted;
  for (const auto& [slot, e] : all_.entries_) {
    auto& usage = all[e->cluster];
    usage.objects += e->reflector.size() + e->store.unreadable().size();
    usage.bytes += e->reflector.bytes() + (counted.insert(e->pool.get()).second ? e->pool->bytes() : 0);
  }
  const auto share = [](std::size_t used, std::size_t limit) { return static_cast<double>(used) / static_cast<double>(limit); };
  const auto& limits = all_.options_.limits;
  const auto together = share(business_bytes(all), limits.max_total_bytes);
  for (auto& [cluster, usage] : all)
    if (!cluster.empty())
      usage.share = std::max({together, share(usage.objects, limits.max_objects), share(usage.bytes, limits.max_bytes)});
  return all;
}

void Caches::Limiter::check(const std::string& cluster) {
  for (const auto& e : entries_of(all_.entries_, cluster)) e->frames = e->frame_bytes = 0;
  if (cluster.empty()) return check_open_kinds();
  const auto mine = usage()[cluster];
  warn_of(cluster, mine);
  if (mine.share <= 1) return;
  // A pool also has the texts of earlier versions, for which no cluster is dropped.
  std::set<Pool*> swept;
  for (const auto& [slot, e] : all_.entries_)
    if (!e->cluster.empty() && swept.insert(e->pool.get()).second) e->pool->sweep();
  if (const auto excessive = find_excessive(all_.entries_, usage(), all_.options_.limits, cluster))
    cut_off(excessive->cluster, excessive->why);
}

void Caches::Limiter::warn_of(const std::string& cluster, const CacheUsage& usage) {
  if (usage.share < calm_share) warned_.erase(cluster);
  if (usage.share < warning_share || !warned_.insert(cluster).second) return;
  all_.log_(Level::warning, "the objects of a cluster, or of all together, are near their limit: give the operator more memory",
            {{"cluster", cluster},
             {"objects", std::to_string(usage.objects)},
             {"size", mebibytes(usage.bytes)},
             {"used", std::to_string(static_cast<int>(usage.share * 100)) + "%"}});
}

// Drops at most one watch per call. If another one is also too large, the next call finds it.
void Caches::Limiter::check_open_kinds() {
  const auto is_too_large = [&](const Entry& e) {
    return e.reflector.size() > all_.options_.limits.max_objects || e.reflector.bytes() + e.pool->bytes() > all_.options_.limits.max_bytes;
  };
  std::shared_ptr<Entry> entry;
  for (const auto& e : entries_of(all_.entries_, "")) {
    if (!is_open_to_hosts(*e->what.kind->resource) || !is_too_large(*e)) continue;
    e->pool->sweep();
    if (is_too_large(*e)) entry = e;
  }
  if (!entry) return;
  all_.log_(Level::error, "a kind that hosts can create has too many objects: it is not watched for some minutes, and what needs it waits",
            {{"kind", std::string(entry->what.kind->resource->plural)},
             {"objects", std::to_string(entry->reflector.size())},
             {"size", mebibytes(entry->reflector.bytes() + entry->pool->bytes())}});
  all_.remove_entries([&](const Entry& e) { return &e == entry.get(); });
  resting_[entry->what.kind] = all_.env_.at(all_.env_.now().mono + all_.options_.excess_retry, [this, what = entry->what] {
    const auto held = resting_.extract(what.kind);
    all_.watch("", what);
  });
  for (const auto& progressed : all_.progresses_) progressed("", *entry->what.kind, true);
}

void Caches::Limiter::cut_off(const std::string& cluster, const std::string& why) {
  CutOff excess;
  std::vector<const Kind*> kinds;
  for (const auto& e : entries_of(all_.entries_, cluster)) {
    excess.what.push_back(e->what);
    kinds.push_back(e->what.kind);
  }
  all_.log_(Level::error, "a cluster has more objects than one cluster may have: it is not watched for some minutes",
            {{"cluster", cluster}, {"why", why}});
  all_.sights_->lose(cluster, "too many objects: " + why, Sight::Cause::too_many_objects);
  all_.remove_entries([&](const Entry& e) { return e.cluster == cluster; });
  excess.timer = all_.env_.at(all_.env_.now().mono + all_.options_.excess_retry, [this, cluster] {
    const auto node = cut_off_.extract(cluster);
    all_.sights_->begin_again(cluster);
    for (const auto& what : node.mapped().what) all_.watch(cluster, what);
  });
  cut_off_[cluster] = std::move(excess);
  for (const auto* kind : kinds)  // writes to these kinds will not be observed, so no loop may wait for them
    for (const auto& progressed : all_.progresses_) progressed(cluster, *kind, true);
  all_.sights_->notify(cluster);
}

bool Caches::Limiter::postpones(const std::string& cluster, const Watched& what) {
  const auto it = cut_off_.find(cluster);
  if (it == cut_off_.end()) return false;
  it->second.what.push_back(what);
  return true;
}

void Caches::Limiter::forget(const std::string& cluster) {
  cut_off_.erase(cluster);
  warned_.erase(cluster);
}

}  // namespace reconcile
