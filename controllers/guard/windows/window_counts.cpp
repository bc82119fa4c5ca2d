#include "controllers/guard/windows/window_counts.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/default_budget.hpp"
#include "controllers/guard/windows/buckets.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using reconcile::Text, reconcile::WallTime;

std::int64_t used(const api::LedgerWindow& window, WallTime now) { return sum(buckets_of(window), window.duration, now); }

WindowCounts::WindowCounts(api::GuardLedgerStatus& ledger, const std::vector<reconcile::Ref<api::ChangeBudget>>& budgets, const Room& room,
                           std::function<bool(const Text& domain)> has_machines)
    : ledger_(ledger), budgets_(budgets), room_(room), has_machines_(std::move(has_machines)), domains_(ledger) {
  for (auto& w : ledger_.windows) unpack(w);
}

std::vector<api::LedgerWindow>::const_iterator WindowCounts::find(const Window& w) const {
  return std::find_if(ledger_.windows.cbegin(), ledger_.windows.cend(), [&](const api::LedgerWindow& found) {
    return found.duration == w.duration && found.limit == w.limit->name && found.budget == w.budget->metadata.name;
  });
}

std::int64_t WindowCounts::used(const Window& w, WallTime now) const {
  if (!w.whole_cluster) return domains_.used(w.budget->metadata.name, w.limit->name, w.duration, w.domain, now);
  const auto found = find(w);
  return found == ledger_.windows.cend() ? 0 : guard::used(*found, now);
}

std::optional<WallTime> WindowCounts::oldest_ends(const Window& w) const {
  if (!w.whole_cluster) return domains_.oldest(w.budget->metadata.name, w.limit->name, w.duration, w.domain);
  const auto found = find(w);
  if (found == ledger_.windows.cend() || found->buckets.empty()) return std::nullopt;
  return found->buckets.front().start + bucket_width(w.duration);
}

bool WindowCounts::is_asked_for(const Text& budget, const Text& limit, std::chrono::seconds duration, LedgerSection place) const {
  for (const auto& b : budgets_) {
    if (!(b->metadata.name == budget) || !room_.has(place, *b)) continue;
    for (const auto& l : b->spec.limits)
      if (l.name == limit && (api::scope(l) == api::LimitScope::cluster) == (place == LedgerSection::windows))
        return std::any_of(l.windows.begin(), l.windows.end(), [&](const auto& w) { return w.duration == duration; });
  }
  return false;
}

// The counts of deleted budgets and limits are kept, so that deleting and creating a budget again doesn't empty its windows. But the length
// of the lists is limited, and the windows of existing budgets need their places.
void WindowCounts::make_room(LedgerSection place) {
  const auto asked = [&](const Text& budget, const Text& limit, std::chrono::seconds duration) {
    return budget == default_budget_name || is_asked_for(budget, limit, duration, place);
  };
  if (place == LedgerSection::windows)
    std::erase_if(ledger_.windows, [&](const auto& w) { return !asked(w.budget, w.limit, w.duration); });
  else
    domains_.keep(asked, has_machines_);
}

void WindowCounts::count(const Window& w, WallTime at, std::int64_t operations) {
  if (!w.whole_cluster) {
    const auto add = [&] { return domains_.add(w.budget->metadata.name, w.limit->name, w.duration, w.domain, at, operations); };
    if (add()) return;
    make_room(LedgerSection::domain_windows);
    add();  // fails only for a domain that has no machines yet
    return;
  }
  if (ledger_.windows.size() >= max_windows && find(w) == ledger_.windows.cend()) make_room(LedgerSection::windows);
  const auto place = static_cast<std::size_t>(find(w) - ledger_.windows.cbegin());
  if (place == ledger_.windows.size())
    ledger_.windows.push_back({.budget = w.budget->metadata.name, .limit = w.limit->name, .domain = {}, .duration = w.duration});
  put(ledger_.windows[place].buckets, w.duration, at, operations);
}

// Returns what the longest window of the limit has counted, by failure domain, if the ledger has nothing for this window.
std::vector<std::pair<Text, api::LedgerBucket>> WindowCounts::counted_elsewhere(const Window& window) const {
  const auto& budget = window.budget->metadata.name;
  const auto& limit = window.limit->name;
  if (window.whole_cluster ? find(window) != ledger_.windows.cend() : domains_.has(budget, limit, window.duration)) return {};
  if (!room_.has(window.place(), *window.budget)) return {};
  const api::LedgerWindow* longest = nullptr;
  for (const auto& w : ledger_.windows)
    if (window.whole_cluster && w.budget == budget && w.limit == limit && (!longest || w.duration > longest->duration)) longest = &w;
  if (!longest) return domains_.longest(budget, limit);
  std::vector<std::pair<Text, api::LedgerBucket>> out;
  out.reserve(longest->buckets.size());
  for (const auto& bucket : longest->buckets) out.emplace_back(Text(), bucket);
  return out;
}

// Operations are counted at the start of their bucket, so a short window never holds more than it would have counted itself.
void WindowCounts::inherit(WallTime now) {
  std::vector<std::pair<Window, api::LedgerBucket>> found;  // all of it first: counting may remove unused windows to make room
  for (const auto& budget : budgets_)
    for (const auto& limit : budget->spec.limits)
      for (const auto& w : limit.windows) {
        Window window{.budget = budget.get(), .limit = &limit, .duration = w.duration};
        window.whole_cluster = api::scope(limit) == api::LimitScope::cluster;
        for (const auto& [domain, bucket] : counted_elsewhere(window)) {
          if (!window.whole_cluster) window.domain = domain;
          if (counts(bucket, w.duration, now, window.whole_cluster ? window_parts : domain_parts)) found.emplace_back(window, bucket);
        }
      }
  for (const auto& [window, bucket] : found) count(window, bucket.start, bucket.used);
}

// If the ledger was distrusted after the grant, the windows were filled then, and no longer contain the operation.
void WindowCounts::forget(const api::LedgerGrant& grant) {
  if (ledger_.distrusted && ledger_.distrusted->time >= grant.grant_time) return;
  for (const auto& path : grant.limits) {
    const auto slash = path.view().find('/');
    if (slash == std::string_view::npos) continue;
    const Text budget = path.view().substr(0, slash), limit = path.view().substr(slash + 1);
    for (auto& w : ledger_.windows)
      if (w.budget == budget && w.limit == limit) take_back(w.buckets, w.duration, grant.grant_time);
    domains_.take_back(budget, limit, grant.domain, grant.grant_time);
  }
}

bool WindowCounts::drop_old_buckets(WallTime now, WallTime before) {
  bool changed = false;
  for (auto& w : ledger_.windows)
    if (pull_back(w.buckets, w.duration, now)) changed = true;
  if (domains_.pull_back(now)) changed = true;
  // Windows without buckets are removed. That alone is no reason to write the ledger; the next grant will store it.
  for (auto& w : ledger_.windows) drop_old(w.buckets, w.duration, before);
  std::erase_if(ledger_.windows, [](const auto& w) { return w.buckets.empty(); });
  domains_.drop_old(before);
  return changed;
}

void WindowCounts::clear() {
  ledger_.windows.clear();
  domains_.clear();
}

void WindowCounts::store() {
  std::erase_if(ledger_.windows, [](const auto& w) { return w.buckets.empty(); });
  for (auto& w : ledger_.windows) pack(w);
  domains_.store(ledger_);
}

}  // namespace endstate::guard
