// Tests the plan of a machine with inputs that are made by hand. Whole lives of machines are in loop/loop_test.cpp and loop/life_test.cpp.
#include "controllers/machine/plan.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <chrono>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/guard/testing.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/testing.hpp"

using namespace endstate::machine;
using namespace endstate::machine::testing;
using reconcile::Action, reconcile::JsonPatch, reconcile::Taint, reconcile::Verb;
using namespace std::chrono_literals;

namespace {

namespace write = reconcile::write;

MachineInput with_taints(MachineInput in, std::vector<Taint> taints) {
  in.node = changed<Node>(in.node, [&](Node& n) { n.spec.taints = taints; });
  return in;
}

const Action* find(const reconcile::Plan& plan, std::string_view plural, std::string_view subresource = {}) {
  for (const Action& a : plan.actions)
    if (a.kind->resource->plural == plural && a.subresource() == subresource) return &a;
  return nullptr;
}

bool is_patch(const Action* action, const JsonPatch& expected) {
  const auto* patch = action ? action->get<write::PatchSteps>() : nullptr;
  return patch && patch->steps.json() == expected.json();
}

// Returns the machine's status after a pass.
api::MachineStatus status_after(const MachineInput& in) {
  const auto out = plan(in);
  const auto* status = out.status ? out.status->status.as<api::MachineStatus>() : nullptr;
  return status ? *status : in.machine->status;
}

bool has_timed_out(const api::MachineStatus& status) { return status.last_operation && status.last_operation->reason == "MachineTimedOut"; }

}  // namespace

TEST_CASE("a machine that needs nothing causes no writes, and its agent's silence is noticed in time", "[machine]") {
  const auto out = plan(in_service());
  CHECK(out.actions.empty());
  CHECK_FALSE(out.permit);
  REQUIRE(out.status);
  CHECK_FALSE(out.status->changed);
  CHECK(out.again == 171'000ms);  // 10 s of the 180 s are over
}

TEST_CASE("a Node may report more addresses than a Machine's status can hold", "[machine]") {
  auto in = in_service();
  in.node = changed<Node>(in.node, [](Node& n) {
    for (int i = 0; i < 40; ++i) n.status.addresses.push_back({"InternalIP", Text("10.0.0." + std::to_string(i))});
  });
  Pass p(in);
  assess(p);
  judge_gates(p);
  finish_status(p);
  CHECK(p.status.addresses.size() == 32);
}

TEST_CASE("a new member isn't downgraded once its kubelet is installed, also before its Node is seen", "[machine]") {
  const auto kubeadm = [](const char* number) {
    return changed<api::MachinePackageVersion>(version(number, api::Disruption::none), [&](auto& v) { v.spec.version = number; });
  };
  const bool has_kubelet = GENERATE(true, false);
  auto in = in_service();
  in.cluster = changed<api::Cluster>(in.cluster, [](auto& c) { c.spec.control_plane.machine_set_ref = api::NameRef{"members"}; });
  in.machine = changed<api::Machine>(in.machine, [](auto& m) {
    m.metadata.labels.set(api::label::set_name, "members");
    m.status = {};
  });
  in.node = nullptr;
  in.assignment = changed<api::HostAssignment>(in.assignment, [&](auto& a) {
    a.metadata.creation_timestamp = in.now.wall;
    if (has_kubelet) a.status.packages.at(0).actual = a.spec.packages.at(0).version;
  });
  in.packages.push_back({.slot = "kubeadm", .name = "1.33.5", .version = kubeadm("1.33.5"), .on_host = {kubeadm("1.34.1")}});
  Pass p(in);
  assess(p);
  CHECK((p.unresolved_reason == "DowngradeRefused") == has_kubelet);
}

TEST_CASE("a foreign Node is deleted only if a restore has put it in the place of this machine's", "[machine]") {
  const bool is_older = GENERATE(true, false);
  const bool is_by_hand = GENERATE(true, false);
  auto in = in_service();
  auto machine = *in.machine;
  machine.metadata.creation_timestamp = start;
  bool had_name = true;
  SECTION("the machine was in service") {}
  SECTION("it was assigned its host, and the restore has taken that back") {
    machine.status = {.assignment_sequence = 7};
    in.assignment = nullptr;
  }
  SECTION("it was assigned again before the restored Node was seen") {
    machine.status.node_ref.reset();
    machine.status.assignment_sequence = 7;
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.spec.sequence = 7; });
  }
  SECTION("it has only claimed its host") {
    machine.status = {};
    in.assignment = nullptr;
    had_name = false;
  }
  in.machine = std::make_shared<api::Machine>(machine);
  in.node = changed<Node>(in.node, [&](Node& n) {
    n.metadata.uid = "other";
    n.metadata.creation_timestamp = start + (is_older ? -60s : 60s);
    n.metadata.annotations = {{is_by_hand ? "example.com/uid" : "endstate.dev/machine-uid", "gone"}};
  });
  const auto out = plan(in);
  const auto* action = find(out, "nodes");
  const bool is_deleted = action != nullptr && action->verb() == Verb::remove;  // a new Node of the host's kubelet is patched
  CAPTURE(is_older, is_by_hand, had_name);
  REQUIRE(is_deleted == (is_older && had_name && !is_by_hand));
  if (is_older || !is_by_hand) CHECK((is_deleted || action == nullptr));
  if (!is_deleted) return;
  CHECK((action->uid == "other" && action->guarded));
  CHECK((out.permit && out.permit->operation == "MachineDelete"));
}

