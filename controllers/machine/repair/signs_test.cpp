#include "controllers/machine/repair/signs.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "controllers/common/repairs.hpp"
#include "controllers/machine/pass.hpp"

using namespace endstate::machine;
using namespace std::chrono_literals;
using api::MachineSign, api::SignSource;

namespace {

constexpr auto yes = ConditionStatus::true_, no = ConditionStatus::false_, unknown = ConditionStatus::unknown;
const WallTime start = WallTime(1'700'000'000s);

template <class T>
void edit(Ref<T>& object, const std::function<void(T&)>& change) {
  auto copy = std::make_shared<T>(*object);
  change(*copy);
  object = std::move(copy);
}

// A machine that is in service and well. Each pass() judges it as a new process would, and stores its status.
struct Patient {
  Patient() {
    in.now = {reconcile::MonoTime(100'000s), start};
    in.agent_silence = 10s;
    in.cluster = std::make_shared<api::Cluster>();
    api::Machine m;
    m.metadata = {.name = "m1", .name_space = "default", .uid = "m-uid", .resource_version = "5"};
    m.metadata.labels = {{"endstate.dev/revision", "rev1"}};
    m.status.node_ref = {"h1", "n-uid"};
    in.machine = std::make_shared<api::Machine>(m);
    api::Host host;
    host.metadata = {.name = "h1", .name_space = "default", .uid = "host-uid", .resource_version = "7"};
    in.host = std::make_shared<api::Host>(host);
    api::HostAssignment a;
    a.spec = {.state = api::AssignmentState::active, .machine_uid = "m-uid", .node_name = "h1", .revision = "rev1"};
    a.status.observed_revision = "rev1";
    in.assignment = std::make_shared<api::HostAssignment>(a);
    Node node;
    node.metadata = {.name = "h1", .name_space = {}, .uid = "n-uid", .resource_version = "9"};
    node.status.conditions = {{.type = "Ready", .status = yes}};
    in.node = std::make_shared<Node>(node);
  }

  void node_says(const char* type, ConditionStatus status, WallTime since = {}) {
    edit<Node>(in.node, [&](Node& n) {
      auto& all = n.status.conditions;
      std::erase_if(all, [&](const auto& c) { return c.type == type; });
      all.push_back({.type = type, .status = status, .reason = "Why", .message = "details", .last_transition_time = since});
    });
  }
  void agent_says(const char* type, ConditionStatus status) {
    edit<api::HostAssignment>(in.assignment, [&](api::HostAssignment& a) {
      a.status.conditions = {
          {.type = type, .status = status, .reason = "Why", .message = "details", .last_transition_time = {}, .observed_generation = {}}};
    });
  }
  void lock(std::string_view owner, api::OperationType type) {
    edit<api::Machine>(in.machine, [&](api::Machine& m) { m.status.operation = api::Operation{.id = "g", .type = type, .owner = owner}; });
  }
  void wait(std::chrono::seconds time) {
    in.now.mono += time;
    in.now.wall += time;
  }
  // Returns the signs as "<type>=<status>/<source> ...".
  std::string pass() {
    Pass p(in);
    assess(p);
    judge_gates(p);
    judge_signs(p);
    again = p.out.again;
    edit<api::Machine>(in.machine, [&](api::Machine& m) { m.status = p.status; });
    std::string out;
    for (const MachineSign& s : signs())
      out += s.type.str() + "=" + std::string(reconcile::name_of(s.status)) + "/" + std::string(reconcile::name_of(s.source)) + " ";
    if (!out.empty()) out.pop_back();
    return out;
  }
  const Signs& signs() const { return in.machine->status.signs; }

  MachineInput in;
  decltype(reconcile::Plan::again) again;
};

MachineSign sign(const char* type, SignSource source = SignSource::node) {
  return {.type = type, .source = source, .status = yes, .reason = {}, .message = {}, .since = {}};
}

}  // namespace

TEST_CASE("the type of a condition says which status is bad", "[repair]") {
  struct Row {
    const char* type;
    ConditionStatus status;
    bool is_sign;
  };
  for (const Row& row :
       {Row{"KernelDeadlock", yes, true}, Row{"KernelDeadlock", no, false}, Row{"KernelDeadlock", unknown, false},
        Row{"MemoryPressure", yes, true}, Row{"NetworkUnavailable", yes, true}, Row{"NetworkUnavailable", no, false},
        Row{"ContainerRuntimeReady", no, true}, Row{"ContainerRuntimeReady", yes, false}, Row{"ContainerRuntimeReady", unknown, false},
        Row{"example.com/RaidHealthy", no, true}, Row{"ConfigOK", yes, false}, Row{"HostWorkable", no, true},
        Row{"HostWorkable", yes, false}, Row{"GpuNotReady", yes, true}, Row{"GpuNotReady", no, false}, Row{"EtcdIsVoter", yes, false},
        Row{"Stalled", yes, false},  // only endstate says this of a Machine
        Row{"", yes, false}}) {
    INFO(row.type << " " << reconcile::name_of(row.status));
    Patient by_node, by_agent;
    by_node.node_says(row.type, row.status);
    by_agent.agent_says(row.type, row.status);
    const auto expected = std::string(row.type) + "=" + std::string(reconcile::name_of(row.status));
    CHECK(by_node.pass() == (row.is_sign ? expected + "/Node" : ""));
    CHECK(by_agent.pass() == (row.is_sign ? expected + "/Agent" : ""));
  }
}

TEST_CASE("every gate that isn't True is a sign of a machine in service", "[repair]") {
  Patient p;
  CHECK(p.pass().empty());
  SECTION("the Node") {
    p.node_says("Ready", no);
    CHECK(p.pass() == "NodeReady=False/Node");
    p.node_says("Ready", unknown);
    CHECK(p.pass() == "NodeReady=Unknown/Node");
    p.in.node = nullptr;
    CHECK(p.pass() == "NodeReady=False/Node");
    CHECK(p.signs().front().reason == "NodeGone");
  }
  SECTION("the agent") {
    p.in.agent_silence = 1h;
    CHECK(p.pass() == "AgentAlive=Unknown/Probe PackagesReady=Unknown/Agent");
  }
  SECTION("a readiness gate, whoever reports it") {
    edit<api::Machine>(p.in.machine, [](auto& m) { m.spec.readiness_gates.push_back({.condition_type = "RuntimeReady"}); });
    CHECK(p.pass() == "RuntimeReady=Unknown/Probe");  // nobody
    p.agent_says("RuntimeReady", no);
    CHECK(p.pass() == "RuntimeReady=False/Agent");
    p.node_says("RuntimeReady", no);
    CHECK(p.pass() == "RuntimeReady=False/Node");
  }
  SECTION("a machine that was never in service has none") {
    edit<api::Machine>(p.in.machine, [](auto& m) { m.status.node_ref.reset(); });
    p.node_says("Ready", no);
    p.node_says("KernelDeadlock", yes);
    CHECK(p.pass().empty());
  }
}

TEST_CASE("a user, an alert and the BMC give signs, too", "[repair]") {
  Patient p;
  SECTION("a user") {
    edit<api::Machine>(p.in.machine, [](auto& m) { m.metadata.annotations.set("endstate.dev/remediate-machine", "it rattles"); });
    CHECK(p.pass() == "RepairRequested=True/User");
    CHECK(p.signs().front().message == "it rattles");
  }
  SECTION("an alert") {
    p.in.alerts = {sign("DiskSlow", SignSource::alert)};
    CHECK(p.pass() == "DiskSlow=True/Alert");
    p.in.alerts = {};
    CHECK(p.pass().empty());
  }
  SECTION("the BMC, if the agent is silent") {
    edit<api::Host>(p.in.host, [](auto& h) { h.status.bmc = api::BmcStatus{.power = api::PowerState::off}; });
    CHECK(p.pass().empty());
    p.in.agent_silence = 1h;
    CHECK(p.pass() == "AgentAlive=Unknown/Probe PackagesReady=Unknown/Agent PoweredOff=True/Probe");
  }
}

TEST_CASE("who says nothing, or something unheard of, neither begins a sign nor ends it", "[repair]") {
  Patient p;
  const auto perhaps = static_cast<ConditionStatus>(reconcile::unknown_word_value("Perhaps"));
  for (const auto status : {unknown, perhaps}) {
    p.node_says("KernelDeadlock", status);
    CHECK(p.pass().empty());
    p.node_says("KernelDeadlock", yes);
    CHECK(p.pass() == "KernelDeadlock=True/Node");
    p.node_says("KernelDeadlock", status);
    CHECK(p.pass() == "KernelDeadlock=True/Node");
    p.node_says("KernelDeadlock", no);
    CHECK(p.pass().empty());
  }
  SECTION("the Node is gone") {
    p.node_says("KernelDeadlock", yes);
    p.pass();
    const auto node = std::exchange(p.in.node, nullptr);
    CHECK(p.pass() == "KernelDeadlock=True/Node NodeReady=False/Node");
    p.in.node = node;
    p.node_says("KernelDeadlock", no);
    CHECK(p.pass().empty());
  }
  SECTION("the agent is silent") {
    p.agent_says("DiskAlmostFull", yes);
    p.pass();
    p.in.agent_silence = 1h;
    CHECK(p.pass() == "AgentAlive=Unknown/Probe DiskAlmostFull=True/Agent PackagesReady=Unknown/Agent");
  }
  SECTION("a gate of which a component reports such a status is Unknown, since the API server would refuse the other") {
    p.node_says("Ready", perhaps);
    CHECK(p.pass() == "NodeReady=Unknown/Node");
  }
}

TEST_CASE("a sign begins when endstate first sees it, whatever others say, and a restart changes nothing", "[repair]") {
  for (const WallTime said : {WallTime{}, start - 24h, start + 24h}) {
    Patient p;
    p.node_says("KernelDeadlock", yes, said);
    p.pass();
    REQUIRE(p.signs().size() == 1);
    CHECK(p.signs().front().since == start);
    CHECK(p.signs().front().reason == "Why");
    for (int i = 0; i < 5; ++i) {
      const auto before = p.signs();
      p.wait(10min);
      p.pass();
      CHECK(p.signs() == before);
    }
  }
}

TEST_CASE("a sign whose status changes stays the same sign, and says since when it has that status", "[repair]") {
  Patient p;
  p.node_says("Ready", no);
  p.pass();
  CHECK(p.signs().front().status_since == WallTime{});
  p.node_says("Ready", unknown);
  for (int i = 1; i <= 3; ++i) {
    p.wait(200s);
    CHECK(p.pass() == "NodeReady=Unknown/Node");
    CHECK(p.signs().front().since == start);
    CHECK(p.signs().front().status_since == start + 200s);
  }
}

TEST_CASE("while endstate disturbs the machine the stored signs stay, but a repair must see whether it helps", "[repair]") {
  Patient p;
  p.node_says("KernelDeadlock", yes);
  p.pass();
  p.node_says("KernelDeadlock", no);
  p.node_says("DiskPressure", yes);
  SECTION("an update") {
    p.lock("machineset", api::OperationType::update);
    CHECK(p.pass() == "KernelDeadlock=True/Node");
  }
  SECTION("the cluster is reached another way, which restarts the kubelet") {
    p.lock(endstate::info_owner, api::OperationType::repair);
    CHECK(p.pass() == "KernelDeadlock=True/Node");
  }
  SECTION("a repair") {
    p.lock(endstate::repair_owner, api::OperationType::repair);
    CHECK(p.pass() == "DiskPressure=True/Node");
  }
  SECTION("a new installation") {
    p.lock(endstate::repair_owner, api::OperationType::reinstall);
    CHECK(p.pass() == "DiskPressure=True/Node");
  }
}

TEST_CASE("a Node with hundreds of bad conditions hides no gate and no user's request", "[repair]") {
  Patient p;
  edit<Node>(p.in.node, [](Node& n) {
    for (int i = 0; i < 300; ++i) n.status.conditions.push_back({.type = "Bad" + std::to_string(i), .status = yes});
    n.status.conditions.push_back({.type = std::string(400, 'x'), .status = yes});
  });
  edit<api::Machine>(p.in.machine, [](auto& m) { m.metadata.annotations.set("endstate.dev/remediate-machine", ""); });
  p.in.agent_silence = 1h;
  const auto signs = p.pass();
  CHECK(p.signs().size() == max_signs);
  for (const char* type : {"AgentAlive=", "PackagesReady=", "RepairRequested=", "Bad0="}) CHECK(signs.find(type) != std::string::npos);
  const auto before = p.signs();
  p.wait(1min);
  p.pass();
  CHECK(p.signs() == before);
}

TEST_CASE("a Node with hundreds of bad conditions hides neither other sources nor what a rule names", "[repair]") {
  Patient p;
  const auto set_bad = [&](int count) {
    edit<Node>(p.in.node, [&](Node& n) {
      n.status.conditions = {{.type = "Ready", .status = yes}};
      for (int i = 0; i < count; ++i) n.status.conditions.push_back({.type = "Bad" + std::to_string(i), .status = yes});
    });
  };
  set_bad(300);
  p.agent_says("FilesystemReadOnly", yes);
  p.in.alerts = {sign("DiskSlow", SignSource::alert)};
  api::RepairPolicy policy;
  policy.spec.rules.emplace_back().when.emplace_back().type = "Bad250";
  p.in.policies = {std::make_shared<api::RepairPolicy>(policy)};
  const auto has = [&](const char* type) {
    return std::any_of(p.signs().begin(), p.signs().end(), [&](const MachineSign& s) { return s.type == type; });
  };
  p.pass();
  CHECK(p.signs().size() == max_signs);
  for (const char* type : {"Bad250", "FilesystemReadOnly", "DiskSlow", "Bad0"}) CHECK(has(type));
  CHECK(p.in.machine->status.omitted_signs == 302 - 16);
  SECTION("what comes and goes among the others changes nothing") {
    const auto before = p.signs();
    for (const int count : {280, 299, 251, 300}) {
      set_bad(count);
      p.pass();
      CHECK(p.signs() == before);
      CHECK(p.in.machine->status.omitted_signs == 302 - 16);
    }
  }
  SECTION("a sign that a Repair waits for stays, also if no rule names it any more") {
    api::Repair repair;
    repair.spec.signs = {sign("Bad250")};
    p.in.repair = std::make_shared<api::Repair>(repair);
    p.in.policies.clear();
    p.pass();
    CHECK(has("Bad250"));
  }
  SECTION("when there is place for all of them, none is omitted") {
    set_bad(3);
    p.pass();
    CHECK(p.signs().size() == 5);
    CHECK_FALSE(p.in.machine->status.omitted_signs);
  }
}

TEST_CASE("a type that several sources report is one sign", "[repair]") {
  api::MachineStatus status;
  keep_signs({sign("DiskSlow", SignSource::alert), sign("DiskSlow", SignSource::agent), sign("A")}, start, status);
  REQUIRE(status.signs.size() == 2);
  CHECK(status.signs[0].type == "A");
  CHECK(status.signs[1].source == SignSource::agent);
}

TEST_CASE("a machine that is well again 5 times within 30 minutes flaps, until it has been well for 30 minutes", "[repair]") {
  api::MachineStatus status;
  const auto at = [&](std::chrono::minutes time, Signs seen, const std::vector<api::BlindGap>& gaps = {}) {
    keep_signs(std::move(seen), start + time, status, gaps);
    std::string types;
    for (const auto& s : status.signs) types += s.type.str() + " ";
    return types;
  };
  SECTION("it begins and ends") {
    for (int i = 0; i < 4; ++i) {
      CHECK(at(2min * i, {sign("DiskPressure")}) == "DiskPressure ");
      CHECK(at(2min * i + 1min, {}).empty());
    }
    CHECK(at(8min, {sign("DiskPressure")}) == "DiskPressure ");
    CHECK(at(9min, {}) == "Flapping ");
    CHECK(status.signs.front().since == start + 9min);
    CHECK(status.recoveries.size() == 5);
    CHECK(at(10min, {sign("DiskPressure")}) == "DiskPressure Flapping ");
    CHECK(at(11min, {}) == "Flapping ");
    CHECK(status.recoveries.size() == 5);
    const auto before = status;
    CHECK(at(40min, {}) == "Flapping ");
    CHECK(status == before);
    CHECK(at(50min, {}, {{start + 20min, start + 45min}}) == "Flapping ");  // nothing was seen for 25 of these minutes
    CHECK(at(41min, {}).empty());
    CHECK(at(50min, {sign("DiskPressure")}) == "DiskPressure ");
    CHECK(at(51min, {}).empty());
    CHECK(status.recoveries.size() == 1);
  }
  SECTION("it ends with the trouble of a repair step that has ended, and then counts anew") {
    for (int i = 0; i < 10; ++i) at(1min * i, i % 2 ? Signs() : Signs{sign("DiskPressure")});
    CHECK(at(10min, {sign("DiskPressure")}) == "DiskPressure Flapping ");
    status.recoveries.clear();
    CHECK(at(11min, {sign("DiskPressure")}) == "DiskPressure Flapping ");
    CHECK(at(12min, {}).empty());
    CHECK(status.recoveries.empty());
    CHECK(at(13min, {sign("DiskPressure")}) == "DiskPressure ");
    CHECK(at(14min, {}).empty());
    CHECK(status.recoveries.size() == 1);
  }
  SECTION("not if it happens seldom") {
    for (int i = 0; i < 20; ++i) {
      CHECK(at(8min * i, {sign("DiskPressure")}) == "DiskPressure ");
      CHECK(at(8min * i + 1min, {}).empty());
    }
    CHECK(status.recoveries.size() == 4);
  }
  SECTION("a sign that changes into another one is no recovery") {
    for (int i = 0; i < 20; ++i) at(i * 1min, {sign(i % 2 ? "A" : "B")});
    CHECK(status.recoveries.empty());
  }
  SECTION("a user who asks for repairs doesn't make the machine ill") {
    for (int i = 0; i < 20; ++i) at(i * 1min, i % 2 ? Signs() : Signs{sign("RepairRequested", SignSource::user)});
    CHECK(status.recoveries.empty());
  }
}

TEST_CASE("a machine flaps if the pod of a gate fails again and again, but not if it is replaced", "[repair]") {
  Patient p;
  edit<api::Machine>(p.in.machine, [](auto& m) { m.spec.readiness_gates = {{.condition_type = "addon.network"}}; });
  const auto pod_is = [&](ConditionStatus ready) {
    GatePod pod;
    pod.metadata.labels = {{"endstate.dev/readiness-gate", "addon.network"}};
    pod.status.conditions = {{.type = "Ready", .status = ready, .reason = {}, .message = {}}};
    p.in.gate_pods = {std::make_shared<GatePod>(pod)};
    p.wait(10s);
    return p.pass();
  };
  REQUIRE(pod_is(yes).empty());
  SECTION("it is replaced") {
    const bool is_seen_starting = GENERATE(true, false);
    for (int i = 0; i < 6; ++i) {
      p.in.gate_pods.clear();
      CHECK(p.pass() == "addon.network=Unknown/Probe");
      if (is_seen_starting) CHECK(pod_is(no) == "addon.network=False/Probe");
      CHECK(pod_is(yes).empty());
    }
    CHECK(p.in.machine->status.recoveries.empty());
  }
  SECTION("it fails") {
    for (int i = 0; i < 5; ++i) {
      CHECK(pod_is(no) == "addon.network=False/Probe");
      CHECK(pod_is(yes) == (i < 4 ? "" : "Flapping=True/Probe"));
    }
  }
  SECTION("it is replaced while something else is wrong") {
    p.in.gate_pods.clear();
    p.node_says("DiskPressure", yes);
    CHECK(p.pass() == "DiskPressure=True/Node addon.network=Unknown/Probe");
    p.node_says("DiskPressure", no);
    CHECK(pod_is(yes).empty());
    CHECK(p.in.machine->status.recoveries.size() == 1);
  }
}

TEST_CASE("a symptom that ends with an update is no recovery", "[repair]") {
  Patient p;
  p.node_says("DiskPressure", yes);
  REQUIRE(p.pass() == "DiskPressure=True/Node");
  p.node_says("DiskPressure", no);
  p.lock("machine", api::OperationType::update);
  Pass last(p.in);
  assess(last);
  judge_gates(last);
  last.status.operation.reset();
  judge_signs(last);
  CHECK(last.status.signs.empty());
  CHECK(last.status.recoveries.empty());
}

TEST_CASE("a machine that flaps is looked at again when that can end", "[repair]") {
  Patient p;
  p.in.agent_lasts = 24h;  // the agent's silence would be noticed later
  edit<api::Machine>(p.in.machine, [](auto& m) {
    m.status.signs = {sign("Flapping", SignSource::probe)};
    m.status.recoveries = {start - 10min};
  });
  CHECK(p.pass() == "Flapping=True/Probe");
  CHECK(p.again == 20min);
  p.wait(20min);
  CHECK(p.pass().empty());
}
