#include "controllers/host/parts.hpp"

#include <algorithm>
#include <format>

namespace endstate::host {

using reconcile::Text;

std::string lost_parts(const v1alpha1::Parts& expected, const v1alpha1::Parts& found) {
  std::string out;
  const auto add = [&](std::int64_t has, std::int64_t had, std::string_view what) {
    out += std::format("{}{} of {} {}", out.empty() ? "it has " : "; ", has, had, what);
  };
  const auto add_list = [&](const std::vector<Text>& has, std::vector<Text> missing, std::string_view what) {
    if (has.size() >= missing.size()) return;
    add(std::ssize(has), std::ssize(missing), what);
    for (const auto& part : has)
      if (const auto at = std::ranges::find(missing, part); at != missing.end()) missing.erase(at);
    for (const auto& part : missing) out.append(&part == missing.data() ? ", and lacks " : ", ").append(part.view());
  };
  if (found.processors > 0 && found.processors < expected.processors) add(found.processors, expected.processors, "processors");
  if (found.memory_mib > 0 && found.memory_mib < expected.memory_mib) add(found.memory_mib, expected.memory_mib, "MiB of memory");
  add_list(found.links, expected.links, "network adapters");
  add_list(found.disks, expected.disks, "disks");
  return out;
}

v1alpha1::Parts next_expected(v1alpha1::Parts expected, const v1alpha1::Parts& found, bool has_pods) {
  expected.processors = std::max(expected.processors, found.processors);
  expected.memory_mib = std::max(expected.memory_mib, found.memory_mib);
  for (const auto list : {&v1alpha1::Parts::disks, &v1alpha1::Parts::links}) {
    const auto has = (found.*list).size(), had = (expected.*list).size();
    if (has == had || (has > had && !has_pods)) expected.*list = found.*list;
  }
  return expected;
}

}  // namespace endstate::host
