// Engine brings the host into its desired state. Each round looks at the host, plans, and does one step. The engine owns the journal and
// does everything through a HostSystem. Blocking; may be used by one thread at a time.
//
//   Engine engine(host, settings);
//   auto round = engine.round(order, now);     // order: from the HostAssignment; nullopt: not known (yet)
//   // if round.did, call it again at once; otherwise at round.plan.again, or when the order changes
#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>

#include "src/agent/converge/round.hpp"
#include "src/agent/converge/stage.hpp"
#include "src/agent/converge/validation.hpp"
#include "src/agent/health/health.hpp"
#include "src/agent/health/member.hpp"

namespace endstate::agent {

struct EngineSettings {
  std::string arch = "amd64";  // a GOARCH
  ArtifactSources sources;
  std::size_t reserve = std::size_t{4} << 20U;  // size of the file that is deleted when the disk is full
  bool is_reset = false;                        // HostTarget::is_reset
};

class Engine {
 public:
  Engine(HostSystem& host, EngineSettings settings)
      : state_{.host = host}, settings_(std::move(settings)), observer_(host), health_(host, [this] { return clock_offset(); }) {}

  // `is_withdrawn`: the host is known to have no HostAssignment. That holds until a round gets an order without it.
  Round round(const std::optional<Order>& order, Now now, const SecretContents& secrets = {}, bool is_withdrawn = false);
  const Journal& journal() const { return state_.journal; }
  std::vector<std::string> owned_paths() const { return observer_.owned_paths(state_.journal); }
  // Reports that this agent has read its HostAssignment and written its status (own_version.hpp). May be called from any thread.
  void confirm() { state_.confirmed = true; }
  // Reports how far the host's clock is ahead of the API server's. May be called from any thread.
  void measured_clock(std::chrono::milliseconds ahead) { clock_ahead_ = ahead.count(); }

 private:
  Result<void> load(Now now);
  Result<std::optional<Order>> understand(const Order& order, Round& out) const;
  bool refuses(const Order& order, const Seen& seen) const;
  Result<void> perform(const ConvergeStep& step, const HostTarget& target, const Seen& seen, Now now, Round& out);
  Result<void> prepare(const ConvergeStep& step, const HostTarget& target, const Seen& seen);
  Result<void> abandon(const ConvergeStep& step, Round& out);
  Result<void> forget();
  void remember(const std::string& who, const Error& error, Now now);

  // engine_requests.cpp. `next` is a copy of the journal, and `r` is the request in it.
  Result<void> request(const ConvergeStep& step, const Seen& seen, Now now);
  Result<void> reboot(RequestRecord& r, const Journal& next, const Seen& seen, Now now);
  Result<void> restart(RequestRecord& r, const Journal& next, const Seen& seen);
  Result<void> recover(RequestRecord& r, Journal& next, const Seen& seen);

  std::optional<std::chrono::milliseconds> clock_offset() const {
    const auto ahead = clock_ahead_.load();
    return ahead == not_measured ? std::nullopt : std::optional(std::chrono::milliseconds(ahead));
  }

  EngineState state_;
  EngineSettings settings_;
  Observer observer_;
  HealthMonitor health_;
  MemberWatch member_{state_.host};
  Validator validator_{state_};
  std::optional<std::string> no_boot_once_;  // asked once in a process
  bool loaded_ = false, has_worked_ = false;
  static constexpr std::int64_t not_measured = INT64_MIN;
  std::atomic<std::int64_t> clock_ahead_{not_measured};  // milliseconds
};

}  // namespace endstate::agent
