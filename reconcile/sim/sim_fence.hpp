// SimFence simulates the admission policy of a fence (reconcile/fence) on a SimApi: it refuses the writes of every process that the fence
// doesn't name, and all probes, with the messages of a real API server.
//
//   SimApi api(world);
//   SimFence fence(world, api, options);
//   env.serve("", fence.as("a"));     // the API server, for a process that it knows as "a"
//
// It uses SimApi::admit. Calls of tests (SimApi::request) have no sender and are never refused. The policy observes a change of the fence
// `lag` after it was made, or after the next call if a test made the change.
#pragma once
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "reconcile/fence/fence_options.hpp"
#include "reconcile/sim/sim_api.hpp"

namespace reconcile {

class SimFence {
 public:
  enum class Policy : std::uint8_t {
    in_force,
    missing,  // it isn't installed
    unready,  // its parameter isn't read yet: every write of a process is refused, as by an API server that has just started
    no_kind,  // the kind of the fence isn't installed either
  };

  SimFence(SimWorld& world, SimApi& api, FenceOptions names);
  ~SimFence();
  SimFence(const SimFence&) = delete;
  SimFence& operator=(const SimFence&) = delete;

  SimServer& as(const std::string& who);

  Policy policy = Policy::in_force;
  std::chrono::nanoseconds lag{0};
  int refused = 0;  // the number of refused writes, not counting probes

 private:
  class Front;
  struct Seen {
    MonoTime at{};
    std::string holder;  // empty: there is no fence
    std::int64_t generation = 0;
  };
  void note();
  std::optional<Error> admit(const Call& call, const std::string& object);
  std::string objection(bool probe) const;
  Error refusal(const Call& call, const std::string& why) const;

  SimWorld& world_;
  SimApi& api_;
  const FenceOptions names_;
  std::string asking_;  // the sender of the call that is being served; empty: a test
  std::string noted_;   // the fence as it was read last
  std::deque<Seen> seen_;
  std::map<std::string, std::unique_ptr<Front>> fronts_;
};

}  // namespace reconcile
