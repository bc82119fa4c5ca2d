// ChannelPass is what the parts of a channel's plan share while they plan one pass. plan.cpp calls them in the order in which they stand
// here. No file outside of this folder includes it.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "controllers/channel/subscribers.hpp"
#include "controllers/channel/versions.hpp"
#include "controllers/model/history.hpp"

namespace endstate::channel {

struct WaveState {
  const api::Wave* spec = nullptr;
  std::vector<Subscriber*> clusters{};
  bool open = false;  // its Clusters may get the release
};

struct ChannelPass {
  const ChannelSnapshot& s;
  const api::ReleaseChannel& channel;
  const VersionJudge versions;
  std::vector<Subscriber> subscribers;
  std::vector<WaveState> waves{};  // in the order of the spec
  api::ReleaseChannelStatus status{};
  reconcile::Plan plan{};
  std::optional<std::chrono::seconds> again{};

  std::vector<const api::Approval*> approvals{};  // those that count
  std::optional<ChannelProblem> unenforced{};     // why none does
  std::optional<ChannelProblem> unresolved{};     // why the release's number stands for nothing
  std::optional<ChannelProblem> stop{};           // why no further Cluster gets the release; it needs a person
  std::optional<ChannelProblem> wait{};           // what the present wave waits for
  bool wait_needs_person = false;

  api::ReleaseRecord& record() { return status.history.back(); }
  const api::ReleaseContent& release() const { return status.history.back().release; }
  bool is_in_flight() const { return status.history.back().result == api::ChannelResult::none; }
  // Says whether the release is on trial: in flight, and with versions that haven't completed before.
  bool is_on_trial() const { return is_in_flight() && !status.history.back().way_back.value_or(false); }
  const api::WaveRecord* record_of(const api::Wave& wave) const;
  bool has_ended(const api::Wave& wave) const;
  // Says whether the Cluster's turn with the release has failed in this attempt.
  bool has_failed_now(const Subscriber& c) const;
  // Says whether it has ended well. A turn in another wave or in an earlier attempt proves nothing, and is repeated.
  bool has_completed(const Subscriber& c) const;
  // Says whether the release has failed, and the Cluster should be rid of it but isn't yet.
  bool keeps_failed_release(const Subscriber& c) const;
  // Returns the first version of a Cluster without a turn that is newer than these, for people. Versions that have failed don't count.
  std::string ahead_of(const Subscriber& c, const api::ReleaseContent& offered) const;
  void note(bool warning, std::string_view reason, const std::string& action, const std::string& text) {
    plan.events.push_back({.warning = warning, .reason = reason, .action = action, .note = text});
  }
};

// Says whether the action of a failed release takes back the Cluster with this turn.
bool is_to_be_taken_back(const api::ChannelTurn& turn, const api::ReleaseRecord& failed);

// gates.cpp
void read_approvals(ChannelPass& p);  // also deletes those that are void, and asks whether the API server enforces their rules
std::vector<const api::Approval*> approvals_of(const ChannelPass& p, const api::Wave& wave, api::WaveGate gate,
                                               api::ApprovalDecision decision);
void record_approval(ChannelPass& p, const api::Approval& approval);

// endings.cpp
void end_turns(ChannelPass& p);  // of the Clusters that have the release, have failed, or are out of sight
bool is_soaking(const ChannelPass& p, const Subscriber& c);
// Says whether the Cluster has the release while its wave lasts, and is unwell with it, or paused so that nobody knows.
bool is_in_doubt(const ChannelPass& p, const Subscriber& c);
std::chrono::seconds soak_left(const ChannelPass& p, const Subscriber& c);

// checks.cpp
void run_checks(ChannelPass& p);  // ends the turns of the Clusters whose wave has checks

// evidence.cpp
// Returns what of the release the wave hasn't tried, and must, for people. Empty: nothing.
std::string untried_in(const ChannelPass& p, const WaveState& wave);
// waves.cpp
void judge_release(ChannelPass& p);  // finds what stops it, and whether it has failed
void advance_waves(ChannelPass& p);

// turns.cpp
void give_turns(ChannelPass& p);

// status.cpp
void describe_channel(ChannelPass& p);

}  // namespace endstate::channel
