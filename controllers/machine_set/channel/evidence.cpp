#include "controllers/machine_set/channel/evidence.hpp"

#include <algorithm>

namespace endstate::machine_set {
namespace {

constexpr std::int64_t one_in = 10;  // a large set always has some broken machines

struct SomeMachines {
  std::int64_t count = 0;
  const MachineFact* first = nullptr;

  void add(const MachineFact& f) {
    if (count++ == 0) first = &f;
  }
  std::string text(std::int64_t of, const char* what) const {
    const auto& m = *first->machine;
    std::string why;
    if (!m.status.signs.empty()) why = m.status.signs.front().type.str();
    if (first->verdict.ready != nullptr && !first->ready) why = first->verdict.ready->reason.str();
    return std::to_string(count) + " of " + std::to_string(of) + " machines " + what + ", such as " + m.metadata.name.str() +
           (why.empty() ? "" : " (" + why + ")");
  }
};

// A revision that a machine is on its way from may be gone, or may have failed there. So its host's report decides.
bool runs(const MachineFact& f, const std::vector<api::PackageSlot>& packages) {
  return std::ranges::all_of(packages, [&](const api::PackageSlot& slot) {
    const auto& all = f.machine->status.packages;
    const auto has = std::ranges::find(all, slot.name, &api::MachinePackageStatus::name);
    return has != all.end() && has->actual && has->actual->name == slot.version_ref.name;
  });
}

// A cordon is no fault, and neither is work on the machine. One that is being repaired has its signs.
bool has_become_unwell(const MachineFact& f, WallTime since) {
  const auto& status = f.machine->status;
  const auto is_new = [&](const api::MachineSign& sign) { return sign.since >= since && sign.source != api::SignSource::user; };
  if (f.verdict.in_maintenance) return false;
  if (!f.ready && (was_never_well(f) || f.verdict.since() < since)) return false;
  if (f.has_faults && std::ranges::any_of(status.signs, is_new)) return true;
  return !f.ready && !f.in_flight && !f.verdict.causes.are_within({MachineCause::closed, MachineCause::cordoned});
}

}  // namespace

void add_evidence(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, api::ChannelPackages& status) {
  std::vector<Text> with_them;
  for (const auto& r : revisions.all)
    if (with_channel_packages(r.template_, *s.channel).spec.packages == r.template_.spec.packages) with_them.push_back(r.hash);
  SomeMachines behind, unwell;
  std::int64_t in_service = 0, serving = 0;
  for (const auto* some : {&facts.live, &facts.deleting})
    for (const auto& f : *some) {
      if (f.verdict.causes.has(MachineCause::out_of_sight)) return;  // its status is about to be written again
      if (!f.has_node) continue;
      ++in_service;
      if (!(f.settled && std::ranges::count(with_them, f.revision) > 0) && !runs(f, status.packages))
        behind.add(f);
      else if (!f.deleting && has_become_unwell(f, s.channel->given_time))
        unwell.add(f);
      else
        serving += f.verdict.state == MachineState::serving ? 1 : 0;
    }
  status.serving = serving;
  status.behind = behind.count == 0 ? "" : behind.text(in_service, "still have other versions");
  status.health = api::noted(status.health, unwell.count * one_in > in_service ? unwell.text(in_service, "are unhealthy") : "", s.now);
}

}  // namespace endstate::machine_set
