#include "controllers/machine_set/preview/world_view.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/machine_set/checks/preflight.hpp"
#include "controllers/machine_set/names.hpp"

namespace endstate::machine_set {
namespace {

void find_unknown_packages(const PreviewWorld& w, MachineSetSnapshot& s) {
  if (!w.in.packages) return;
  for (const auto& slot : w.set.spec.template_.spec.packages) {
    const auto& name = slot.version_ref.name;
    const auto is_it = [&](const Ref<api::MachinePackageVersion>& p) { return p->metadata.name == name; };
    if (std::none_of(w.in.packages->begin(), w.in.packages->end(), is_it)) s.unknown_packages.push_back(name);
  }
}

void find_free_names(const PreviewWorld& w, MachineSetSnapshot& s) {
  const auto replicas = api::replicas(w.set.spec);
  const auto most = replicas + std::max<std::int64_t>(0, api::scaled(api::max_surge(w.set.spec.rollout), replicas, true));
  const auto missing = std::clamp<std::int64_t>(most - static_cast<std::int64_t>(w.machines.size()), 0, max_actions);
  const auto is_taken = [&](const std::string& name) { return w.machines.contains(Text(name)) || w.taken_names.contains(name); };
  auto found = find_names(w.set, static_cast<std::size_t>(missing), std::ssize(w.machines) >= replicas, w.now, is_taken);
  s.free_names = std::move(found.free);
  s.next_ordinal = found.next_ordinal;
}

// The loop gathers the same (controllers/machine_set/loop/preflight.cpp), but nothing can ask artifacts' addresses here.
void gather_preflight(const PreviewWorld& w, MachineSetSnapshot& s) {
  auto& out = s.preflight.emplace();
  if (w.in.packages)
    for (const auto& slot : w.set.spec.template_.spec.packages)
      for (const auto& p : *w.in.packages)
        if (p->metadata.name == slot.version_ref.name) out.packages.push_back(p);
  out.budgets = w.in.budgets;
  out.zones = w.in.zones;
  if (w.ledger) {
    auto ledger = std::make_shared<api::GuardLedger>();
    ledger->status = *w.ledger;
    ledger->status.checks = checks_of(w);
    out.ledger = std::move(ledger);
  }
  if (!out.budgets.empty() && out.ledger) {
    out.cluster_machines = w.in.others;
    out.cluster_machines.insert(out.cluster_machines.end(), s.machines.begin(), s.machines.end());
  }
  std::map<std::string_view, const Ref<api::Host>*> by_name;
  for (const auto& h : w.in.hosts) by_name[h->metadata.name.view()] = &h;
  for (const auto& m : w.in.machines) {
    if (!m->status.host_ref || m->metadata.deleting()) continue;
    const auto it = by_name.find(m->status.host_ref->name.view());
    out.hosts.push_back({m->metadata.labels.get(api::label::revision), it == by_name.end() ? Ref<api::Host>() : *it->second});
  }
}

api::CheckStatus check_of(const PreviewWorld& w, const Text& budget, const Text& name) {
  api::CheckStatus out;
  out.name = name;
  out.result = api::CheckResult::passed;
  out.time = w.now;
  if (!w.in.ledger) return out;
  for (const auto& of : w.in.ledger->checks)
    for (const auto& known : of.checks) {
      if (!(of.budget == budget) || !(known.name == name) || known.result == api::CheckResult::running) continue;
      out = known;
      out.time += w.since_begin();  // it gets no older
    }
  return out;
}

}  // namespace

std::vector<api::LedgerChecks> checks_of(const PreviewWorld& w) {
  std::vector<api::LedgerChecks> out;
  for (const auto& budget : w.in.budgets) {
    if (!budget->spec.breaker) continue;
    api::LedgerChecks of{.budget = budget->metadata.name, .checks = {}};
    for (const auto& check : budget->spec.breaker->checks) of.checks.push_back(check_of(w, budget->metadata.name, check.name));
    out.push_back(std::move(of));
  }
  return out;
}

MachineSetSnapshot snapshot_of(const PreviewWorld& w, bool with_preflight) {
  MachineSetSnapshot s;
  s.set = std::make_shared<api::MachineSet>(w.set);
  s.cluster = w.in.cluster;
  s.channel = w.in.channel;
  s.cluster.paused = false;
  s.cluster.sight = {.seen = true};  // the simulation assumes that it can be seen
  s.orphans = w.orphans;
  s.may_adopt = true;
  s.writes_settings = false;
  s.machines.reserve(w.machines.size());
  for (const auto& [name, machine] : w.machines) s.machines.push_back(machine.object);
  s.revisions = w.revisions;
  s.after = w.in.after;
  s.after_that = w.in.after_that;
  s.now = w.now;
  find_unknown_packages(w, s);
  find_free_names(w, s);
  if (with_preflight || preflight_is_near(w.set)) gather_preflight(w, s);
  return s;
}

}  // namespace endstate::machine_set
