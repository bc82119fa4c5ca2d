#include "controllers/machine_set/loop/preflight.hpp"

#include <algorithm>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/guard/zones/zones.hpp"
#include "controllers/machine_set/checks/preflight.hpp"
#include "controllers/machine_set/settings/size.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::View;

// Reads the answers to the plan's HTTP queries: a status, or why no answer came. If the body was longer than the query allows
// (Code::invalid), the artifact exists.
void read_answers(const reconcile::Memory& memory, PreflightInput& in) {
  for (const auto& [id, fact] : memory.facts) {
    if (!is_artifact_question(id)) continue;
    const bool cut_short = !fact.body && fact.body.error().code == reconcile::Code::invalid && id.starts_with(get_id(""));
    in.answers.emplace(id, ArtifactAnswer{.status = cut_short ? 200 : fact.status,
                                          .error = fact.body ? std::string() : fact.body.error().message,
                                          .location = fact.location});
  }
}

void read_budgets(const View& view, const MachineSetSnapshot& s, SetBudgets& in) {
  const auto& name_space = s.set->metadata.name_space;
  const auto& name = s.set->spec.cluster_name;
  const auto cluster = view.get<api::Cluster>("", name_space, name);
  if (!cluster) return;
  for (auto& budget : view.list<api::ChangeBudget>(""))
    if (api::matches(budget->spec.cluster_selector, cluster->metadata.labels)) in.budgets.push_back(std::move(budget));
  in.zones = guard::zones_of(in.budgets, s.now);
  auto ledger = view.get<api::GuardLedger>("", name_space, name);
  if (ledger && ledger->spec.cluster_uid == cluster->metadata.uid) in.ledger = std::move(ledger);
  in.cluster_machines = view.by_index<api::Machine>("", machines_by_cluster, path(name_space, name));
  in.cluster_sets = view.by_index<api::MachineSet>("", sets_by_cluster, path(name_space, name));
}

void read_hosts(const View& view, const MachineSetSnapshot& s, PreflightInput& in) {
  const auto cluster = view.get<api::Cluster>("", s.set->metadata.name_space, s.set->spec.cluster_name);
  const auto connection = cluster ? connection_of(*cluster) : std::string();
  in.hosts.reserve(s.machines.size());
  for (const auto& m : s.machines) {
    if (!m->status.host_ref || m->metadata.deleting()) continue;
    auto assignment = cluster ? view.get<api::HostAssignment>(connection, {}, m->status.host_ref->uid) : nullptr;
    in.hosts.push_back({m->metadata.labels.get(api::label::revision),
                        view.get<api::Host>("", m->metadata.name_space, m->status.host_ref->name), std::move(assignment)});
  }
}

}  // namespace

void read_deletion_budgets(const View& view, MachineSetSnapshot& s) {
  const auto is_replaced = [](const auto& m) { return verdict_of(*m).wants_replacement; };
  if (s.set->metadata.deleting() || std::ssize(s.machines) > replicas_of(s) ||
      api::type(s.set->spec.rollout) == api::RolloutType::recreate || std::ranges::any_of(s.machines, is_replaced))
    read_budgets(view, s, s.budgets.emplace());
}

void read_preflight(const View& view, const reconcile::Memory& memory, MachineSetSnapshot& s) {
  if (!preflight_is_near(*s.set)) return;
  auto& in = s.preflight.emplace();
  in.known = view.synced<api::ChangeBudget>("") && view.synced<api::GuardLedger>("") && view.synced<api::Host>("");
  for (const auto& slot : s.set->spec.template_.spec.packages)
    if (auto package = view.get<api::MachinePackageVersion>("", {}, slot.version_ref.name)) in.packages.push_back(std::move(package));
  read_answers(memory, in);
  read_budgets(view, s, in);
  read_hosts(view, s, in);
}

}  // namespace endstate::machine_set
