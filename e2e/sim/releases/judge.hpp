// ReleaseJudge checks a story of releases against the invariants of docs/simulation.md. It calls no code of the operator.
#pragma once
#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {

class ReleaseJudge {
 public:
  explicit ReleaseJudge(Stage& stage);  // follows the records from now on
  ReleaseJudge(const ReleaseJudge&) = delete;
  ReleaseJudge& operator=(const ReleaseJudge&) = delete;

  const std::optional<Violation>& violation() const { return violation_; }
  void look();  // to be called every few seconds
  std::optional<Violation> unfinished() const;

 private:
  static constexpr std::chrono::seconds fault_lingers{60};  // in statuses, after a host has healed

  static constexpr std::chrono::seconds sight_returns{90};
  struct Run {                                          // of one release in one cluster
    MonoTime first = never, all = never, left = never;  // when its first machine got it, its last one, and when one lost it
  };
  // What follows from the edits of the channel, and from the releases that it has completed.
  struct Decisions {
    std::vector<std::pair<std::size_t, std::int64_t>> asked;          // releases and their attempts, in the order of the edits
    std::map<std::size_t, std::size_t> completed;                     // by release: the size of `asked` then
    std::map<std::size_t, std::pair<MonoTime, std::int64_t>> undone;  // by release: when, and in which attempt
  };
  void fail(std::string_view invariant, std::string text);
  bool is_heard(MonoTime said) const;
  bool holds(const std::string& word) const;
  const ClusterTruth& cluster_named(std::string_view name) const;
  std::int64_t machines_with(const ClusterTruth& cluster, std::size_t release) const;
  MonoTime last_hindered(const ClusterTruth& cluster) const;  // by a fault or a cordon of one of its hosts
  void saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after);
  void saw_cluster(const api::Cluster* before, const api::Cluster* after);
  void saw_failure(const api::ReleaseRecord& record);
  void check_failure(const ClusterTruth& cluster, const api::ChannelTurn& turn, const std::string& what);
  MonoTime begin_of(const api::ChannelTurn& turn) const;
  bool had_own_fault(const ClusterTruth& cluster, const api::ChannelTurn& turn, const std::string& blame) const;
  MonoTime last_hindered(const std::string& host) const;
  void saw_set(const api::MachineSet* before, const api::MachineSet* after);
  bool has_failed_late(const ClusterTruth& cluster) const;
  std::optional<std::string> unfinished_in(const ClusterTruth& cluster, bool has_failed) const;

  // forward.cpp
  std::string unsoaked_in(std::size_t wave, std::size_t release) const;
  void check_trial(const ClusterTruth& cluster, std::size_t release, const std::string& what);
  void check_places(const ClusterTruth& cluster, std::size_t release, const std::string& what);
  void check_evidence(const ClusterTruth& cluster, std::size_t release, MonoTime began, const std::string& what);

  // way_back.cpp
  void saw_channel(const api::ReleaseChannel* before, const api::ReleaseChannel* after);
  void note_edit(const api::ReleaseChannel& channel);
  void check_undone(const api::Machine& machine, std::size_t release, bool may_have_failed, const std::string& what);
  bool is_free_to_go_back(const ClusterTruth& cluster) const;

  Stage& stage_;
  const Truth& truth_;
  std::optional<Violation> violation_;
  std::map<std::pair<std::string, std::size_t>, Run> runs_;
  std::map<std::string, std::set<std::string>> hosts_;  // that each cluster has ever had
  std::multimap<std::string, std::string> machines_;    // by host: the names of those that it has had
  std::map<std::string, MonoTime> got_;                 // by host: when it got its present release
  std::map<std::string, std::size_t> had_;              // by host: the release before that
  Decisions decided_, seen_;                            // seen_: without an edit that the channel hasn't observed yet
  std::map<std::string, MonoTime> free_since_;          // by cluster: since when nothing keeps it from going back
};

}  // namespace endstate::sim
