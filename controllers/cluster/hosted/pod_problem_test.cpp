#include "controllers/cluster/hosted/pod_problem.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/names.hpp"

namespace endstate::cluster {

using namespace std::chrono_literals;

TEST_CASE("a pod without a node is reported with the scheduler's message, and with the setting that may help", "[hosted]") {
  const WallTime now{1'000'000s};
  HostedFacts facts;
  std::vector<reconcile::Query> queries;
  auto pod = std::make_shared<reconcile::Pod>();
  pod->metadata.name = "hz-a-etcd-1";
  pod->metadata.creation_timestamp = now - 1min;
  pod->metadata.labels = {{v1alpha1::label::component, "etcd"}};
  facts.pods = {pod};
  const auto problem = [&] { return find_pod_problem(facts, Site{}, ControlPlanePart::etcd, {}, now, queries); };
  CHECK_FALSE(problem());
  pod->status.conditions = {{.type = "PodScheduled",
                             .status = reconcile::ConditionStatus::false_,
                             .reason = "Unschedulable",
                             .message = "0/1 nodes are available: 1 node(s) didn't match pod anti-affinity rules.",
                             .last_transition_time = {}}};
  REQUIRE(problem());
  CHECK(problem()->name == "hz-a-etcd-1");
  CHECK(problem()->message.starts_with("0/1 nodes are available"));
  CHECK(problem()->message.find("spec.controlPlane.placement.etcdAntiAffinity: Preferred") != std::string::npos);
  pod->status.conditions[0].message = "0/1 nodes are available: 1 Insufficient memory.";
  REQUIRE(problem());
  CHECK(problem()->message.find("etcdAntiAffinity") == std::string::npos);
  pod->status.init_container_statuses = {{.name = "sidecar",
                                          .state = {.waiting = reconcile::Waiting{.reason = "CrashLoopBackOff"}},
                                          .last_state = {.terminated = reconcile::Terminated{.message = "unknown flag: --x\n"}}}};
  CHECK(problem()->message == "sidecar: CrashLoopBackOff: unknown flag: --x");
  auto& between_crashes = pod->status.init_container_statuses[0];
  between_crashes.state = {.running = reconcile::Running{}};
  between_crashes.last_state.terminated->exit_code = 1;
  between_crashes.started = false;
  CHECK(problem()->message == "sidecar: CrashLoopBackOff: unknown flag: --x");
}

}  // namespace endstate::cluster
