#include "e2e/sim/director.hpp"

namespace endstate::sim {
namespace {

bool is_at(const api::Machine& machine, api::RepairStepType step) {
  return machine.status.operation && machine.status.operation->step == step;
}

bool is_canary(const Records& records, const api::Machine& machine) {
  const auto& set = records.sets.find(machine.metadata.controller()->name)->status;
  return set.rollout && set.rollout->step == "canary" && set.update_revision != set.current_revision &&
         set.update_revision == machine.metadata.labels.get(api::label::revision);
}

bool is_late_in_last_wave(const Truth& truth, const api::Machine& machine) {
  const auto cluster = std::ranges::find(truth.clusters, machine.spec.cluster_name.view(), &ClusterTruth::name);
  return cluster->wave == truth.clusters.back().wave && cluster != truth.clusters.begin() && std::prev(cluster)->wave == cluster->wave;
}

bool soaks(const Records& records, const api::Machine& machine) {
  const auto is_its = [&](const api::SubscriberNote& note) {
    return note.name == machine.spec.cluster_name && note.state == api::SubscriberState::soaking;
  };
  return std::ranges::any_of(records.channels.all, [&](const auto& c) { return std::ranges::any_of(c.second.status.clusters, is_its); });
}

bool has_cue(Stage& stage, const api::Machine& machine, Cue cue) {
  const auto& status = machine.status;
  const auto* repair = stage.records.open_repair_of(machine);
  const auto is_of_type = [&](api::OperationType type) { return status.operation && status.operation->type == type; };
  switch (cue) {
    case Cue::none: return false;
    case Cue::is_canary: return is_canary(stage.records, machine);
    case Cue::waits_for_budget: return status.blocked_by && status.blocked_by->kind == "ChangeBudget";
    case Cue::is_updated: return is_of_type(api::OperationType::update) && status.phase == api::MachinePhase::updating;
    case Cue::is_drained: return status.phase == api::MachinePhase::draining;
    case Cue::is_created: return !status.node_ref;
    case Cue::is_deleted: return is_of_type(api::OperationType::delete_);
    case Cue::has_repair: return repair != nullptr;
    case Cue::is_evicted: return is_at(machine, api::RepairStepType::evict);
    case Cue::is_rebooted: return is_at(machine, api::RepairStepType::reboot);
    case Cue::is_switched_off: return !stage.host(status.host_ref->name).is_on();
    case Cue::step_times_out: {
      const auto* order = repair != nullptr && repair->status.order ? &*repair->status.order : nullptr;
      if (order == nullptr || order->start_time == reconcile::WallTime{} || order->step != api::RepairStepType::reboot) return false;
      return stage.site.world.wall() + seconds(20) > order->start_time + order->timeout;
    }
    case Cue::needs_person: return repair != nullptr && repair->status.phase == api::RepairPhase::needs_human;
    case Cue::is_suspected: return !stage.records.cluster().status.suspects.empty() && !status.signs.empty();
    case Cue::waits_for_others: return status.blocked_by && status.blocked_by->reason == "MaxUnavailable" && status.signs.empty();
    case Cue::is_late_canary: return is_canary(stage.records, machine) && is_late_in_last_wave(stage.truth, machine);
    case Cue::soaks: return soaks(stage.records, machine);
  }
  return false;
}

}  // namespace

std::string find_cue(Stage& stage, Cue cue) {
  for (const auto& [name, machine] : stage.records.machines.all)
    if (machine.status.host_ref && has_cue(stage, machine, cue)) return name;
  return {};
}

}  // namespace endstate::sim
