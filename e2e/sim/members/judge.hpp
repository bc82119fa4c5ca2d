// MemberJudge checks a story of members against the invariants of docs/simulation.md. It calls no code of the operator.
#pragma once
#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {

class MemberJudge {
 public:
  explicit MemberJudge(Stage& stage);  // follows the records from now on
  MemberJudge(const MemberJudge&) = delete;
  MemberJudge& operator=(const MemberJudge&) = delete;

  const std::optional<Violation>& violation() const { return violation_; }
  void look() {}
  std::optional<Violation> unfinished() const;

 private:
  void fail(std::string_view invariant, std::string text);
  std::vector<std::string> voters_beside(const std::string& host) const;
  void saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after);
  void check_quorum(const std::string& host, const std::string& what);
  void check_kubeadm(const std::string& host, const std::string& package, const std::string& what);

  Stage& stage_;
  std::optional<Violation> violation_;
};

}  // namespace endstate::sim
