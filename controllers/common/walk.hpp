// Visits thousands of Machines. Their records are scattered over the heap, so such a loop mostly waits for memory, unless that is asked for
// some machines ahead.
#pragma once
#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "apis/v1alpha1/machine.hpp"

namespace endstate {

inline void prefetch(const void* begin, std::size_t bytes) {
  constexpr std::size_t cache_line = 64;
  for (std::size_t at = 0; at < bytes; at += cache_line) __builtin_prefetch(static_cast<const char*>(begin) + at);
}

enum class ReadParts : std::uint8_t { settings, all };  // settings: metadata and spec

// Calls `visit` with each item. `machine_of` returns a pointer to an item's Machine.
template <ReadParts parts, class Item, class MachineOf, class Visit>
void walk(const std::vector<Item>& items, const MachineOf& machine_of, const Visit& visit) {
  constexpr std::size_t ahead = 4;  // for its conditions; the record itself, which points to them, comes twice as early
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i + 2 * ahead < items.size()) {
      const v1alpha1::Machine& m = *machine_of(items[i + 2 * ahead]);
      prefetch(&m, parts == ReadParts::all ? sizeof m : sizeof m.metadata + sizeof m.spec);
    }
    if (parts == ReadParts::all && i + ahead < items.size()) {
      const auto& conditions = machine_of(items[i + ahead])->status.conditions;
      prefetch(conditions.data(), conditions.size() * sizeof conditions.front());
    }
    visit(items[i]);
  }
}

// The caches give equal lists one address (SharedList), and the machines of a set have few different ones. So what follows from some
// lists alone is computed once for them. The machines must outlive this.
template <class Value, std::size_t lists>
class OncePerLists {
 public:
  template <class Compute, class... List>
  const Value& operator()(const Compute& compute, const List&... list) {
    const Addresses key{std::to_address(list.begin())...};
    const auto found = std::ranges::find(known_, key, &Entry::first);
    if (found != known_.end()) return found->second;
    if (known_.size() == most) known_.clear();  // each machine may have a label of its own
    return known_.emplace_back(key, compute()).second;
  }

 private:
  using Addresses = std::array<const void*, lists>;
  using Entry = std::pair<Addresses, Value>;
  static constexpr std::size_t most = 8;
  std::vector<Entry> known_;
};

}  // namespace endstate
