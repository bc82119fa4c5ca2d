// A machine that is being repaired, with its host, its BMC and the real guard. The plan's writes are carried out on plain objects, and the
// operator may die before any of them. The repair loop is played by the test: order(). Only for tests.
#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "controllers/guard/testing.hpp"
#include "controllers/machine/plan.hpp"
#include "controllers/machine/testing.hpp"

namespace endstate::machine::testing {

class RepairWorld {
 public:
  RepairWorld() {
    machine = *known_.machine;
    host = *known_.host;
    assignment = *known_.assignment;
    node = *known_.node;
    packages = known_.packages;
    now = std::chrono::floor<std::chrono::seconds>(known_.now.wall);
    host.spec.bmc = api::Bmc{.address = "https://10.9.0.1", .system_id = {}};
    repair.metadata.name = "m1-0a1b2c3d";
    repair.metadata.name_space = "default";
    repair.metadata.uid = "5ca1ab1e-0000";
    repair.status.start_time = now;
    guard.machine();
    live(4);
    writes = 0;
  }

  // ---- the repair loop, the machine's set, a user ----

  api::RepairOrder& order(api::RepairStepType step, std::string_view slot = {}) {
    const Text id = "5ca1ab1e-" + std::to_string(++repair.status.orders);
    return repair.status.order.emplace(api::RepairOrder{.id = id, .step = step, .slot = slot, .timeout = std::chrono::seconds(600)});
  }
  void change_to(const char* revision, const char* package, api::Disruption disruption = api::Disruption::none) {
    machine.metadata.labels.set(api::label::revision, revision);
    packages = {{"kubelet", package, version(package, disruption)}};
  }

  // ---- the operator ----

  // Does one pass, and dies before the write with the number `dies_at`, which counts from 0. The lock is the first one.
  void pass(int dies_at = -1) {
    last = plan(input());
    const bool granted = last.permit && ask(*last.permit);
    auto actions = last.actions;
    std::stable_sort(actions.begin(), actions.end(), [](const auto& a, const auto& b) { return a.stage < b.stage; });
    int done = 0;
    std::uint8_t stage = 0;
    bool good = true;
    for (const auto& a : actions) {
      if (a.stage != stage && !good) break;
      stage = a.stage;
      good = good && (granted || !a.guarded);
      if (a.guarded && !granted) continue;
      if (done++ == dies_at) return refused_.reset();
      store(a);
    }
    if (!last.status || !last.status->changed) return;
    if (done == dies_at) return refused_.reset();
    machine.status = *last.status->status.as<api::MachineStatus>();
    ++writes;
  }
  // The host and its BMC work, then the operator; each round takes 5 s.
  void live(int rounds) {
    for (int i = 0; i < rounds; ++i) {
      work();
      pass();
      now += std::chrono::seconds(5);
    }
  }

  // ---- the host ----

  void work() {
    switch_power();
    if (!alive) return;
    std::vector<api::RequestReport> reports;
    for (const auto& r : assignment.spec.requests) {
      const auto& known = assignment.status.requests;
      if (std::none_of(known.begin(), known.end(), [&](const auto& x) { return x.id == r.id; })) {
        carried_out.push_back(r);
        boots += r.type == api::RequestType::reboot;
      }
      reports.push_back({.id = r.id, .state = api::RequestState::done, .message = {}});
      if (fails) reports.back() = {.id = r.id, .state = api::RequestState::failed, .message = "exit 1"};
    }
    auto& status = assignment.status;
    status.requests = std::move(reports);
    status.agent = api::Agent{.version = "1", .boot_id = Text("boot-" + std::to_string(boots))};
    status.observed_generation = assignment.metadata.generation;
    status.observed_revision = assignment.spec.revision;
    status.packages.clear();
    for (const auto& p : assignment.spec.packages)
      status.packages.push_back({.name = p.name, .actual = p.version, .state = api::PackageState::ready, .reason = {}, .message = {}});
  }

  // ---- what there is ----

