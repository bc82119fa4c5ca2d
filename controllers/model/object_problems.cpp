// The problems of all kinds but servers and Repairs. A new condition gets a row here.
#include <algorithm>
#include <format>

#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/api_server.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/etcd.hpp"
#include "apis/v1alpha1/reasons/exposure.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/keys.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "apis/v1alpha1/reasons/problems.hpp"
#include "apis/v1alpha1/reasons/release.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/problem_parts.hpp"
#include "controllers/model/problems.hpp"

namespace endstate {
namespace {

class ObjectProblems {
 public:
  ObjectProblems(const FleetRecords& records, reconcile::WallTime now, FleetProblems& out) : records_(records), now_(now), out_(out) {}

  void run() {
    for (const auto& cluster : records_.clusters) add(*cluster);
    for (const auto& set : records_.sets) add(*set);
    for (const auto& channel : records_.channels) add(*channel);
    for (const auto& budget : records_.budgets) add_breakers(*budget);
    add_stalled(records_.budgets, "A budget can't be used", ProblemLayer::changes, "the changes of its clusters");
    add_stalled(records_.sources, "A metric source doesn't work", ProblemLayer::changes, "the checks that use it");
    add_stalled(records_.policies, "A repair policy doesn't work", ProblemLayer::changes, "its repairs");
    add_stalled(records_.targets, "Backups fail", ProblemLayer::backups, "upgrades that wait for a backup");
    add_stalled(records_.restores, "A restore doesn't go on", ProblemLayer::control_plane, "its cluster");
  }

 private:
  using enum reconcile::ConditionStatus;
  using enum Urgency;
  using Layer = ProblemLayer;

  template <class T>
  void add_stalled(const std::vector<reconcile::Ref<T>>& all, std::string_view title, Layer layer, std::string_view holds_up) {
    const ConditionProblem rows[] = {{v1alpha1::condition::stalled, true_, {}, title, warning, layer, holds_up}};
    for (const auto& o : all) {
      ProblemSubject subject{reconcile::resource_of<T>.kind, o->metadata};
      if constexpr (requires { o->spec.cluster_name; }) subject.cluster = o->spec.cluster_name;
      add_condition_problems(subject, o->status.conditions, rows, now_, out_);
    }
  }

