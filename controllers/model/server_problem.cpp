// The one problem of a server, whether its Host, its Machine or its Node reports it.
#include <algorithm>
#include <format>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "apis/v1alpha1/reasons/info.hpp"
#include "apis/v1alpha1/reasons/installation.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/model/downtime.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/problem_parts.hpp"
#include "controllers/model/problems.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate {
namespace {

struct SymptomMeaning {
  int rank = 0;  // the symptom with the lowest one is taken for the cause
  ProblemLayer layer{};
  std::string_view title;
  reconcile::Text reason;
  std::string_view log{};  // the flag of `logs` that shows more
};

SymptomMeaning meaning_of(const v1alpha1::MachineSign& sign) {
  namespace type = v1alpha1::condition;
  namespace why = v1alpha1::reason;
  using Layer = ProblemLayer;
  constexpr std::string_view silent = "A server doesn't answer";
  const reconcile::Text& own = sign.reason.empty() ? sign.type : sign.reason;
  if (sign.type == v1alpha1::sign::powered_off) return {0, Layer::power, silent, why::agent_silent};
  if (sign.type == type::node_ready && sign.status == reconcile::ConditionStatus::unknown)
    return {1, Layer::power, silent, sign.reason == why::kubelet_silent ? own : reconcile::Text(why::node_unhealthy)};
  if (sign.type == type::agent_alive) return {2, Layer::power, "The agent of a server is silent", own};
  if (sign.type == why::hardware_failed || sign.type == why::part_lost || sign.type == "FilesystemReadOnly")
    return {3, Layer::host, "A server has broken hardware", sign.type, "--kernel"};
  if (sign.type == "DiskAlmostFull" || sign.type == "DiskPressure") return {4, Layer::host, "A disk is almost full", "DiskAlmostFull"};
  if (sign.type == type::node_ready)
    return {5, Layer::node, "A node isn't ready", sign.reason == why::node_gone ? own : reconcile::Text(why::node_unhealthy),
            "--unit kubelet"};
  if (sign.type == type::packages_ready) return {6, Layer::packages, "A package doesn't work", own};
  if (sign.type == v1alpha1::kubeadm::member_healthy) return {7, Layer::control_plane, "A member of a control plane isn't healthy", own};
  if (sign.type == v1alpha1::validation::condition) return {7, Layer::host, "A server has failed its check", own};
  if (sign.reason == why::waiting_for_pod) return {8, Layer::pods, "A node lacks a pod that it needs", own};
  return {9, Layer::foresight, "A server has a symptom", sign.type};
}

class ServerProblem {
 public:
  ServerProblem(const v1alpha1::Host* host, const v1alpha1::Machine* machine, const v1alpha1::Cluster* cluster, reconcile::WallTime now)
      : host_(host),
        machine_(machine),
        cluster_(cluster),
        now_(now),
        subject_{host != nullptr ? "Host" : "Machine", host != nullptr ? host->metadata : machine->metadata,
                 machine != nullptr ? machine->spec.cluster_name : reconcile::Text()} {}

  std::optional<FleetProblem> run() {
    // What is known of the machines of an unreachable cluster is old, and that is the cluster's problem.
    if (machine_ != nullptr && (cluster_ == nullptr || !out_of_sight_since(*cluster_))) {
      add_symptoms();
      add_work();
    }
    if (host_ != nullptr && !is_in_maintenance(*host_)) add_host();
    const auto first = std::ranges::min_element(found_, {}, [](const FleetProblem& p) { return std::pair(p.urgency, p.layer); });
    return first == found_.end() ? std::nullopt : std::optional(std::move(*first));
  }

 private:
  using enum reconcile::ConditionStatus;
  using enum Urgency;
  using Layer = ProblemLayer;

  // An operation has a deadline, after which its machine is Stalled. The order of a repair is planned only if a person has asked for it.
  bool is_at_planned_work() const {
    const auto& status = machine_->status;
    if (host_ != nullptr ? is_in_maintenance(*host_) : verdict_of(*machine_).in_maintenance) return true;
    const bool is_asked_for = machine_->metadata.annotations.has(v1alpha1::annotation::remediate_machine);
    if (status.operation) return !status.operation->step || is_asked_for;
    const auto& last = status.last_operation;  // pods and members start after their Node is back
    return is_asked_for && last && last->result == v1alpha1::OperationResult::succeeded && now_ - last->end_time < problem_patience;
  }

  void add_symptoms() {
    if (machine_->status.signs.empty() || is_at_planned_work()) return;
    std::vector<std::pair<SymptomMeaning, const v1alpha1::MachineSign*>> all;
    for (const auto& sign : machine_->status.signs) {
      auto meaning = meaning_of(sign);
      const bool is_open = sign.status == unknown && meaning.layer != Layer::power;  // a gate that nobody reports says nothing
      const bool may_pass = (meaning.layer == Layer::pods || is_open) && now_ - sign.since < problem_patience;
      if (sign.source != v1alpha1::SignSource::user && !may_pass) all.emplace_back(std::move(meaning), &sign);
    }
    if (all.empty()) return;
    std::ranges::stable_sort(all, {}, [](const auto& one) { return one.first.rank; });
    const auto& [meaning, sign] = all.front();
    auto& p = found_.emplace_back(subject_.problem());
    p.layer = meaning.layer, p.title = meaning.title, p.reason = meaning.reason, p.since = sign->since;
    const auto is_silence = [](const auto& one) { return one.first.reason == v1alpha1::reason::agent_silent; };
    if (meaning.layer == Layer::power && std::ranges::any_of(all, is_silence)) p.reason = v1alpha1::reason::agent_silent;
    auto message = words_of(*sign);
    constexpr std::size_t most_symptoms = 3;
    for (std::size_t i = 1; i < std::min(all.size(), most_symptoms); ++i)
      if (meaning.layer != Layer::power || all[i].first.layer == Layer::power) message += "; " + words_of(*all[i].second);
    p.message = message;
    if (!meaning.log.empty() && host_ != nullptr) p.next = subject_.command(std::format("logs {}", meaning.log));
    if (holds_control_plane() && meaning.layer <= Layer::control_plane) p.urgency = critical;
    if (is_planned_downtime(*machine_, sign->since, now_)) p.urgency = waiting;
  }
  static std::string words_of(const v1alpha1::MachineSign& sign) {
    return sign.message.empty() ? std::format("{} is {}", sign.type.view(), reconcile::name_of(sign.status)) : sign.message.str();
  }
  bool holds_control_plane() const { return is_member(*machine_, cluster_); }

