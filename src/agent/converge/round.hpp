// What a round of the engine comes to, and what the engine knows between two rounds.
#pragma once
#include <atomic>

#include "src/agent/converge/input.hpp"
#include "src/agent/state/journal_file.hpp"

namespace endstate::agent {

// An event of a package. The agent emits it for the HostAssignment.
struct PackageEvent {
  bool warning = false;
  std::string reason, note;
};

struct Round {
  ConvergePlan plan;           // made before the step was done
  bool begin_again = false;    // another version of the agent must run: this process must end and start it
  bool did = false;            // a step was done or has failed, so the next round may find something new
  std::optional<Error> error;  // the host could not be examined; the plan is empty
  std::vector<PackageEvent> events;
  std::optional<Order> order;  // for which the plan was made; nullopt: there has never been one
  // What this agent doesn't know in the newest order, which it therefore doesn't follow. Empty if it knows everything.
  std::string not_understood;
  std::optional<Order> ignored;  // the order that was given, if it precedes the one that the host follows
  Text machine_uid;              // of the Machine that owns the disk; empty: none
  std::string boot_id;
  std::uint64_t free_bytes = 0;
  std::optional<api::HostReport> health;  // unless there is an error
};

// Shared by the engine and its AttemptRunner.
struct EngineState {
  HostSystem& host;
  Journal journal{};  // as it is on the disk
  Memory memory{};
  std::atomic<bool> confirmed{false};  // Engine::confirm() was called

  // Replaces the journal, unless `next` can't be written to the disk.
  Result<void> save(const Journal& next) {
    auto written = write_journal(host, next);
    if (written) journal = next;
    return written;
  }
};

}  // namespace endstate::agent