  void add(const v1alpha1::Cluster& c) {
    namespace type = v1alpha1::condition;
    namespace why = v1alpha1::reason;
    constexpr std::string_view all_changes = "its changes and repairs";
    static constexpr ConditionProblem rows[] = {
        {type::control_plane_ready, false_, why::control_plane_creating, {}},
        {type::control_plane_ready, false_, why::restoring, {}},
        {type::control_plane_ready, false_, why::waiting_for_channel, {}},
        {type::certificates_ready, false_, why::control_plane_creating, {}},
        {type::control_plane_ready, false_, why::waiting_for_load_balancer, "A control plane has no address", warning, Layer::control_plane,
         all_changes, problem_patience},
        {type::control_plane_ready,
         false_,
         {},
         "A control plane isn't healthy",
         critical,
         Layer::control_plane,
         all_changes,
         problem_patience / 2},
        {type::certificates_ready,
         false_,
         {},
         "A control plane lacks its keys",
         critical,
         Layer::control_plane,
         all_changes,
         problem_patience},
        {type::certificates_ready, true_, why::legacy_tokens_remain, "A rotation waits for a person", waiting},
        {type::stalled, true_, why::addon_rejected, "An add-on was rolled back", warning, Layer::addons},
        {type::stalled, true_, why::no_backup_target, "An upgrade waits for backups", warning, Layer::backups, "its upgrade"},
        {type::stalled, true_, {}, "A cluster is stalled", warning, Layer::control_plane, "its change"},
        {type::admins_bound, false_, {}, "A cluster has no administrator", warning, Layer::control_plane, {}, problem_patience},
        {type::kubernetes_service_ready,
         false_,
         {},
         "Pods can't reach their API server",
         warning,
         Layer::control_plane,
         {},
         problem_patience},
        {type::rights_complete, false_, {}, "endstate lacks rights in a cluster", warning, Layer::control_plane, all_changes},
        {type::etcd_space_low, true_, why::etcd_full, "etcd is full", critical, Layer::control_plane, "all writes to the cluster"},
        {type::etcd_space_low, true_, {}, "etcd is almost full", warning, Layer::control_plane},
        {type::etcd_space_low,
         reconcile::ConditionStatus::unknown,
         {},
         "etcd can't be queried",
         warning,
         Layer::foresight,
         {},
         std::chrono::minutes(15)},
        {type::addons_ready, false_, why::applying_addons, {}},
        {type::addons_ready, false_, {}, "An add-on can't be applied", warning, Layer::addons},
        {type::addons_available, false_, why::applying_addons, {}},
        {type::addons_available, false_, {}, "An add-on lacks pods", warning, Layer::addons, {}, problem_patience / 2},
        {type::etcd_backed_up, false_, why::snapshot_pending, {}},
        {type::etcd_backed_up, false_, {}, "The snapshots of etcd fail", warning, Layer::backups, "its upgrades"},
        {type::backup_proven, false_, why::backup_pending, {}},
        {type::backup_proven, false_, why::no_backup_target, "A cluster has no backups", warning, Layer::foresight},
        {type::backup_proven, false_, {}, "The backups of a cluster fail", warning, Layer::backups, "its upgrades"},
        {type::subscribed, false_, why::ahead_of_release, {}},
        {type::subscribed, false_, why::waiting_for_channel, {}},
        {type::subscribed, false_, {}, "A cluster gets no releases"},
        {type::safeguards_off, true_, {}, "A safeguard is off", warning, Layer::foresight},
        {type::undersized, true_, {}, "A cluster outgrows its settings", warning, Layer::foresight},
        {type::paused, true_, {}, "A cluster is paused", waiting, Layer::changes, all_changes}};
    const ProblemSubject subject{"Cluster", c.metadata, c.metadata.name};
    const auto first = out_.size();
    add_condition_problems(subject, c.status.conditions, rows, now_, out_);
    if (lacks_only_pods_of_absent_nodes(c))
      std::erase_if(out_, [&](const FleetProblem& p) { return p.reason == why::addon_pods_missing && p.concerns(c.metadata); });
    add_connection(subject, c, std::span(out_).subspan(first));
    add_certificate(subject, c);
    if (const auto& glass = c.status.break_glass; glass && (glass->state == "Active" || glass->state == "Refused")) {
      auto& p = out_.emplace_back(subject.problem());
      const bool is_active = glass->state == "Active";
      p.title = is_active ? "The budgets of a cluster are suspended" : "A request to suspend budgets was refused";
      p.reason = is_active ? why::break_glass : why::break_glass_refused;
      p.message = std::format("by {}: {}", glass->by.view(), glass->reason.view()), p.since = glass->start_time;
    }
  }

  // An add-on's health allows for the machines that aren't ready. Those are at planned work, or are problems themselves.
  static bool lacks_only_pods_of_absent_nodes(const v1alpha1::Cluster& c) {
    const auto& machines = c.status.machines;
    return machines && machines->ready_replicas < machines->replicas &&
           std::ranges::all_of(c.status.addons, [](const auto& addon) { return addon.health.problem.empty(); });
  }

  // A Hosted cluster that is being created has no connection yet, and its control plane tells better why one is lost.
  void add_connection(const ProblemSubject& subject, const v1alpha1::Cluster& c, std::span<const FleetProblem> known) {
    const auto* connected = reconcile::find_condition(c.status.conditions, v1alpha1::condition::connected);
    const auto* ready = reconcile::find_condition(c.status.conditions, v1alpha1::condition::control_plane_ready);
    if (ready != nullptr && ready->reason == v1alpha1::reason::restoring) return;  // its ClusterRestore says if that takes too long
    auto since = out_of_sight_since(c);
    const bool is_hosted = c.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted;
    if (!since && !is_hosted && connected != nullptr && connected->status == false_) since = connected->last_transition_time;
    const reconcile::Text why =
        connected != nullptr && connected->status == false_ ? connected->reason : reconcile::Text(v1alpha1::reason::connection_lost);
    if (!since || std::ranges::contains(known, critical, &FleetProblem::urgency) ||
        std::ranges::contains(known, why, &FleetProblem::reason))
      return;
    auto& p = out_.emplace_back(subject.problem());
    p.urgency = critical, p.layer = Layer::control_plane, p.title = "A cluster is unreachable", p.holds_up = "its changes and repairs";
    p.reason = why, p.message = connected != nullptr ? connected->message : reconcile::Text(), p.since = *since;
  }