namespace {

MachineInput deleted_after_restore() {
  auto in = in_service();
  in.machine = changed<api::Machine>(in.machine, [](auto& m) {
    m.metadata.creation_timestamp = start + 60s;
    m.metadata.deletion_timestamp = start + 1h;
    m.status.assignment_sequence = 7;
  });
  return in;
}

}  // namespace

TEST_CASE("a deletion drains the Node of an earlier machine that a restore has brought back", "[machine]") {
  auto in = deleted_after_restore();
  in.node = changed<Node>(in.node, [](Node& n) {
    n.metadata.uid = "other";
    n.metadata.creation_timestamp = start;
    n.metadata.annotations = {{"endstate.dev/machine-uid", "gone"}};
  });
  const auto out = plan(in);
  const auto* action = find(out, "nodes");
  REQUIRE(action != nullptr);
  CHECK((action->verb() != Verb::remove && action->guarded));
  CHECK(find(out, "hostassignments") == nullptr);
}

TEST_CASE("a deletion doesn't free a host as wiped because a restore has taken its assignment", "[machine]") {
  auto in = deleted_after_restore();
  SECTION("that of an earlier machine is in its place") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.spec.machine_uid = "gone"; });
    const auto out = plan(in);
    CHECK(out.actions.empty());
    CHECK(out.again.has_value());
  }
  SECTION("that of an earlier machine is in its place, and the deadline has passed") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.spec.machine_uid = "gone"; });
    in.node = nullptr;
    in.now.wall = start + 24h;
    CHECK(plan(in).actions.empty());  // it waits for a permit, as any deletion does
    in.assignment_has_machine = true;
    in.local_volumes.emplace();
    const auto out = plan(in);
    const auto* mark = find(out, "hosts", "status");
    REQUIRE(mark != nullptr);
    CHECK(mark->why.find("must be wiped") != std::string::npos);
    in.now.wall = start + 1h + 1s;
    CHECK(plan(in).actions.empty());
  }
  SECTION("the machine was still being created") {
    in.machine = changed<api::Machine>(in.machine, [](auto& m) { m.status.node_ref.reset(); });
    in.assignment = nullptr;
    in.node = nullptr;
    const auto out = plan(in);
    CHECK(find(out, "hosts") == nullptr);
    CHECK((out.permit && out.permit->operation == "MachineDelete"));
  }
}

TEST_CASE("opening a node removes only our taints, each at the place where it was seen", "[machine]") {
  const auto out = plan(with_taints(in_service(), {{.key = "node.kubernetes.io/unreachable", .value = {}, .effect = "NoExecute"},
                                                   {.key = "endstate.dev/not-ready", .value = {}, .effect = "NoSchedule"},
                                                   {.key = "theirs", .value = "x", .effect = "NoSchedule"},
                                                   {.key = "endstate.dev/isolated", .value = "machine", .effect = "NoSchedule"}}));
  REQUIRE(out.actions.size() == 1);
  CHECK(out.actions[0].verb() == Verb::json_patch);
  CHECK(out.actions[0].uid == "n-uid");
  CHECK(out.actions[0].resource_version.empty());  // a heartbeat meanwhile is no conflict
  CHECK(is_patch(&out.actions[0], JsonPatch()
                                      .test("/spec/taints/3/key", "endstate.dev/isolated")
                                      .test("/spec/taints/3/effect", "NoSchedule")
                                      .remove("/spec/taints/3")
                                      .test("/spec/taints/1/key", "endstate.dev/not-ready")
                                      .test("/spec/taints/1/effect", "NoSchedule")
                                      .remove("/spec/taints/1")));
  CHECK_FALSE(out.actions[0].guarded);  // opening a node isn't disruptive
}

TEST_CASE("a Host of another namespace is never written to, whatever the caches say", "[machine]") {
  auto in = in_service();
  const auto elsewhere = changed<api::Host>(in.host, [](api::Host& h) { h.metadata.name_space = "theirs"; });
  SECTION("claimed for this machine: the Host is neither freed nor assigned") {
    in.host = elsewhere;
    in.assignment = nullptr;
    CHECK_THROWS_AS(plan(in), std::logic_error);
    in = in_service();
    in.more_hosts = {elsewhere};
    CHECK_THROWS_AS(plan(in), std::logic_error);
  }
  SECTION("claimed by a machine of that namespace with the same uid") {
    in.host = changed<api::Host>(elsewhere, [](api::Host& h) { h.spec.consumer_ref->name_space = "theirs"; });
    in.assignment = nullptr;
    CHECK_THROWS_AS(plan(in), std::logic_error);
  }
  SECTION("free: it isn't claimed") {
    in.host = nullptr;
    in.assignment = nullptr;
    in.node = nullptr;
    in.machine = changed<api::Machine>(in.machine, [](api::Machine& m) { m.status = {}; });
    in.candidate = changed<api::Host>(elsewhere, [](api::Host& h) { h.spec.consumer_ref.reset(); });
    CHECK_THROWS_AS(plan(in), std::logic_error);
  }
  SECTION("within the namespace, for another machine") {
    in.more_hosts = {changed<api::Host>(in.host, [](api::Host& h) { h.spec.consumer_ref->uid = "another"; })};
    CHECK_THROWS_AS(plan(in), std::logic_error);
  }
}

