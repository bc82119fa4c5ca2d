#include "reconcile/run/manager.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <stdexcept>

#include "reconcile/facts/logins.hpp"
#include "reconcile/fence/fences.hpp"
#include "reconcile/run/actor.hpp"
#include "reconcile/run/connections.hpp"
#include "reconcile/run/passes.hpp"
#include "reconcile/run/runner.hpp"
#include "reconcile/run/sources.hpp"
#include "reconcile/run/waits.hpp"

namespace reconcile {

using namespace std::chrono_literals;

namespace {

constexpr auto beat = 1s;         // the period at which the Env's thread shows alive() that it runs
constexpr auto gauges_every = 5;  // beats
constexpr auto flush_limit = 5s;
constexpr std::string_view fence_refusals = "fence_refusals_total", fence_refusals_help = "Writes that a fence refused, by the reason.";

// Without a lease that has a fence, no cluster has one.
FencesOptions fences_of(const ManagerOptions& options) {
  if (!options.lease || !options.lease->fence()) return {};
  const auto* lease = options.lease;
  return {.meta = *lease->fence(),
          .holder = options.own_name,
          .generation = [lease] { return lease->generation(); },
          .clean = [lease] { return lease->last_leader_finished(); }};
}

std::string dashed(std::string_view name) {
  std::string out(name);
  std::replace(out.begin(), out.end(), '_', '-');
  return out;
}

// RuntimeMetrics reports the state of queues, caches and connections to Prometheus.
class RuntimeMetrics {
 public:
  RuntimeMetrics(const ManagerShared& shared, const Runners& runners, const CacheWaits& waits, const Turns& turns,
                 const Connections& connections, const Fences& fences)
      : shared_(shared),
        metrics_(shared.metrics),
        runners_(runners),
        waits_(waits),
        turns_(turns),
        connections_(connections),
        fences_(fences) {}

  // Creates the series that alerts use. They must exist from the start, because rate() can't see the rise of a counter that appears with
  // its first error.
  void create() {
    metrics_.set("leader", "1: this process leads.", {}, 0);
    if (is_fenced()) count_refusals({});
    for (const auto& r : runners_) {
      metrics_.add("reconcile_plan_exceptions_total", "Exceptions out of a loop: bugs.", {{"loop", r->name}}, 0);
      metrics_.add("queue_retries_total", "Keys that were queued after a failure.", {{"loop", r->name}}, 0);
      metrics_.add("cache_stale_total", "Keys that went on with an old cache, as it did not catch up in time.", {{"loop", r->name}}, 0);
      for (const auto* result : {"success", "again", "refused", "conflict", "error", "terminal", "exception", "fenced"})
        metrics_.add("reconcile_total", "Passes by their end.", {{"loop", r->name}, {"result", result}}, 0);
    }
  }

  void update(MonoTime now) {
    for (const auto& r : runners_) {
      std::chrono::nanoseconds longest{0};
      for (const auto& key : r->running)
        if (const auto* state = r->keys.find_busy(key)) longest = std::max(longest, now - state->started);
      metrics_.set("queue_depth", "Keys that are due.", {{"loop", r->name}}, static_cast<double>(r->queue.depth(now)));
      metrics_.set("queue_longest_running_seconds", "The oldest pass that runs.", {{"loop", r->name}},
                   std::chrono::duration<double>(longest).count());
    }
    metrics_.set("cache_waiting_keys", "Keys whose last pass wrote what the cache has not reached.", {},
                 static_cast<double>(waits_.size()));
    for (const auto& s : shared_.caches.states()) {
      const Metrics::Labels labels{{"connection", connection_label(s.cluster)},
                                   {"resource", s.kind->resource->cache.empty() ? s.kind->resource->plural : s.kind->resource->cache}};
      metrics_.set("watch_lag_seconds", "For how long a watch has been without contact.", labels,
                   std::chrono::duration<double>(s.lag).count());
      metrics_.set("cache_objects", "Objects that are held.", labels, static_cast<double>(s.objects));
      auto& [relists, undecodable] = counted_[{std::string(s.cluster), s.kind->resource}];
      metrics_.add("watch_relists_total", "Whole new states that were put in place.", labels, since(relists, s.relists));
      metrics_.add("decode_errors_total", "Objects that could not be read.", labels, since(undecodable, s.undecodable));
    }
    for (const auto& [cluster, usage] : shared_.caches.usage()) {
      const Metrics::Labels labels{{"connection", connection_label(cluster)}};
      metrics_.set("cache_bytes", "Memory of the objects that are held.", labels, static_cast<double>(usage.bytes));
      if (!cluster.empty()) metrics_.set("cache_limit_used_ratio", "How much of the nearest limit they use.", labels, usage.share);
    }
    const auto parked = turns_.waiting();
    for (const auto& id : connections_.ids()) {
      const auto it = parked.find(id);
      metrics_.set("connection_waiting_keys", "Keys that wait for a place of that connection.", {{"connection", connection_label(id)}},
                   it == parked.end() ? 0 : static_cast<double>(it->second));
    }
    for (const auto& id : connections_.ids())
      metrics_.set("connection_up", "1: that API server answers.", {{"connection", connection_label(id)}},
                   connections_.state(id).reachable == ConditionStatus::true_ ? 1 : 0);
    if (is_fenced()) update_fences();
  }

