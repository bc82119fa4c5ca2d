// endstate-operator: runs all loops of the meta cluster in one process. This file connects them to the real environment (wiring.hpp); each
// part's header describes it.
#include <fstream>
#include <iostream>
#include <thread>

#include "controllers/cluster/addons/loop/resolver.hpp"
#include "reconcile/run/lease.hpp"
#include "reconcile/telemetry/http.hpp"
#include "reconcile/telemetry/metrics.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/tls/server_info.hpp"
#include "reconcile/transport/curl_env.hpp"
#include "src/catalog/background.hpp"
#include "src/common/descriptors.hpp"
#include "src/common/logging.hpp"
#include "src/common/memory.hpp"
#include "src/common/output.hpp"
#include "src/common/signals.hpp"
#include "src/common/version.hpp"
#include "src/helm/runner.hpp"
#include "src/operator/options.hpp"
#include "src/operator/wiring.hpp"

namespace {

using namespace endstate;

int refuse(const std::string& why) {
  std::cerr << "endstate-operator: " << why << "\n";
  return 2;
}

// The file is opened for each line, so that it can be rotated.
observe::WriteLine change_writer(const std::string& path) {
  if (path.empty())
    return [](const std::string& line) {
      std::cout.clear();  // the disk may have room again
      return (std::cout << line + "\n" << std::flush).good();
    };
  return [path](const std::string& line) { return (std::ofstream(path, std::ios::app) << line + "\n" << std::flush).good(); };
}

// Members are constructed in this order and destroyed in reverse order, so a member may refer only to those before it.
struct Operator {
  Operator(const OperatorOptions& options, const reconcile::Credentials& credentials, const reconcile::Log& log)
      : env({.user_agent = "endstate/" + std::string(version),
             .comment = [this] { return leadership.generation() < 0 ? "" : "generation " + std::to_string(leadership.generation()); },
             .workers = options.workers,
             .may_connect = is_in_ranges(options.bmc_ranges, credentials.server),
             .observer = reconcile::client_metrics<reconcile::Exchange>(metrics),
             .server_time = true,
             .clock_jumped = [this](auto before, auto after) { wiring.clock_jumped(before, after); }},
            credentials),
        lease_env({.user_agent = "endstate/" + std::string(version), .server_time = true}, credentials),
        leadership(lease_env,
                   {.name_space = options.name_space,
                    .name = options.lease_name,
                    .identity = options.identity,
                    .fence = fence_options(options.identity, options.address)},
                   log),
        helm({.room = [memory = options.memory] { return room_beside(memory, resident_memory()); },
              .now = [this] { return env.now().mono; },
              .credentials = [this](const std::string& connection) { return env.credentials(connection); }}),
        wiring(env, leadership,
               {.identity = options.identity,
                .hosted_control_planes = options.hosted_control_planes,
                .network = options.network,
                .bmc_ranges = options.bmc_ranges,
                .resolve = addons::NameResolver(),
                .catalog = BackgroundCatalog(),
                .helm_runs = [this](const std::string& cluster_uid) { return helm.runs_of(cluster_uid); },
                .start_helm = [this](const auto& action) { return helm.start(action); },
                .change_log = change_writer(options.change_log),
                .cache_limits = options.cache_limits,
                .jobs = options.jobs,
                .restoring = options.restoring,
                .meta_ca_end = reconcile::end_of_trust(reconcile::load_secrets(credentials).value_or(reconcile::Secrets{}).ca_pem)},
               metrics, log) {
    metrics.set("build_info", "1: the version that runs.", {{"version", version}}, 1);
    metrics.set("memory_limit_bytes", "The memory that this process may use.", {}, static_cast<double>(options.memory));
  }

  // Runs until stop(). The lease has its own thread, so that a big list on the other one can't cause the loss of leadership.
  void run() {
    env.post([this] {
      wiring.start();
      stay_small();
    });
    lease_env.post([this] {
      leadership.start([this](bool leading) {  // called on the lease's thread
        if (!leading) helm.stop_all();
        env.post([this, leading, since = without_leader_since(leadership, lease_env.now().wall)] { wiring.lead(leading, since); });
      });
    });
    std::thread lease_thread([this] { lease_env.run(); });
    env.run();
    lease_thread.join();
  }

  void stay_small() {
    give_memory_back();
    next_ = env.at(env.now().mono + std::chrono::seconds(30), [this] { stay_small(); });
  }

  // May be called from any thread. The loops finish their current work, then the lease is released, so that another process can take over
  // at once.
  void stop() {
    env.post([this] {
      wiring.stop([this] {
        helm.stop_all();
        lease_env.post([this] {
          leadership.release([this] {
            lease_env.stop();
            env.stop();
          });
        });
      });
    });
  }

  reconcile::HttpServer::Routes routes() {
    return {{"/metrics",
             [this] {
               return reconcile::HttpReply{200, metrics.text(), "text/plain; version=0.0.4; charset=utf-8"};
             }},
            {"/healthz", [this] { return reconcile::http_reply(wiring.manager().alive(env.now().mono)); }},
            {"/readyz", [this] { return reconcile::http_reply(wiring.manager().ready()); }}};
  }

  reconcile::Metrics metrics{"endstate"};
  reconcile::CurlEnv env, lease_env;
  reconcile::Leadership leadership;
  HelmRunner helm;
  Wiring wiring;
  reconcile::Handle next_;  // for stay_small()
};

}  // namespace

int main(int argc, char** argv) {
  block_stop_signals();
  keep_memory_small();
  raise_descriptor_limit();
  const auto parsed = parse_options(argc, argv);
  if (const auto* code = std::get_if<int>(&parsed)) return with_output_checked("endstate-operator", *code);
  const auto& options = std::get<OperatorOptions>(parsed);

  const auto credentials = reconcile::default_credentials(options.kubeconfig, options.context);
  if (!credentials) return refuse(credentials.error().message);
  if (const auto good = reconcile::validate({.name_space = options.name_space, .name = options.lease_name, .identity = options.identity});
      !good)
    return refuse(good.error().message);

  if (!options.change_log.empty() && !std::ofstream(options.change_log, std::ios::app))
    return refuse("--change-log: " + options.change_log + " can't be written");

  const auto log = stderr_log(options.log_level);
  Operator program(options, *credentials, log);
  const auto http = reconcile::HttpServer::start(options.http_address, program.routes());
  if (!http) return refuse("--http-address: " + http.error().message);
  log(reconcile::Level::info, "endstate-operator starts",
      {{"version", std::string(version)}, {"identity", options.identity}, {"server", credentials->server}, {"http", options.http_address}});
  const StopSignal on_signal([&] {
    log(reconcile::Level::info, "asked to stop: finishing what runs", {});
    program.stop();
  });
  program.run();
  log(reconcile::Level::info, "endstate-operator has stopped", {});
  return with_output_checked("endstate-operator", 0);
}
