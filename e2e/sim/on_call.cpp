#include "apis/v1alpha1/reasons/host.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "e2e/sim/director.hpp"

namespace endstate::sim {

using reconcile::resource_of;

// Half of the requests leave it to endstate to find the rule.
void People::start_repair(const Step& step) {
  const auto* machine = choose_machine(step);
  if (machine == nullptr) return;
  const std::string rule = step.who % 2 == 0 ? "kernel" : "";
  stage_.tell("a person asks for a repair of " + machine->metadata.name.str() + " on " + machine->status.host_ref->name.str() +
              (rule.empty() ? "" : " by the rule " + rule));
  stage_.truth.repair_asked.insert(machine->metadata.uid.str());
  stage_.site.patch(resource_of<api::Machine>, machine->metadata.name.str(),
                    annotation(api::annotation::remediate_machine, rule + "@" + std::to_string(++requests_)));
}

const api::Repair* People::choose_repair(const Step& step) const {
  if (const auto* cued = stage_.subject()) return stage_.records.open_repair_of(*cued);
  std::vector<const api::Repair*> open;
  for (const auto& [name, repair] : stage_.records.repairs.all)
    if (!is_final(repair.status.phase)) open.push_back(&repair);
  return open.empty() ? nullptr : open[step.who % open.size()];
}

void People::end_repair(const Step& step) {
  const auto* repair = choose_repair(step);
  if (repair == nullptr) return;
  const auto name = repair->metadata.name.str();
  const auto id = repair->metadata.uid.str().substr(0, 8);  // so begin the ids of its orders
  stage_.truth.words["cancel " + id] = stage_.now();
  stage_.truth.left_alone.insert(repair->spec.subject.uid.str());
  if (step.move == Move::delete_repair) stage_.truth.deleted_repairs.insert(id);
  stage_.tell("a person " + std::string(step.move == Move::cancel_repair ? "cancels" : "deletes") + " Repair " + name);
  if (step.move == Move::cancel_repair)
    stage_.site.patch(resource_of<api::Repair>, name, annotation(api::annotation::cancel, "by a person"));
  else
    stage_.site.remove(resource_of<api::Repair>, name);
}

void People::acknowledge(const Step& step) {
  const auto* repair = choose_repair(step);
  if (repair == nullptr || repair->status.phase != api::RepairPhase::needs_human) return;
  const auto name = repair->metadata.name.str(), ticket = "ticket " + std::to_string(++requests_);
  stage_.tell("a person acknowledges Repair " + name + " with " + ticket);
  stage_.site.patch(resource_of<api::Repair>, name, annotation(api::annotation::acknowledge, ticket));
  stage_.after(step.lasts, [this, name, ticket] {
    const auto* still = stage_.records.repairs.find(name);
    if (still == nullptr || still->status.phase != api::RepairPhase::needs_human || stage_.site.troubles.api_down > 0) return;
    stage_.tell("the person releases Repair " + name);
    stage_.truth.repair_asked.insert(still->spec.subject.uid.str());
    stage_.site.patch(resource_of<api::Repair>, name, annotation(api::annotation::release, ticket));
  });
}

// As docs/runbook/CurrentRevisionUnknown.md says: of the revisions that machines have, the person names the one that was good before.
void People::answer_set() {
  stage_.after(std::chrono::minutes(2), [this] { answer_set(); });
  const auto& status = stage_.records.set().status;
  const auto* stalled = reconcile::find_condition(status.conditions, api::condition::stalled);
  if (stalled == nullptr || stalled->reason != "CurrentRevisionUnknown" || stage_.site.troubles.api_down > 0) return;
  std::string oldest;
  auto its_place = good_.size() + 1;
  for (const auto& [name, machine] : stage_.records.machines.all) {
    const auto is_its = [&packages = machine.spec.packages](const Versions& versions) {
      return std::ranges::all_of(packages, [&](const auto& p) { return p.version_ref.name == versions.at(p.name.str()); });
    };
    const auto is_bad = [&](const api::PackageSlot& p) { return stage_.truth.is_bad(p.version_ref.name); };
    const auto place = static_cast<std::size_t>(std::ranges::find_if(good_, is_its) - good_.begin());
    if (place >= its_place || std::ranges::any_of(machine.spec.packages, is_bad)) continue;
    its_place = place;
    oldest = machine.metadata.labels.get(api::label::revision);
  }
  stage_.tell("a person says that revision " + oldest + " is the current one");
  stage_.site.patch(resource_of<api::MachineSet>, the_set, annotation(api::annotation::current_revision, oldest));
}

// As docs/runbook/DrainHeld.md and DrainBlocked.md say. The person looks at the host first, and lets a Repair go on when no pod is
// protected.
void People::answer_drains() {
  stage_.after(std::chrono::minutes(10), [this] { answer_drains(); });
  if (stage_.site.troubles.api_down > 0) return;
  std::vector<std::string> dead, blocked;
  for (const auto& [name, m] : stage_.records.machines.all) {
    const auto& by = m.status.blocked_by;
    if (!by || by->message.view().find("force-delete=WHY") == std::string_view::npos || !m.status.host_ref) continue;
    if (stage_.truth.host(m.status.host_ref->name)->dead && stage_.truth.deleted.insert(m.metadata.uid.str()).second) dead.push_back(name);
  }
  for (const auto& [name, r] : stage_.records.repairs.all) {
    const auto& by = r.status.blocked_by;
    if (r.status.phase != api::RepairPhase::needs_human || !by || by->reason != "DrainBlocked" || stage_.site.troubles.pods_protected > 0)
      continue;
    stage_.truth.repair_asked.insert(r.spec.subject.uid.str());
    blocked.push_back(name);
  }
  for (const auto& name : dead) {
    stage_.tell("a person says that the host of " + name + " is off");
    stage_.site.patch(resource_of<api::Machine>, name, annotation(api::annotation::force_delete, "it is off"));
  }
  for (const auto& name : blocked) {
    stage_.tell("a person releases Repair " + name + ", whose eviction was refused");
    stage_.site.patch(resource_of<api::Repair>, name, annotation(api::annotation::release, "ticket " + std::to_string(++requests_)));
  }
}

// What docs/runbook/MachineGone.md advises against.
void People::remove_finalizer(const Step& step) {
  const auto* machine = choose_machine(step);
  if (machine == nullptr) return;
  const auto name = machine->metadata.name.str(), uid = machine->metadata.uid.str(), host = machine->status.host_ref->name.str();
  stage_.tell("a person deletes " + name + " on " + host + ", and removes its finalizer");
  stage_.truth.deleted.insert(uid);
  stage_.truth.orphaned.insert(uid);
  stage_.truth.host(host)->last_harmed = stage_.now();
  stage_.site.remove(resource_of<api::Machine>, name);
  stage_.site.patch(resource_of<api::Machine>, name, {{"metadata", {{"finalizers", nullptr}}}});
  stage_.after(step.lasts, [this, host, uid] { release_orphan(host, uid, 0); });
}

// The person acts only if the Host says that it is an orphan, and uses force if nothing else has helped.
void People::release_orphan(const std::string& host, const std::string& machine_uid, int asked) {
  constexpr int patience = 4;
  const auto& stored = *stage_.records.hosts.find(host);
  if (!stored.spec.consumer_ref || stored.spec.consumer_ref->uid != machine_uid) return;
  const bool is_told = reconcile::is_true(stored.status.conditions, api::condition::orphaned) && stage_.site.troubles.api_down == 0;
  if (is_told && (asked == 0 || asked == patience)) {
    stage_.tell("a person releases " + host + (asked == 0 ? "" : " by force"));
    stage_.site.patch(
        resource_of<api::Host>, host,
        asked == 0 ? annotation(api::annotation::release_host, machine_uid) : annotation(api::annotation::force_delete, "stuck"));
  }
  stage_.after(std::chrono::minutes(5), [=, this] { release_orphan(host, machine_uid, asked + (is_told ? 1 : 0)); });
}

}  // namespace endstate::sim
