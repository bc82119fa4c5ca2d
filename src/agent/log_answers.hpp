// LogAnswers answers the requests of `kubectl endstate logs` (apis/v1alpha1/log_request.hpp). The journal is read on a thread of its own,
// because the engine's may be in the very hook that somebody wants to look into. To be used on the Env's thread only.
#pragma once
#include <functional>
#include <future>

#include "reconcile/base/env.hpp"
#include "src/agent/host/process.hpp"

namespace endstate::agent {

// Returns the value of the answer's annotation, or "" if the request can't be read. Blocking.
std::string answer_to_log_request(const std::string& request, const Run& run);

class LogAnswers {
 public:
  // `tell` gets each answer, and "" when it isn't wanted any more.
  LogAnswers(reconcile::Env& env, std::function<void(const std::string&)> tell) : env_(env), tell_(std::move(tell)) {}
  void follow(std::string_view request);  // "": there is none

 private:
  void look();

  reconcile::Env& env_;
  std::function<void(const std::string&)> tell_;
  std::string wanted_, begun_;
  std::future<std::string> reading_;
  reconcile::Handle timer_;
};

}  // namespace endstate::agent