  // Drops the series of an API server that was disconnected.
  void forget(const std::string& cluster) {
    for (const auto* name :
         {"watch_lag_seconds", "watch_relists_total", "cache_objects", "cache_bytes", "cache_limit_used_ratio", "decode_errors_total",
          "connection_up", "client_requests_total", "connection_waiting_keys", "connection_rests_total", "fence_refusals_total"})
      metrics_.drop(name, "connection", connection_label(cluster));
    std::erase_if(counted_, [&](const auto& entry) { return entry.first.first == cluster; });
  }

 private:
  bool is_fenced() const { return shared_.options.lease && shared_.options.lease->fence(); }
  // Only the leader reports it.
  void update_fences() {
    GaugeFamily family{.name = "fence_in_force",
                       .help = "1: that API server refuses the writes of every process but the leader.",
                       .labels = {"connection"},
                       .series = {}};
    if (shared_.leading) family.series.push_back({{std::string(connection_label(""))}, shared_.options.lease->is_fenced() ? 1.0 : 0.0});
    for (const auto& fence : fences_.states()) {
      family.series.push_back({{fence.cluster}, fence.in_force ? 1.0 : 0.0});
      count_refusals(fence.cluster);
    }
    metrics_.replace(family);
  }
  void count_refusals(std::string_view cluster) {  // none yet
    for (const auto* reason : {"NotLeader", "NotReady"})
      metrics_.add(fence_refusals, fence_refusals_help, {{"connection", connection_label(cluster)}, {"reason", reason}}, 0);
  }
  // If a watch was ended and started again, its numbers begin at 0.
  static double since(std::uint64_t& last, std::uint64_t now) {
    const auto was = std::exchange(last, now);
    return static_cast<double>(now >= was ? now - was : now);
  }

  const ManagerShared& shared_;
  Metrics& metrics_;
  const Runners& runners_;
  const CacheWaits& waits_;
  const Turns& turns_;
  const Connections& connections_;
  const Fences& fences_;
  std::map<std::pair<std::string, const Resource*>, std::pair<std::uint64_t, std::uint64_t>> counted_;  // relists, undecodable objects
};

}  // namespace

// Creates the parts and connects them, informs them about events, and knows whether this process is the leader or is stopping.
struct Manager::Impl {
  ManagerShared shared;
  // Each part refers to some of those above it, and is destroyed before them. In particular, the keys in `runners` must be destroyed before
  // `actor` and `connections`, because they hold the running passes, and a pass removes itself from the actor's list when it ends.
  Actor actor;
  Connections connections;
  Fences fences;
  Runners runners;
  CacheWaits waits;
  Turns turns;
  Sources sources;
  Passes passes;
  RuntimeMetrics runtime_metrics;
  Handle beat_timer, stop_timer;
  std::function<void()> stopped;
  int beats = 0;
  // Other threads read these.
  std::atomic<std::int64_t> last_beat{0};
  std::atomic<bool> is_synced{false}, is_leading{false}, is_stopping{false};

