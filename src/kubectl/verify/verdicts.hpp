// Judges what a run of `verify` has seen. Pure.
#pragma once
#include <map>
#include <optional>

#include "reconcile/base/result.hpp"
#include "src/kubectl/verify/probes.hpp"

namespace endstate::kubectl {

enum class CheckOutcome : std::uint8_t { failed, passed, skipped };

struct ClusterCheck {
  std::string name;
  CheckOutcome result = CheckOutcome::failed;
  std::string detail{};  // what was seen, or why it was skipped
  std::string cause{};   // of a failure: where to look
};

// One look at the cluster. An answer is nullopt while it can't be asked for.
struct ClusterSight {
  using Answer = std::optional<reconcile::Result<std::string>>;
  Json cluster;  // of the meta cluster
  VerifySite site;
  std::vector<Json> nodes, pods, events;    // pods, events: of the run's namespace
  std::string refusal;                      // why an object of the run can't be created
  bool has_dns = true, has_metrics = true;  // whether a Service kube-dns and the API metrics.k8s.io are registered
  std::map<std::size_t, Answer> logs;       // of the container `api`, by client
  Answer exec, webhook;                     // webhook: to the creation of probe_config_map()
  bool can_exec = true;                     // kubectl is installed
  std::optional<reconcile::Result<std::vector<Json>>> metrics;
  std::string balancer_address{};  // of probe_balancer()
};

// Returns all checks, always in the same order. One that has failed may still pass later.
std::vector<ClusterCheck> judge_cluster(const ClusterSight& sight);

bool has_own_addon(const Json& cluster, std::string_view name);  // it is enabled, and has AddonVersions

// Returns the pod with this name, or null.
const Json& probe_named(const std::vector<Json>& pods, const std::string& name);
bool container_runs(const Json& pod, const std::string& container);
// Returns whether the log of `agnhost inclusterclient` shows a call that has ended without an error.
bool shows_api_call(std::string_view log);

std::string check_text(const ClusterCheck& check);
std::string checks_json(const std::string& cluster, const std::vector<ClusterCheck>& checks);

}  // namespace endstate::kubectl
