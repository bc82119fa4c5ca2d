#include "src/operator/options.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>
#include <utility>

#include "controllers/bmc/ranges.hpp"
#include "controllers/common/network.hpp"
#include "src/common/command_line.hpp"
#include "src/common/logging.hpp"
#include "src/common/memory.hpp"
#include "src/common/version.hpp"

namespace endstate {
namespace {

// The pod's name, because leases and tokens are bound to it. Outside a cluster, the host's name serves the same purpose.
std::string default_identity() {
  if (const char* pod = std::getenv("POD_NAME"); pod && *pod) return pod;
  return host_name();
}

// Returns the address at which others reach the HTTP server. If it listens on all addresses of a pod, this is the pod's address.
std::string address_of(const std::string& http_address) {
  const char* pod = std::getenv("POD_IP");
  const auto colon = http_address.rfind(':');
  if (pod == nullptr || *pod == '\0' || colon != 0) return http_address;
  const std::string ip(pod);
  return (ip.find(':') == std::string::npos ? ip : "[" + ip + "]") + http_address;
}

// Each flag may be repeated, once per range. A comma separates a range from the exceptions in it.
void add_network(CLI::App& app, cluster::HostedNetwork& n) {
  app.add_option("--control-plane-egress", n.egress,
                 "CIDR[,EXCEPT...] that API servers of Hosted control planes may call on any port, beside their etcd and kubelets")
      ->take_all();
  app.add_option("--control-plane-hosts", n.hosts, "CIDR[,EXCEPT...] in which they find kubelets (port 10250); absent: anywhere")
      ->take_all();
  app.add_option("--control-plane-metrics-from", n.metrics_from,
                 "Who may read the metrics of their etcd, with a certificate: a JSON list of NetworkPolicy peers; absent: no one");
  app.add_option("--control-plane-exposure-types", n.exposure_types,
                 "The types of Service by which Clusters may expose them: LoadBalancer, NodePort, or None; absent: both")
      ->delimiter(',')
      ->take_all();
  app.add_option("--control-plane-exposure-annotations", n.exposure_annotations,
                 "The annotations that Clusters may give these Services: keys, or prefixes that end with * or /; absent: none")
      ->delimiter(',')
      ->take_all();
}

void add_jobs(CLI::App& app, backup::JobOptions& jobs) {
  app.add_option("--job-image", jobs.image,
                 "The operator's own image, for the Jobs of backups and restores; absent: BackupTargets and ClusterRestores are ignored");
  app.add_option("--job-pod", jobs.pod, "imagePullSecrets, nodeSelector and tolerations of their pods in endstate-system, as a JSON object")
      ->check([](const std::string& text) { return backup::refusal({.pod = text}); });
  app.add_option("--etcdutl-repository", jobs.etcdutl,
                 "Images with etcdutl, tagged like v3.6.5, for packages without an etcdutlImage; absent: etcd's own image has it");
}

}  // namespace

// The other half of the memory is for the objects of the meta cluster, which need about as much. One cluster gets at most half of what all
// have, and never more than several of the largest size would need: up to there, a flood can't take the others' room.
reconcile::CacheLimits cache_limits_for(std::size_t memory, std::size_t total_mib, std::size_t cluster_mib) {
  const reconcile::CacheLimits usual;
  const auto total = total_mib > 0 ? total_mib << 20 : memory / 2;
  const auto one = cluster_mib > 0 ? cluster_mib << 20 : std::min(total / 2, 2 * usual.max_bytes);
  return {.max_objects = std::max(usual.max_objects, (one >> 20) * usual.max_objects / (usual.max_bytes >> 20)),
          .max_bytes = one,
          .max_total_bytes = total};
}

std::variant<OperatorOptions, int> parse_options(int argc, const char* const* argv) {
  OperatorOptions o;
  o.identity = default_identity();
  if (const char* space = std::getenv("POD_NAMESPACE"); space && *space) o.name_space = space;
  std::string level = "info";
  CLI::App app("Drives Clusters, MachineSets and Machines to the state that their specs describe.", "endstate-operator");
  app.set_version_flag("--version", std::string(version));
  app.add_option("--kubeconfig", o.kubeconfig, "The meta cluster's kubeconfig; absent: the pod's ServiceAccount");
  app.add_option("--context", o.context, "Which context of the kubeconfig; absent: its current-context");
  app.add_option("--namespace", o.name_space, "Where the Lease lives; absent: $POD_NAMESPACE")->capture_default_str();
  app.add_option("--lease-name", o.lease_name, "The Lease that decides who acts")->capture_default_str();
  app.add_option("--identity", o.identity, "This process in the Lease, unique among all; absent: $POD_NAME, else the host's name")
      ->capture_default_str();
  app.add_option("--http-address", o.http_address, "host:port of /metrics, /healthz and /readyz")->capture_default_str();
  app.add_option("--log-level", level, "debug, info, warning or error")->capture_default_str();
  app.add_flag("--restoring", o.restoring, "Manages only control planes; `kubectl endstate restore --from` sets this while it works");
  app.add_flag("--hosted-control-planes", o.hosted_control_planes,
               "Run the control planes of Clusters of type Hosted; needs rights to write Secrets and workloads in all namespaces");
  add_network(app, o.network);
  add_jobs(app, o.jobs);
  app.add_option(
         "--bmc-ranges", o.bmc_ranges,
         "CIDR[,CIDR...] in which the baseboard management controllers of hosts are: repairs may switch their power; absent: no BMC "
         "is called")
      ->delimiter(',')
      ->take_all();
  app.add_option("--change-log", o.change_log,
                 "A file to which each change of a channel, a set or a control plane is appended as a line of JSON; absent: the standard "
                 "output");
  app.add_option("--workers", o.workers, "Threads that run plans")->check(CLI::Range(1, 64))->capture_default_str();
  constexpr std::size_t most_mib = 1 << 20;
  std::size_t total_mib = 0, cluster_mib = 0;
  app.add_option("--cache-limit-mib", total_mib, "Memory for the objects of all workload clusters together; 0: half of this process's")
      ->check(CLI::Range(std::size_t{0}, most_mib));
  app.add_option("--cluster-cache-limit-mib", cluster_mib, "The same for one cluster; 0: half of that for all, and at most 256")
      ->check(CLI::Range(std::size_t{0}, most_mib));
  if (const auto code = parse(app, argc, argv)) return *code;
  const auto parsed = parse_level(level);
  if (!parsed || o.identity.empty()) {
    std::cerr << "endstate-operator: " << (parsed ? "--identity: must not be empty" : parsed.error().message) << "\n";
    return 2;
  }
  if (const auto why = cluster::refusal(o.network); !why.empty()) {
    std::cerr << "endstate-operator: --control-plane-...: " << why << "\n";
    return 2;
  }
  for (const auto& range : o.bmc_ranges)
    if (!is_range(range)) {
      std::cerr << "endstate-operator: --bmc-ranges: '" << range << "' is not a CIDR such as 10.1.0.0/16\n";
      return 2;
    }
  o.memory = available_memory();
  o.cache_limits = cache_limits_for(o.memory, total_mib, cluster_mib);
  if (const auto most = std::max(total_mib, cluster_mib); (most << 20) > o.memory) {
    std::cerr << "endstate-operator: a cache limit of " << most << " MiB is more than the " << (o.memory >> 20)
              << " MiB of memory that it has\n";
    return 2;
  }
  o.log_level = *parsed;
  o.address = address_of(o.http_address);
  return o;
}

reconcile::CurlEnvOptions::MayConnect is_in_ranges(std::vector<std::string> ranges, std::string_view api_server) {
  if (ranges.empty()) return nullptr;
  std::vector<std::string> own;
  if (const auto address = canonical_address(bmc::host_in(api_server)))
    own.push_back(*address + (address->find(':') == std::string::npos ? "/32" : "/128"));
  return [ranges = std::move(ranges), own = std::move(own)](const std::string& address, std::vector<std::string> reserved) {
    reserved.insert(reserved.end(), own.begin(), own.end());
    return bmc::is_allowed(address, ranges, reserved);
  };
}

}  // namespace endstate