  Impl(Env& e, Caches& c, Guard& guard, const std::vector<const Loop*>& loops, ManagerOptions o, Metrics& m, Log l)
      : shared{e, c, std::move(o), m, std::move(l)},
        actor(e, c, guard,
              {.lease = shared.options.lease,
               .disruptive = shared.options.disruptive,
               .make = shared.options.make,
               .start = shared.options.start,
               .rests = [this](const std::string& cluster) { return std::max(turns.rests(cluster), fences.rests(cluster)); },
               .asked_to_rest = [this](const std::string& cluster, MonoTime until) { turns.asked_to_rest(cluster, until); },
               .reachable = [this](const std::string& cluster) { return connections.state(cluster).reachable != ConditionStatus::false_; },
               .judge = [this](const std::string& cluster, const Error& error) { return judge(cluster, error); },
               .writes_per_pass = shared.options.writes_per_pass},
              m, shared.log),
        connections(e,
                    {.probe_period = shared.options.probe_period,
                     .probe_timeout = shared.options.probe_timeout,
                     .identify = shared.options.identify,
                     .meta_ca_end = shared.options.meta_ca_end},
                    {.connected = [this](const std::string& id) { sources.watch(id); },
                     .disconnected = [this](const std::string& id) { on_disconnected(id); },
                     .changed = [this](const std::string& id) { on_connection(id); },
                     .silent = [this](const std::string& id, std::optional<MonoTime> since) { shared.caches.unreachable(id, since); }},
                    shared.log),
        fences(e, fences_of(shared.options), shared.log),
        runners(shared, [this] { passes.start_due(); }),
        waits(shared, runners),
        turns(shared, runners),
        sources(shared, runners, connections),
        passes(shared, {runners, sources, turns, waits, connections, actor}, [this] { stop_if_done(); }),
        runtime_metrics(shared, runners, waits, turns, connections, fences) {
    shared.logins = std::make_shared<HttpLogins>(e);
    for (const auto* loop : loops) add_loop(*loop);
    for (const auto& source : shared.options.also_watch) sources.add(std::nullopt, source);
    c.on_change([this](std::string_view cluster, const Kind& kind, const Ref<void>& before, const Ref<void>& after) {
      waits.changed(cluster, kind, before, after);
      sources.changed(cluster, kind, before, after);
    });
    c.on_sight([this](std::string_view cluster) { on_connection(std::string(cluster)); });
    c.on_sight_read([this](std::string_view cluster) { sources.subscribe(cluster); });
    c.on_progress([this](std::string_view cluster, const Kind& kind, bool broke) { on_progress(cluster, kind, broke); });
  }

  void add_loop(const Loop& loop) {
    const ManagerOptions& options = shared.options;
    for (const auto& r : runners)
      if (r->name == loop.name()) throw std::invalid_argument("two loops are named " + r->name);
    auto runner = std::make_unique<Runner>(
        Runner{&loop, std::string(loop.name()), options.program + "-" + dashed(loop.name()), Queue({.gap = options.gap}), {}, nullptr});
    EventsOptions events{.controller = runner->field_manager, .instance = options.instance};
    if (const auto* lease = options.lease) events.generation = [lease] { return lease->generation(); };
    runner->events = std::make_unique<Events>(shared.env, std::move(events), shared.metrics, shared.log);
    runners.push_back(std::move(runner));
    bool own = false;
    for (const auto& source : loop.sources()) {
      sources.add(runners.size() - 1, source);
      own = own || source.kind->resource == loop.kind().resource;
    }
    if (!own) throw std::invalid_argument("loop " + std::string(loop.name()) + " does not watch its own kind");
  }
  void start() {
    sources.watch("");
    runtime_metrics.create();
    connections.start();
    if (!shared.options.lease) lead(true);
    on_beat();
  }

  // ---- events ----

  void on_disconnected(const std::string& cluster) {
    shared.caches.drop(cluster);
    runtime_metrics.forget(cluster);
    waits.disconnected(cluster);
    actor.give_up(cluster);
    on_connection(cluster);
    turns.dismiss(cluster);
    sources.forget_subscribers(cluster);
  }
  void on_connection(const std::string& cluster) {
    fences.set(cluster, connections.state(cluster).own_name);
    if (connections.state(cluster).reachable == ConditionStatus::false_) {
      actor.give_up(cluster);
      turns.dismiss(cluster);  // their next plans will differ
    }
    sources.wake_subscribers(cluster);
  }
  void on_progress(std::string_view cluster, const Kind& kind, bool broke) {
    waits.progressed(cluster, kind, broke);
    if (shared.synced || !cluster.empty() || !shared.caches.synced("")) return;
    shared.synced = true;
    is_synced = true;
    shared.log(Level::info, "the caches are filled", {});
    runners.wake(shared.env.now().mono);
  }
  void lead(bool now_leading) {
    if (std::exchange(shared.leading, now_leading) == now_leading) return;
    is_leading = now_leading;
    shared.metrics.set("leader", "1: this process leads.", {}, now_leading ? 1 : 0);
    if (const auto* lease = shared.options.lease)
      shared.metrics.set("lease_generation", "Of the last time that this process led.", {}, static_cast<double>(lease->generation()));
    fences.lead(now_leading);
    sources.stop_replay();
    if (!now_leading) return turns.dismiss_all();
    shared.led_since = shared.env.now().mono;
    for (std::size_t i = 0; i < runners.size(); ++i) {
      const Kind& kind = runners[i].loop->kind();
      for (auto& [key, state] : runners[i].keys.busy()) state.memory.done.clear();  // another process may have undone it
      for (const auto& object : shared.caches.all("", kind)) runners.add(i, kind.meta(object.get()).key(), Priority::low);
      for (const auto& key : runners[i].keys.keys()) runners.add(i, key, Priority::low);  // its object may have been deleted
    }
    sources.take_over();
    runners.wake(shared.env.now().mono);
  }