TEST_CASE("an isolation by another component is never removed", "[machine]") {
  const auto out = plan(with_taints(in_service(), {{.key = "endstate.dev/isolated", .value = "repair", .effect = "NoSchedule"}}));
  CHECK(out.actions.empty());
}

TEST_CASE("a first taint and a cordon are added under the version of the whole node, a further taint is not", "[machine]") {
  auto in = in_service();
  in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::reboot)}};
  in.machine = changed<api::Machine>(in.machine, [](auto& m) { m.metadata.labels.set("endstate.dev/revision", "rev2"); });
  const Taint isolated{.key = "endstate.dev/isolated", .value = "machine", .effect = "NoSchedule", .time_added = {}};
  const auto cordoned = plan(with_taints(in, {{.key = "theirs", .value = {}, .effect = "NoSchedule"}}));
  CHECK(is_patch(find(cordoned, "nodes"), JsonPatch()
                                              .add("/spec/taints/-", isolated)
                                              .test("/metadata/resourceVersion", "9")
                                              .add("/spec/unschedulable", true)
                                              .add("/metadata/annotations/endstate.dev~1cordon", "drain")));
  in.node = changed<Node>(in.node, [](Node& n) { n.spec.unschedulable = true; });
  const auto first = plan(in);
  CHECK(
      is_patch(find(first, "nodes"), JsonPatch().test("/metadata/resourceVersion", "9").add("/spec/taints", std::vector<Taint>{isolated})));
  const auto further = plan(with_taints(in, {{.key = "theirs", .value = {}, .effect = "NoSchedule"}}));
  CHECK(is_patch(find(further, "nodes"), JsonPatch().add("/spec/taints/-", isolated)));
}

TEST_CASE("a lock is a guarded write by compare-and-swap, before what it permits", "[machine]") {
  auto in = in_service();
  in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::restart_service)}};
  in.machine = changed<api::Machine>(in.machine, [](auto& m) { m.metadata.labels.set("endstate.dev/revision", "rev2"); });
  const auto out = plan(in);
  REQUIRE(out.permit);
  CHECK(out.permit->operation == "MachineUpdate");
  CHECK(out.permit->revision == "rev2");
  CHECK_FALSE(out.status);  // the lock writes it
  REQUIRE(out.actions.size() == 2);
  const Action& lock = out.actions[0];
  CHECK(lock.verb() == Verb::apply);
  CHECK(lock.subresource() == "status");
  CHECK(lock.stage == 0);
  CHECK(lock.guarded);
  CHECK(lock.uid == "m-uid");
  CHECK(lock.resource_version == "5");
  const auto* locked = lock.get<write::ApplyStatus>()->status.as<api::MachineStatus>();
  REQUIRE(locked);
  REQUIRE(locked->operation);
  CHECK(locked->operation->id == out.permit->id());
  CHECK(locked->operation->type == api::OperationType::update);
  const Action& assign = out.actions[1];
  CHECK(assign.verb() == Verb::update);
  CHECK(assign.stage == 1);
  CHECK(assign.guarded);
  const auto* assigned = assign.get<write::Update>()->object.as<api::HostAssignment>();
  REQUIRE(assigned);
  CHECK(assigned->spec.grant_id == out.permit->id());
  CHECK(assigned->status == api::HostAssignmentStatus{});
}

TEST_CASE("the set decides whether an operation is a rollback or an update", "[machine]") {
  struct Case {
    const char *rejected, *current, *back_to;
    std::string_view operation;
  };
  for (const Case& c : {Case{"rev1", "rev0", "", "MachineRollback"},  // the set has rejected its revision
                        Case{"", "rev2", "", "MachineUpdate"},        // it comes late to a rollout that is complete
                        Case{"", "rev2", "rev2", "MachineRollback"},  // the set takes it back to this revision
                        Case{"", "rev2", "rev0", "MachineUpdate"},    // the set takes it back to another revision
                        Case{"", "rev1", "", "MachineUpdate"}, Case{"rev9", "rev1", "", "MachineUpdate"}}) {
    auto in = in_service();
    in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::none)}};
    in.machine = changed<api::Machine>(in.machine, [&](auto& m) {
      m.metadata.labels.set("endstate.dev/revision", "rev2");
      if (*c.back_to) m.metadata.annotations.set("endstate.dev/rollback-to", c.back_to);
    });
    api::MachineSet set;
    set.status.current_revision = c.current;
    if (*c.rejected) set.status.rejected_revisions.push_back({.revision = c.rejected});
    in.set = std::make_shared<api::MachineSet>(set);
    INFO(c.rejected << " " << c.current);
    const auto permit = plan(in).permit;
    CHECK(permit->operation == c.operation);
    // A full window, an open breaker and a freeze window hold up only updates.
    endstate::guard::testing::World guard;
    guard.machine().metadata.uid = permit->subject_uid;
    auto& budget = guard.budget();
    budget.spec.limits.push_back({.name = "all",
                                  .operations = {api::BudgetOperation::machine_update, api::BudgetOperation::machine_rollback},
                                  .windows = {{3600s, 0}}});
    const auto verdict = guard.one(*permit);
    CHECK(verdict == (c.operation == "MachineRollback" ? "granted" : "b WindowFull"));
  }
}

