// What the judges let pass. docs/simulation.md has a sentence for each, and every run prints how often each applied.
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace endstate::sim {

enum class Excuse : std::uint8_t {
  late_word,
  late_node,
  restore,
  no_record,
  asked_repair,
  out_before,
  unreachable_node,
  fenced_host,
  own_fault,
  unquiet,
  unseen_undo,
  moved_cluster,
  newer_cluster,
  stalled_set,
  early_grant,
};
inline constexpr std::array<std::string_view, 15> excuse_names{
    "late-word", "late-node", "restore",     "no-record",     "asked-repair",  "out-before",  "unreachable-node", "fenced-host",
    "own-fault", "unquiet",   "unseen-undo", "moved-cluster", "newer-cluster", "stalled-set", "early-grant"};

using ExcuseCounts = std::array<std::int64_t, excuse_names.size()>;

}  // namespace endstate::sim
