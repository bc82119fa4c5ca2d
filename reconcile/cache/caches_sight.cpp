#include "reconcile/cache/caches_sight.hpp"

#include <algorithm>
#include <utility>

#include "reconcile/cache/caches_entry.hpp"
#include "reconcile/parse/decode.hpp"

namespace reconcile {
namespace {

using namespace std::chrono_literals;

constexpr auto look_period = 1s;
constexpr int probes_to_fail = 2;
// A collection of up to this size is read again instead of waiting for the next bookmark, which may be a minute away.
constexpr std::size_t small_collection = 500;
constexpr auto mark_wait = 90s;  // longer than the minute between bookmarks; after that, even a large collection is read again
constexpr auto mark_timeout = 10s, mark_retry = 5s;
constexpr auto missed_lasts = 300s;  // a connection that is added this soon after a gap has the same gap

struct CollectionMeta {
  Text resource_version;
};
consteval auto describe(const CollectionMeta*) {
  return object("A list's own metadata.", field<&CollectionMeta::resource_version>("resourceVersion", "The collection's version."));
}
struct CollectionEnd {
  CollectionMeta metadata;
};
consteval auto describe(const CollectionEnd*) {
  return object("The end of a list.", field<&CollectionEnd::metadata>("metadata", "Its metadata."));
}

std::string seconds_of(std::chrono::nanoseconds time) {
  return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(time).count()) + " s";
}

}  // namespace

bool Sights::is_needed(const Resource& resource) const {
  return options_.needed.empty() || std::any_of(options_.needed.begin(), options_.needed.end(), [&](const Resource* r) {
           return r->plural == resource.plural && r->group == resource.group && r->cache == resource.cache;
         });
}

// If the cluster has no watch of a kind that is needed, all of its watches are.
std::vector<std::shared_ptr<Caches::Entry>> Sights::needed_of(std::string_view cluster) const {
  std::vector<std::shared_ptr<Caches::Entry>> all = entries_of(entries_, cluster), needed;
  for (const auto& e : all)
    if (is_needed(*e->store.kind().resource)) needed.push_back(e);
  return needed.empty() ? all : needed;
}

void Sights::begin(const std::string& cluster) {
  const auto [it, is_new] = visions_.try_emplace(cluster);
  if (!is_new) return;
  const auto now = env_.now();
  auto& vision = it->second;
  vision.began = now.mono;
  vision.sight = {.seen = false, .since = now.wall, .why = "not everything has been read yet"};
  if (missed_at_ != MonoTime::min() && now.mono - missed_at_ < missed_lasts) vision.sight.since = std::min(now.wall, missed_since_);
  if (!look_timer_) look_timer_ = env_.at(now.mono + look_period, [this] { look(); });
}

void Sights::begin_again(const std::string& cluster) { visions_.at(cluster).began = env_.now().mono; }

void Sights::lose(const std::string& cluster, std::string why, Sight::Cause cause) {
  auto& sight = visions_.at(cluster).sight;
  if (sight.seen) sight.since = env_.now().wall;
  sight.seen = false;
  sight.why = std::move(why);
  sight.cause = cause;
}

void Sights::probed(const std::string& cluster, bool answered) {
  const auto it = visions_.find(cluster);
  if (it == visions_.end()) return;
  int& failed = it->second.failed_probes;
  const bool is_back = answered && failed > 0;
  failed = answered ? 0 : failed + 1;
  if (is_back)
    for (const auto& e : entries_of(entries_, cluster)) e->reflector.retry_soon();
  look_at(it->first, it->second);
}

// Returns the earliest last contact of all needed watches that have a problem: changes since then may not have been seen.
std::optional<Sights::Problem> Sights::find_problem(std::string_view cluster, const Vision& vision, MonoTime now) const {
  std::optional<Problem> out;
  const auto add = [&](MonoTime since, bool dark, auto why) {
    if (!out || since < out->since) out = Problem{since, why(), dark || (out && out->dark)};
    out->dark = out->dark || dark;
  };
  const bool silent = vision.failed_probes >= probes_to_fail;
  for (const auto& e : needed_of(cluster)) {
    const auto& r = e->reflector;
    const auto since = r.synced() ? r.contact() : vision.began;
    const std::string plural(e->store.kind().resource->plural);
    const auto last_error = [&] { return r.last_error().empty() ? std::string() : ": " + r.last_error(); };
    const bool nothing_comes = now - r.heard() > options_.contact;
    if (silent)
      add(since, true, [&] { return "its API server does not answer" + last_error(); });
    else if (r.refusal())
      add(since, true, [&] { return plural + " may not be watched: " + r.refusal()->message; });
    else if (!r.synced())
      add(since, nothing_comes, [&] { return plural + " have not been read yet" + last_error(); });
    else if (r.invalidated())
      add(since, nothing_comes, [&] { return plural + " are being read again: the versions show that something was missed"; });
    else if (now - r.contact() > options_.contact)
      add(since, nothing_comes,
          [&] { return "nothing was received about " + plural + " for " + seconds_of(now - r.contact()) + last_error(); });
  }
  return out;
}

