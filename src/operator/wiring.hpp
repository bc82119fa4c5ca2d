// Wiring creates and connects the operator's parts on an Env: caches, the guard, all loops, and their metrics. main.cpp passes a real Env,
// tests a simulated one.
//
//   Wiring wiring(env, leadership, {.identity = "pod-1"}, metrics, log);
//   wiring.start();
//   leadership.start([&](bool leading) { wiring.lead(leading, without_leader_since(leadership, env.now().wall)); });
//
// To be used on the Env's thread only.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "controllers/backup/loop/loop.hpp"
#include "controllers/bmc/loop/loop.hpp"
#include "controllers/channel/loop/loop.hpp"
#include "controllers/cluster/addons/loop/loop.hpp"
#include "controllers/cluster/addons/loop/reflectors_loop.hpp"
#include "controllers/cluster/addons/loop/service_loop.hpp"
#include "controllers/cluster/loop/loop.hpp"
#include "controllers/enrolment/loop/loop.hpp"
#include "controllers/guard/loop/ledger_guard.hpp"
#include "controllers/guard/loop/loop.hpp"
#include "controllers/host/loop/health_loop.hpp"
#include "controllers/host/loop/installation_loop.hpp"
#include "controllers/host/loop/log_loop.hpp"
#include "controllers/host/loop/loop.hpp"
#include "controllers/host/loop/silence_loop.hpp"
#include "controllers/machine/loop/loop.hpp"
#include "controllers/machine_set/loop/loop.hpp"
#include "controllers/metric_source/loop/loop.hpp"
#include "controllers/observe/loop/change_log.hpp"
#include "controllers/observe/loop/state_metrics.hpp"
#include "controllers/package/loop/cluster.hpp"
#include "controllers/package/loop/loop.hpp"
#include "controllers/repair/loop/alert_book.hpp"
#include "controllers/repair/loop/loop.hpp"
#include "controllers/repair/loop/policy_loop.hpp"
#include "controllers/restore/loop/loop.hpp"
#include "controllers/topology/loop/loop.hpp"
#include "reconcile/fence/fence_options.hpp"
#include "reconcile/run/lease.hpp"
#include "reconcile/run/manager.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate {

struct WiringOptions {
  std::string identity;
  bool hosted_control_planes = false;
  cluster::HostedNetwork network{};
  std::vector<std::string> bmc_ranges{};  // as OperatorOptions::bmc_ranges; empty: no baseboard management controller is called
  addons::ResolveName resolve{};          // null: no DNS name is resolved
  package::Catalog catalog{};             // null: no version is added
  addons::AskHelm helm_runs{};
  std::function<reconcile::Result<void>(const reconcile::Action&)> start_helm{};  // null: no chart is installed
  observe::WriteLine change_log{};                                                // null: changes go to the log
  reconcile::CacheLimits cache_limits{};
  backup::JobOptions jobs{};
  bool restoring = false;  // as in OperatorOptions
  reconcile::WallTime meta_ca_end{};
};

// Returns the fence of the meta cluster, for LeaseOptions. `address` is where this process serves its metrics.
reconcile::FenceOptions fence_options(const std::string& identity, const std::string& address);

// Returns the time since which there was no leader, if that was long enough that changes may have been missed. To be called on the
// Leadership's thread.
std::optional<reconcile::WallTime> without_leader_since(const reconcile::Leadership& leadership, reconcile::WallTime now);

// Members are constructed in this order and destroyed in reverse order, so a member may refer only to those before it.
class Wiring {
 public:
  Wiring(reconcile::Env& env, reconcile::Leadership& leadership, const WiringOptions& options, reconcile::Metrics& metrics,
         const reconcile::Log& log);
  Wiring(const Wiring&) = delete;
  Wiring& operator=(const Wiring&) = delete;

  void start();
  // `unseen_since` is the result of without_leader_since().
  void lead(bool leading, std::optional<reconcile::WallTime> unseen_since);
  // To be called when the meta API server's clock has jumped. If it jumped forward, no one has observed the skipped time, so no deadline
  // may expire because of it. If it jumped back, deadlines don't advance until the old time is reached again.
  void clock_jumped(reconcile::WallTime before, reconcile::WallTime after);
  void stop(std::function<void()> done) { manager_.stop(std::move(done)); }
  const reconcile::Manager& manager() const { return manager_; }

 private:
  std::vector<const reconcile::Loop*> loops(const WiringOptions& options);
  void alerts_changed(const std::string& name_space, const std::string& name);

  reconcile::Metrics& metrics_;
  reconcile::Log log_;
  reconcile::Caches caches_;
  guard::LedgerGuard guard_;
  cluster::ClusterLoop cluster_;
  addons::AddonsLoop addons_;
  addons::KubernetesServiceLoop kubernetes_service_;
  addons::ReflectorsLoop reflectors_;
  machine_set::MachineSetLoop machine_set_;
  repair::AlertBook alerts_;  // calls alerts_changed(), but not before the manager exists: answers come to passes only
  machine::MachineLoop machine_{&alerts_};
  repair::RepairLoop repair_;
  repair::RepairPolicyLoop repair_policy_{alerts_};
  bmc::BmcLoop bmc_;
  host::HostLoop host_;
  host::SilenceLoop free_host_;
  host::HealthLoop host_health_;
  host::InstallationLoop host_installation_;
  host::LogLoop host_logs_;
  package::PackageLoop package_;
  package::ClusterPackageLoop cluster_package_;
  package::AddonVersionLoop addon_version_;
  guard::BudgetLoop budget_;
  guard::ChecksLoop checks_;
  metric_source::MetricSourceLoop metric_source_;
  enrolment::EnrolmentLoop enrolment_;
  channel::ChannelLoop channel_;
  topology::TopologyLoop topology_;
  backup::BackupLoop backup_;
  restore::RestoreLoop restore_;
  reconcile::Manager manager_;
  observe::StateExporter exporter_;
  observe::ChangeLog change_log_;
};

}  // namespace endstate