  const api::LastOperation& ended() const {
    if (!machine.status.last_operation) throw std::logic_error("no operation has ended");
    return *machine.status.last_operation;
  }
  bool has_taint(std::string_view key) const { return endstate::machine::has_taint(node, key); }

  api::Machine machine;
  api::Host host;
  api::HostAssignment assignment;
  Node node;
  api::Repair repair;
  std::vector<Ref<api::RepairPolicy>> policies;
  std::vector<Package> packages;
  std::vector<DrainPod> pods;  // on the node
  Ref<api::MachineSet> set;    // of the machine; null: it has none
  endstate::guard::testing::World guard;
  WallTime now{};
  bool alive = true, fails = false;    // fails: the agent can't do what it is asked for
  bool bmc_works = true;               // false: the BMC loop has begun, and gets no further
  std::chrono::seconds silence{3600};  // of the agent, if it isn't alive
  int boots = 1, writes = 0, node_writes = 0;
  bool trusted = true;                        // no new leader would have distrusted the ledger
  Evidence evidence{.was_read = true};        // the caches have the newest state
  std::vector<reconcile::Outcome> failures;   // of the last pass
  std::vector<api::HostRequest> carried_out;  // by the agent
  std::optional<reconcile::Fact> local_volumes = reconcile::Fact{};
  std::optional<reconcile::Error> pods_error;  // set: they can't be listed
  enrolment::InstallerFacts installer;
  std::vector<std::string> jobs;  // that were created
  reconcile::Plan last;

 private:
  MachineInput input() const {
    MachineInput in = known_;
    in.now = {reconcile::MonoTime(now.time_since_epoch()), now};
    in.machine = std::make_shared<api::Machine>(machine);
    in.host = std::make_shared<api::Host>(host);
    in.assignment = std::make_shared<api::HostAssignment>(assignment);
    auto seen = std::make_shared<Node>(node);
    seen->status.conditions.front().status = alive ? ConditionStatus::true_ : ConditionStatus::unknown;
    in.node = std::move(seen);
    in.set = set;
    in.packages = packages;
    in.repair = std::make_shared<api::Repair>(repair);
    in.policies = policies;
    in.evidence = evidence;
    in.failures = failures;
    in.installer = installer;
    in.agent_silence = alive ? std::chrono::seconds(10) : silence;
    std::vector<Ref<DrainPod>> listed;
    for (const auto& pod : pods) listed.push_back(std::make_shared<DrainPod>(pod));
    in.pods = Result<std::vector<Ref<DrainPod>>>(listed);
    if (pods_error) in.pods = Result<std::vector<Ref<DrainPod>>>(reconcile::fail(*pods_error));
    in.pods_now = in.pods;
    in.local_volumes = local_volumes;
    in.refused = refused_;
    in.refused_at = refused_at_;
    return in;
  }

  // Each decision is that of a new leader: it checks whether the ledger knows what is under way.
  bool ask(const reconcile::PermitRequest& request) {
    *guard.machines.front() = machine;
    guard.assignments = {std::make_shared<api::HostAssignment>(assignment)};
    guard.now = now;
    const auto verdict = guard.decide({request}).front();
    trusted = trusted && !guard.distrusted;
    refused_.reset();
    if (const auto* no = std::get_if<reconcile::Refused>(&verdict)) refused_ = *no;
    refused_at_ = reconcile::MonoTime(now.time_since_epoch());
    return !refused_;
  }

