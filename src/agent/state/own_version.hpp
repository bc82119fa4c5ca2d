// The agent's own version. It is a package in the slot `endstate-agent`, like any other, except for the way in which it is started.
//
// The program that the host's unit starts (/usr/local/bin/endstate-agent) is the first version, and is never replaced. When it starts, it
// executes (execve) the version to which current/endstate-agent leads. So it runs at each start, and the host can always fall back to it.
//
// A new version is on trial: trial.json names it and the version before it. The trial succeeds when the new agent has read its
// HostAssignment and the API server has accepted a report. The first version reverts the new one, without running any of its code, if
//
//   - it can't be executed,
//   - it has ended max_trial_starts times before it was confirmed, or
//   - it isn't confirmed within trial_limit. A watchdog, a process with the first version's code, then restores the link and kills the
//     agent. Only time in which the host can reach the API server counts, and the version is tried once more (trial_again in input.hpp).
//
// The reason is written to trial.json, and the version that runs then ends the attempt as failed (docs/decisions/0008-the-agent.md).
#pragma once
#include "src/agent/host/tree.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

inline constexpr std::string_view agent_slot = "endstate-agent";
inline constexpr std::string_view agent_destination = "/usr/local/lib/endstate-agent";  // for its archive, which has bin/endstate-agent
inline constexpr std::int64_t max_trial_starts = 3;
inline constexpr std::chrono::seconds trial_limit{90};
inline constexpr std::chrono::minutes longest_trial{15};  // the limit if the API server can't be reached

struct Trial {
  Text to, back;            // generations: the version on trial, and the one before it (empty: the first version)
  std::int64_t starts = 0;  // how often `to` was started
  Text failed;              // why `to` was reverted; empty: it was not
  bool late = false;        // reverted because it was not confirmed in time, which may have another cause
  friend bool operator==(const Trial&, const Trial&) = default;
};
consteval auto describe(const Trial*) {
  using S = Trial;
  return object("A new version of the agent that is on trial.", field<&S::to>("to", "Its generation."),
                field<&S::back>("back", "The generation before it."), field<&S::starts>("starts", "How often it was started."),
                field<&S::failed>("failed", "Why it was rolled back."), field<&S::late>("late", "It wasn't confirmed in time."));
}
std::string trial_path();
std::string agent_program(std::string_view generation);  // its path on the host
Text generation_of_program(std::string_view program);    // from the path of a running agent; empty: the first version

// Decides which version the first version must execute. If the version on trial has failed, this reverts it.
struct AgentStart {
  std::string program{};  // path on the host; empty: the first version itself is the agent
  std::optional<Trial> trial{};
};
AgentStart choose_start(const FileTree& tree);
// Restores the version before the one on trial, if `trial` is still the current trial.
void take_back(const FileTree& tree, const Trial& trial, const std::string& why);

// To be called first in main(). Returns only if this program itself must be the agent.
void become_current(char** argv, std::chrono::milliseconds limit = trial_limit);
// Replaces this process by the first version. Returns only if that can't be executed.
void begin_again(char** argv);

}  // namespace endstate::agent
