#include "controllers/machine_set/names.hpp"

#include <algorithm>

#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {

std::string machine_name(std::string_view set_name, std::string_view set_uid, std::uint64_t ordinal) {
  std::string seed(set_uid);
  seed.append("/").append(std::to_string(ordinal));
  return std::string(set_name).append("-").append(reconcile::hash_of(seed).substr(0, 5));
}

FoundNames find_names(const v1alpha1::MachineSet& set, std::size_t wanted, bool is_full, reconcile::WallTime now,
                      const std::function<bool(const std::string&)>& is_taken) {
  constexpr std::int64_t a_second = 100'000;  // more ordinals than a set uses, so that the time is above all that a lost status had
  constexpr std::int64_t widest_gap = 16;     // of creations that failed, and aren't needed any more
  const auto name_at = [&](std::int64_t ordinal) {
    return machine_name(set.metadata.name, set.metadata.uid, static_cast<std::uint64_t>(ordinal));
  };
  const auto seconds = std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count();
  FoundNames out{.free = {}, .next_ordinal = set.status.next_ordinal.value_or(seconds * a_second)};
  // While machines are missing, a gap may be a creation that the cache doesn't show yet.
  for (auto ordinal = out.next_ordinal; ordinal <= out.next_ordinal + (is_full ? widest_gap : 0); ++ordinal)
    if (is_taken(name_at(ordinal))) out.next_ordinal = ordinal + 1;
  for (auto ordinal = out.next_ordinal; out.free.size() < wanted; ++ordinal)
    if (const auto name = name_at(ordinal); !is_taken(name) && std::ranges::count(out.free, name, &reconcile::Text::view) == 0)
      out.free.emplace_back(name);
  return out;
}

std::string revision_name(std::string_view set_name, std::string_view hash) { return std::string(set_name).append("-").append(hash); }

std::string canonical_template(const v1alpha1::MachineTemplate& t) {
  auto released = t;
  released.spec.host_selector.reset();
  return reconcile::encode(released);
}

}  // namespace endstate::machine_set
