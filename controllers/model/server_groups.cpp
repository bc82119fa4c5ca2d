// The problems of all servers, with their Repairs. Servers that fail alike are one problem: first by racks, then by clusters.
#include <algorithm>
#include <format>
#include <map>
#include <set>
#include <unordered_map>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/model/problem_parts.hpp"
#include "controllers/model/problems.hpp"

namespace endstate {
namespace {

class ServerProblems {
 public:
  ServerProblems(const FleetRecords& records, reconcile::WallTime now, FleetProblems& out) : records_(records), now_(now), out_(out) {}

  void run() {
    for (const auto& c : records_.clusters) clusters_[{c->metadata.name_space, c->metadata.name}] = c.get();
    for (const auto& r : records_.repairs)
      if (!is_final(r->status.phase)) repairs_.emplace(r->spec.subject.uid.view(), r.get());
    pair_servers();
    for (const auto& [uid, repair] : repairs_) add_repair(*repair);
    const auto first = out_.size();
    fold_racks();
    fold_clusters();
    for (const auto& c : records_.clusters) add_common_fault(*c, first);
  }

 private:
  using Pair = std::pair<std::string_view, std::string_view>;
  static constexpr std::size_t fewest_of_rack = 3, most_listed = 5;
  struct Ill {
    FleetProblem problem;
    std::string rack;
  };

  void pair_servers() {
    std::unordered_map<std::string_view, const v1alpha1::Host*> unpaired;
    for (const auto& h : records_.hosts) unpaired.emplace(v1alpha1::identity_of(h->metadata).view(), h.get());
    for (const auto& m : records_.machines) {
      const auto its = m->status.host_ref ? unpaired.find(m->status.host_ref->uid.view()) : unpaired.end();
      const bool has_host = its != unpaired.end() && its->second->metadata.name_space == m->metadata.name_space;
      add(has_host ? its->second : nullptr, m.get());
      if (has_host) unpaired.erase(its);
    }
    for (const auto& h : records_.hosts)
      if (unpaired.contains(v1alpha1::identity_of(h->metadata).view())) add(h.get(), nullptr);
  }

  void add(const v1alpha1::Host* host, const v1alpha1::Machine* machine) {
    const auto cluster = machine != nullptr ? clusters_.find({machine->metadata.name_space, machine->spec.cluster_name}) : clusters_.end();
    auto problem = problem_of_server(host, machine, cluster != clusters_.end() ? cluster->second : nullptr, now_);
    if (!problem) return;
    if (const auto its =
            machine != nullptr ? repairs_.extract(v1alpha1::identity_of(machine->metadata).view()) : decltype(repairs_)::node_type()) {
      if (its.mapped()->status.acknowledged) return;
      tell_of(*its.mapped(), *problem);
    }
    ill_.push_back(
        {std::move(*problem), host != nullptr ? v1alpha1::failure_domain(host->spec.hardware) : machine->status.failure_domain.str()});
  }

  static void tell_of(const v1alpha1::Repair& repair, FleetProblem& p) {
    const auto& by = repair.status.blocked_by;
    const bool needs_person = repair.status.phase == v1alpha1::RepairPhase::needs_human;
    p.message = std::format("{}; its repair {}{}", p.message.view(),
                            needs_person ? "needs a person"
                            : by         ? "waits"
                                         : "is under way",
                            by ? std::format(" ({})", by->reason.view()) : "");
    if (!needs_person) return;
    p.urgency = std::min(p.urgency, Urgency::warning);
    p.next = ProblemSubject{"Repair", repair.metadata}.command("describe");
  }

  void add_repair(const v1alpha1::Repair& r) {
    if (r.status.acknowledged) return;
    const auto title = "The repair of " + r.spec.subject.name.str() + " needs a person";
    const ConditionProblem rows[] = {{v1alpha1::condition::stalled, reconcile::ConditionStatus::true_, {}, title}};
    add_condition_problems({"Repair", r.metadata, r.spec.cluster_name}, r.status.conditions, rows, now_, out_);
  }

