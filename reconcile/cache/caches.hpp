// Caches owns the stores and reflectors of all connections, one pair for each kind and cluster. Loops read them through View.
//
//   Caches caches(env, log, {});
//   caches.watch("", {.kind = &kind_of<Machine>});                // starts a watch of the meta cluster
//   caches.drop("prod/hz-a");                                     // ends the watches of a connection and frees its stores
//
// To be used on the Env's thread only. Watched kinds are identified by the group, plural and cache of their Resource.
#pragma once
#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/reflector.hpp"
#include "reconcile/cache/store.hpp"
#include "reconcile/cache/view.hpp"

namespace reconcile {

inline constexpr std::chrono::seconds missed_hold{15};

struct Watched {
  const Kind* kind = nullptr;
  std::string name_space{}, selector{};
};
// Limits for one connection, over all its kinds. The meta cluster is exempt. If a connection exceeds a limit, its watches and stores are
// dropped and started again after CachesOptions::excess_retry: others control how many objects it contains, and this process serves all
// other clusters too.
struct CacheLimits {
  std::size_t max_objects = 200'000, max_bytes = std::size_t{128} << 20;
  std::size_t max_total_bytes = std::size_t{256} << 20;  // of all such connections together; if exceeded, the largest one is dropped
};
struct CacheUsage {
  std::size_t objects = 0, bytes = 0;
  double share = 0;  // of the nearest limit; 0 for the meta cluster
};
struct CachesOptions {
  bool streaming = true;                                     // ReflectorOptions::streaming
  std::chrono::milliseconds quiet{65'000}, contact{75'000};  // as in ReflectorOptions
  // The kinds that must be followed for a connection to count as in sight (sight.hpp): those by which machines are judged. If a connection
  // watches none of them, it needs all kinds that it watches. Empty: every kind is needed.
  std::vector<const Resource*> needed{};
  CacheLimits limits{};
  // Kinds of the meta cluster of which hosts can create any number of objects. Each of them has the same limits as a connection. If it
  // exceeds one, only its own watch is dropped, and started again after `excess_retry`; until then the kind isn't synced.
  std::vector<const Resource*> open_to_hosts{};
  std::chrono::seconds excess_retry{300};
};
// The state of one watch, for metrics and messages.
struct WatchState {
  std::string_view cluster;
  const Kind* kind;
  bool synced;
  std::size_t objects;
  std::chrono::nanoseconds lag;
  std::uint64_t relists, undecodable;  // since the watch was started
  std::string_view error;              // the last error; empty if the watch works
};

class Sights;  // caches_sight.hpp

class Caches final : public View {
 public:
  // `before` is null if the object was added, `after` is null if it was deleted.
  using Change = std::function<void(std::string_view cluster, const Kind& kind, const Ref<void>& before, const Ref<void>& after)>;
  // Called when version(cluster, kind) has increased, when the watch became synced, or (history_broke) when earlier writes may be lost.
  using Progress = std::function<void(std::string_view cluster, const Kind& kind, bool history_broke)>;
  using ClusterHook = std::function<void(std::string_view cluster)>;
  // One watch with its store. What it consists of is private to caches_*.cpp (caches_entry.hpp).
  struct Entry;
  using Slot = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;  // cluster, plural, group, cache
  using Entries = std::map<Slot, std::shared_ptr<Entry>>;  // the string_views in the keys refer to the entry and the kind's Resource

  Caches(Reader& env, Log log, CachesOptions options = {});
  ~Caches() override;
  Caches(const Caches&) = delete;
  Caches& operator=(const Caches&) = delete;

  // Any number of listeners can be added. They are called in the order in which they were added and can't be removed.
  void on_change(Change change) { changes_.push_back(std::move(change)); }
  void on_progress(Progress progress) { progresses_.push_back(std::move(progress)); }
  // Called when sight(cluster) has changed: decisions that were based on it must be made again.
  void on_sight(ClusterHook changed);
  // Called whenever sight(cluster) is read, so that the one listener can record which keys depend on it.
  void on_sight_read(ClusterHook read);

  void watch(const std::string& cluster, const Watched& what);  // no-op if that kind is already watched there
  void drop(const std::string& cluster);                        // no handler is called for the objects that are dropped
  // Reports the result of a probe: the API server has not answered since `since`, or answers (nullopt). While it doesn't answer, the lag of
  // all its watches is at least the time since then. After two failed probes in a row the cluster is out of sight.
  void unreachable(const std::string& cluster, std::optional<MonoTime> since);
  // Reports a gap in observation that began at `since` and ends now: there was no leader, or the clock jumped. Every connection is then out
  // of sight from `since` until missed_hold from now, so that the gap is stored before anything is judged by it.
  void missed(WallTime since, const std::string& why, Sight::Cause cause = Sight::Cause::other);