TEST_CASE("only the changed packages decide whether a machine is drained", "[machine]") {
  struct Case {
    api::Disruption kubelet, runtime;
    bool kubelet_changes, drains;
  };
  for (const Case& c :
       {Case{api::Disruption::none, api::Disruption::reboot, true, false}, Case{api::Disruption::drain, api::Disruption::none, true, true},
        Case{api::Disruption::reboot, api::Disruption::none, true, true},
        Case{api::Disruption::restart_service, api::Disruption::drain, true, false}}) {
    auto in = in_service();
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) {
      a.spec.packages.push_back({.name = "runtime", .version = {"r-1", "uid-r-1", "d"}, .spec = {}});
    });
    in.packages = {{"kubelet", "k-2", version("k-2", c.kubelet)}, {"runtime", "r-1", version("r-1", c.runtime)}};
    in.machine = changed<api::Machine>(in.machine, [](auto& m) { m.metadata.labels.set("endstate.dev/revision", "rev2"); });
    CHECK((find(plan(in), "nodes") != nullptr) == c.drains);
  }
}

TEST_CASE("packages whose digests another version of endstate has computed haven't changed", "[machine]") {
  auto in = in_service();
  in.assignment =
      changed<api::HostAssignment>(in.assignment, [](auto& a) { a.spec.packages[0].version.digest = "of-another-version-of-endstate"; });
  CHECK(plan(in).actions.empty());
}

TEST_CASE("an agent of the previous release gets an update, and an older one keeps its machine as it is", "[machine]") {
  const std::string has = GENERATE("0.1.0", "0.2.0", "0.10.0");
  auto in = in_service();
  in.assignment = changed<api::HostAssignment>(in.assignment, [&](auto& a) { a.status.agent = api::Agent{.version = has}; });
  const auto at_rest = status_after(in);
  CHECK((reconcile::is_true(at_rest.conditions, "Ready") && !at_rest.blocked_by));

  in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::drain)}};
  in.machine = changed<api::Machine>(in.machine, [](api::Machine& m) {
    m.metadata.labels = {{"endstate.dev/revision", "rev2"}};
    m.spec.packages = {{"kubelet", {"k-2"}}};
  });
  if (has == "0.1.0") {
    const auto out = plan(in);
    CHECK((out.actions.empty() && !out.permit));
    const auto status = status_after(in);
    CHECK((status.phase == api::MachinePhase::running && !status.operation));
    REQUIRE(status.blocked_by);
    CHECK(status.blocked_by->reason == "VersionSkew");
    CHECK_THAT(status.blocked_by->message.str(), Catch::StartsWith("its agent has version 0.1.0, and endstate needs 0.2.0 or newer"));
  } else {
    in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::none)}};
    CHECK(plan(in).permit.value().operation == "MachineUpdate");
  }
}

TEST_CASE("a package that starts the agent's steps of kubeadm waits for an agent that has them", "[machine]") {
  const std::string has = GENERATE("0.2.0", "0.3.0");
  auto in = in_service();
  in.assignment = changed<api::HostAssignment>(in.assignment, [&](auto& a) { a.status.agent = api::Agent{.version = has}; });
  const auto calling = [](auto& v) { v.spec.files = {{.path = "/steps.sh", .content = R"(exec "$agent" --kubeadm "$@")"}}; };
  in.packages = {{"kubelet", "k-2", changed<api::MachinePackageVersion>(version("k-2", api::Disruption::none), calling)}};
  in.machine = changed<api::Machine>(in.machine, [](api::Machine& m) {
    m.metadata.labels = {{"endstate.dev/revision", "rev2"}};
    m.spec.packages = {{"kubelet", {"k-2"}}};
  });
  CHECK(plan(in).permit.has_value() == (has == "0.3.0"));
  if (has == "0.3.0") return;
  const auto status = status_after(in);
  REQUIRE(status.blocked_by);
  CHECK_THAT(status.blocked_by->message.str(), Catch::Contains("the package k-2 needs 0.3.0"));
}

TEST_CASE("an update keeps its id while it waits, and never gets that of an earlier one", "[machine]") {
  auto in = in_service();
  in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::none)}};
  const auto with_status_of = [&](WallTime made) {
    in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
      m.metadata.labels = {{"endstate.dev/revision", "rev2"}};
      m.spec.packages = {{"kubelet", {"k-2"}}};
      m.status.conditions = {{.type = "Ready", .status = ConditionStatus::true_, .reason = "Ready", .last_transition_time = made}};
    });
    return plan(in).permit.value().id();
  };
  const auto first = with_status_of(start);
  in.now.wall += 10s;
  CHECK(with_status_of(start) == first);
  CHECK(with_status_of(start + 1h) != first);  // it was lost
  in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.spec.sequence = (start + 1h).time_since_epoch() / 1s; });
  CHECK(with_status_of(start) != first);  // it was restored, after an update had reached the host
}

