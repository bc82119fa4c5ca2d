#include "e2e/sim/pools/judge.hpp"

#include "controllers/model/versions.hpp"
#include "e2e/sim/pools/team.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::sim {

PoolJudge::PoolJudge(Stage& stage) : stage_(stage), truth_(stage.truth.pools) {
  using reconcile::resource_of;
  stage.records.clusters.changed = std::bind_front(&PoolJudge::saw_cluster, this);
  stage.records.sets.changed = std::bind_front(&PoolJudge::saw_set, this);
  stage.records.assignments.changed = std::bind_front(&PoolJudge::saw_assignment, this);
  for (const auto* resource : {&resource_of<reconcile::Deployment>, &resource_of<reconcile::StatefulSet>})
    watches_.push_back(stage.site.meta
                           .serve_watch({.verb = reconcile::Verb::watch, .resource = resource},
                                        std::bind_front(&PoolJudge::saw_workload, this), [](const reconcile::Result<void>&) {})
                           .value());
}

void PoolJudge::fail(std::string_view invariant, std::string text) {
  if (!violation_) violation_ = Violation{std::string(invariant), std::move(text), stage_.time()};
}

bool PoolJudge::is_by_operator() {
  const auto& site = stage_.site;
  if (!site.writer.empty() && site.writer != site.holder) fail("leader", site.writer + " writes, but " + site.holder + " holds the Lease");
  return !site.writer.empty();
}

// Returns whether an operator has had the time to act on what happened then. Both may have been killed, and stay away for minutes.
bool PoolJudge::is_known(MonoTime since) const {
  return stage_.site.leader() && stage_.now() - std::max(since, stage_.truth.last_disturbed) > std::chrono::minutes(1);
}

void PoolJudge::look() {
  if (!stage_.site.leader()) stage_.truth.last_disturbed = std::max(stage_.truth.last_disturbed, stage_.now());
  if (!truth_.read_again.empty()) fail("once", "the catalog has read " + truth_.read_again + ", which was stored");
  if (truth_.bad_numbers + truth_.bad_classes == 0) {
    if (carried_out_ != truth_.edits && !unfinished()) carried_out_ = truth_.edits;
    return;
  }
  if (carried_out_ == truth_.edits && is_known(truth_.bad_edit) && !stage_.truth.words.contains("pause") &&
      !reconcile::is_true(cluster().status.conditions, api::condition::stalled))
    fail("refused", "the Cluster has a bad number or class, and isn't Stalled");
}

void PoolJudge::check_change(const std::string& what) {
  stage_.tell("    " + what);
  if (carried_out_ == truth_.edits) fail("unasked", what + ", although each good edit had been carried out");
  const auto pause = stage_.truth.words.find("pause");
  if (pause != stage_.truth.words.end() && is_known(pause->second)) fail("stop", what + " while the Cluster is paused");
}

void PoolJudge::check_number(const std::string& number, const std::string& what) {
  if (number == unknown_number || number == skipping_number || number == lower_number) fail("refused", what);
}

void PoolJudge::saw_cluster(const api::Cluster* before, const api::Cluster* after) {
  if (before == nullptr || after == nullptr) return;
  const auto name = after->metadata.name.str();
  if (is_by_operator() && !(written_spec(*before) == written_spec(*after))) fail("owners", "the operator edits the spec of " + name);
  const auto& resolved = after->status.resolved;
  if (!resolved) return;
  if (resolved->cluster_class == missing_class || resolved->cluster_class == refused_class)
    fail("refused", name + " gets the class " + resolved->cluster_class.str());
  if (resolved->chosen.etcd_replicas) check_chosen(name, resolved->chosen);
  if (resolved->package_version.empty() || resolved->kubernetes_version != kubernetes_in(resolved->package_version)) return;
  const Pin now{resolved->kubernetes_version.str(), resolved->package_version.str()}, was = std::exchange(pins_[name], now);
  if (was.number == now.number && was.package_version != now.package_version)
    fail("once", "in " + name + ", " + now.number + " stood for " + was.package_version + ", and now stands for " + now.package_version);
}

