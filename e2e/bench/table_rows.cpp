#include "e2e/bench/table_rows.hpp"

#include <memory>

#include "apis/v1alpha1/names.hpp"
#include "controllers/machine_set/names.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::bench {
namespace {

using namespace std::chrono_literals;
using reconcile::MonoTime, reconcile::Ref, reconcile::Text, reconcile::WallTime;
namespace api = v1alpha1;

}  // namespace

Row row_in_service(std::size_t index, const machine_set::Revision& revision, WallTime now, reconcile::Pool& pool) {
  const auto number = std::to_string(index);
  const Text name = machine_set::machine_name("workers", "set-uid", index);
  Row row;
  api::Host host;
  host.metadata = {.name = Text("host-" + number), .name_space = "default", .uid = Text("hu-" + number), .resource_version = "7"};
  host.metadata.finalizers = {"endstate.dev/claimed"};
  host.spec.hardware.idc = "idc-a";
  host.spec.hardware.rack = Text("rack-" + std::to_string(index % 20));
  host.spec.consumer_ref = {.kind = "Machine", .name_space = "default", .name = name, .uid = Text("mu-" + number)};
  host.status.agent = api::Agent{"0.1.0", Text("boot-" + number)};
  row.host = std::make_shared<api::Host>(host);
  api::HostAssignment a;
  a.metadata = {
      .name = host.metadata.uid, .uid = Text("au-" + number), .resource_version = "8", .generation = 1, .creation_timestamp = now - 1h};
  a.spec = {.state = api::AssignmentState::active,
            .machine_uid = Text("mu-" + number),
            .node_name = host.metadata.name,
            .revision = revision.hash,
            .grant_id = "g"};
  a.status.observed_generation = 1;
  a.status.observed_revision = revision.hash;
  a.status.agent = host.status.agent;
  for (const auto* slot : {"runtime", "kubelet"}) {
    const auto version = package("v0");
    api::ResolvedPackage p;
    p.name = slot;
    p.spec.raw = reconcile::encode(version->spec);
    p.version = {version->metadata.name, version->metadata.uid, reconcile::hash_of(p.spec.raw)};
    a.status.packages.push_back({.name = slot, .actual = p.version, .state = api::PackageState::ready});
    a.spec.packages.push_back(std::move(p));
  }
  row.assignment = std::make_shared<api::HostAssignment>(a);
  reconcile::Node node;
  node.metadata = {.name = host.metadata.name, .uid = Text("nu-" + number), .resource_version = "9"};
  node.metadata.annotations = {{api::annotation::machine, Text("default/" + name.str())},
                               {api::annotation::machine_uid, Text("mu-" + number)}};
  node.metadata.labels = {{api::label::cluster_name, "c"}};
  node.status.conditions.push_back({.type = "Ready", .status = api::ConditionStatus::true_});
  node.spec.provider_id = "endstate://bench";
  row.node = std::make_shared<reconcile::Node>(node);
  api::Machine m;
  m.metadata = {.name = name,
                .name_space = "default",
                .uid = Text("mu-" + number),
                .resource_version = "5",
                .generation = 1,
                .creation_timestamp = now - 1h};
  m.metadata.labels = {
      {"pool", "workers"}, {api::label::revision, revision.hash}, {api::label::set_name, "workers"}, {api::label::cluster_name, "c"}};
  m.metadata.finalizers = {api::finalizer::machine};
  m.metadata.owner_references = {
      {.api_version = "endstate.dev/v1alpha1", .kind = "MachineSet", .name = "workers", .uid = "set-uid", .controller = true}};
  m.spec = api::machine_spec(revision.template_.spec, "c");
  m.status.node_ref = {host.metadata.name, node.metadata.uid};
  m.status.last_operation = {.id = "g", .type = api::OperationType::create, .revision = revision.hash, .end_time = now - 1h};
  row.machine = std::make_shared<api::Machine>(read<api::Machine>(reconcile::encode(m), pool));
  row.differs_since = MonoTime::min();
  return row;
}

Ref<api::MachinePackageVersion> package(const std::string& version) {
  api::MachinePackageVersion v;
  v.metadata = {.name = version, .uid = Text("pu-" + version), .resource_version = "1"};
  v.spec.package_name = "kubelet";
  v.spec.version = version;
  v.spec.disruption = api::Disruption::restart_service;
  return std::make_shared<api::MachinePackageVersion>(v);
}

bool is_resting(const Row& row) {
  const auto& m = *row.machine;
  return row.work.empty() && row.differs_since == MonoTime::min() && !m.status.operation &&
         m.metadata.labels.get(api::label::revision) == m.status.revision.view() && m.status.observed_generation == m.metadata.generation;
}

}  // namespace endstate::bench