  void store(const reconcile::Action& a) {
    ++writes;
    const auto kind = a.kind->resource->plural;
    if (const auto* lock = a.get<reconcile::write::ApplyStatus>()) {
      machine.status = *lock->status.as<api::MachineStatus>();
    } else if (const auto* evict = a.get<reconcile::write::Evict>()) {
      take_away(evict->pod_uid);
    } else if (const auto* steps = a.get<reconcile::write::PatchSteps>(); steps && kind == "nodes") {
      patch_node(steps->steps);
    } else if (const auto* update = a.get<reconcile::write::Update>()) {
      assignment.spec = update->object.as<api::HostAssignment>()->spec;
      assignment.metadata.generation = *assignment.metadata.generation + 1;
    } else if (const auto* patch = a.get<reconcile::write::Patch>(); patch && kind == "hostassignments") {
      const auto& changes = patch->changes;
      if (const auto* requests = changes.find({"spec", "requests"}))
        assignment.spec.requests = *requests->as<std::vector<api::HostRequest>>();
      if (const auto* grant = changes.find({"spec", "grantID"})) assignment.spec.grant_id = *grant->as<Text>();
      if (const auto* identity = changes.find({"spec", "identity"}))
        assignment.spec.identity = *identity->as<std::optional<std::int64_t>>();
      assignment.metadata.generation = *assignment.metadata.generation + 1;
    } else if (kind == "jobs") {
      jobs.emplace_back(a.get<reconcile::write::Create>()->object.json());
      installer.job = reconcile::Job{};
    } else if (const auto* token = patch ? patch->changes.find({"metadata", "annotations", "endstate.dev/enrol"}) : nullptr) {
      installer.token_request = *token->as<Text>();
      host.status.conditions = {{.type = "TokenOpen", .status = ConditionStatus::true_}};
    } else if (kind == "hosts") {
      const auto* conditions = patch ? patch->changes.find({"status", "conditions"}) : nullptr;
      if (conditions)
        host.status.conditions = *conditions->as<std::vector<Condition>>();
      else
        host.status.agent = assignment.status.agent;  // the agent's report is copied
    } else {
      throw std::logic_error("unexpected: " + a.why);
    }
  }

  void set_cordon(bool on) {
    node.spec.unschedulable = on;
    node.metadata.annotations.erase(api::annotation::cordon);
    if (on) node.metadata.annotations.set(api::annotation::cordon, "drain");
  }

  void patch_node(const reconcile::JsonPatch& patch) {
    ++node_writes;
    constexpr std::string_view list = "/spec/taints";
    auto& taints = node.spec.taints;
    for (const auto& s : patch.steps()) {
      if (s.op == reconcile::JsonPatch::Op::test) continue;
      if (s.path == "/spec/unschedulable") set_cordon(s.op == reconcile::JsonPatch::Op::add);
      if (!s.path.starts_with(list)) continue;
      if (s.op == reconcile::JsonPatch::Op::remove)
        taints.erase(taints.begin() + std::stoi(s.path.substr(list.size() + 1)));
      else if (const auto* one = s.value.as<reconcile::Taint>())
        taints.push_back(*one);
      else
        taints = *s.value.as<std::vector<reconcile::Taint>>();
    }
  }

  // Without a kubelet, a pod goes only if Kubernetes knows that the host is off.
  void take_away(const Text& uid) {
    const bool goes = alive || has_taint("node.kubernetes.io/out-of-service");
    for (auto& pod : pods)
      if (pod.metadata.uid == uid) pod.metadata.deletion_timestamp = now;
    if (goes) std::erase_if(pods, [&](const DrainPod& pod) { return pod.metadata.uid == uid; });
  }

  // What the BMC loop does for the machine's lock, in one go.
  void switch_power() {
    const auto& op = machine.status.operation;
    if (!op || !op->by_bmc.value_or(false)) return;
    const auto& known = host.status.bmc;
    if (known && known->operation_id == op->id && known->result != api::BmcResult::none) return;
    auto& bmc = host.status.bmc.emplace();
    bmc.operation_id = op->id;
    if (!bmc_works) return;
    bmc.result = api::BmcResult::done;
    const bool stays_off = op->step == api::RepairStepType::evict;
    bmc.power = stays_off ? api::PowerState::off : api::PowerState::on;
    bmc.off_time = now;
    if (stays_off) bmc.off_again_time = now + std::chrono::seconds(10);
    if (op->step == api::RepairStepType::reinstall) host.status.identity = host.status.identity.value_or(0) + 1;
    alive = !stays_off;
    boots += alive;
  }

  const MachineInput known_ = in_service();
  std::optional<reconcile::Refused> refused_;
  reconcile::MonoTime refused_at_{};
};

}  // namespace endstate::machine::testing
