#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {
namespace {

using Problem = std::optional<std::string>;

std::string condition_text(const std::vector<reconcile::Condition>& conditions, std::string_view type) {
  const auto* c = reconcile::find_condition(conditions, type);
  return std::string(type) +
         (c == nullptr ? " is missing" : "=" + std::string(reconcile::name_of(c->status)) + " " + c->reason.str() + " " + c->message.str());
}

class Ending {
 public:
  Ending(Stage& stage, const Deadlines& deadlines, std::set<std::string> canaries)
      : canaries_(std::move(canaries)),
        stage_(stage),
        deadlines_(deadlines),
        records_(stage.records),
        truth_(stage.truth),
        set_(records_.set()) {}

  Problem of_power(const std::set<std::string>& fenced) const {
    for (const auto& host : truth_.hosts) {
      if (stage_.host(host.name).is_on()) continue;
      const auto* machine = records_.machine_on(host.name);
      const bool is_told = machine != nullptr ? truth_.left_alone.contains(machine->metadata.uid.view()) : has_failed(host.name);
      if (!stage_.excuses(Excuse::fenced_host, fenced.contains(host.name) && is_told)) return host.name + " is left off";
    }
    return std::nullopt;
  }

  Problem of_machines() const {
    for (const auto& [name, machine] : records_.machines.all)
      if (auto problem = of_machine(machine)) return named(machine) + " " + *problem;
    for (const auto& [name, host] : records_.hosts.all)
      if (host.spec.consumer_ref && records_.machine_on(name) == nullptr) return name + " is claimed by a Machine that is gone";
    return std::nullopt;
  }

  Problem of_set() const {
    const auto& status = set_.status;
    if (status.observed_generation != set_.metadata.generation) return "the set's last edit isn't observed";
    const auto ready = std::ranges::count_if(records_.machines.all, [](const auto& m) { return is_ready(m.second); });
    if (status.ready_replicas != ready)
      return "the set says that " + std::to_string(status.ready_replicas) + " machines are Ready, and " + std::to_string(ready) + " are";
    if (is_stalled_rightly()) return std::nullopt;
    const auto stalled = condition_text(status.conditions, api::condition::stalled);
    if (std::ssize(records_.machines.all) != truth_.replicas)
      return "the set has " + std::to_string(records_.machines.all.size()) + " of " + std::to_string(truth_.replicas) + " machines; " +
             stalled;
    const auto phase = status.rollout ? status.rollout->phase : api::RolloutPhase::complete;
    if (phase == api::RolloutPhase::complete || phase == api::RolloutPhase::rolled_back) return std::nullopt;
    return "the rollout is " + std::string(reconcile::name_of(phase)) + ": " + status.rollout->message.str() + "; " + stalled;
  }

 private:
  static bool is_ready(const api::Machine& m) { return reconcile::is_true(m.status.conditions, api::condition::ready); }

  // An Evict with OutOfService leaves a host off on purpose, and its Machine may be deleted before the next step.
  bool has_failed(const std::string& host) const { return records_.hosts.find(host)->status.phase == api::HostPhase::failed; }

  bool is_broken(const api::Machine& m) const {
    return m.status.host_ref && stage_.now() - truth_.host(m.status.host_ref->name)->last_unwell < seconds(10);
  }

  // After a restore a person must delete the old assignments of free Hosts (docs/restore-etcd.md), and is told so.
  bool has_free_host() const {
    const bool is_told = std::ranges::any_of(records_.machines.all, [](const auto& entry) {
      const auto& by = entry.second.status.blocked_by;
      return by && by->message.view().find("delete the HostAssignment") != std::string_view::npos;
    });
    return std::ranges::any_of(records_.hosts.all, [&](const auto& entry) {
      const api::Host& h = entry.second;
      if (is_told && truth_.last_restored != never && records_.assignments.find(h.metadata.uid) != nullptr) return false;
      return !h.spec.consumer_ref && h.status.phase == api::HostPhase::ready && !reconcile::is_true(h.status.conditions, "Quarantined");
    });
  }

  // A set that is Stalled fires an alert. Its reason must be true.
  bool is_stalled_rightly() const {
    const auto* stalled = reconcile::find_condition(set_.status.conditions, api::condition::stalled);
    if (stalled == nullptr || stalled->status != reconcile::ConditionStatus::true_) return false;
    if (stage_.excuses(Excuse::restore, count([&](const api::Machine& m) { return names_restored_object(truth_, m); }) > 0)) return true;
    const auto is_broken_with_update = [&](const api::Machine& m) {
      return is_broken(m) && set_.status.update_revision == m.metadata.labels.get(api::label::revision);
    };
    const auto& why = stalled->reason;
    if (why == "NoFreeHost") return !has_free_host();
    if (why == "AnalysisInconclusive") return count(is_broken_with_update) > 0 || had_no_data();
    if (why == "MachinesLost") return count(is_broken_with_update) > 0;
    return why == "ProgressDeadlineExceeded" && is_progress_impossible();
  }

  template <class Matches>
  std::int64_t count(const Matches& matches) const {
    return std::ranges::count_if(records_.machines.all, [&](const auto& entry) { return matches(entry.second); });
  }