  std::optional<Error> judge(const std::string& cluster, const Error& error) {
    auto* lease = shared.options.lease;
    if (!lease) return std::nullopt;
    auto meaning = cluster.empty() ? lease->judge(error) : fences.judge(cluster, error);
    if (meaning)
      shared.metrics.add(fence_refusals, fence_refusals_help,
                         {{"connection", connection_label(cluster)}, {"reason", meaning->code == Code::fenced ? "NotLeader" : "NotReady"}});
    return meaning;
  }

  // ---- the end ----

  void stop(std::function<void()> done) {
    shared.stopping = true;
    is_stopping = true;
    stopped = std::move(done);
    runners.sleep();
    stop_timer = shared.env.at(shared.env.now().mono + shared.options.stop_limit, [this] {
      shared.log(Level::warning, "passes were still running at the end", {{"passes", std::to_string(passes.running())}});
      flush();
    });
    stop_if_done();
  }
  void stop_if_done() {
    if (passes.running() == 0) stop_timer = shared.env.at(shared.env.now().mono, [this] { flush(); });
  }
  void flush() {
    if (!stopped) return;
    for (const auto& r : runners)
      for (auto& [key, state] : r->keys.busy()) {
        state.pending.clear();
        state.pass.reset();
      }
    auto left = std::make_shared<std::size_t>(runners.size());
    auto done = std::make_shared<std::function<void()>>(std::exchange(stopped, nullptr));
    if (runners.size() == 0) return (*done)();
    for (const auto& r : runners)
      r->events->flush(flush_limit, [left, done] {
        if (--*left == 0) (*done)();
      });
  }

  // ---- health ----

  void on_beat() {
    const auto now = shared.env.now().mono;
    last_beat = now.time_since_epoch().count();
    if (beats++ % gauges_every == 0) runtime_metrics.update(now);
    beat_timer = shared.env.at(now + beat, [this] { on_beat(); });
  }
  bool idle() const {
    const auto now = shared.env.now().mono;
    return passes.running() == 0 && turns.idle() && !sources.is_replaying() && waits.size() == 0 &&
           std::all_of(runners.begin(), runners.end(), [&](const auto& r) {
             const auto due = r->queue.next_due(now);
             return !due || *due > now;
           });
  }
  Health alive(MonoTime now) const {
    const auto last = last_beat.load();
    const auto silence = now - MonoTime(std::chrono::nanoseconds(last));
    if (last == 0 || silence <= shared.options.stuck_limit) return {true, "ok"};
    return {false, "the main thread has not come round for " +
                       std::to_string(std::chrono::duration_cast<std::chrono::seconds>(silence).count()) + " s"};
  }
  Health ready() const {
    if (is_stopping) return {false, "stopping"};
    if (!is_synced) return {false, "the caches are being filled"};
    return {true, is_leading ? "leading" : "standing by"};
  }
};

Manager::Manager(Env& env, Caches& caches, Guard& guard, std::vector<const Loop*> loops, ManagerOptions options, Metrics& metrics, Log log)
    : impl_(std::make_unique<Impl>(env, caches, guard, loops, std::move(options), metrics, std::move(log))) {}
Manager::~Manager() = default;

void Manager::start() { impl_->start(); }
void Manager::lead(bool leading) { impl_->lead(leading); }
void Manager::stop(std::function<void()> done) { impl_->stop(std::move(done)); }
ConnectionState Manager::connection(std::string_view cluster) const { return impl_->connections.state(cluster); }
std::optional<Error> Manager::judge(const std::string& cluster, const Error& error) { return impl_->judge(cluster, error); }
bool Manager::idle() const { return impl_->idle(); }
Health Manager::alive(MonoTime now) const { return impl_->alive(now); }
Health Manager::ready() const { return impl_->ready(); }

void Manager::enqueue(std::string_view loop, const Key& key) {
  for (std::size_t i = 0; i < impl_->runners.size(); ++i)
    if (impl_->runners[i].name == loop) impl_->runners.add(i, key, Priority::high);
}

void Manager::let_in(std::string_view loop, const Key& key) {
  for (const auto& runner : impl_->runners) {
    if (runner->name != loop) continue;
    if (auto* state = runner->keys.find_busy(key)) state->memory.refused_at = MonoTime::min();
  }
  enqueue(loop, key);
}

}  // namespace reconcile
