// The events of an object (events.k8s.io/v1), with the fields that are shown to users. Pure.
#pragma once
#include <string>
#include <vector>

#include "reconcile/cache/view.hpp"
#include "reconcile/kube/kind.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

struct EventSeries {
  std::int64_t count = 0;
  reconcile::MicroTime last_observed_time;
  friend bool operator==(const EventSeries&, const EventSeries&) = default;
};
consteval auto describe(const EventSeries*) {
  using S = EventSeries;
  return reconcile::object("The occurrences of a repeated event.", reconcile::field<&S::count>("count", "The number of occurrences."),
                           reconcile::field<&S::last_observed_time>("lastObservedTime", "The time of the last one."));
}
struct ListedEvent {
  reconcile::ObjectMeta metadata;
  reconcile::MicroTime event_time;
  reconcile::WallTime first_time{}, last_time{};  // set by writers of the older API
  std::int64_t old_count = 0;
  std::optional<EventSeries> series;
  reconcile::Text type, reason, note;
  friend bool operator==(const ListedEvent&, const ListedEvent&) = default;
};
consteval auto describe(const ListedEvent*) {
  using E = ListedEvent;
  return reconcile::object("An event.", reconcile::field<&E::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&E::event_time>("eventTime", "The time of the first occurrence."),
                           reconcile::field<&E::first_time>("deprecatedFirstTimestamp", "The same in core/v1."),
                           reconcile::field<&E::last_time>("deprecatedLastTimestamp", "The time of the last occurrence in core/v1."),
                           reconcile::field<&E::old_count>("deprecatedCount", "The number of occurrences in core/v1."),
                           reconcile::field<&E::series>("series", "The later occurrences, if it was repeated."),
                           reconcile::field<&E::type>("type", "Normal or Warning."),
                           reconcile::field<&E::reason>("reason", "The reason, in CamelCase."),
                           reconcile::field<&E::note>("note", "The message for users."));
}
constexpr reconcile::Resource resource(const ListedEvent*) { return {"events.k8s.io", "v1", "events", "Event", true}; }

reconcile::WallTime last_time_of(const ListedEvent& event);

inline constexpr std::size_t max_events = 10;  // how many are shown, newest first; the others are counted

// Adds the events to the tree, newest first. Adds nothing if there are none.
void add_events(std::vector<reconcile::Ref<ListedEvent>> events, reconcile::WallTime now, TextTree& root);

}  // namespace endstate::kubectl