Sight Sights::get(std::string_view cluster) const {
  if (read_) read_(cluster);
  const auto it = visions_.find(cluster);
  if (it == visions_.end()) return {.seen = false, .since = {}, .why = "not connected"};
  const auto& vision = it->second;
  if (!vision.sight.seen) return vision.sight;
  const auto now = env_.now();
  const auto problem = find_problem(cluster, vision, now.mono);  // look() reports the change within a second
  if (!problem) return vision.sight;
  return {
      .seen = false, .since = std::chrono::floor<std::chrono::microseconds>(now.wall - (now.mono - problem->since)), .why = problem->why};
}

void Sights::look() {
  look_timer_ = env_.at(env_.now().mono + look_period, [this] { look(); });
  std::vector<std::string> there;  // a copy: listeners may add and drop connections
  there.reserve(visions_.size());
  for (const auto& [cluster, vision] : visions_) there.push_back(cluster);
  for (const auto& cluster : there)
    if (const auto it = visions_.find(cluster); it != visions_.end()) look_at(cluster, it->second);
}

void Sights::look_soon() {
  look_timer_ = env_.at(env_.now().mono, [this] { look(); });
}

void Sights::look_at(const std::string& cluster, Vision& vision) {
  const auto now = env_.now();
  auto& sight = vision.sight;
  if (const auto problem = find_problem(cluster, vision, now.mono)) {
    if (problem->dark) vision.dark = now.mono;
    vision.back = false;
    const bool was_seen = std::exchange(sight.seen, false);
    sight.why = problem->why;
    sight.cause = Sight::Cause::other;
    if (!was_seen) return;
    sight.since = std::chrono::floor<std::chrono::microseconds>(now.wall - (now.mono - problem->since));
    log_(Level::warning, "a cluster is unreachable", {{"cluster", cluster}, {"since", format_rfc3339(sight.since)}, {"why", sight.why}});
    return notify(cluster);
  }
  if (sight.seen) return;
  const auto needed = needed_of(cluster);
  if (!std::exchange(vision.back, true))
    for (const auto& e : needed) e->forget_mark();
  bool all = !needed.empty();
  for (const auto& e : needed) {
    if (has_caught_up(*e, vision)) continue;
    all = false;
    sight.why =
        "its API server answers again; what has happened meanwhile to " + std::string(e->store.kind().resource->plural) + " is being read";
    sight.cause = Sight::Cause::other;
    catch_up(e);
  }
  if (!all || now.mono < vision.hold) return;
  for (const auto& e : needed) {
    e->forget_mark();
    e->rereads = 0;
  }
  sight = {.seen = true, .since = now.wall, .why = {}};
  log_(Level::info, "a cluster is reachable", {{"cluster", cluster}});
  notify(cluster);
}

// Returns whether the newest state was read after the outage, or the watch has passed a version that the collection had after it.
bool Sights::has_caught_up(const Caches::Entry& e, const Vision& vision) {
  return (e.reflector.read() != MonoTime::min() && e.reflector.read() >= vision.dark) || (e.mark != 0 && e.reflector.version() >= e.mark);
}

void Sights::catch_up(const std::shared_ptr<Caches::Entry>& e) {
  const auto now = env_.now().mono;
  if (e->reread || e->asking || now < e->retry) return;
  const bool late = e->mark != 0 && now >= e->marked + mark_wait;
  if (late || (e->store.size() <= small_collection && e->rereads == 0)) {
    e->reread = e->reflector.reread();
    e->rereads += e->reread ? 1 : 0;
    return;
  }
  if (e->mark != 0) return;
  const auto version = std::make_shared<std::string>();
  e->asking = env_.read(
      {.cluster = e->cluster,
       .how = Read::list,
       .resource = e->store.kind().resource,
       .name_space = e->what.name_space,
       .query = "limit=1",
       .timeout = mark_timeout},
      [version](std::string_view frame) {  // the list's own metadata is the last frame
        Pool pool;
        if (const auto read = decode<CollectionEnd>(frame, pool)) *version = read->metadata.resource_version.str();
      },
      [this, entry = e.get(), version, ours = e->reflector.version()](Result<void> end) {
        const auto held = std::exchange(entry->asking, nullptr);
        entry->mark = end ? version_number(*version) : 0;
        entry->marked = env_.now().mono;
        if (entry->mark == 0) entry->retry = env_.now().mono + mark_retry;
        // An etcd was restored from a backup. The watch doesn't show that: API servers accept one from a version that they don't have yet,
        // and send nothing until they have it (kubernetes#107457).
        if (entry->mark != 0 && entry->mark < ours) entry->reflector.invalidate();
      });
}

void Sights::notify(const std::string& cluster) const {
  for (const auto& changed : changes_) changed(cluster);
}

void Sights::missed(WallTime since, const std::string& why, Sight::Cause cause) {
  const auto now = env_.now();
  if (since >= now.wall) return;
  missed_since_ = since;
  missed_at_ = now.mono;
  std::vector<std::string> changed;
  for (auto& [cluster, vision] : visions_) {
    auto& sight = vision.sight;
    sight = {.seen = false, .since = sight.seen ? since : std::min(since, sight.since), .why = why, .cause = cause};
    vision.hold = now.mono + missed_hold;
    vision.back = false;
    changed.push_back(cluster);
  }
  for (const auto& cluster : changed) notify(cluster);
}

}  // namespace reconcile