  void add_work() {
    namespace type = v1alpha1::condition;
    namespace why = v1alpha1::reason;
    static constexpr ConditionProblem rows[] = {
        {type::drained, false_, why::drain_held, "A drain is held", warning, Layer::pods},
        {type::drained, false_, why::drain_blocked, "A drain is held", warning, Layer::pods, {}, problem_patience},
        {type::drained, false_, why::eviction_refused, "A drain is held", warning, Layer::pods, {}, problem_patience},
        {type::host_claimed, false_, {}, "A machine has no server", warning, Layer::changes, {}, problem_patience / 2},
        {type::stalled, true_, {}, "A machine is stalled", warning, Layer::packages},
        {type::cluster_info, false_, why::cluster_info_refused, "A server can't follow its cluster"},
        {type::cluster_info, false_, why::cluster_info_failed, "A server can't follow its cluster"},
        {type::cluster_info, false_, why::cluster_info_missing, "A server can't follow its cluster"},
        {type::edit_applied, false_, why::address_pending, {}},
        {type::edit_applied, false_, {}, "An edit has no effect"},
        {type::external_conditions, false_, {}, "A condition can't be read"}};
    const auto& status = machine_->status;
    const auto first = found_.size();
    add_condition_problems(subject_, status.conditions, rows, now_, found_);
    if (const auto& by = status.blocked_by; by && machine_->metadata.deleting() && now_ - by->since >= problem_patience) {
      auto& p = found_.emplace_back(subject_.problem());
      p.urgency = waiting, p.title = "A deletion waits", p.reason = by->reason, p.message = by->message, p.since = by->since;
    }
    if (const auto& op = status.operation)
      for (auto& p : std::span(found_).subspan(first))
        p.holds_up = op->owner == maintenance_owner ? "its maintenance" : "its operation " + std::string(reconcile::name_of(op->type));
  }

  void add_host() {
    namespace type = v1alpha1::condition;
    namespace why = v1alpha1::reason;
    constexpr std::string_view spare = "its use as a spare";
    static constexpr ConditionProblem rows[] = {
        {type::orphaned, true_, why::releasing_host, {}},
        {type::orphaned, true_, {}, "The Machine of a server is gone", warning, Layer::changes, spare},
        {type::joined, false_, why::handed_over, {}},
        {type::joined, false_, {}, "A server can't join its cluster"},
        {type::enrolled, false_, why::enrolment_open, {}},
        {type::installing, false_, {}, "A server wasn't installed", warning, Layer::changes, "a place in its installer's budget"},
        {type::enrolled, false_, {}, "A server isn't enrolled", warning, Layer::foresight, spare},
        {type::agent_alive, unknown, {}, "A spare server doesn't answer", warning, Layer::foresight, spare},
        {why::hardware_failed, true_, {}, "A server has broken hardware", warning, Layer::foresight, spare},
        {why::part_lost, true_, {}, "A server has broken hardware", warning, Layer::foresight, spare},
        {why::hardware_degraded, true_, {}, "A server has a symptom", warning, Layer::foresight},
        {why::repeated_failures, true_, {}, "A server has a symptom", warning, Layer::foresight},
        {type::wiped, false_, {}, "A server isn't wiped", warning, Layer::foresight, spare},
        {type::quarantined, true_, {}, "A server is in quarantine", waiting, Layer::foresight, spare}};
    add_condition_problems(subject_, host_->status.conditions, rows, now_, found_);
    const auto& bmc = host_->status.bmc;
    if (!host_->spec.bmc || !bmc || !bmc->check || bmc->check->reason == why::ready) return;
    auto& p = found_.emplace_back(subject_.problem());
    p.layer = Layer::foresight, p.title = "A BMC can't be used", p.holds_up = "repairs that switch its power";
    p.reason = bmc->check->reason, p.message = bmc->check->message, p.since = bmc->check->time;
  }

  const v1alpha1::Host* host_;
  const v1alpha1::Machine* machine_;
  const v1alpha1::Cluster* cluster_;
  const reconcile::WallTime now_;
  const ProblemSubject subject_;
  FleetProblems found_;
};

}  // namespace

std::optional<FleetProblem> problem_of_server(const v1alpha1::Host* host, const v1alpha1::Machine* machine,
                                              const v1alpha1::Cluster* cluster, reconcile::WallTime now) {
  if (host == nullptr && machine == nullptr) return std::nullopt;
  return ServerProblem(host, machine, cluster, now).run();
}

}  // namespace endstate