void PoolJudge::check_chosen(const std::string& cluster, const api::ChosenValues& chosen) {
  const auto [first, is_new] = chosen_.try_emplace(cluster, chosen);
  if (!(first->second == chosen))
    fail("chosen", cluster + " had " + reconcile::encode(first->second) + ", and now has " + reconcile::encode(chosen));
  if (!is_new) return;
  const auto what = cluster + " gets the node port " + std::to_string(chosen.port.value_or(0));
  stage_.tell("    " + what);
  if (chosen.port == foreign_node_port) fail("ports", what + ", which a Service has");
  for (const auto& [other, its] : chosen_)
    if (other != cluster && its.port == chosen.port) fail("ports", std::string(what).append(", which ").append(other).append(" has"));
}

void PoolJudge::saw_set(const api::MachineSet* before, const api::MachineSet* after) {
  if (!is_by_operator()) return;
  const auto name = (after != nullptr ? after : before)->metadata.name.str();
  if (after == nullptr || after->metadata.deleting()) {
    if (before->metadata.deleting()) return;
    check_change("MachineSet " + name + " is deleted");
    for (const auto& [machine, ignored] : stage_.records.machines.all)
      if (machine.starts_with(name)) fail("pools", std::string("MachineSet ").append(name).append(" is deleted with ").append(machine));
    return;
  }
  const bool is_scaled = before != nullptr && before->spec.replicas && before->spec.replicas != after->spec.replicas;
  if (is_scaled && name.ends_with("elastic")) fail("owners", "the operator scales " + name + ", whose pool has no replicas");
  if (before != nullptr && !is_scaled && before->spec.template_ == after->spec.template_) return;
  auto what = "MachineSet " + name + " gets " + std::to_string(after->spec.replicas.value_or(1)) + " machines with";
  for (const auto& slot : after->spec.template_.spec.packages) what.append(" ").append(slot.version_ref.name.view());
  check_change(what);
  for (const auto& slot : after->spec.template_.spec.packages)
    if (slot.name == "kubelet") check_number(kubernetes_in(slot.version_ref.name), what);
}

void PoolJudge::saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after) {
  const auto kubelet_of = [](const api::HostAssignment* a) {
    if (a != nullptr)
      for (const auto& package : a->spec.packages)
        if (package.name == "kubelet") return package.version.name.str();
    return std::string();
  };
  const auto kubelet = kubelet_of(after);
  if (kubelet.empty() || kubelet == kubelet_of(before)) return;
  const auto what = after->spec.node_name.str() + " gets " + kubelet, server = truth_.server_has.at(std::string(the_cluster));
  stage_.tell("    " + what);
  const auto number = kubernetes_in(kubelet);
  const auto is_behind = [&](const auto& part) {
    return part.first.starts_with(the_cluster) && endstate::cluster::older(part.second, number);
  };
  const bool is_early = stage_.setup.hosted && !truth_.plane_had.contains(number) &&
                        (truth_.plane_had.empty() || std::ranges::any_of(truth_.runs, is_behind));
  if (minor_of_number(kubelet) > minor_of_number(server) || is_early) fail("skew", what + " before the control plane has that version");
}

void PoolJudge::saw_workload(const std::string& frame) {
  auto workload = nlohmann::json::parse(frame)["object"];
  const auto name = workload["metadata"].value("name", "");
  const auto& pods = workload["spec"]["template"];
  if (!name.starts_with(the_cluster) || std::exchange(templates_[name], pods) == pods) return;
  const auto number = kubernetes_in(workload["metadata"]["annotations"].value(std::string(api::annotation::package_version), ""));
  const auto what = name + " gets new pods with " + number;
  check_change(what);
  check_number(number, what);
  if (const auto has = truth_.runs.find(name); has != truth_.runs.end() && name.ends_with("apiserver"))
    if (const int step = minor_of_number(number) - minor_of_number(has->second); step < 0 || step > 1)
      fail("skew", what + ", but has " + has->second);
}

}  // namespace endstate::sim