  // The worst and oldest one stands for all.
  FleetProblem& add_group(const std::vector<const Ill*>& group) {
    const auto& first = (*std::ranges::min_element(group, {}, [](const Ill* one) {
                          return std::tuple(one->problem.urgency, one->problem.layer, one->problem.since);
                        }))->problem;
    auto& p = out_.emplace_back(first);
    p.message = std::format("{} and {} more: {}", first.name.view(), group.size() - 1, first.message.view());
    std::set<reconcile::Text> clusters;
    for (const auto* one : group)
      if (!one->problem.cluster.empty()) clusters.insert(one->problem.cluster);
    p.cluster = clusters.size() == 1 ? *clusters.begin() : reconcile::Text();
    if (clusters.size() > 1) p.clusters.assign(clusters.begin(), clusters.end());
    return p;
  }

  static bool is_dead(const FleetProblem& p) {
    return p.layer == ProblemLayer::power || p.layer == ProblemLayer::node || p.reason == v1alpha1::reason::agent_silent;
  }

  std::map<std::pair<reconcile::Text, std::string>, std::size_t> sizes_of_racks() const {
    std::map<std::pair<reconcile::Text, std::string>, std::size_t> out;
    for (const auto& h : records_.hosts)
      if (!h->spec.hardware.rack.empty()) ++out[{h->metadata.name_space, v1alpha1::failure_domain(h->spec.hardware)}];
    return out;
  }

  // A rack is down if a third of its servers are: the others may be spares whose silence isn't known yet.
  void fold_racks() {
    std::map<std::pair<reconcile::Text, std::string>, std::vector<const Ill*>> dead;
    for (const auto& one : ill_)
      if (is_dead(one.problem)) dead[{one.problem.name_space, one.rack}].push_back(&one);
    std::erase_if(dead, [](const auto& rack) { return rack.second.size() < fewest_of_rack; });
    if (dead.empty()) return;
    auto sizes = sizes_of_racks();
    std::erase_if(dead, [&](const auto& rack) { return sizes[rack.first] == 0 || 3 * rack.second.size() < sizes[rack.first]; });
    for (const auto& [rack, group] : dead) {
      auto& p = add_group(group);
      p.kind = "Rack", p.name = rack.second, p.title = std::format("A rack is down: {} of its {} servers", group.size(), sizes[rack]);
      if (p.urgency == Urgency::warning && p.layer != ProblemLayer::foresight) p.urgency = Urgency::critical;
    }
    std::erase_if(ill_, [&](const Ill& one) { return is_dead(one.problem) && dead.contains({one.problem.name_space, one.rack}); });
  }

  void fold_clusters() {
    std::map<std::array<std::string_view, 3>, std::vector<const Ill*>> alike;
    for (const auto& one : ill_) alike[{one.problem.name_space, one.problem.cluster, one.problem.reason}].push_back(&one);
    for (const auto& [key, group] : alike) {
      if (group.size() <= most_listed) {
        for (const auto* one : group) out_.push_back(one->problem);
        continue;
      }
      auto& p = add_group(group);
      p.title = std::format("{}, like {} others", p.title.view(), group.size() - 1);
    }
  }

  // A suspicion holds the repairs. If its servers are one problem already, that says so.
  void add_common_fault(const v1alpha1::Cluster& c, std::size_t first) {
    if (!reconcile::is_true(c.status.conditions, v1alpha1::condition::common_fault)) return;
    constexpr std::string_view holds_up = "the repairs of these machines";
    auto untold = c.status.suspects;
    for (auto& p : std::span(out_).subspan(first))
      if (p.kind == "Rack" && p.name_space == c.metadata.name_space &&
          std::erase_if(untold, [&](const auto& s) { return s.value == p.name; }) > 0)
        p.holds_up = holds_up;
    if (untold.empty() && !c.status.suspects.empty()) return;
    const ConditionProblem rows[] = {{v1alpha1::condition::common_fault,
                                      reconcile::ConditionStatus::true_,
                                      {},
                                      "Machines have broken together",
                                      Urgency::critical,
                                      ProblemLayer::host,
                                      holds_up}};
    add_condition_problems({"Cluster", c.metadata, c.metadata.name}, c.status.conditions, rows, now_, out_);
  }

  const FleetRecords& records_;
  const reconcile::WallTime now_;
  FleetProblems& out_;
  std::map<Pair, const v1alpha1::Cluster*> clusters_;
  std::multimap<std::string_view, const v1alpha1::Repair*> repairs_;  // the open ones that no server's problem tells of, by their subjects
  std::vector<Ill> ill_;
};

}  // namespace

void add_server_problems(const FleetRecords& records, reconcile::WallTime now, FleetProblems& out) {
  ServerProblems(records, now, out).run();
}

}  // namespace endstate
