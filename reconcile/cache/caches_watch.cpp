#include <algorithm>
#include <limits>
#include <optional>

#include "reconcile/cache/caches.hpp"
#include "reconcile/cache/caches_entry.hpp"
#include "reconcile/cache/caches_excess.hpp"
#include "reconcile/cache/caches_sight.hpp"
#include "reconcile/kube/selector.hpp"

namespace reconcile {

Caches::Caches(Reader& env, Log log, CachesOptions options)
    : env_(env),
      log_(std::move(log)),
      options_(std::move(options)),
      sights_(std::make_unique<Sights>(env_, log_, options_, entries_)),
      limiter_(std::make_unique<Limiter>(*this)) {}
Caches::~Caches() = default;

void Caches::on_sight(ClusterHook changed) { sights_->on_change(std::move(changed)); }
void Caches::on_sight_read(ClusterHook read) { sights_->on_read(std::move(read)); }
Sight Caches::sight(std::string_view cluster) const { return sights_->get(cluster); }
void Caches::missed(WallTime since, const std::string& why, Sight::Cause cause) { sights_->missed(since, why, cause); }
void Caches::look_soon() { sights_->look_soon(); }
void Caches::check_limits(const std::string& cluster) { limiter_->check(cluster); }
std::map<std::string, CacheUsage, std::less<>> Caches::usage() const { return limiter_->usage(); }

const Caches::Entry* Caches::find_entry(std::string_view cluster, const Resource& resource) const {
  const auto it = entries_.find({cluster, resource.plural, resource.group, resource.cache});
  return it == entries_.end() ? nullptr : it->second.get();
}

void Caches::watch(const std::string& cluster, const Watched& what) {
  if (watches(cluster, *what.kind->resource)) return;
  if (limiter_->postpones(cluster, what)) return;
  const auto entry = std::make_shared<Entry>(*this, cluster, what, limiter_->pool_for(cluster, *what.kind->resource));
  const Resource& r = *what.kind->resource;
  entries_.emplace(Slot{entry->cluster, r.plural, r.group, r.cache}, entry);
  sights_->begin(cluster);
  entry->reflector.start();
}

// A connection may be dropped by a handler that its own reflector called. The reflector is therefore stopped at once but destroyed only
// after the call stack has returned.
void Caches::drop(const std::string& cluster) {
  remove_entries([&](const Entry& e) { return e.cluster == cluster; });
  unreachable_.erase(cluster);
  sights_->drop(cluster);
  limiter_->forget(cluster);
}

void Caches::remove_entries(const std::function<bool(const Entry&)>& matches) {
  auto gone = std::make_shared<std::vector<std::shared_ptr<Entry>>>();
  for (auto it = entries_.begin(); it != entries_.end();) {
    if (!matches(*it->second)) {
      ++it;
      continue;
    }
    it->second->reflector.stop();
    gone->push_back(it->second);
    it = entries_.erase(it);
  }
  if (!gone->empty()) {
    removed_.push_back(nullptr);
    const auto at = std::prev(removed_.end());
    *at = env_.at(env_.now().mono, [this, gone, at] {
      gone->clear();
      removed_.erase(at);
    });
  }
}

void Caches::unreachable(const std::string& cluster, std::optional<MonoTime> since) {
  if (since)
    unreachable_[cluster] = *since;
  else
    unreachable_.erase(cluster);
  sights_->probed(cluster, !since);
}

bool Caches::watches(std::string_view cluster, const Resource& resource, std::string_view name_space) const {
  const auto* entry = find_entry(cluster, resource);
  return entry && (name_space.empty() || entry->what.name_space.empty() || entry->what.name_space == name_space);
}

bool Caches::shows(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name,
                   const Labels& labels) const {
  if (!watches(cluster, *kind.resource, name_space)) return false;
  const auto* entry = find_entry(cluster, *kind.resource);
  return entry->what.selector.empty() || entry->store.get(name_space, name) != nullptr || selects(entry->what.selector, labels);
}

std::uint64_t Caches::version(std::string_view cluster, const Resource& resource) const {
  const auto* entry = find_entry(cluster, resource);
  return entry ? entry->reflector.version() : std::numeric_limits<std::uint64_t>::max();
}

std::uint64_t Caches::newest_object(std::string_view cluster, const Resource& resource) const {
  const auto* entry = find_entry(cluster, resource);
  return entry ? entry->store.newest() : 0;
}

bool Caches::any_unreadable(std::string_view cluster, const Kind& kind) const {
  const auto* entry = find_entry(cluster, *kind.resource);
  return entry && !entry->store.unreadable().empty();
}

std::vector<Unreadable> Caches::unreadable(std::string_view cluster, const Kind& kind) const {
  std::vector<Unreadable> out;
  if (const auto* entry = find_entry(cluster, *kind.resource))
    for (const auto& [key, object] : entry->store.unreadable()) out.push_back(object);
  return out;
}

bool Caches::contradicts(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name,
                         std::string_view resource_version, MonoTime sent) {
  const auto* entry = find_entry(cluster, *kind.resource);
  const auto cached = entry ? entry->store.get(name_space, name) : nullptr;
  if (!cached) return false;                                       // a selector may exclude it
  if (entry->store.is_unreadable(name_space, name)) return false;  // the cached record is known to be outdated
  const auto theirs = version_number(resource_version), ours = version_number(kind.meta(cached.get()).resource_version);
  const bool newer = theirs > ours && entry->reflector.version() >= theirs;
  const bool older = theirs < ours && theirs != 0 && entry->store.seen(name_space, name) < sent;
  if (newer || older) invalidate(cluster);
  return newer || older;
}

bool Caches::agrees(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name,
                    std::uint64_t version) const {
  const auto* entry = find_entry(cluster, *kind.resource);
  const auto cached = entry ? entry->store.get(name_space, name) : nullptr;
  if (!cached || entry->reflector.version() < version || entry->store.is_unreadable(name_space, name)) return true;
  const auto ours = version_number(kind.meta(cached.get()).resource_version);
  return ours == 0 || ours >= version;
}

void Caches::invalidate(std::string_view cluster) {
  for (const auto& e : entries_of(entries_, cluster)) e->reflector.invalidate();
}

bool Caches::synced(std::string_view cluster) const {
  return std::all_of(entries_.begin(), entries_.end(),
                     [&](const auto& e) { return e.second->cluster != cluster || e.second->reflector.synced(); });
}

std::vector<WatchState> Caches::states() const {
  std::vector<WatchState> out;
  for (const auto& [slot, e] : entries_)
    out.push_back({e->cluster, &e->store.kind(), e->reflector.synced(), e->store.size(), lag_any(e->cluster, e->store.kind()), e->relists,
                   e->undecodable, e->reflector.last_error()});
  return out;
}

Ref<void> Caches::get_any(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name) const {
  const auto* entry = find_entry(cluster, *kind.resource);
  return entry ? entry->store.get(name_space, name) : nullptr;
}

std::vector<Ref<void>> Caches::list_any(std::string_view cluster, const Kind& kind, std::string_view name_space) const {
  const auto* entry = find_entry(cluster, *kind.resource);
  return entry ? entry->store.list(name_space) : std::vector<Ref<void>>();
}

std::vector<Ref<void>> Caches::index_any(std::string_view cluster, const Index& index, std::string_view value) const {
  const auto* entry = find_entry(cluster, *index.kind->resource);
  return entry ? entry->store.by_index(index, value) : std::vector<Ref<void>>();
}

std::vector<Ref<void>> Caches::first_any(std::string_view cluster, const Index& index, std::string_view value, std::size_t limit) const {
  const auto* entry = find_entry(cluster, *index.kind->resource);
  return entry ? entry->store.by_index(index, value, limit) : std::vector<Ref<void>>();
}

std::size_t Caches::count_any(std::string_view cluster, const Index& index, std::string_view value) const {
  const auto* entry = find_entry(cluster, *index.kind->resource);
  return entry ? entry->store.count(index, value) : 0;
}

bool Caches::synced_any(std::string_view cluster, const Kind& kind) const {
  const auto* entry = find_entry(cluster, *kind.resource);
  return entry && entry->reflector.synced();
}

MonoTime Caches::seen_any(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name) const {
  const auto* entry = find_entry(cluster, *kind.resource);
  return entry ? entry->store.seen(name_space, name) : MonoTime::min();
}

std::chrono::nanoseconds Caches::lag_any(std::string_view cluster, const Kind& kind) const {
  const auto now = env_.now().mono;
  std::chrono::nanoseconds lag{0};
  if (const auto* entry = find_entry(cluster, *kind.resource)) lag = entry->reflector.lag(now);
  const auto it = unreachable_.find(cluster);
  return it == unreachable_.end() ? lag : std::max(lag, now - it->second);
}

}  // namespace reconcile
