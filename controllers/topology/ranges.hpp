// Chooses and checks the address ranges of a new cluster's pods and Services. Pure.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

namespace endstate {

struct ClusterRanges {
  std::string pods, services;  // in CIDR notation; "": not chosen
};
struct UsedRange {
  std::string range;
  std::string by;  // "the address of Host h1"
};

// Returns the range that has only this address, or "" if the text is no address.
std::string range_of_address(const std::string& address);

// Returns a line for each fault that the ranges have wherever they are used: their form, their size, and an overlap of the two.
std::vector<std::string> wrong_ranges(const ClusterRanges& ranges, std::int64_t nodes);
// Fills in what is "" with the first private range that overlaps nothing. That of pods has room for at least twice the nodes.
ClusterRanges chosen_ranges(ClusterRanges given, std::int64_t nodes, std::vector<UsedRange> used);
// Returns a line for each range that overlaps a used one.
std::vector<std::string> range_conflicts(const ClusterRanges& ranges, const std::vector<UsedRange>& used);

}  // namespace endstate
