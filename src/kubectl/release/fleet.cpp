#include "src/kubectl/release/fleet.hpp"

#include <algorithm>
#include <map>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/run.hpp"
#include "controllers/model/verdict.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Ref, reconcile::Text;

void add_turn(const api::Cluster& cluster, const std::vector<Ref<api::MachineSet>>& sets, ClusterInFleet& out) {
  if (!cluster.spec.channel_ref) return;
  out.channel = cluster.spec.channel_ref->name;
  out.state = "Waiting";
  if (const auto* turn = channel::turn_of(cluster)) {
    std::vector<const api::MachineSet*> own;
    for (const auto& set : sets)
      if (set->spec.cluster_name == out.name && set->metadata.name_space == out.name_space) own.push_back(set.get());
    const auto run = channel::run_of(cluster, own);
    out.wave = turn->wave, out.release = turn->release.id, out.message = turn->message;
    out.state = turn->result != api::TurnResult::none ? reconcile::name_of(turn->result)
                : channel::goes_back(cluster)         ? "RollingBack"
                : run.reached                         ? "Soaking"
                                                      : "Updating";
    if (turn->rollback.value_or(false) && !run.behind.empty()) out.state = api::reason::not_taken_back, out.message = run.behind;
    if (turn->result == api::TurnResult::none && !run.unwell.empty())
      out.state = api::reason::unwell_with_release, out.message = run.unwell;
  }
  const auto* subscribed = reconcile::find_condition(cluster.status.conditions, api::condition::subscribed);
  if (subscribed != nullptr && subscribed->status == api::ConditionStatus::false_)
    out.state = subscribed->reason, out.message = subscribed->message;
}

// A Machine's spec is what it should have. If it hasn't got that yet, it runs what others with its present revision run.
void add_machines(const std::vector<const api::Machine*>& machines, ClusterInFleet& out) {
  std::map<std::string, const api::Machine*, std::less<>> by_revision;
  for (const auto* m : machines) by_revision.try_emplace(desired_revision(*m), m);
  std::map<std::pair<Text, Text>, std::int64_t> counts;
  for (const auto* m : machines) {
    ++out.machines;
    out.ready += verdict_of(*m).is_ready() ? 1 : 0;
    const auto like = by_revision.find(m->status.revision.view());
    if (like == by_revision.end())
      ++out.unknown;
    else
      for (const auto& slot : like->second->spec.packages) ++counts[{slot.name, slot.version_ref.name}];
  }
  for (const auto& [what, count] : counts) out.packages.push_back({what.first, what.second, count});
}

std::string packages_text(const ClusterInFleet& c) {
  std::string out;
  for (const auto& p : c.packages)
    out.append(out.empty() ? "" : ", ")
        .append(p.version.view())
        .append(p.machines == c.machines ? "" : " (" + std::to_string(p.machines) + ")");
  if (c.unknown > 0) out.append(out.empty() ? "" : ", ").append("changing (" + std::to_string(c.unknown) + ")");
  return out;
}

}  // namespace

FleetVersions fleet_of(const std::vector<Ref<api::Cluster>>& clusters, const std::vector<Ref<api::MachineSet>>& sets,
                       const std::vector<Ref<api::Machine>>& machines) {
  std::map<reconcile::Key, std::vector<const api::Machine*>> by_cluster;
  for (const auto& m : machines) by_cluster[{m->metadata.name_space, m->spec.cluster_name}].push_back(m.get());
  FleetVersions out;
  for (const auto& cluster : clusters) {
    const auto& plane = cluster->status.control_plane;
    auto& row = out.clusters.emplace_back(
        ClusterInFleet{cluster->metadata.name_space, cluster->metadata.name, plane.version, plane.package_version});
    add_turn(*cluster, sets, row);
    add_machines(by_cluster[cluster->metadata.key()], row);
  }
  return out;
}

std::string fleet_table(const FleetVersions& fleet) {
  if (fleet.clusters.empty()) return {};
  std::vector<std::vector<std::string>> rows{
      {"NAMESPACE", "CLUSTER", "KUBERNETES", "CHANNEL", "WAVE", "RELEASE", "STATE", "READY", "PACKAGES"}};
  for (const auto& c : fleet.clusters) {
    auto& row = rows.emplace_back();
    for (const auto* text : {&c.name_space, &c.name, &c.kubernetes, &c.channel, &c.wave, &c.release, &c.state})
      row.push_back(text->empty() ? "-" : plain(*text));
    row.push_back(std::to_string(c.ready) + "/" + std::to_string(c.machines));
    row.push_back(packages_text(c));
  }
  return table(rows);
}

std::string fleet_csv(const FleetVersions& fleet) {
  auto out = csv_line(
      {"namespace", "cluster", "kubernetes", "controlPlane", "channel", "wave", "release", "state", "slot", "version", "machines"});
  for (const auto& c : fleet.clusters) {
    auto packages = c.packages;
    if (packages.empty() || c.unknown > 0) packages.push_back({.machines = packages.empty() ? c.machines : c.unknown});
    for (const auto& p : packages)
      out += csv_line({c.name_space.str(), c.name.str(), c.kubernetes.str(), c.control_plane.str(), c.channel.str(), c.wave.str(),
                       c.release.str(), c.state.str(), p.slot.str(), p.version.str(), std::to_string(p.machines)});
  }
  return out;
}

}  // namespace endstate::kubectl
