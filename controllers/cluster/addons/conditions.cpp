#include "controllers/cluster/addons/conditions.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/addons/custom_resources.hpp"
#include "controllers/cluster/addons/pods.hpp"
#include "controllers/cluster/addons/progress.hpp"
#include "controllers/cluster/addons/workloads.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/pki/certificates.hpp"

namespace endstate::addons {
namespace {

class PodConditionWriter {
 public:
  PodConditionWriter(const AddonsSnapshot& s, const std::vector<api::AddonStatus>& addons) : s_(s), addons_(addons) {}

  std::vector<api::Condition> out_of_sight(std::string_view why) {
    set(api::condition::addons_available, api::ConditionStatus::unknown, api::reason::connection_lost,
        "the add-ons' workloads can't be read: " + std::string(why));
    return std::move(out_);
  }
  std::vector<api::Condition> seen(const WorkloadsReport& report) {
    available(report);
    if (awaits_next_ca(*s_.cluster)) restarted(report);
    return std::move(out_);
  }

 private:
  void available(const WorkloadsReport& report) {
    constexpr auto type = api::condition::addons_available;
    std::string faults;
    for (const auto& f : report.faults) append(faults, "add-on " + f.addon.str() + ": " + f.text);
    if (!faults.empty()) return set(type, api::ConditionStatus::false_, api::reason::addon_pods_missing, faults);
    for (const auto& a : addons_)
      if (a.state == api::AddonState::pending || a.hash.empty()) append(faults, "add-on " + a.name.str() + " isn't applied or pruned yet");
    if (!faults.empty()) return set(type, api::ConditionStatus::false_, api::reason::applying_addons, faults);
    if (!report.known) return keep(type);
    set(type, api::ConditionStatus::true_, api::reason::ready, report.count == 0 ? "the add-ons have no workloads" : "");
  }

  // Pods that can't start, e.g. for lack of room, hold nothing up: they get the bundle when they do.
  void restarted(const WorkloadsReport& report) {
    constexpr auto type = api::condition::addons_restarted;
    std::string faults;
    for (const auto& a : *s_.addons) {
      if (!a.uses_trust) continue;
      const auto status = std::find_if(addons_.begin(), addons_.end(), [&](const auto& x) { return x.name == a.name; });
      if (s_.root_cas < 2) {
        faults = "kube-controller-manager hasn't put the next CA into the ConfigMap kube-system/kube-root-ca.crt yet";
        break;
      }
      if (status == addons_.end() || !a.error.empty() || status->hash != a.hash)
        append(faults, "add-on " + a.name + " isn't applied yet (see AddonsReady)");
      for (const auto& f : report.faults)
        if (f.addon == a.name && f.outdated) append(faults, "add-on " + a.name + ": " + f.text);
    }
    if (!faults.empty()) return set(type, api::ConditionStatus::false_, api::reason::waiting_for_addons, faults);
    if (!report.known) return keep(type);
    set(type, api::ConditionStatus::true_, api::reason::ready, "");
  }

  static void append(std::string& list, const std::string& one) { list += (list.empty() ? "" : "; ") + one; }
  void set(std::string_view type, api::ConditionStatus status, std::string_view why, std::string_view message) {
    out_.push_back(cluster_condition(*s_.cluster, type, status, why, message, s_.now.wall));
  }
  void keep(std::string_view type) {
    if (const auto* old = reconcile::find_condition(s_.cluster->status.conditions, type)) out_.push_back(*old);
  }

  const AddonsSnapshot& s_;
  const std::vector<api::AddonStatus>& addons_;
  std::vector<api::Condition> out_;
};

void note_health(const AddonsSnapshot& s, const WorkloadsReport& report, api::AddonStatus& addon) {
  const auto fault = std::ranges::find_if(report.faults, is_serious_fault_of(*s.cluster, addon));
  std::string problem = fault != report.faults.end() ? fault->text : report.known ? "" : addon.health.problem.str();
  if (addon.state != api::AddonState::applied) problem = addon.message.empty() ? "it isn't applied yet" : addon.message.str();
  addon.health = api::noted(addon.health, cut(problem, 512), std::chrono::floor<std::chrono::seconds>(s.now.wall));
}

}  // namespace

api::Condition cluster_condition(const api::Cluster& cluster, std::string_view type, api::ConditionStatus status, std::string_view reason,
                                 std::string_view message, reconcile::WallTime now) {
  const auto* old = reconcile::find_condition(cluster.status.conditions, type);
  const reconcile::WallTime second = std::chrono::floor<std::chrono::seconds>(now);
  return {.type = type,
          .status = status,
          .reason = reason,
          .message = cut(message, 4096),
          .last_transition_time = old && old->status == status ? old->last_transition_time : second,
          .observed_generation = cluster.metadata.generation};
}

bool awaits_next_ca(const api::Cluster& c) {
  const auto& all = c.status.control_plane.rotations;
  return std::any_of(all.begin(), all.end(), [](const api::KeyRotation& r) {
    return r.name == cluster::secret_suffix(cluster::CaName::cluster) && r.stage == api::RotationStage::trust &&
           r.start_time != reconcile::WallTime{};
  });
}

std::vector<api::Condition> pod_conditions(const AddonsSnapshot& s, std::vector<api::AddonStatus>& addons, reconcile::MonoTime changed,
                                           reconcile::Plan& plan) {
  PodConditionWriter writer(s, addons);
  if (s.connection.reachable != api::ConditionStatus::true_) {
    for (auto& addon : addons) note_progress(s, nullptr, addon, plan);
    return writer.out_of_sight(s.connection.message);
  }
  const auto& machines = s.cluster->status.machines;
  auto report = judge_workloads(addons, connection_of(*s.cluster), *s.memory, changed, machines ? machines->replicas : 0);
  explain_by_pods(s, addons, report, plan);
  judge_custom_resources(s, addons, changed, report);
  plan.queries.insert(plan.queries.begin(), report.queries.begin(), report.queries.end());  // those of pruning may reach the limit
  if (!report.queries.empty()) reconcile::look_again(plan.again, report.again);
  for (auto& addon : addons) {
    note_health(s, report, addon);
    note_progress(s, &report, addon, plan);
  }
  return report.error.empty() ? writer.seen(report) : writer.out_of_sight(report.error);
}

}  // namespace endstate::addons
