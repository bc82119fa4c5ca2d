// HostAgent runs the Engine with the desired state from an API server. It watches the HostAssignment of its host, and writes only that
// object's status and a Lease.
//
// The engine works on the Env's worker thread, so the Lease is renewed even while a hook takes an hour. If there is no API server, the
// agent keeps the host in the last desired state, without a time limit. It does the same if a restore of etcd brings back an earlier
// HostAssignment, and then reports that in status.kept. If the HostAssignment is gone, it only keeps what is installed.
#pragma once
#include <memory>

#include "reconcile/base/env.hpp"
#include "reconcile/base/log.hpp"
#include "reconcile/cache/reflector.hpp"
#include "src/agent/converge/engine.hpp"
#include "src/agent/host/system_info.hpp"
#include "src/agent/identity/agent_lease.hpp"
#include "src/agent/log_answers.hpp"
#include "src/agent/secret_files.hpp"

namespace endstate::agent {

struct AgentOptions {
  Text host_uid;         // uid of the Host, which is also the name of its HostAssignment
  std::string identity;  // the holder of the Lease
  std::string version;
  reconcile::Labels capacity;    // cpu and memory; the free disk space is measured for each report
  SystemInfo system{};           // of this host
  std::function<void()> idle{};  // called when all work is done for now; may be null
  // Called when all work is done for now, with the files to watch. look() must be called when one of them changes. May be null.
  std::function<void(const std::vector<std::string>&)> watch{};
  std::function<void(const api::HostAssignment&)> assigned{};  // called with each HostAssignment that is followed; may be null
  std::function<void()> begin_again{};                         // called when another version of the agent must take over; may be null
  std::function<std::optional<api::CertificatePeriod>()> first_to_expire{};  // of this host's certificates; may be null
  std::chrono::seconds lease_period{60};  // between two renewals, +/- 10 %; the Lease expires after three periods
  bool is_free = false;                   // the host has no cluster at the start, so the order in its journal is a former one
  std::int64_t crashes = 0;               // crashes.hpp
};

class HostAgent {
 public:
  // `emit` is called for each event of a package while there is a HostAssignment. If it is null, events are only logged.
  using Emit = std::function<void(const PackageEvent& event, const Text& assignment_uid)>;
  HostAgent(reconcile::Env& env, Engine& engine, AgentOptions options, reconcile::Log log, Emit emit = nullptr);
  HostAgent(const HostAgent&) = delete;
  HostAgent& operator=(const HostAgent&) = delete;
  void start();  // begins to keep the last desired state, without waiting for an API server
  // Watches the HostAssignment over the connection "". Must be called again when that connection has been replaced.
  void follow();
  void leave();  // stops watching, as if the HostAssignment had been deleted
  bool is_assigned() const { return assigned_; }
  std::chrono::nanoseconds silence() const;                      // time since the last contact with the API server; 0: the watch is live
  void look() { work(); }                                        // to be called when something has changed on the host
  void report_cluster_info(const api::ClusterInfoReport& info);  // adds `info` to the status
  const std::string& health() const { return health_; }          // the HostReport as JSON; empty: there is none yet
  // Returns the number of finished rounds. It grows at least once each look_period unless the engine is blocked in a round.
  std::uint64_t rounds() const { return rounds_; }

 private:
  void on_assignment(const api::HostAssignment* assignment);
  void withdraw();
  void pass_on(const api::HostAssignment& assignment);
  void take_up(const api::HostAssignmentStatus& status);
  void work();  // starts a round; if one is running, another follows it
  void on_round(Round round);
  void make_report(const Round& round);
  void send_report();
  std::string free_disk(std::uint64_t bytes);

  reconcile::Env& env_;
  Engine& engine_;
  AgentOptions options_;
  reconcile::Log log_;
  Emit emit_;
  reconcile::Pool pool_;
  reconcile::Store store_;
  std::unique_ptr<reconcile::Reflector> reflector_;
  reconcile::MonoTime left_{};  // since when the API server has not been watched

  // What the API server holds.
  bool assigned_ = false;
  bool withdrawn_ = options_.is_free;  // there is known to be no HostAssignment
  Text assignment_uid_;
  std::optional<Order> order_;
  std::optional<Order> followed_;                  // the engine's, as of its last round
  std::optional<api::HostAssignment> not_passed_;  // read before the engine's first round had ended
  reconcile::MonoTime echoes_until_{};             // until then, the watch may still show our own earlier reports
  std::string reported_;                           // the status that the API server holds, as far as the agent knows

  // The work.
  bool working_ = false, work_again_ = false;
  int rounds_in_a_row_ = 0;
  std::uint64_t rounds_ = 0;
  bool rested_ = false;
  reconcile::Handle job_, next_round_;
  std::string last_error_;

  // The report.
  api::HostAssignmentStatus status_;
  bool has_status_ = false;
  std::uint64_t reported_free_ = 0;
  std::string sending_;
  std::string health_;
  int report_failures_ = 0;
  reconcile::Handle report_call_, report_timer_;

  AgentLease lease_;
  LogAnswers logs_{env_, [this](const std::string& answer) { lease_.answer_logs(answer); }};
  SecretFiles secrets_{env_, options_.host_uid, [this] { work(); }};
};

}  // namespace endstate::agent