  // Returns whether objects of that kind in that namespace are cached (a kind may be watched in one namespace only).
  bool watches(std::string_view cluster, const Resource& resource, std::string_view name_space = {}) const;
  // Returns whether the watch will deliver an event for a write that left the object with these labels. If the selector excludes the object
  // before and after the write, there is no event, and the cache passes that version only with the next bookmark, within a minute.
  bool shows(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name, const Labels& labels) const;
  // Returns the resourceVersion that the cache of that kind has reached, or max() if the kind isn't watched (there is nothing to wait for).
  std::uint64_t version(std::string_view cluster, const Resource& resource) const;
  // Compares the answer to a GET that was sent at `sent` with the cache. Returns true if they can't have the same history: the answer is
  // newer than the cached object although the cache claims to have reached that version, or older than what was cached before the GET was
  // sent. This happens if an etcd was restored from a backup and passed the old versions before the watch was resumed; no watch reports it.
  // All kinds of a cluster are in the same etcd, so all watches of that cluster are then relisted.
  bool contradicts(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name,
                   std::string_view resource_version, MonoTime sent);
  void invalidate(std::string_view cluster);
  // The same check after a write of this process that resulted in `version`. Returns false if the cache claims to have reached `version`
  // but contains an older object.
  bool agrees(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name, std::uint64_t version) const;
  Ref<void> find(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name) const {
    return get_any(cluster, kind, name_space, name);
  }
  // Returns the highest resourceVersion of an *object* of that kind that the cache has seen (or of a deletion), never that of a bookmark.
  // Another process's cache has seen everything that this one has when its version() is at least this value. 0: no object was seen, or the
  // kind isn't watched.
  std::uint64_t newest_object(std::string_view cluster, const Resource& resource) const;
  // Returns the objects that exist but can't be decoded (store.hpp), by key. The cache contains the last version of them that could be
  // decoded, or nothing. So while the list isn't empty, a kind whose objects can forbid an action must be assumed to forbid it.
  std::vector<Unreadable> unreadable(std::string_view cluster, const Kind& kind) const;
  bool any_unreadable(std::string_view cluster, const Kind& kind) const;
  std::vector<Ref<void>> all(std::string_view cluster, const Kind& kind) const { return list_any(cluster, kind, {}); }
  Sight sight(std::string_view cluster) const override;
  std::vector<WatchState> states() const;
  bool synced(std::string_view cluster) const;  // whether everything that is watched there is synced
  bool synced(std::string_view cluster, const Kind& kind) const { return synced_any(cluster, kind); }
  std::map<std::string, CacheUsage, std::less<>> usage() const;  // by connection
  Pool& pool() { return *pool_; }                                // that of the meta cluster

 protected:
  Ref<void> get_any(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name) const override;
  std::vector<Ref<void>> list_any(std::string_view cluster, const Kind& kind, std::string_view name_space) const override;
  std::vector<Ref<void>> index_any(std::string_view cluster, const Index& index, std::string_view value) const override;
  std::vector<Ref<void>> first_any(std::string_view cluster, const Index& index, std::string_view value, std::size_t limit) const override;
  std::size_t count_any(std::string_view cluster, const Index& index, std::string_view value) const override;
  bool synced_any(std::string_view cluster, const Kind& kind) const override;
  MonoTime seen_any(std::string_view cluster, const Kind& kind, std::string_view name_space, std::string_view name) const override;
  std::chrono::nanoseconds lag_any(std::string_view cluster, const Kind& kind) const override;

 private:
  class Limiter;  // caches_excess.hpp
  const Entry* find_entry(std::string_view cluster, const Resource& resource) const;
  void look_soon();  // for entries: the sight of their cluster may have changed
  void remove_entries(const std::function<bool(const Entry&)>& matches);
  void check_limits(const std::string& cluster);

  Reader& env_;
  Log log_;
  CachesOptions options_;
  std::shared_ptr<Pool> pool_ = std::make_shared<Pool>();
  std::vector<Change> changes_;
  std::vector<Progress> progresses_;
  std::map<std::string, MonoTime, std::less<>> unreachable_;
  Entries entries_;
  std::unique_ptr<Sights> sights_;
  std::unique_ptr<Limiter> limiter_;
  std::list<Handle> removed_;  // destroy removed entries after the call stack that removed them has returned
};

}  // namespace reconcile