TEST_CASE("an update ends at its deadline although the one that replaces it can't begin", "[machine]") {
  const bool is_late = GENERATE(true, false);
  auto in = in_service();
  in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::none)}};
  in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
    m.metadata.labels = {{"endstate.dev/revision", "rev2"}};
    m.spec.packages = {{"kubelet", {"k-2"}}};
    m.status.operation = api::Operation{.id = "g", .type = api::OperationType::update, .revision = "rev1", .start_time = start};
    m.status.operation->deadline = start + (is_late ? 30min : 90min);
  });
  SECTION("the guard refuses") {
    in.refused = reconcile::Refused{.kind = "ChangeBudget", .name = "b", .reason = "ScheduleClosed", .retry_after = 60s};
    in.refused_at = in.now.mono;
  }
  SECTION("its package is missing") { in.packages[0].version = nullptr; }
  CHECK(status_after(in).operation.has_value() == !is_late);
}

TEST_CASE("the status that ends an update lacks the signs that it has cured", "[machine]") {
  auto in = in_service();
  in.machine = changed<api::Machine>(in.machine, [](api::Machine& m) {
    m.status.operation = api::Operation{.id = "g", .type = api::OperationType::update, .revision = "rev1", .start_time = start};
    m.status.signs = {{.type = "KernelDeadlock", .source = api::SignSource::node, .status = ConditionStatus::true_, .since = start}};
  });
  const auto status = status_after(in);
  REQUIRE_FALSE(status.operation);
  CHECK(status.signs.empty());
}

TEST_CASE("an update to a kubelet of the catalog succeeds only when the Node reports its version", "[machine]") {
  const std::string label = GENERATE("endstate.dev/catalog", "endstate.dev/layout");
  auto in = in_service();
  in.packages[0].version = changed<api::MachinePackageVersion>(in.packages[0].version, [&](auto& v) {
    v.spec.version = "1.34.4";
    v.spec.install.emplace();
    v.metadata.labels.set(label, "x");
  });
  in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
    m.status.operation = api::Operation{.id = "g", .type = api::OperationType::update, .revision = "rev1", .start_time = start};
    m.status.operation->deadline = in.now.wall + 1min;
  });
  const auto after_report = [&](const char* version) {
    in.node = changed<Node>(in.node, [&](Node& n) { n.status.node_info.kubelet_version = version; });
    return status_after(in);
  };
  CHECK(after_report("v1.34.40").operation);
  CHECK_FALSE(after_report("v1.34.4+vendor").operation);
  CHECK(after_report("v1.33.9").operation);

  SECTION("it fails at its deadline, and recovers with the report") {
    in.now.wall += 2min;
    for (int pass = 0; pass < 2; ++pass) {
      const auto status = after_report("v1.33.9");
      REQUIRE(has_timed_out(status));
      CHECK_THAT(status.last_operation->message.str(), Catch::Contains("the Node still reports another version: v1.33.9"));
      in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) { m.status = status; });
    }
    CHECK(after_report("v1.34.4").last_operation->reason == "Recovered");
  }
  SECTION("other packages promise no version") {
    auto other = *in.packages[0].version;
    SECTION("a user's own") { other.metadata.labels = {}; }
    SECTION("what an adoption found") { other.spec.install.reset(); }
    in.packages[0].version = std::make_shared<api::MachinePackageVersion>(other);
    CHECK_FALSE(after_report("v1.33.9").operation);
  }
}

TEST_CASE("a machine hasn't reached a revision for which its host must still reboot", "[machine]") {
  auto in = in_service();
  const bool is_status_lost = GENERATE(false, true);
  in.machine = changed<api::Machine>(in.machine, [&](auto& m) {
    m.status.revision = {};
    if (is_status_lost) m.status = {};
  });
  std::string reached;
  SECTION("it is installed, and runs") { reached = "rev1"; }
  SECTION("it is being installed") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.status.packages[0].state = api::PackageState::applying; });
  }
  SECTION("it is installed") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.status.packages[0].reason = "RebootRequired"; });
    in.set = std::make_shared<api::MachineSet>();
    in.set = changed<api::MachineSet>(in.set, [](auto& set) { set.metadata.annotations.set(api::annotation::paused, "true"); });
  }
  SECTION("it is installed, and the order of a Repair ends") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.status.packages[0].reason = "RebootRequired"; });
    in.machine = changed<api::Machine>(in_service().machine, [](auto& m) {
      m.status.revision = {};
      m.status.operation = api::Operation{.id = "order", .type = api::OperationType::repair, .revision = "gone"};
      m.status.operation->step = api::RepairStepType::reboot;
    });
    REQUIRE_FALSE(status_after(in).operation);
  }
  CHECK(status_after(in).revision == reached);
  CHECK_FALSE(plan(in).permit);
}

