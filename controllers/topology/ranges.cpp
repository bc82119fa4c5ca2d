#include "controllers/topology/ranges.hpp"

#include <algorithm>

#include "controllers/common/network.hpp"
#include "controllers/model/cluster_size.hpp"

namespace endstate {
namespace {

using sizing::node_prefix;

constexpr int usual_prefix = 16;
// kube-apiserver refuses a larger range of Services, and the cluster's DNS has the tenth address.
constexpr int widest_services = 12, narrowest_services = 28;
// kube-controller-manager divides a range into at most 2^16 parts (cidrset.NewCIDRSet).
constexpr int widest_pods = node_prefix - 16;

int prefix_length_of(const std::string& range) { return std::stoi(range.substr(range.find('/') + 1)); }

int prefix_for_nodes(std::int64_t nodes) {
  int prefix = node_prefix;
  while (prefix > 0 && (std::int64_t{1} << (node_prefix - prefix)) < nodes) --prefix;
  return prefix;
}

// Returns "" if the text is an IPv4 range that pods or Services can have.
std::string range_form_fault(const std::string& range) {
  if (!is_range(range) || range.find(':') != std::string::npos) return "give one IPv4 range like 10.128.0.0/16, not '" + range + "'";
  const auto first = address_of(range, 0).value_or("");
  if (first != range.substr(0, range.find('/')))
    return range + " isn't the beginning of a range: write " + first + range.substr(range.find('/'));
  for (const auto special : special_networks)
    if (overlap(range, special)) return range + " overlaps the reserved range " + std::string(special) + ": choose a private one";
  return {};
}

const UsedRange* first_overlap(const std::string& range, const std::vector<UsedRange>& used) {
  const auto found = std::find_if(used.begin(), used.end(), [&](const UsedRange& u) { return overlap(range, u.range); });
  return found == used.end() ? nullptr : &*found;
}

// Tries 10.0.0.0/8 from 10.`from`.0.0 on and round again, then 172.16.0.0/12 and 100.64.0.0/10. `prefix` is at most 16.
std::string first_free_range(int prefix, int from, const std::vector<UsedRange>& used) {
  struct Block {
    int first, begin, end;  // first.begin.0.0 up to first.end.0.0
  };
  const int step = 1 << (usual_prefix - prefix);
  for (const auto& block : {Block{10, from, 256}, Block{10, 0, from}, Block{172, 16, 32}, Block{100, 64, 128}})
    for (int second = block.begin; second + step <= block.end; second += step) {
      auto range = std::to_string(block.first) + "." + std::to_string(second) + ".0.0/" + std::to_string(prefix);
      if (second % step == 0 && first_overlap(range, used) == nullptr) return range;
    }
  return {};
}

}  // namespace

std::string range_of_address(const std::string& address) {
  const auto canonical = canonical_address(address);
  if (!canonical) return {};
  return *canonical + (canonical->find(':') == std::string::npos ? "/32" : "/128");
}

std::vector<std::string> wrong_ranges(const ClusterRanges& ranges, std::int64_t nodes) {
  std::vector<std::string> out;
  if (!ranges.pods.empty()) {
    auto fault = range_form_fault(ranges.pods);
    if (fault.empty() && prefix_length_of(ranges.pods) > prefix_for_nodes(nodes))
      fault = ranges.pods + " is too small: each node gets a /24, so " + std::to_string(nodes) + " need at least a /" +
              std::to_string(prefix_for_nodes(nodes));
    if (fault.empty() && prefix_length_of(ranges.pods) < widest_pods) fault = ranges.pods + " is too large: give at most a /8";
    if (!fault.empty()) out.push_back("--pod-cidr: " + fault);
  }
  if (!ranges.services.empty()) {
    auto fault = range_form_fault(ranges.services);
    if (fault.empty() && (prefix_length_of(ranges.services) < widest_services || prefix_length_of(ranges.services) > narrowest_services))
      fault = "give a range between a /12 and a /28, not " + ranges.services;
    if (!fault.empty()) out.push_back("--service-cidr: " + fault);
  }
  if (overlap(ranges.pods, ranges.services))
    out.push_back("--pod-cidr " + ranges.pods + " and --service-cidr " + ranges.services + " overlap: change one, or leave it out");
  return out;
}

ClusterRanges chosen_ranges(ClusterRanges given, std::int64_t nodes, std::vector<UsedRange> used) {
  used.push_back({given.pods, {}});
  if (given.services.empty()) given.services = first_free_range(usual_prefix, 96, used);
  used.push_back({given.services, {}});
  if (given.pods.empty()) given.pods = first_free_range(std::clamp(prefix_for_nodes(2 * nodes), widest_pods, usual_prefix), 128, used);
  if (given.pods.empty())  // room to double is a comfort, and not a need
    given.pods = first_free_range(std::clamp(prefix_for_nodes(sizing::with_room(nodes)), widest_pods, usual_prefix), 128, used);
  return given;
}

std::vector<std::string> range_conflicts(const ClusterRanges& ranges, const std::vector<UsedRange>& used) {
  std::vector<std::string> out;
  const auto check = [&](const std::string& flag, const std::string& range) {
    if (const auto* other = first_overlap(range, used))
      out.push_back(flag + " " + range + " overlaps " + other->range + ", " + other->by + ": give another range, or leave the flag out");
  };
  check("--pod-cidr", ranges.pods);
  check("--service-cidr", ranges.services);
  return out;
}

}  // namespace endstate