  // Machines that no rollout can mend use up the set's limit, or the rollout waits for one of them.
  bool is_progress_impossible() const {
    const auto is_lost = [&](const api::Machine& m) { return is_broken(m) || (!m.status.host_ref && !has_free_host()); };
    const auto is_awaited = [&](const api::Machine& m) {
      return is_lost(m) && (m.metadata.deleting() || m.status.revision != m.metadata.labels.get(api::label::revision) ||
                            m.status.revision == set_.status.update_revision);
    };
    return count(is_lost) >= stage_.setup.max_unavailable || count(is_awaited) > 0;
  }

  // During the analysis, Prometheus was down, or a host that has had the revision.
  bool had_no_data() const {
    const auto& analysis = set_.status.rollout->analysis;
    const auto began = analysis ? stage_.now() - (stage_.site.world.wall() - analysis->start_time) : never;
    return truth_.metrics_down > began ||
           std::ranges::any_of(canaries_, [&](const auto& name) { return truth_.host(name)->last_harmed + seconds(300) > began; });
  }

  bool calls_a_person(const api::Machine& m) const {
    if (truth_.left_alone.contains(m.metadata.uid.view()) || deadlines_.is_suspected(m)) return true;
    const auto* repair = records_.open_repair_of(m);
    if (repair == nullptr) return false;
    const auto& held = repair->status.blocked_by;
    return repair->status.phase == api::RepairPhase::needs_human || (held && held->reason == "TooManyUnhealthy");
  }

  Problem of_machine(const api::Machine& m) const {
    if (names_restored_object(truth_, m) && is_stalled_rightly()) return std::nullopt;
    const auto* repair = records_.open_repair_of(m);
    const auto waits = m.status.blocked_by ? "; it waits: " + m.status.blocked_by->message.str() : std::string();
    if (m.status.operation) return "has an operation: " + std::string(reconcile::name_of(m.status.operation->type)) + waits;
    if (!m.status.host_ref) return has_free_host() ? Problem("has no host" + waits) : std::nullopt;
    if (is_broken(m) && calls_a_person(m)) return std::nullopt;
    if (repair != nullptr && repair->status.phase == api::RepairPhase::needs_human && truth_.repair_asked.contains(m.metadata.uid.view()))
      return std::nullopt;
    if (repair != nullptr)
      return "has a Repair that is " + std::string(reconcile::name_of(repair->status.phase)) +
             (repair->status.blocked_by ? ": " + repair->status.blocked_by->message.str() : "");
    if (is_broken(m)) return "is broken, and nobody is called; " + condition_text(m.status.conditions, api::condition::ready) + waits;
    if (m.metadata.deleting()) return is_stalled_rightly() ? std::nullopt : Problem("is still being deleted" + waits);
    const auto& by = m.status.blocked_by;
    if (by && by->reason == "WaitingForSet" && !is_ready(m) && is_stalled_rightly()) return std::nullopt;  // its update was cut short
    if (!is_ready(m)) return "is well, but has " + condition_text(m.status.conditions, api::condition::ready) + waits;
    const auto* node = records_.nodes.find(m.status.host_ref->name);
    if (node == nullptr || !node->spec.taints.empty()) return "is Ready, but its Node isn't open";
    if (node->metadata.annotations.has(api::annotation::cordon)) return "is Ready, but its Node has endstate's cordon";
    auto problem = of_packages(m, *node);
    const auto phase = set_.status.rollout ? set_.status.rollout->phase : api::RolloutPhase::complete;
    const bool is_open = phase != api::RolloutPhase::complete && phase != api::RolloutPhase::rolled_back;
    return problem && stage_.excuses(Excuse::stalled_set, is_open && is_stalled_rightly()) ? std::nullopt : problem;
  }

  Problem of_packages(const api::Machine& m, const reconcile::Node& node) const {
    const auto& packages = stage_.host(m.status.host_ref->name).packages();
    const bool went_back = set_.status.rollout && set_.status.rollout->phase == api::RolloutPhase::rolled_back;
    for (const auto& p : m.spec.packages) {
      const auto& version = p.version_ref.name;
      if (!packages.installed(version)) return "doesn't run " + version.str() + ", which its spec has";
      if (truth_.is_bad(version)) return "still has the bad " + version.str();
      if (!went_back && version != truth_.wanted.at(p.name.str())) return "has " + version.str() + ", which the template hasn't";
    }
    for (const auto& [key, value] : set_.spec.template_.spec.labels)
      if (!went_back && !(value == node.metadata.labels.get(key))) return "lacks the label " + key.str() + "=" + value.str();
    return std::nullopt;
  }

  const std::set<std::string> canaries_;  // the hosts that have had the template's revision
  Stage& stage_;
  const Deadlines& deadlines_;
  const Records& records_;
  const Truth& truth_;
  const api::MachineSet& set_;
};

}  // namespace

std::optional<Violation> Judge::unfinished() const {
  const auto tried = revisions_.find(records_.set().status.update_revision.view());
  const Ending ending(stage_, deadlines_, tried != revisions_.end() ? tried->second.all_hosts : std::set<std::string>());
  if (auto problem = ending.of_power(fenced_)) return Violation{"power", std::move(*problem), stage_.time()};
  auto problem = ending.of_set();
  if (!problem) problem = ending.of_machines();
  if (problem) return Violation{"ends", std::move(*problem), stage_.time()};
  return std::nullopt;
}

}  // namespace endstate::sim
