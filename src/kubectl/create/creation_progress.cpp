#include "src/kubectl/create/creation_progress.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"

namespace endstate::kubectl {
namespace {

namespace condition = v1alpha1::condition;

constexpr std::size_t most_machine_lines = 10;

bool condition_holds(const Json& object, std::string_view type) { return dig_text(dig_condition(object, type), "status") == "True"; }

std::string reason_with_message(const Json& part) {
  const auto message = dig_text(part, "message");
  return dig_text(part, "reason") + (message.empty() ? "" : ": " + message);
}

std::int64_t count_at(const Json& object, const char* path) {
  const auto& number = dig(object, path);
  return number.is_number_integer() ? number.get<std::int64_t>() : 0;
}

void note_stalled(const std::string& what, const Json& cause, CreationProgress& out) {
  out.stalled.push_back(what + ": " + reason_with_message(cause) + " (docs/runbook/" + dig_text(cause, "reason") + ".md)");
}

// Returns null if the Cluster isn't stalled.
const Json& cause_of_stall(const Json& cluster) {
  return condition_holds(cluster, condition::stalled) ? dig_condition(cluster, condition::stalled)
                                                      : dig(cluster, "status.resolved.problem");
}

std::string control_plane_state(const Json& cluster) {
  if (const auto& cause = cause_of_stall(cluster); !cause.is_null()) return reason_with_message(cause);
  if (auto progress = dig_text(cluster, "status.resolved.progress"); !progress.empty() && dig(cluster, "status.resolved.complete") != true)
    return progress;
  if (condition_holds(cluster, condition::control_plane_ready)) {
    const auto& endpoint = dig(cluster, "status.controlPlane.endpoint");
    return "ready at " + dig_text(endpoint, "host") + (endpoint.contains("port") ? ", port " + endpoint["port"].dump() : "");
  }
  for (const auto* cause : {&dig(cluster, "status.blockedBy"), &dig_condition(cluster, condition::control_plane_ready),
                            &dig_condition(cluster, condition::ready)})
    if (!cause->is_null()) return reason_with_message(*cause);
  return "waiting for the operator; if this lasts, see kubectl -n endstate-system get pods";
}

std::string new_machine_state(const Json& machine) {
  auto phase = dig_text(machine, "status.phase");
  if (condition_holds(machine, condition::ready) || phase.empty()) return phase.empty() ? "Pending" : "ready";
  for (const auto& package : dig_items(machine, "status.packages"))
    if (dig_text(package, "state") != "Ready" && !dig_text(package, "message").empty())
      return phase + ", package " + dig_text(package, "name") + ": " + reason_with_message(package);
  for (const auto* cause : {&dig(machine, "status.blockedBy"), &dig_condition(machine, condition::ready)})
    if (!cause->is_null()) return phase + ", " + reason_with_message(*cause);
  return phase;
}

// These may need a webhook of their own, and so a node.
bool lacks_only_own_addons(const Json& cluster) {
  const auto& all = dig_items(cluster, "status.addons");
  const auto is_own = [](const Json& addon) { return addon.contains("rollout"); };
  return std::ranges::any_of(all, is_own) &&
         std::ranges::all_of(all, [&](const Json& addon) { return is_own(addon) || dig_text(addon, "state") == "Applied"; });
}

}  // namespace

CreationProgress creation_progress(const Json& cluster, const Json& set, const std::vector<Json>& machines) {
  CreationProgress out;
  const auto wanted = count_at(set, "spec.replicas"), ready = count_at(set, "status.readyReplicas");
  out.control_plane_ready = condition_holds(cluster, condition::control_plane_ready) &&
                            (condition_holds(cluster, condition::addons_ready) || (ready == 0 && lacks_only_own_addons(cluster)));
  out.workers_ready = !set.is_null() && ready >= wanted;
  for (const auto* object : {&cluster, &set})
    if (const auto& seen = dig(*object, "status.observedGeneration"); seen > 0 && seen < dig(*object, "metadata.generation"))
      out.lines["operator"] = "hasn't seen the last edit yet";
  out.lines["control plane"] = control_plane_state(cluster);
  const auto& chosen = dig(cluster, "status.resolved.chosen.exposure");
  out.waits_for_balancer =
      (dig(cluster, "status.resolved").is_null() ? dig(cluster, "spec.controlPlane.exposure.type") : chosen) == "LoadBalancer" &&
      !dig_items(cluster, "status.conditions").empty() && dig_text(cluster, "status.controlPlane.endpoint.host").empty();
  if (const auto& cause = cause_of_stall(cluster); !cause.is_null()) note_stalled("control plane", cause, out);
  if (!condition_holds(cluster, condition::control_plane_ready)) return out;  // all else only waits for it

  for (const auto type : {condition::addons_available, condition::addons_ready})
    if (const auto& addons = dig_condition(cluster, type); !addons.is_null() && !condition_holds(cluster, type))
      out.lines["add-ons"] = reason_with_message(addons);
  out.lines["workers"] =
      set.is_null() ? "their MachineSet isn't there yet" : std::to_string(ready) + " of " + std::to_string(wanted) + " ready";
  if (const auto& blocked = dig(set, "status.rollout.blockedBy"); !blocked.is_null())
    out.lines["workers"] += ", " + reason_with_message(blocked);
  if (condition_holds(set, condition::stalled)) note_stalled("workers", dig_condition(set, condition::stalled), out);

  // Of many machines, those in trouble are shown first. One that is stalled doesn't end the wait while others can still get ready.
  std::vector<const Json*> shown;
  for (const auto& machine : machines)
    if (machines.size() <= most_machine_lines || !condition_holds(machine, condition::ready)) shown.push_back(&machine);
  const auto is_stalled = [](const Json* machine) { return condition_holds(*machine, condition::stalled); };
  std::stable_partition(shown.begin(), shown.end(), is_stalled);
  const bool none_moves =
      std::all_of(shown.begin(), shown.end(), [&](const Json* m) { return is_stalled(m) || condition_holds(*m, condition::ready); });
  shown.resize(std::min(shown.size(), most_machine_lines));
  for (const auto* machine : shown) {
    const auto host = dig_text(*machine, "status.hostRef.name");
    const auto what = "machine " + dig_text(*machine, "metadata.name") + (host.empty() ? "" : " on " + host);
    out.lines[what] = new_machine_state(*machine);
    if (none_moves && is_stalled(machine)) note_stalled(what, dig_condition(*machine, condition::stalled), out);
  }
  return out;
}

}  // namespace endstate::kubectl