TEST_CASE("progress is written later, and what matters at once", "[machine]") {
  auto in = in_service();
  SECTION("a condition of a machine in service: at once, because its node is closed by it") {
    in.node = changed<Node>(in.node, [](Node& n) { n.status.conditions[0].status = ConditionStatus::false_; });
    const auto out = plan(in);
    CHECK(out.status->changed);
    CHECK(out.status->settle == 0ms);
  }
  SECTION("a message is progress") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.status.packages[0].message = "verified"; });
    const auto out = plan(in);
    CHECK(out.status->changed);
    CHECK(out.status->settle == progress_settle);
  }
  SECTION("it waits longer if many machines may have some, but a transition doesn't") {
    in.assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.status.packages[0].message = "verified"; });
    const auto settle_with = [&](std::int64_t not_ready) {
      const api::ClusterMachines counted{.replicas = 10'000, .ready_replicas = 10'000 - not_ready};
      in.cluster = changed<api::Cluster>(in.cluster, [&](api::Cluster& c) { c.status.machines = counted; });
      return plan(in).status->settle;
    };
    CHECK(settle_with(200) == 5s);
    CHECK(settle_with(2'000) == 50s);
    CHECK(settle_with(10'000) == 120s);
    in.node = changed<Node>(in.node, [](Node& n) { n.status.conditions[0].status = ConditionStatus::false_; });
    CHECK(settle_with(10'000) == 0ms);
  }
  SECTION("the message of a machine that waits for a host: rarely") {
    in.host = nullptr;
    in.assignment = nullptr;
    in.node = nullptr;
    in.machine = changed<api::Machine>(in.machine, [](auto& m) { m.status = {}; });
    in.no_candidate = "0 of 7 Hosts match";
    in.machine = changed<api::Machine>(in.machine, [&](auto& m) { m.status = status_after(in); });
    in.no_candidate = "0 of 8 Hosts match";
    CHECK(plan(in).status->settle == 120s);
    in.cluster = changed<api::Cluster>(in.cluster, [](api::Cluster& c) { c.status.machines = api::ClusterMachines{.replicas = 2'000}; });
    CHECK(plan(in).status->settle == 1'200s);
  }
  SECTION("the state of packages under a lock: still later, but the end of the operation at once") {
    in.machine = changed<api::Machine>(in.machine, [](auto& m) {
      m.status.operation = api::Operation{.id = "g2", .type = api::OperationType::update, .revision = "rev1", .deadline = start + 2h};
      m.status.phase = api::MachinePhase::updating;
      for (auto& c : m.status.conditions)
        if (c.type == "Ready") c.status = ConditionStatus::false_;
    });
    auto busy = in;
    busy.assignment =
        changed<api::HostAssignment>(in.assignment, [](auto& a) { a.status.packages[0].state = api::PackageState::applying; });
    const auto out = plan(busy);
    CHECK(out.status->changed);
    CHECK(out.status->settle == 20s);
    const auto end = plan(in);
    CHECK(end.status->changed);
    CHECK(end.status->settle == 0ms);
  }
  SECTION("a lost connection: only if it lasts") {
    const auto at = [&](std::chrono::seconds blind) {
      in.sight = {.seen = false, .since = in.now.wall - blind, .why = "refused"};
      in.blind_message = "Cluster c can't be seen: refused";
      const auto out = plan(in);
      CHECK(out.actions.empty());
      return out.status->changed;
    };
    CHECK_FALSE(at(blind_settle - 1s));
    CHECK(at(blind_settle));
    // The writes of 10,000 machines are spread over 1,000 seconds.
    in.cluster = changed<api::Cluster>(in.cluster, [](api::Cluster& c) { c.status.machines = api::ClusterMachines{.replicas = 10'000}; });
    int written = 0;
    std::map<int, int> by_second;
    for (int i = 0; i < 1000; ++i) {
      in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) { m.metadata.name = "m-" + std::to_string(i); });
      CHECK_FALSE(at(blind_settle - 1s));
      CHECK(at(blind_settle + 1000s));
      written += at(blind_settle + 500s);
    }
    CHECK(written > 400);
    CHECK(written < 600);
  }
}

TEST_CASE("what a deleted machine left behind is removed only when its host was released and wiped", "[machine]") {
  const auto in = in_service();
  MachineRemains r{.cluster = {"default", "c"}, .connection = "", .assignment = in.assignment, .host = in.host, .node = in.node};
  CHECK(plan_remains({r}, start).actions.empty());  // Active: a missing Machine alone never wipes a host
  r.assignment = changed<api::HostAssignment>(r.assignment, [](auto& a) { a.spec.state = api::AssignmentState::released; });
  CHECK(plan_remains({r}, start).actions.empty());  // its agent hasn't reported the wipe
  r.assignment = changed<api::HostAssignment>(r.assignment, [](auto& a) { a.status.packages.clear(); });
  const auto out = plan_remains({r}, start);
  REQUIRE(out.actions.size() == 2);
  CHECK(out.actions[0].kind->resource->plural == "nodes");
  CHECK(out.actions[1].kind->resource->plural == "hostassignments");
  CHECK(out.actions[1].uid == "a-uid");
}

TEST_CASE("an assignment that a restore has brought back is removed without its agent, if its host has had a later one", "[machine]") {
  const auto in = in_service();
  auto successor = *in.machine;
  successor.metadata.uid = "later";
  successor.metadata.creation_timestamp = start + 60s;
  successor.status.host_ref = {.name = "h1", .uid = "host-uid"};
  successor.status.assignment_sequence = 8;
  bool is_removed = false;
  SECTION("it has") { is_removed = true; }
  SECTION("the host is only claimed") { successor.status.assignment_sequence.reset(); }
  SECTION("the later assignment was for another host") { successor.status.host_ref->uid = "other"; }
  SECTION("or in another cluster") { successor.spec.cluster_name = "other"; }
  SECTION("the claim was given to an older Machine by hand") { successor.metadata.creation_timestamp = start - 60s; }
  const MachineRemains r{.cluster = {"default", "c"},
                         .connection = "",
                         .assignment = changed<api::HostAssignment>(in.assignment, [](auto& a) { a.spec.sequence = 7; }),
                         .host = changed<api::Host>(in.host, [](auto& h) { h.spec.consumer_ref->uid = "later"; }),
                         .node = in.node,
                         .successor = std::make_shared<api::Machine>(successor)};
  const auto out = plan_remains({r}, start);
  const auto* action = find(out, "hostassignments");
  CHECK((action != nullptr && action->verb() == Verb::remove) == is_removed);
  CHECK(out.actions.size() == (is_removed ? 2 : 0));
}

// An update to rev2 is in progress. The host hasn't done it yet, and the deadline was 10 min ago.
static MachineInput late_update() {
  auto in = in_service();
  in.assignment = changed<api::HostAssignment>(in.assignment, [](api::HostAssignment& a) { a.spec.revision = "rev2"; });
  in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
    m.metadata.labels = {{"endstate.dev/revision", "rev2"}};
    m.status.operation = api::Operation{.id = "g2", .type = api::OperationType::update, .revision = "rev2"};
    m.status.operation->start_time = in.now.wall - 40min;
    m.status.operation->deadline = in.now.wall - 10min;
  });
  return in;
}

TEST_CASE("an update that is late has failed", "[machine]") {
  const auto status = status_after(late_update());
  CHECK_FALSE(status.operation);
  CHECK(has_timed_out(status));
}

TEST_CASE("clocks stand still while the cluster can't be seen", "[machine]") {
  auto in = late_update();  // 30 min from 40 min ago
  const auto now = std::chrono::floor<std::chrono::seconds>(in.now.wall);
  const auto is_late = [&] { return has_timed_out(status_after(in)); };
  REQUIRE(is_late());
  SECTION("the gap isn't counted") {
    in.gaps = {{now - 30min, now - 15min}};
    CHECK_FALSE(is_late());
    CHECK(plan(in).again <= 5min);
    in.gaps = {{now - 30min, now - 21min}};
    CHECK(is_late());
    in.gaps = {{now - 3h, now - 45min}};  // before it began
    CHECK(is_late());
  }
  SECTION("after the gap, hosts have 90 s to report") {
    in.sight.since = now - 89s;
    CHECK_FALSE(is_late());
    CHECK(plan(in).again == 1000ms);
    in.sight.since = now - 90s;
    CHECK(is_late());
  }
  SECTION("a creation") {
    in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
      m.status.node_ref.reset();
      m.status.operation.reset();
      m.status.last_operation.reset();
    });
    in.node = nullptr;
    in.assignment = changed<api::HostAssignment>(in.assignment, [&](auto& a) { a.metadata.creation_timestamp = now - 40min; });
    REQUIRE(is_late());
    in.gaps = {{now - 30min, now - 15min}};
    CHECK_FALSE(is_late());
  }
  SECTION("a gate that was False during a gap doesn't close an open node earlier") {
    in = in_service();
    in.node = changed<Node>(in.node, [](Node& n) { n.status.conditions[0].status = ConditionStatus::false_; });
    in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
      reconcile::set_condition(m.status.conditions,
                               {.type = "NodeReady",
                                .status = ConditionStatus::false_,
                                .reason = "NodeUnhealthy",
                                .message = {},
                                .last_transition_time = now - 10min},
                               now - 10min);
    });
    REQUIRE(plan(in).permit);
    in.gaps = {{now - 10min + 5s, now - 5s}};
    CHECK_FALSE(plan(in).permit);
    in.gaps = {{now - 10min + 5s, now - 25s}};
    CHECK(plan(in).permit);
  }
}

TEST_CASE("an agent whose Lease is gone becomes silent like any other", "[machine]") {
  auto in = in_service();
  in.agent_silence.reset();
  const auto reason_after = [&](std::chrono::seconds time) {
    in.now.wall += time;
    Pass p(in);
    assess(p);
    judge_gates(p);
    in.machine = changed<api::Machine>(in.machine, [&](auto& m) { m.status.conditions = p.status.conditions; });
    return p.worst().reason.str();
  };
  CHECK(reason_after(0s) == "WaitingForAgent");
  CHECK(reason_after(170s) == "WaitingForAgent");
  CHECK(reason_after(20s) == "AgentSilent");
}

TEST_CASE("a machine that has failed and serves again is Ready while its next update waits", "[machine]") {
  auto in = in_service();
  in.packages = {{"kubelet", "k-2", version("k-2", api::Disruption::none)}};
  in.machine = changed<api::Machine>(in.machine, [](auto& m) {
    m.metadata.labels.set("endstate.dev/revision", "rev2");
    m.spec.packages = {{"kubelet", {"k-2"}}};
    m.status.phase = api::MachinePhase::failed;
  });
  in.refused = reconcile::Refused{.kind = "ChangeBudget", .name = "b", .reason = "WindowFull", .message = "full", .retry_after = 1h};
  in.refused_at = in.now.mono;
  Pass p(in);
  assess(p);
  judge_gates(p);
  plan_update(p);
  finish_status(p);
  REQUIRE(p.status.blocked_by);
  CHECK(reconcile::is_true(p.status.conditions, api::condition::ready));
}

TEST_CASE("how long an agent counts as alive depends on its Lease", "[machine]") {
  auto in = in_service();
  const auto alive = [&](std::chrono::seconds silence, std::chrono::seconds lasts) {
    in.agent_silence = silence;
    in.agent_lasts = lasts;
    const auto status = status_after(in);
    return !(find_condition(status.conditions, "AgentAlive")->reason == "AgentSilent");
  };
  CHECK(alive(180s, 180s));
  CHECK_FALSE(alive(181s, 180s));
  CHECK(alive(2700s, 2700s));
  CHECK_FALSE(alive(2701s, 2700s));
}

TEST_CASE("the Leases of the kubelets of silent agents are read at once, but only 5 a second if many machines are ill", "[machine]") {
  auto in = in_service();
  in.agent_silence = 1h;
  const auto reads = [&] {
    const auto queries = plan(in).queries;
    return std::any_of(queries.begin(), queries.end(), [](const auto& q) { return q.id == kubelet_query; });
  };
  CHECK_FALSE(reads());  // the status doesn't say yet that the agent is silent, so the machine isn't counted as ill
  const auto silent = status_after(in);
  in.machine = changed<api::Machine>(in.machine, [&](auto& m) { m.status = silent; });
  in.health = {.in_service = 10'000, .ill = 200};
  CHECK(reads());
  in.health.ill = 10'000;
  int turn = 0;
  for (int i = 0; i < 2'048; ++i) {
    in.now.wall += 1s;
    turn += reads() ? 1 : 0;
  }
  CHECK(turn == 40);  // in these 40 s it is read once
}

TEST_CASE("when a Host has enrolled again, its agent may report with the new identity at once, without a permit", "[machine]") {
  auto in = in_service();
  CHECK(plan(in).actions.empty());
  in.host = changed<api::Host>(in.host, [](api::Host& h) { h.status.identity = 2; });
  const auto out = plan(in);
  REQUIRE(out.actions.size() == 1);
  const auto* patch = out.actions[0].get<write::Patch>();
  REQUIRE(patch);
  CHECK(patch->changes.is_within({"spec", "identity"}));
  const auto* identity = patch->changes.find({"spec", "identity"});
  REQUIRE((identity && identity->as<std::optional<std::int64_t>>()));
  CHECK(*identity->as<std::optional<std::int64_t>>() == 2);
  CHECK_FALSE(out.actions[0].guarded);
  in.assignment = changed<api::HostAssignment>(in.assignment, [](api::HostAssignment& a) { a.spec.identity = 2; });
  CHECK(plan(in).actions.empty());
}

TEST_CASE("clocks stand still during a pause", "[machine]") {
  auto in = late_update();
  const auto pause = [&](std::chrono::minutes since) {
    in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
      reconcile::set_condition(m.status.conditions,
                               {.type = "Paused",
                                .status = ConditionStatus::true_,
                                .reason = "Paused",
                                .message = {},
                                .last_transition_time = in.now.wall - since},
                               in.now.wall - since);
    });
  };
  pause(25min);
  const auto out = plan(in);
  CHECK(out.status->changed);
  CHECK(out.again <= 15min);
  const auto status = status_after(in);
  CHECK_FALSE(has_timed_out(status));
  REQUIRE(status.operation);
  CHECK(status.operation->deadline == in.now.wall + 15min);
  CHECK_FALSE(find_condition(status.conditions, "Paused"));  // so the deadline is moved only once
}

TEST_CASE("where a pause and a blind gap overlap, that time is counted once", "[machine]") {
  auto in = late_update();
  const auto now = std::chrono::floor<std::chrono::seconds>(in.now.wall);
  in.machine = changed<api::Machine>(in.machine, [&](api::Machine& m) {
    m.status.operation->drain_start_time = now - 35min;
    reconcile::set_condition(
        m.status.conditions,
        {.type = "Paused", .status = ConditionStatus::true_, .reason = "Paused", .message = {}, .last_transition_time = now - 25min},
        now - 25min);
  });
  in.gaps = {{now - 30min, now - 15min}};  // 5 min before the pause, and 10 min of its 25 min
  const auto status = status_after(in);
  REQUIRE(status.operation);
  // From the start of the operation until the pause 15 min passed, 5 of them blind. So 20 of its 30 min are left.
  CHECK(status.operation->deadline == now + 5min);
}

TEST_CASE("an update that has succeeded while the operator was away isn't late", "[machine]") {
  auto in = late_update();
  in.assignment = changed<api::HostAssignment>(in.assignment, [](api::HostAssignment& a) { a.status.observed_revision = "rev2"; });
  const auto status = status_after(in);
  REQUIRE(status.last_operation);
  CHECK(status.last_operation->result == api::OperationResult::succeeded);
  CHECK_FALSE(has_timed_out(status));
}

TEST_CASE("a pass over a machine in service plans no action, and its time is printed", "[machine][.bench]") {
  const auto in = in_service();
  const auto from = std::chrono::steady_clock::now();
  for (int i = 0; i < 10'000; ++i) REQUIRE(plan(in).actions.empty());
  const auto took = std::chrono::steady_clock::now() - from;
  const double each = std::chrono::duration<double, std::micro>(took).count() / 10'000;
  WARN(each << " us a pass");
}
