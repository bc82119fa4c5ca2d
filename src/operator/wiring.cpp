#include "src/operator/wiring.hpp"

#include <cstdlib>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/fence.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "controllers/backup/etcd_job.hpp"
#include "controllers/cluster/blind.hpp"
#include "controllers/cluster/plan.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/enrolment/loop/token.hpp"
#include "controllers/enrolment/token_request.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/pki/keys/generate.hpp"
#include "controllers/pki/keys/own_certificate.hpp"
#include "controllers/rehearsal/loop/observe.hpp"
#include "reconcile/kube/certificates.hpp"
#include "reconcile/kube/core.hpp"
#include "src/common/version.hpp"

namespace endstate {

namespace {

// Generates request bodies that contain keys. The type of the request says which of the two modules does it.
reconcile::Result<std::string> make(const reconcile::Value& request, const std::vector<std::string>& secrets, reconcile::WallTime now) {
  const bool token = request.as<enrolment::TokenRequest>() != nullptr;
  return token ? enrolment::generate(request, secrets, now) : cluster::generate(request, secrets, now);
}

// The kinds by which machines are judged, in business clusters and in the meta cluster. If one of them can't be followed, the cluster is
// out of sight.
reconcile::CachesOptions caches_options(const reconcile::CacheLimits& limits) {
  return {.needed = {&reconcile::resource_of<reconcile::Node>, &reconcile::resource_of<v1alpha1::HostAssignment>,
                     &reconcile::resource_of<reconcile::Lease>, &reconcile::resource_of<v1alpha1::Machine>,
                     &reconcile::resource_of<v1alpha1::Host>, &reconcile::resource_of<v1alpha1::Cluster>,
                     &reconcile::resource_of<v1alpha1::GuardLedger>, &reconcile::resource_of<v1alpha1::ChangeBudget>},
          .limits = limits,
          .open_to_hosts = {&reconcile::resource_of<reconcile::CertificateSigningRequest>}};
}

reconcile::Result<reconcile::OwnKubeconfig> own_kubeconfig(std::string_view kubeconfig, std::string_view issuer, std::string_view name,
                                                           reconcile::WallTime now) {
  auto text = cluster::with_own_certificate(kubeconfig, issuer, name, now);
  if (!text) return reconcile::fail(std::move(text.error()));
  return reconcile::OwnKubeconfig{.text = std::move(*text), .renew_after = cluster::own_certificate_lifetime / 3};
}

// If the lease was not renewed for longer than this, changes may have been missed meanwhile.
constexpr std::chrono::seconds longest_hand_over{60};

constexpr std::string_view jumps = "clock_jumps_total", jumps_help = "Moves of the meta API server's clock by more than 5 s.";

}  // namespace

reconcile::FenceOptions fence_options(const std::string& identity, const std::string& address) {
  return {.resource = &reconcile::resource_of<v1alpha1::Fence>,
          .name = std::string(v1alpha1::fence_name),
          .policy = std::string(v1alpha1::fence_policy),
          .word = std::string(v1alpha1::fence_word),
          .holder = identity,
          .address = address,
          .version = std::string(version)};
}

std::optional<reconcile::WallTime> without_leader_since(const reconcile::Leadership& leadership, reconcile::WallTime now) {
  const auto since = leadership.unrenewed_since();
  return since && now - *since > longest_hand_over ? since : std::nullopt;
}

Wiring::Wiring(reconcile::Env& env, reconcile::Leadership& leadership, const WiringOptions& options, reconcile::Metrics& metrics,
               const reconcile::Log& log)
    : metrics_(metrics),
      log_(log),
      caches_(env, log, caches_options(options.cache_limits)),
      guard_(
          env, caches_, [&env, &leadership] { return leadership.may_act(env.now().mono); }, metrics, log),
      cluster_({.hosted = options.hosted_control_planes,
                .network = options.network,
                .backups = !options.jobs.image.empty(),
                .rehearsal = rehearsal::observer(options.jobs),
                .etcd_job = options.jobs.image.empty() ? cluster::MakeEtcdJob() : std::bind_front(backup::member_etcd_job, options.jobs),
                .restoring = options.restoring}),
      addons_(std::make_shared<addons::Kinds>(), options.helm_runs),
      kubernetes_service_(options.resolve),
      alerts_([this](const std::string& name_space, const std::string& name) { alerts_changed(name_space, name); }),
      bmc_(options.bmc_ranges),
      budget_([this](const reconcile::Key& of, const v1alpha1::ChangeBudget& b) { return guard_.usage(of, b); }),
      checks_(guard_),
      enrolment_({.hosted = options.hosted_control_planes}),
      channel_(options.catalog),
      topology_({.catalog = options.catalog, .exposure_types = options.network.exposure_types, .restoring = options.restoring}),
      backup_(options.jobs, options.hosted_control_planes),
      restore_(options.jobs, options.hosted_control_planes),
      manager_(env, caches_, guard_, loops(options),
               {.program = "endstate",
                .instance = options.identity,
                .lease = &leadership,
                .also_watch = guard::LedgerGuard::sources(),
                .disruptive = guard::disruptive,
                .make = make,
                .start = options.start_helm,
                .follow = reconcile::follow<v1alpha1::Cluster>(cluster::standby_connection),
                .identify = [name = cluster::name_in_clusters(options.identity)](
                                std::string_view kubeconfig, std::string_view issuer,
                                reconcile::WallTime now) { return own_kubeconfig(kubeconfig, issuer, name, now); },
                .own_name = cluster::name_in_clusters(options.identity),
                .meta_ca_end = options.meta_ca_end},
               metrics, log),
      exporter_(env, caches_, metrics, [&env, &leadership] { return leadership.may_act(env.now().mono); }),
      change_log_(env, caches_, options.change_log, log) {
  guard_.on_room = [this](const reconcile::PermitRequest& request) {
    manager_.let_in(guard::is_of_machines(request) ? "machine" : "cluster", request.subject);
  };
  guard_.judge = [this](const reconcile::Error& error) { return manager_.judge("", error); };
  metrics_.add(jumps, jumps_help, {}, 0);
}

std::vector<const reconcile::Loop*> Wiring::loops(const WiringOptions& options) {
  if (options.restoring) return {&cluster_, &restore_, &topology_};
  std::vector<const reconcile::Loop*> all{
      &cluster_,         &addons_,     &machine_set_, &machine_,       &repair_,      &repair_policy_,      &bmc_,      &package_,
      &cluster_package_, &budget_,     &checks_,      &metric_source_, &enrolment_,   &kubernetes_service_, &host_,     &channel_,
      &addon_version_,   &reflectors_, &topology_,    &free_host_,     &host_health_, &host_installation_,  &host_logs_};
  if (!options.jobs.image.empty()) all.insert(all.end(), {&backup_, &restore_});
  return all;
}

void Wiring::start() {
  manager_.start();
  exporter_.start();
}

// The guard comes first, because the loops' passes ask it.
void Wiring::lead(bool leading, std::optional<reconcile::WallTime> unseen_since) {
  if (leading && unseen_since) caches_.missed(*unseen_since, "no operator led since " + reconcile::format_rfc3339(*unseen_since));
  if (!leading) alerts_.clear();
  guard_.lead(leading);
  manager_.lead(leading);
  change_log_.lead(leading);
}

// An alert names a Machine or its Node, which has the name of the Host.
void Wiring::alerts_changed(const std::string& name_space, const std::string& name) {
  if (caches_.get<v1alpha1::Machine>("", name_space, name)) manager_.enqueue("machine", {name_space, name});
  for (const auto& host : caches_.by_index<v1alpha1::Host>("", hosts_by_name, name)) {
    const auto* claim = host->metadata.name_space == name_space ? claim_of(*host) : nullptr;
    if (claim) manager_.enqueue("machine", {claim->name_space, claim->name});
  }
}

void Wiring::clock_jumped(reconcile::WallTime before, reconcile::WallTime after) {
  const auto by = std::chrono::duration_cast<std::chrono::seconds>(after - before).count();
  const auto what = std::string(cluster::clock_jumped) + (by > 0 ? " ahead by " : " back by ") + std::to_string(std::abs(by)) + " s";
  log_(reconcile::Level::warning, what, {});
  metrics_.add(jumps, jumps_help, {});
  if (by > 0) caches_.missed(before, what, reconcile::Sight::Cause::clock_jump);
}

}  // namespace endstate
