#include "src/kubectl/text/events.hpp"

#include <algorithm>

namespace endstate::kubectl {
namespace {

using reconcile::WallTime;

std::string event_line(const ListedEvent& e, WallTime now) {
  const auto count = std::max<std::int64_t>({1, e.series ? e.series->count : 0, e.old_count});
  return age(last_time_of(e), now) + " ago" + (count > 1 ? " (" + std::to_string(count) + " times)" : "") +
         (e.type == "Warning" ? ", Warning " : ", ") + e.reason.str() + (e.note.empty() ? "" : ": " + e.note.str());
}

}  // namespace

WallTime last_time_of(const ListedEvent& e) {
  return std::max({e.series ? e.series->last_observed_time.time : WallTime{}, e.event_time.time, e.last_time, e.first_time});
}

void add_events(std::vector<reconcile::Ref<ListedEvent>> events, WallTime now, TextTree& root) {
  if (events.empty()) return;
  std::stable_sort(events.begin(), events.end(), [](const auto& a, const auto& b) { return last_time_of(*a) > last_time_of(*b); });
  auto& node = root.add("events");
  for (std::size_t i = 0; i < std::min(events.size(), max_events); ++i) node.add(event_line(*events[i], now));
  if (events.size() > max_events) node.add("... and " + std::to_string(events.size() - max_events) + " older ones");
}

}  // namespace endstate::kubectl
