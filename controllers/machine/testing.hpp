// A machine that is in service and needs nothing, with all that is known about it. Only for tests of plans; whole lives of machines are
// tested with loop/testing.hpp.
#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "controllers/machine/pass.hpp"

namespace endstate::machine::testing {

inline const WallTime start{std::chrono::seconds(1'700'000'000)};

template <class T>
Ref<T> changed(const Ref<T>& object, const std::function<void(T&)>& edit) {
  auto copy = std::make_shared<T>(*object);
  edit(*copy);
  return copy;
}

inline Ref<api::MachinePackageVersion> version(const char* name, api::Disruption disruption) {
  api::MachinePackageVersion v;
  v.metadata = {.name = name, .name_space = {}, .uid = std::string("uid-") + name, .resource_version = "1"};
  v.spec.package_name = "kubelet";
  v.spec.disruption = disruption;
  return std::make_shared<api::MachinePackageVersion>(v);
}

// Returns the input for a machine that is in service and needs nothing.
inline MachineInput in_service() {
  MachineInput in;
  in.now = {reconcile::MonoTime(std::chrono::seconds(1000)), start + std::chrono::hours(1)};
  in.agent_silence = std::chrono::seconds(10);
  api::Cluster cluster;
  cluster.metadata.name = "c";
  cluster.metadata.name_space = "default";
  in.cluster = std::make_shared<api::Cluster>(cluster);
  in.packages = {{"kubelet", "k-1", version("k-1", api::Disruption::none)}};
  api::Host host;
  host.metadata = {.name = "h1", .name_space = "default", .uid = "host-uid", .resource_version = "7"};
  host.metadata.finalizers = {"endstate.dev/claimed"};
  host.spec.consumer_ref = {.kind = "Machine", .name_space = "default", .name = "m1", .uid = "m-uid"};
  in.host = std::make_shared<api::Host>(host);
  api::HostAssignment a;
  a.metadata = {
      .name = "host-uid", .name_space = {}, .uid = "a-uid", .resource_version = "8", .generation = 1, .creation_timestamp = start};
  a.spec = {.state = api::AssignmentState::active, .machine_uid = "m-uid", .node_name = "h1", .revision = "rev1", .grant_id = "g"};
  a.spec.packages.push_back({.name = "kubelet", .version = {"k-1", "uid-k-1", "d"}, .spec = {}});
  a.status.observed_generation = 1;
  a.status.observed_revision = "rev1";
  a.status.packages.push_back({.name = "kubelet", .actual = {}, .state = api::PackageState::ready});
  in.assignment = std::make_shared<api::HostAssignment>(a);
  Node node;
  node.metadata = {.name = "h1", .name_space = {}, .uid = "n-uid", .resource_version = "9"};
  node.metadata.annotations = {{"endstate.dev/machine", "default/m1"}, {"endstate.dev/machine-uid", "m-uid"}};
  node.metadata.labels = {{"endstate.dev/cluster-name", "c"}};
  node.spec.provider_id = "endstate://default/h1/m-uid";
  node.status.conditions.push_back({.type = "Ready", .status = ConditionStatus::true_});
  in.node = std::make_shared<Node>(node);
  api::Machine m;
  m.metadata = {.name = "m1", .name_space = "default", .uid = "m-uid", .resource_version = "5", .generation = 1};
  m.metadata.labels = {{"endstate.dev/revision", "rev1"}};
  m.metadata.finalizers = {"endstate.dev/machine"};
  m.spec.cluster_name = "c";
  m.spec.packages = {{"kubelet", {"k-1"}}};
  m.status.node_ref = {"h1", "n-uid"};
  m.status.last_operation = {.id = "g", .type = api::OperationType::create, .revision = "rev1"};
  in.machine = std::make_shared<api::Machine>(m);
  // With the status that the plan itself writes, the next pass has nothing to do.
  Pass p(in);
  assess(p);
  judge_gates(p);
  plan_settle(p);
  finish_status(p);
  in.machine = changed<api::Machine>(in.machine, [&](auto& x) { x.status = p.status; });
  return in;
}

}  // namespace endstate::machine::testing
