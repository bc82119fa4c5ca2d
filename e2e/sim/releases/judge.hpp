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
  std::optional<Violation> unfinished() const;

 private:
  struct Run {                                          // of one release in one cluster
    MonoTime first = never, all = never, left = never;  // when its first machine got it, its last one, and when one lost it
  };
  void fail(std::string_view invariant, std::string text);
  bool holds(const std::string& word) const;
  std::int64_t machines_with(const ClusterTruth& cluster, std::size_t release) const;
  bool has_soaked(std::size_t wave, std::size_t release) const;
  void saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after);
  void check_trial(const ClusterTruth& cluster, std::size_t release, const std::string& what);
  void check_places(const ClusterTruth& cluster, std::size_t release, const std::string& what);
  void saw_channel(const api::ReleaseChannel* before, const api::ReleaseChannel* after);
  void saw_cluster(const api::Cluster* before, const api::Cluster* after);
  std::optional<std::string> unfinished_in(const ClusterTruth& cluster, bool has_failed) const;

  Stage& stage_;
  const Truth& truth_;
  std::optional<Violation> violation_;
  std::map<std::pair<std::string, std::size_t>, Run> runs_;
  std::set<std::size_t> completed_;  // releases
};

}  // namespace endstate::sim