  void add_certificate(const ProblemSubject& subject, const v1alpha1::Cluster& c) {
    constexpr std::chrono::days notice{30}, last_notice{7};
    const auto end_of = [](const auto& one) { return one.not_after == reconcile::WallTime{} ? reconcile::WallTime::max() : one.not_after; };
    const auto& all = c.status.control_plane.certificates;
    const auto first = std::ranges::min_element(all, {}, end_of);
    if (first == all.end() || end_of(*first) >= now_ + notice) return;
    auto& p = out_.emplace_back(subject.problem());
    p.urgency = first->not_after < now_ + last_notice ? critical : warning, p.layer = Layer::foresight;
    p.title = "A certificate is near its end", p.reason = v1alpha1::reason::certificate_expiring;
    p.message = first->name.str() + " is valid until " + reconcile::format_rfc3339(first->not_after);
  }

  // What its machines or its Cluster report themselves isn't repeated.
  void add(const v1alpha1::MachineSet& set) {
    namespace type = v1alpha1::condition;
    namespace why = v1alpha1::reason;
    constexpr std::string_view waits = "A rollout waits for a person", rollout = "its rollout";
    static constexpr ConditionProblem rows[] = {
        {type::stalled, true_, why::drain_held, {}},
        {type::stalled, true_, why::revision_rejected, "A rollout has failed"},
        {type::stalled, true_, {}, "A rollout is stalled", warning, Layer::changes, rollout},
        {type::replica_failure, true_, {}, "The Machines of a set can't be written", warning, Layer::changes, rollout},
        {type::rolling_out, true_, why::waiting_for_promotion, waits, waiting, Layer::changes, rollout},
        {type::rolling_out, true_, why::partition_reached, waits, waiting, Layer::changes, rollout},
        {type::paused, true_, {}, "A set is paused", waiting, Layer::changes, rollout}};
    const ProblemSubject subject{"MachineSet", set.metadata, set.spec.cluster_name};
    const auto first = out_.size();
    add_condition_problems(subject, set.status.conditions, std::span(rows).first(std::size(rows) - (is_paused(set) ? 0 : 1)), now_, out_);
    for (auto& p : std::span(out_).subspan(first)) {
      if (p.reason == why::waiting_for_promotion) p.next = subject.command("rollout promote");
      if (p.reason == why::paused) p.next = subject.command("rollout resume");
    }
  }

  void add(const v1alpha1::ReleaseChannel& c) {
    using Phase = v1alpha1::ChannelPhase;
    namespace type = v1alpha1::condition;
    const auto phase = c.status.phase;
    const bool has_failed = phase == Phase::failed || phase == Phase::rolling_back || phase == Phase::rolled_back;
    const auto release = "Release " + c.spec.release.id.str();
    const auto failed = release + " has failed", stalled = release + " is stalled", waits = release + " waits for an approval",
               paused = release + " is paused";
    const ConditionProblem rows[] = {
        {type::stalled, true_, {}, has_failed ? failed : stalled, warning, Layer::changes, "its later waves"},
        {type::ready, false_, v1alpha1::reason::waiting_for_approval, waits, waiting, Layer::changes, "its next wave"},
        {type::ready,
         false_,
         {},
         has_failed               ? std::string_view(failed)
         : phase == Phase::paused ? std::string_view(paused)
                                  : "",
         has_failed ? warning : waiting}};
    const ProblemSubject subject{"ReleaseChannel", c.metadata};
    const auto first = out_.size();
    add_condition_problems(subject, c.status.conditions, rows, now_, out_);
    for (auto& p : std::span(out_).subspan(first))
      p.next = subject.command(p.reason == v1alpha1::reason::waiting_for_approval ? "release approve" : "release status");
  }

  // A budget's status also tells of Clusters that the reader may not see.
  void add_breakers(const v1alpha1::ChangeBudget& budget) {
    for (const auto& breaker : budget.status.breakers) {
      if (breaker.state != v1alpha1::BreakerState::open) continue;
      const auto its = std::ranges::find(records_.clusters, breaker.cluster.str(), [](const auto& c) { return c->metadata.key().str(); });
      if (its == records_.clusters.end()) continue;
      auto& p = out_.emplace_back(ProblemSubject{"Cluster", (*its)->metadata, (*its)->metadata.name}.problem());
      p.urgency = critical, p.title = "The breaker of budget " + budget.metadata.name.str() + " is open", p.holds_up = "its changes";
      p.reason = v1alpha1::reason::breaker_open, p.message = breaker.reason.str() + ": " + breaker.message.str(), p.since = breaker.since;
    }
  }

  const FleetRecords& records_;
  const reconcile::WallTime now_;
  FleetProblems& out_;
};

}  // namespace

void add_object_problems(const FleetRecords& records, reconcile::WallTime now, FleetProblems& out) {
  ObjectProblems(records, now, out).run();
}

}  // namespace endstate
