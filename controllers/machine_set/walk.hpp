// Visits thousands of Machines. Their records are scattered over the heap, so such a loop mostly waits for memory, unless that is asked for
// some machines ahead.
#pragma once
#include <cstddef>
#include <vector>

#include "apis/v1alpha1/machine.hpp"

namespace endstate::machine_set {

inline void prefetch(const void* begin, std::size_t bytes) {
  constexpr std::size_t cache_line = 64;
  for (std::size_t at = 0; at < bytes; at += cache_line) __builtin_prefetch(static_cast<const char*>(begin) + at);
}

enum class ReadParts : std::uint8_t { labels, settings, all };  // settings: metadata and spec

// Calls `visit` with each item. `machine_of` returns a pointer to an item's Machine.
template <ReadParts parts, class Item, class MachineOf, class Visit>
void walk(const std::vector<Item>& items, const MachineOf& machine_of, const Visit& visit) {
  constexpr std::size_t ahead = 4;  // for its lists; the record itself, which points to them, comes twice as early
  const auto list = [](const auto& c) {
    if (!c.empty()) prefetch(&*c.begin(), c.size() * sizeof *c.begin());
  };
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i + 2 * ahead < items.size()) {
      const v1alpha1::Machine& m = *machine_of(items[i + 2 * ahead]);
      prefetch(&m, parts == ReadParts::all ? sizeof m : sizeof m.metadata + (parts == ReadParts::settings ? sizeof m.spec : 0));
    }
    if (i + ahead < items.size()) {
      const v1alpha1::Machine& m = *machine_of(items[i + ahead]);
      list(m.metadata.labels);
      if (parts != ReadParts::labels) list(m.metadata.annotations);
      if (parts == ReadParts::all) list(m.spec.packages), list(m.spec.readiness_gates), list(m.status.conditions);
    }
    visit(items[i]);
  }
}

}  // namespace endstate::machine_set
