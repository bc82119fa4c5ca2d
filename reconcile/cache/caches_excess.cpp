// Limits the memory that the objects of one connection can use: others control what its API server contains.
#include <algorithm>
#include <optional>
#include <utility>

#include "reconcile/cache/caches_entry.hpp"
#include "reconcile/cache/caches_sight.hpp"

namespace reconcile {
namespace {

struct CacheUsage {
  std::size_t objects = 0, bytes = 0;
};

std::string mebibytes(std::size_t bytes) { return std::to_string(bytes >> 20) + " MiB"; }

struct Excessive {
  std::string cluster, why;
};

// Returns the connection that must be dropped: `cluster` if it exceeds its own limits, the largest one if all together exceed theirs.
std::optional<Excessive> find_excessive(const Caches::Entries& entries, const CachesOptions& options, const std::string& cluster) {
  std::map<std::string_view, CacheUsage> all;
  for (const auto& [slot, e] : entries) {
    if (e->cluster.empty()) continue;
    auto& usage = all[e->cluster];
    usage.objects += e->reflector.size() + e->store.unreadable().size();
    usage.bytes += e->reflector.bytes();
  }
  std::shared_ptr<Caches::Entry> biggest;
  for (const auto& e : entries_of(entries, cluster))
    if (!biggest || e->reflector.size() > biggest->reflector.size()) biggest = e;
  if (!biggest) return std::nullopt;
  const auto& mine = all[cluster];
  if (mine.objects > options.max_objects || mine.bytes > options.max_bytes)
    return Excessive{cluster, std::to_string(mine.objects) + " of " + mebibytes(mine.bytes) + ", " +
                                  std::to_string(biggest->reflector.size()) + " of them " +
                                  std::string(biggest->store.kind().resource->plural) + "; at most " + std::to_string(options.max_objects) +
                                  " of " + mebibytes(options.max_bytes) + " are taken from one cluster"};
  std::size_t total = 0;
  auto most = all.begin();
  for (auto it = all.begin(); it != all.end(); ++it) {
    total += it->second.bytes;
    if (it->second.bytes > most->second.bytes) most = it;
  }
  if (total <= options.max_total_bytes) return std::nullopt;
  return Excessive{std::string(most->first), mebibytes(most->second.bytes) + ", the most of all clusters, which together may have " +
                                                 mebibytes(options.max_total_bytes)};
}

// Returns a watch of the meta cluster that exceeds a limit, of a kind of which hosts can create any number of objects.
std::shared_ptr<Caches::Entry> find_excessive_open(const Caches::Entries& entries, const CachesOptions& options) {
  const auto is_open = [&](const Resource& r) {
    return std::any_of(options.open_to_hosts.begin(), options.open_to_hosts.end(),
                       [&](const Resource* o) { return o->plural == r.plural && o->group == r.group; });
  };
  const auto found = std::find_if(entries.begin(), entries.end(), [&](const auto& slot) {
    const auto& e = *slot.second;
    return e.cluster.empty() && is_open(*e.store.kind().resource) &&
           (e.reflector.size() > options.max_objects || e.reflector.bytes() > options.max_bytes);
  });
  return found == entries.end() ? nullptr : found->second;
}

}  // namespace

// Also called while a list is being received, so that a list without an end is cut off.
void Caches::check_limits(const std::string& cluster) {
  for (const auto& e : entries_of(entries_, cluster)) e->frames = e->frame_bytes = 0;
  if (cluster.empty()) return check_open_kinds();
  if (const auto excessive = find_excessive(entries_, options_, cluster)) cut_off(excessive->cluster, excessive->why);
}

// Drops at most one watch per call. If another one is also too large, the next call finds it.
void Caches::check_open_kinds() {
  const auto entry = find_excessive_open(entries_, options_);
  if (!entry) return;
  log_(Level::error, "a kind that hosts can create has too many objects: it is not watched for some minutes, and what needs it waits",
       {{"kind", std::string(entry->what.kind->resource->plural)},
        {"objects", std::to_string(entry->reflector.size())},
        {"size", mebibytes(entry->reflector.bytes())}});
  remove_entries([&](const Entry& e) { return &e == entry.get(); });
  resting_[entry->what.kind] = env_.at(env_.now().mono + options_.excess_retry, [this, what = entry->what] {
    const auto held = resting_.extract(what.kind);
    watch("", what);
  });
  for (const auto& progressed : progresses_) progressed("", *entry->what.kind, true);
}

void Caches::cut_off(const std::string& cluster, const std::string& why) {
  auto excess = std::make_unique<Excess>();
  std::vector<const Kind*> kinds;
  for (const auto& e : entries_of(entries_, cluster)) {
    excess->what.push_back(e->what);
    kinds.push_back(e->what.kind);
  }
  log_(Level::error, "a cluster has more objects than one cluster may have: it is not watched for some minutes",
       {{"cluster", cluster}, {"why", why}});
  sights_->lose(cluster, "too many objects: " + why, Sight::Cause::too_many_objects);
  remove_entries([&](const Entry& e) { return e.cluster == cluster; });
  excess->timer = env_.at(env_.now().mono + options_.excess_retry, [this, cluster] {
    const auto node = excesses_.extract(cluster);
    sights_->begin_again(cluster);
    for (const auto& what : node.mapped()->what) watch(cluster, what);
  });
  excesses_[cluster] = std::move(excess);
  for (const auto* kind : kinds)  // writes to these kinds will not be observed, so no loop may wait for them
    for (const auto& progressed : progresses_) progressed(cluster, *kind, true);
  sights_->notify(cluster);
}

}  // namespace reconcile
