// PoolJudge checks a story of pools against the invariants of docs/simulation.md. It reads what people have written, not the effective
// spec.
#pragma once
#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {

class PoolJudge {
 public:
  explicit PoolJudge(Stage& stage);  // follows the records from now on
  PoolJudge(const PoolJudge&) = delete;
  PoolJudge& operator=(const PoolJudge&) = delete;

  const std::optional<Violation>& violation() const { return violation_; }
  void look();
  std::optional<Violation> unfinished() const;

 private:
  void fail(std::string_view invariant, std::string text);
  bool is_by_operator();
  bool is_known(MonoTime since) const;
  void check_change(const std::string& what);
  void check_number(const std::string& number, const std::string& what);
  void saw_cluster(const api::Cluster* before, const api::Cluster* after);
  void check_chosen(const std::string& cluster, const api::ChosenValues& chosen);
  void saw_set(const api::MachineSet* before, const api::MachineSet* after);
  void saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after);
  void saw_workload(const std::string& frame);

  // ending.cpp: these return what isn't as the spec says, or "".
  std::string lack_of_plane() const;
  std::string lack_of_pool(const api::WorkerPool& pool) const;
  std::string lack_of_machine(const api::WorkerPool& pool, const api::Machine& machine) const;
  const api::Cluster& cluster() const { return *stage_.records.clusters.find(the_cluster); }

  struct Pin {
    std::string number, package_version;
  };
  Stage& stage_;
  const PoolsTruth& truth_;
  std::vector<reconcile::Handle> watches_;
  std::map<std::string, Pin> pins_;                  // by Cluster
  std::map<std::string, api::ChosenValues> chosen_;  // the same
  std::map<std::string, nlohmann::json> templates_;  // of the control plane's pods, by their workload
  int carried_out_ = -1;                             // the count of edits when all was last as the spec says
  std::optional<Violation> violation_;
};

}  // namespace endstate::sim
