#include "reconcile/run/waits.hpp"

#include <algorithm>

namespace reconcile {

namespace {

// No connection's id begins with this, so the permits of a cluster have a line of their own in Places.
const std::string permit_line = "|permits of ";

}  // namespace

// ---- Waits ----

Waits::Place Waits::place(std::string_view cluster, const Resource& r) { return {std::string(cluster), r.plural, r.group, r.cache}; }

void Waits::add(const Waiter& waiter, const std::vector<Wait>& waits) {
  drop(waiter);
  for (const auto& w : waits) {
    auto& at = places_[place(w.cluster, *w.kind->resource)];
    if (w.gone_uid.empty())
      at.versions.emplace(w.version, waiter);
    else
      at.gone.emplace(w.key, std::pair(w.gone_uid, waiter));
    ++open_[waiter];
  }
}

void Waits::drop(const Waiter& waiter) {
  if (open_.erase(waiter) == 0) return;
  for (auto& [where, place] : places_) {
    std::erase_if(place.versions, [&](const auto& v) { return v.second == waiter; });
    std::erase_if(place.gone, [&](const auto& g) { return g.second.second == waiter; });
  }
}

void Waits::over(const Waiter& waiter, std::vector<Waiter>& out) {
  const auto it = open_.find(waiter);
  if (it == open_.end() || --it->second > 0) return;
  open_.erase(it);
  out.push_back(waiter);
}

std::vector<Waits::Waiter> Waits::reached(std::string_view cluster, const Resource& resource, std::uint64_t version) {
  std::vector<Waiter> out;
  if (open_.empty()) return out;  // nearly always: this is called for every event
  const auto it = places_.find(place(cluster, resource));
  if (it == places_.end()) return out;
  auto& versions = it->second.versions;
  while (!versions.empty() && versions.begin()->first <= version) {
    const Waiter waiter = versions.begin()->second;
    versions.erase(versions.begin());
    over(waiter, out);
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<Waits::Waiter> Waits::gone(std::string_view cluster, const Resource& resource, const Key& key, std::string_view uid) {
  std::vector<Waiter> out;
  if (open_.empty()) return out;
  const auto it = places_.find(place(cluster, resource));
  if (it == places_.end()) return out;
  auto [from, to] = it->second.gone.equal_range(key);
  while (from != to) {
    if (!(from->second.first == uid)) {
      ++from;
      continue;
    }
    const Waiter waiter = from->second.second;
    from = it->second.gone.erase(from);
    over(waiter, out);
  }
  std::sort(out.begin(), out.end());
  return out;
}

std::vector<Waits::Waiter> Waits::forget(std::string_view cluster, const Resource* resource) {
  std::vector<Waiter> out;
  for (auto it = places_.begin(); it != places_.end();) {
    if (std::get<0>(it->first) != cluster || (resource && it->first != place(cluster, *resource))) {
      ++it;
      continue;
    }
    for (const auto& [version, waiter] : it->second.versions) over(waiter, out);
    for (const auto& [key, wait] : it->second.gone) over(wait.second, out);
    it = places_.erase(it);
  }
  std::sort(out.begin(), out.end());
  return out;
}

// ---- CacheWaits ----

std::vector<Wait> CacheWaits::open_of(const std::vector<Wait>& waits) const {
  std::vector<Wait> out;
  for (const auto& w : waits)
    if (!over(w)) out.push_back(w);
  return out;
}

bool CacheWaits::over(const Wait& w) const {
  if (w.gone_uid.empty()) return shared_.caches.version(w.cluster, *w.kind->resource) >= w.version;
  const auto object = shared_.caches.find(w.cluster, *w.kind, w.key.name_space.view(), w.key.name.view());
  return !object || w.kind->meta(object.get()).uid != w.gone_uid;
}

bool CacheWaits::agree(const std::vector<Wait>& done) {
  bool good = true;
  for (const auto& w : done) {
    if (!w.gone_uid.empty() || shared_.caches.agrees(w.cluster, *w.kind, w.key.name_space.view(), w.key.name.view(), w.version)) continue;
    good = false;
    shared_.caches.invalidate(w.cluster);
  }
  return good;
}

void CacheWaits::hold(std::size_t i, const Key& key, const std::vector<Wait>& all, const std::vector<Wait>& open) {
  auto& state = runners_[i].keys[key];
  waits_.add({i, key}, open);
  state.waits = all;
  state.stale_timer = shared_.env.at(shared_.env.now().mono + shared_.options.stale_limit, [this, i, key, open] {
    const auto& first = open.front();
    shared_.log(Level::warning, "the cache has not reached what was written",
                {{"loop", runners_[i].name},
                 {"object", key.str()},
                 {"cluster", first.cluster},
                 {"written", std::string(first.kind->resource->plural) + " " + first.key.str()}});
    shared_.metrics.add("cache_stale_total", "Keys that went on with an old cache, as it did not catch up in time.",
                        {{"loop", runners_[i].name}});
    // The cache should have caught up within seconds. Perhaps it has another history than the server that was written to.
    std::set<std::string> clusters;
    for (const auto& w : open) clusters.insert(w.cluster);
    waits_.drop({i, key});
    runners_[i].keys[key].waits.clear();
    for (const auto& cluster : clusters) shared_.caches.invalidate(cluster);
    runners_.add(i, key, Priority::high);
    runners_.done(i, key);
  });
}

void CacheWaits::changed(std::string_view cluster, const Kind& kind, const Ref<void>& before, const Ref<void>& after) {
  if (!before || (after && kind.meta(before.get()).uid == kind.meta(after.get()).uid)) return;
  const auto& meta = kind.meta(before.get());
  release(waits_.gone(cluster, *kind.resource, meta.key(), meta.uid.view()));
}

void CacheWaits::progressed(std::string_view cluster, const Kind& kind, bool broke) {
  if (broke)
    release(waits_.forget(cluster, kind.resource), true);
  else if (waits_.size() > 0)
    release(waits_.reached(cluster, *kind.resource, shared_.caches.version(cluster, *kind.resource)));
}

void CacheWaits::disconnected(const std::string& cluster) { release(waits_.forget(cluster), true); }

// `requeue` says that the caches will never show what these keys wrote (a broken history, a lost connection), so no event would enqueue
// them.
void CacheWaits::release(const std::vector<LoopKey>& keys, bool requeue) {
  for (const auto& [i, key] : keys) {
    auto& state = runners_[i].keys[key];
    state.stale_timer.reset();
    if (!agree(std::exchange(state.waits, {})) || requeue) runners_.add(i, key, Priority::high);
    runners_.done(i, key);
  }
}

// ---- Turns ----

void Turns::begin(KeyState& state) {
  state.general = true;
  ++general_;
}

std::optional<LoopKey> Turns::next_woken() {
  if (!has_room() || woken_.empty()) return std::nullopt;
  LoopKey who = std::move(woken_.front());
  woken_.pop_front();
  auto& state = runners_[who.first].keys[who.second];
  state.take_wanted();
  return who;
}

// Returns the lines in which a plan needs a place. All plans take them in the same order, so that passes can't wait for each other in a
// circle. The meta cluster has a line only while it rests.
std::vector<std::string> Turns::lines_of(const Plan& plan, bool status_due) const {
  std::set<std::string> clusters;
  for (const auto& a : plan.actions) clusters.insert(a.cluster);
  for (const auto& q : plan.queries)
    if (!q.http) clusters.insert(q.cluster);
  if (plan.status && plan.status->changed && status_due) clusters.insert(plan.status->cluster);
  if (!rests("")) clusters.erase("");
  std::vector<std::string> out(clusters.begin(), clusters.end());
  if (plan.permit) out.push_back(permit_line + plan.permit->cluster.str());
  return out;
}

int Turns::places_of(const std::string& line) const {
  const int passes = shared_.options.passes;
  return line.empty() || line.starts_with(permit_line) ? std::max(passes, 1) : std::max(passes / 4, 1);
}

bool Turns::enter(std::size_t i, const Key& key, const Plan& plan, bool status_due) {
  const auto lines = lines_of(plan, status_due);
  auto& state = runners_[i].keys[key];
  const auto now = shared_.env.now().mono;
  auto spare = std::exchange(state.held, {});
  state.lane = {};
  for (const auto& line : lines) {
    if (!line.empty() && !line.starts_with(permit_line)) state.lane = Text(line);
    const auto has = std::find(spare.begin(), spare.end(), line);
    if (has != spare.end())
      spare.erase(has);
    else if (!places_.take(line, places_of(line), {i, key}, now, plan.permit.has_value()))
      state.wanted = line;
    if (state.wanted) break;
    state.held.push_back(line);
  }
  runners_[i].queue.set_lane(key, state.lane);
  for (const auto& line : spare) wake(places_.give(line, now));
  if (state.wanted) return false;
  const bool elsewhere = std::any_of(lines.begin(), lines.end(), [](const auto& line) { return !line.empty(); });
  if (elsewhere) leave_general(state);
  return true;
}

void Turns::leave_general(KeyState& state) {
  if (!std::exchange(state.general, false)) return;
  --general_;
  if (!shared_.stopping) runners_.wake(shared_.env.now().mono);
}

void Turns::leave(KeyState& state) {
  leave_general(state);
  for (const auto& line : std::exchange(state.held, {})) wake(places_.give(line, shared_.env.now().mono));
}

void Turns::wake(const std::vector<LoopKey>& keys) {
  woken_.insert(woken_.end(), keys.begin(), keys.end());
  await_rest();
  if (!keys.empty() && !shared_.stopping) runners_.wake(shared_.env.now().mono);
}

void Turns::dismiss(const std::string& cluster) { requeue(places_.dismiss(cluster)); }

void Turns::dismiss_all() {
  requeue(places_.dismiss_all());
  for (const auto& [i, key] : woken_) {
    auto& state = runners_[i].keys[key];
    state.take_wanted();
  }
  const auto dismissed = std::exchange(woken_, {});
  requeue({dismissed.begin(), dismissed.end()});
}

void Turns::requeue(const std::vector<LoopKey>& keys) {
  for (const auto& [i, key] : keys) {
    auto& state = runners_[i].keys[key];
    state.wanted.reset();
    leave(state);
    runners_.add(i, key, Priority::high);
    runners_.done(i, key);
  }
}

void Turns::asked_to_rest(const std::string& cluster, MonoTime until) {
  const auto now = shared_.env.now().mono;
  if (!places_.rests(cluster, now)) {
    shared_.metrics.add("connection_rests_total", "Times that an API server asked to wait (Retry-After).",
                        {{"connection", connection_label(cluster)}});
    shared_.log(Level::warning, "a server asks to wait",
                {{"connection", cluster.empty() ? "meta" : cluster},
                 {"for", std::to_string(std::chrono::ceil<std::chrono::seconds>(until - now).count()) + " s"}});
  }
  places_.rest(cluster, until, now);
}

void Turns::await_rest() {
  const auto next = places_.next();
  if (!next || (rest_timer_ && rest_due_ <= *next)) return;
  rest_due_ = *next;
  rest_timer_ = shared_.env.at(rest_due_, [this] {
    const auto held = std::move(rest_timer_);
    wake(places_.rested(shared_.env.now().mono));
  });
}

}  // namespace reconcile
