// AgentLease renews the Lease that shows that the agent of this host lives. To be used on the Env's thread only.
#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

inline constexpr std::string_view field_manager = "endstate-agent";  // of all that the agent writes to an API server

// Returns a random time between `low` and `high`, so that many agents don't call at once.
std::chrono::nanoseconds jitter(reconcile::Env& env, std::chrono::nanoseconds low, std::chrono::nanoseconds high);

struct AgentLeaseOptions {
  Text host_uid;                // the Lease is named after it
  std::string identity;         // its holder
  std::chrono::seconds period;  // between two renewals, +/- 10 %; the Lease expires after three periods
  // Called after each renewal that tells it, with how far the host's clock is ahead of the API server's; may be null.
  std::function<void(std::chrono::milliseconds ahead)> measured_clock{};
  std::string meta{};  // not empty: the host is free, and this is its connection to the meta cluster
};

// Returns how far the host's clock is ahead of the API server's, from the answer to a write: metadata.managedFields has the server's time
// of the write. `sent` and `received` are times of the host's clock. nullopt if the answer doesn't tell it, or took more than 5 s.
std::optional<std::chrono::milliseconds> clock_ahead(std::string_view answer, reconcile::WallTime sent, reconcile::WallTime received);

class AgentLease {
 public:
  AgentLease(reconcile::Env& env, AgentLeaseOptions options, reconcile::Log log);
  AgentLease(const AgentLease&) = delete;
  AgentLease& operator=(const AgentLease&) = delete;

  // Renews the Lease now and then each period. It belongs to this HostAssignment, if any, and is deleted with it. `exists`: there should
  // be one already; a wrong guess costs one more call.
  void hold(const Text& assignment_uid, bool exists);
  void let_go();                              // stops renewing it
  void report(const std::string& text);       // a HostReport as JSON, which the Lease has from now on; a new one is sent at once
  void answer_logs(const std::string& text);  // the same for apis/v1alpha1/log_request.hpp; "": there is no answer any more

 private:
  void renew();
  void renewed(const reconcile::Result<void>& result, reconcile::WallTime sent);

  reconcile::Env& env_;
  AgentLeaseOptions options_;
  reconcile::Log log_;
  Text assignment_uid_;
  bool known_ = false;  // the Lease exists, as far as the agent knows
  int failures_ = 0;    // in a row
  std::string answer_;  // to the renewal that is under way
  std::string report_, sent_report_;
  std::optional<std::string> logs_, sent_logs_;  // nullopt: none was asked for
  reconcile::Handle call_, timer_;
};

}  // namespace endstate::agent
