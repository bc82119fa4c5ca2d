// Waits for what `adopt` and `bootstrap` have asked of the operator, and shows how far it is.
#pragma once
#include <functional>

#include "src/kubectl/client/session.hpp"
#include "src/kubectl/text/progress_lines.hpp"

namespace endstate::kubectl {

struct Awaited {
  ProgressLines::Lines lines;
  bool is_done = false;
  std::string trouble{};  // only a person can end it, unless it goes away soon
};

// Gives the Machines of these sets another attempt at a creation that has failed in an earlier run.
Result<void> retry_failed(const Session& s, const std::vector<std::string>& sets);

class GroundWatch {
 public:
  // `timeout` is for all waits together; 0: no limit.
  GroundWatch(const Session& s, std::chrono::seconds timeout) : s_(s), timeout_(timeout), start_(s.client.mono()) {}

  // These return an exit code, and print why if it isn't 0.
  int until(const std::function<Result<Awaited>()>& look) const;
  // For a look at statuses, which count only while an operator is at work.
  int until_reported(const std::function<Result<Awaited>()>& look) const;
  int until_connected(const std::string& cluster) const;
  // All Machines of the sets are in service, and have their set's revision.
  int until_ready(const std::vector<std::string>& sets) const;

 private:
  const Session& s_;
  const std::chrono::seconds timeout_;
  const reconcile::MonoTime start_;
};

}  // namespace endstate::kubectl
