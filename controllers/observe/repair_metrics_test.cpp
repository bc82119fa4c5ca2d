#include "controllers/observe/repair_metrics.hpp"

#include <catch2/catch.hpp>
#include <map>
#include <string>

#include "apis/v1alpha1/reasons/repair.hpp"

using namespace endstate;
using namespace endstate::observe;
using namespace std::chrono_literals;
namespace api = v1alpha1;

namespace {

const reconcile::WallTime t0{1'700'000'000s};

template <class T>
T named(const std::string& name) {
  T out;
  out.metadata.name_space = "prod";
  out.metadata.name = name;
  return out;
}
template <class T>
reconcile::Ref<T> ref(T object) {
  return std::make_shared<const T>(std::move(object));
}

api::Repair with_rule(const std::string& rule, api::RepairPhase phase, const std::string& cluster = "hz") {
  auto r = named<api::Repair>("a");
  r.spec.cluster_name = cluster;
  r.spec.rule = rule;
  r.status.phase = phase;
  r.status.phase_time = t0;
  return r;
}
api::Repair held(std::string_view reason, reconcile::WallTime since) {
  auto r = with_rule("silent", api::RepairPhase::held);
  r.status.blocked_by = api::BlockedBy{.kind = "RepairPolicy", .name = "default", .reason = reason};
  r.status.phase_time = since;
  return r;
}

// "name{values,...}" -> value
std::map<std::string, double> flat(const FleetRecords& records) {
  std::map<std::string, double> out;
  for (const auto& f : repair_metrics(records))
    for (const auto& s : f.series) {
      REQUIRE(s.values.size() == f.labels.size());
      std::string key(f.name);
      for (std::size_t i = 0; i < s.values.size(); ++i) key += (i == 0 ? "{" : ",") + s.values[i];
      REQUIRE(out.emplace(key + "}", s.value).second);  // no series twice
    }
  return out;
}

}  // namespace

TEST_CASE("open repairs are counted by rule and phase", "[observe]") {
  auto replica = with_rule("", api::RepairPhase::needs_human);
  replica.spec.subject.kind = api::RepairSubjectKind::control_plane_replica;
  FleetRecords in;
  in.repairs = {ref(with_rule("silent", api::RepairPhase::running)),   ref(with_rule("silent", api::RepairPhase::running)),
                ref(with_rule("deadlock", api::RepairPhase::running)), ref(with_rule("silent", api::RepairPhase::running, "gz")),
                ref(with_rule("silent", api::RepairPhase::recovered)), ref(with_rule("silent", api::RepairPhase::replaced)),
                ref(with_rule("silent", api::RepairPhase::cancelled)), ref(replica)};
  const auto got = flat(in);
  CHECK(got.at("repairs{prod,hz,silent,Running}") == 2);
  CHECK(got.at("repairs{prod,hz,deadlock,Running}") == 1);
  CHECK(got.at("repairs{prod,gz,silent,Running}") == 1);
  CHECK(got.at("repairs{prod,hz,ControlPlaneReplica,NeedsHuman}") == 1);
  CHECK_FALSE(got.contains("repairs{prod,hz,silent,Recovered}"));
  CHECK_FALSE(got.contains("repairs{prod,hz,silent,Replaced}"));
  CHECK_FALSE(got.contains("repairs{prod,hz,silent,Cancelled}"));
}

TEST_CASE("at most 16 rules of a cluster have series of their own", "[observe]") {
  FleetRecords in;
  for (int i = 10; i < 30; ++i) {
    in.repairs.push_back(ref(with_rule("r" + std::to_string(i), api::RepairPhase::running)));
    in.repairs.push_back(ref(with_rule("r" + std::to_string(i), api::RepairPhase::held)));
  }
  in.repairs.push_back(ref(with_rule("r29", api::RepairPhase::running, "gz")));  // each cluster has its own 16
  const auto got = flat(in);
  CHECK(got.at("repairs{prod,hz,r10,Running}") == 1);
  CHECK(got.at("repairs{prod,hz,r25,Running}") == 1);
  CHECK(got.at("repairs{prod,hz,r25,Held}") == 1);
  CHECK_FALSE(got.contains("repairs{prod,hz,r26,Running}"));
  CHECK(got.at("repairs{prod,hz,other,Running}") == 4);
  CHECK(got.at("repairs{prod,hz,other,Held}") == 4);
  CHECK(got.at("repairs{prod,gz,r29,Running}") == 1);
}

TEST_CASE("held repairs are counted by what holds them, with the time of the first", "[observe]") {
  auto known = held(api::reason::scope_suspected, t0);
  known.status.acknowledged = api::Acknowledgement{.text = "we are there", .time = t0};
  FleetRecords in;
  in.repairs = {ref(held(api::reason::scope_suspected, t0 + 90s)),
                ref(held(api::reason::scope_suspected, t0 + 60s)),
                ref(known),
                ref(held(api::reason::repairs_limited, t0 + 30s)),
                ref(with_rule("silent", api::RepairPhase::held)),
                ref(with_rule("silent", api::RepairPhase::running))};
  auto fresh = with_rule("silent", api::RepairPhase::held, "gz");  // the next pass writes its status
  fresh.status = {};
  in.repairs.push_back(ref(fresh));
  const auto got = flat(in);
  CHECK(got.at("repairs_held{prod,hz,ScopeSuspected}") == 3);
  CHECK(got.at("repairs_held{prod,hz,RepairsLimited}") == 1);
  CHECK(got.at("repairs_held{prod,hz,none}") == 1);
  CHECK(got.at("repairs_held{prod,gz,none}") == 1);
  CHECK(got.at("repairs_held_start_timestamp_seconds{prod,hz,ScopeSuspected}") == 1'700'000'060);  // not that of the acknowledged one
  CHECK(got.at("repairs_held_start_timestamp_seconds{prod,hz,RepairsLimited}") == 1'700'000'030);
  CHECK_FALSE(got.contains("repairs_held_start_timestamp_seconds{prod,gz,none}"));
}

TEST_CASE("repairs that need a person are counted until somebody acknowledges them", "[observe]") {
  auto known = with_rule("silent", api::RepairPhase::needs_human);
  known.status.acknowledged = api::Acknowledgement{.text = "a disk is ordered", .time = t0};
  FleetRecords in;
  in.clusters = {ref(named<api::Cluster>("hz")), ref(named<api::Cluster>("gz"))};
  in.repairs = {ref(with_rule("silent", api::RepairPhase::needs_human)), ref(known), ref(with_rule("silent", api::RepairPhase::held))};
  const auto got = flat(in);
  CHECK(got.at("repairs_unacknowledged{prod,hz}") == 1);
  CHECK(got.at("repairs_unacknowledged{prod,gz}") == 0);  // an alert that ends needs the 0
  CHECK(got.at("repairs{prod,hz,silent,NeedsHuman}") == 2);
}

TEST_CASE("machines with signs, suspected groups and quarantined hosts", "[observe]") {
  auto cluster = named<api::Cluster>("hz");
  cluster.status.suspects = {{.scope = api::SuspectScope::rack, .value = "a/r12", .ill = 17, .machines = 20},
                             {.scope = api::SuspectScope::rack, .value = "a/r13", .ill = 9, .machines = 10},
                             {.scope = api::SuspectScope::kernel, .value = "6.1.0-1", .ill = 3, .machines = 4}};
  auto ill = named<api::Machine>("a"), well = named<api::Machine>("b");
  ill.spec.cluster_name = well.spec.cluster_name = "hz";
  ill.status.signs = {{.type = "HardwareFailed"}, {.type = "NodeReady"}};
  auto bad = named<api::Host>("a"), good = named<api::Host>("b"), other = named<api::Host>("c");
  reconcile::set_condition(
      bad.status.conditions,
      {.type = api::condition::quarantined, .status = api::ConditionStatus::true_, .reason = api::reason::quarantined, .message = {}}, t0);
  other.metadata.name_space = "test";
  FleetRecords in;
  in.clusters = {ref(cluster), ref(named<api::Cluster>("gz"))};
  in.machines = {ref(ill), ref(well)};
  in.hosts = {ref(bad), ref(good), ref(other)};
  const auto got = flat(in);
  CHECK(got.at("machines_with_signs{prod,hz}") == 1);
  CHECK(got.at("machines_with_signs{prod,gz}") == 0);
  CHECK(got.at("machines_with_hardware_faults{prod,hz,HardwareFailed}") == 1);
  CHECK(got.at("suspected_machines{prod,hz,Rack}") == 30);
  CHECK(got.at("suspected_machines{prod,hz,Kernel}") == 4);
  CHECK(got.at("suspected_machines{prod,hz,Zone}") == 0);
  CHECK(got.at("suspected_machines{prod,gz,Rack}") == 0);
  CHECK(got.at("hosts_quarantined{prod}") == 1);
  CHECK(got.at("hosts_quarantined{test}") == 0);
}

TEST_CASE("a full disk counts where control planes have their data", "[observe]") {
  auto meta = named<api::Cluster>("meta"), adopted = named<api::Cluster>("adopted"), hosted = named<api::Cluster>("hosted");
  meta.spec.control_plane.type = api::ControlPlaneType::external;
  hosted.spec.control_plane.type = api::ControlPlaneType::hosted;
  adopted.spec.control_plane.type = api::ControlPlaneType::machines;
  adopted.spec.control_plane.kubeconfig_secret.emplace();
  adopted.spec.control_plane.machine_set_ref = api::NameRef{.name = "members"};
  const auto with = [](const char* sign, const char* cluster, const char* set) {
    auto m = named<api::Machine>("m");
    m.spec.cluster_name = cluster;
    m.metadata.labels.set(api::label::set_name, set);
    m.status.signs = {{.type = sign}};
    return ref(m);
  };
  FleetRecords in;
  in.clusters = {ref(meta), ref(adopted), ref(hosted)};
  in.machines = {with("DiskAlmostFull", "meta", "any"), with("ClockOff", "meta", "any"), with("DiskPressure", "adopted", "members"),
                 with("DiskPressure", "adopted", "workers"), with("DiskAlmostFull", "hosted", "workers")};
  const auto got = flat(in);
  CHECK(got.at("control_plane_disks_almost_full{prod,meta}") == 1);
  CHECK(got.at("control_plane_disks_almost_full{prod,adopted}") == 1);
  CHECK(got.at("control_plane_disks_almost_full{prod,hosted}") == 0);
}
