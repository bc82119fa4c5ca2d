#include "src/kubectl/text/repairs.hpp"

#include <catch2/catch.hpp>
#include <memory>

using namespace endstate::kubectl;
using reconcile::Ref, reconcile::WallTime;
using std::chrono::minutes, std::chrono::seconds;
namespace api = endstate::v1alpha1;

namespace {

const WallTime now{seconds(1'790'000'000)};

api::Repair a_repair(std::string_view name, api::RepairPhase phase, minutes ago, std::string_view reason = {}) {
  api::Repair r;
  r.metadata.name = name;
  r.metadata.name_space = "prod";
  r.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = "workers-a", .uid = "uid-a"};
  r.spec.rule = "silent";
  r.spec.policy_ref = api::NameRef{"default"};
  r.status.phase = phase;
  r.status.start_time = r.status.phase_time = now - ago;
  if (!reason.empty())
    r.status.blocked_by =
        api::BlockedBy{.kind = "ChangeBudget", .name = "calm", .reason = reason, .message = "2 of 2", .since = now - minutes(1)};
  return r;
}
Ref<api::Repair> ref(api::Repair r) { return std::make_shared<const api::Repair>(std::move(r)); }

api::Machine ill_machine() {
  api::Machine m;
  m.metadata.name = "workers-a";
  m.metadata.uid = "uid-a";
  m.status.signs = {{.type = "NodeReady",
                     .source = api::SignSource::node,
                     .status = api::ConditionStatus::unknown,
                     .reason = "NodeStatusUnknown",
                     .message = "Kubelet stopped posting node status.",
                     .since = now - minutes(10)}};
  return m;
}

}  // namespace

TEST_CASE("repairs: those that need a person come first, then by age", "[repair]") {
  std::vector<Ref<api::Repair>> all{
      ref(a_repair("over", api::RepairPhase::recovered, minutes(90))), ref(a_repair("held", api::RepairPhase::held, minutes(80))),
      ref(a_repair("young", api::RepairPhase::needs_human, minutes(5))), ref(a_repair("runs", api::RepairPhase::running, minutes(70))),
      ref(a_repair("old", api::RepairPhase::needs_human, minutes(60)))};
  sort_repairs(all);
  std::string order;
  for (const auto& r : all) order += r->metadata.name.str() + " ";
  CHECK(order == "old young runs held over ");
}

TEST_CASE("repairs: the table says what each one waits for, and who knows of it", "[repair]") {
  auto person = a_repair("workers-a-1", api::RepairPhase::needs_human, minutes(5), "WorkflowExhausted");
  person.status.acknowledged = api::Acknowledgement{"ticket 7", now};
  auto runs = a_repair("workers-b-2", api::RepairPhase::running, minutes(70));
  runs.status.step = api::RepairStepType::reboot;
  auto etcd = a_repair("hz-a-etcd-3", api::RepairPhase::recovered, minutes(3));
  etcd.spec.subject = {.kind = api::RepairSubjectKind::control_plane_replica, .name = "etcd", .uid = "uid-c"};
  etcd.spec.cluster_name = "hz-a";
  etcd.spec.rule = {};
  etcd.spec.signs = {{.type = "ReplicaFailing"}};
  CHECK(repair_table({ref(person), ref(runs), ref(etcd)}, now) ==
        "NAME          SUBJECT     FAULT            PHASE        STEP     SINCE   WAITS FOR\n"
        "workers-a-1   workers-a   silent           NeedsHuman   -        5m      WorkflowExhausted: 2 of 2 (acknowledged: ticket 7)\n"
        "workers-b-2   workers-a   silent           Running      Reboot   1h10m   -\n"
        "hz-a-etcd-3   hz-a/etcd   ReplicaFailing   Recovered    -        3m      -\n");
}

TEST_CASE("repairs: the case of a machine, with its signs, its steps and what holds it", "[repair]") {
  const auto machine = ill_machine();
  auto r = a_repair("workers-a-1", api::RepairPhase::held, minutes(2), "WindowFull");
  r.spec.workflow = {{.step = api::RepairStepType::restart_service, .slot = "kubelet"},
                     {.step = api::RepairStepType::reboot, .tries = 2},
                     {.step = api::RepairStepType::hardware_repair}};
  r.status.position = 1;
  r.status.isolated = true;
  r.status.order = api::RepairOrder{.id = "1-2", .step = api::RepairStepType::reboot};
  r.status.history = {{.step = api::RepairStepType::restart_service,
                       .start_time = now - minutes(9),
                       .end_time = now - minutes(8),
                       .result = api::StepResult::failed,
                       .message = "the unit doesn't start"}};
  const std::string sign = "symptom NodeReady Unknown for 10m (Node): NodeStatusUnknown: Kubelet stopped posting node status.\n";
  CHECK(case_text(machine, &r, now) ==
        "Repair workers-a-1: Held for 2m\n"
        "├── " +
            sign +
            "├── by rule silent of RepairPolicy default\n"
            "├── held by ChangeBudget calm for 1m: WindowFull: 2 of 2\n"
            "├── no new pods are scheduled on its Node\n"
            "├── steps\n"
            "│   ├──   RestartService kubelet\n"
            "│   ├── > Reboot, try 1 of 2: ordered, and waits for its permit\n"
            "│   └──   HardwareRepair\n"
            "└── what was tried\n"
            "    └── RestartService Failed 8m ago: the unit doesn't start\n");
  CHECK(case_text(machine, nullptr, now) == "What is wrong with it (no Repair is open)\n└── " + sign);
  CHECK(case_text({}, nullptr, now).empty());
  r.status.well_time = now - seconds(30);
  CHECK(case_text({}, &r, now).find("has no symptoms for 30s") != std::string::npos);
  r.status.phase = api::RepairPhase::needs_human;
  CHECK(case_text(machine, &r, now).find("kubectl endstate repair release workers-a-1") != std::string::npos);
}

TEST_CASE("repairs: the open one of a machine is found by its uid, and the first by name", "[repair]") {
  auto other = a_repair("a", api::RepairPhase::held, minutes(1));
  other.spec.subject.uid = "uid-of-an-earlier-machine";
  const std::vector<Ref<api::Repair>> all{ref(other), ref(a_repair("d", api::RepairPhase::held, minutes(1))),
                                          ref(a_repair("c", api::RepairPhase::running, minutes(1))),
                                          ref(a_repair("b", api::RepairPhase::recovered, minutes(1)))};
  const auto* found = open_repair_in(all, ill_machine());
  REQUIRE(found);
  CHECK(found->metadata.name == "c");
  CHECK(open_repair_in({all[0], all[3]}, ill_machine()) == nullptr);
}

TEST_CASE("repairs: all of them in one line", "[repair]") {
  using Phase = api::RepairPhase;
  std::vector<Ref<api::Repair>> all;
  const auto add = [&](int n, Phase phase, std::string_view reason = {}) {
    for (int i = 0; i < n; ++i) all.push_back(ref(a_repair("r", phase, minutes(1), reason)));
  };
  add(5, Phase::recovered);
  CHECK(repair_summary(all).empty());
  add(1, Phase::running);
  CHECK(repair_summary(all) == "1 repair runs");
  add(3, Phase::needs_human, "Escalated");
  add(1, Phase::running);
  add(2, Phase::held, "WindowFull");
  add(9, Phase::held, "ScopeSuspected");
  CHECK(repair_summary(all) == "3 repairs need a person, 2 run, 11 are held (9 ScopeSuspected, 2 WindowFull)");
}

TEST_CASE("a Repair that has recovered has rebooted only if that step has succeeded", "[repair]") {
  auto r = a_repair("r", api::RepairPhase::recovered, minutes(1));
  CHECK_FALSE(has_rebooted(r));
  r.status.history = {{.step = api::RepairStepType::reboot, .result = api::StepResult::timed_out}};
  CHECK_FALSE(has_rebooted(r));
  r.status.history[0].result = api::StepResult::succeeded;
  CHECK(has_rebooted(r));
}
