// A preview must say what then happens. So each case is previewed, and then the operator's own loop runs on the same objects.
#include "src/kubectl/previews/repair.hpp"

#include <catch2/catch.hpp>
#include <functional>
#include <map>
#include <memory>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/repair/loop/loop.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/kubectl/objects/repair_requests.hpp"
#include "src/kubectl/text/changes.hpp"
#include "src/kubectl/text/repairs.hpp"

using namespace endstate::kubectl;
using namespace std::chrono_literals;
using reconcile::Kind, reconcile::Ref, reconcile::WallTime;
using Step = endstate::v1alpha1::RepairStepType;
namespace api = endstate::v1alpha1;
namespace repair = endstate::repair;

namespace {

const WallTime now{1'790'000'000s};

// The operator's caches, which also take its writes.
class RepairCaches final : public reconcile::View {
 public:
  template <class T>
  void put(T object) {
    const auto key = object.metadata.key();
    objects_[&reconcile::kind_of<T>][key] = std::make_shared<const T>(std::move(object));
  }
  template <class T>
  std::vector<Ref<T>> all() const {
    return list<T>("");
  }

  void take(const reconcile::Action& action) {
    if (const auto* create = action.get<reconcile::write::Create>()) {
      const auto* repair = create->object.as<api::Repair>();
      if (repair == nullptr || get<api::Repair>("", repair->metadata.name_space, repair->metadata.name)) return;
      auto stored = *repair;
      stored.metadata.uid = std::to_string(90'000'000 + ++created_);
      stored.metadata.creation_timestamp = now;
      put(std::move(stored));
    } else if (const auto* status = action.get<reconcile::write::ApplyStatus>()) {
      const auto* written = status->status.as<api::RepairStatus>();
      const auto old = get<api::Repair>("", action.name_space, action.name);
      if (written == nullptr || !old) return;
      auto stored = *old;
      stored.status = *written;
      put(std::move(stored));
    } else if (const auto* patch = action.get<reconcile::write::Patch>()) {
      take_patch<api::Repair>(action, *patch);
      take_patch<api::Machine>(action, *patch);
      take_patch<api::Host>(action, *patch);
    }
  }

 protected:
  Ref<void> get_any(std::string_view, const Kind& kind, std::string_view ns, std::string_view name) const override {
    const auto of_kind = objects_.find(&kind);
    if (of_kind == objects_.end()) return nullptr;
    const auto it = of_kind->second.find({ns, name});
    return it == of_kind->second.end() ? nullptr : it->second;
  }
  std::vector<Ref<void>> list_any(std::string_view, const Kind& kind, std::string_view ns) const override {
    std::vector<Ref<void>> out;
    if (const auto of_kind = objects_.find(&kind); of_kind != objects_.end())
      for (const auto& [key, object] : of_kind->second)
        if (ns.empty() || key.name_space == ns) out.push_back(object);
    return out;
  }
  std::vector<Ref<void>> index_any(std::string_view, const reconcile::Index& index, std::string_view value) const override {
    std::vector<Ref<void>> out;
    for (const auto& object : list_any("", *index.kind, {})) {
      bool found = false;
      index.values(object.get(), [&](std::string_view v) { found = found || v == value; });
      if (found) out.push_back(object);
    }
    return out;
  }
  bool synced_any(std::string_view, const Kind&) const override { return true; }
  reconcile::MonoTime seen_any(std::string_view, const Kind&, std::string_view, std::string_view) const override { return {}; }
  std::chrono::nanoseconds lag_any(std::string_view, const Kind&) const override { return {}; }

 private:
  template <class T>
  void take_patch(const reconcile::Action& action, const reconcile::write::Patch& patch) {
    const auto old = get<T>("", action.name_space, action.name);
    if (action.kind != &reconcile::kind_of<T> || !old) return;
    reconcile::Pool pool;
    auto stored = reconcile::decode<T>(merged(reconcile::encode(*old), patch.changes.json()), pool);
    REQUIRE(stored);
    put(std::move(*stored));
  }

  std::map<const Kind*, std::map<reconcile::Key, Ref<void>>> objects_;
  int created_ = 0;
};

// Ten machines in ten racks, with one policy that acts.
struct Scene {
  RepairCaches caches;
  std::shared_ptr<api::ChangeBudget> budget;  // null: none

  Scene() {
    api::Cluster cluster;
    cluster.metadata.name = "hz-a";
    cluster.metadata.name_space = "prod";
    cluster.metadata.uid = "uid-of-hz-a";
    cluster.metadata.creation_timestamp = now - 240h;
    caches.put(cluster);
    for (int i = 0; i < 10; ++i) add_machine("w" + std::to_string(i), "a/r" + std::to_string(i));
    set_policy([](api::RepairPolicySpec&) {});
  }

  void add_machine(const std::string& name, const std::string& domain) {
    api::Machine m;
    m.metadata.name = name;
    m.metadata.name_space = "prod";
    m.metadata.uid = "uid-" + name;
    m.metadata.resource_version = "1";
    m.metadata.creation_timestamp = now - 240h;
    m.spec.cluster_name = "hz-a";
    m.status.phase = api::MachinePhase::running;
    m.status.node_ref = api::UidRef{name, "node-" + name};
    m.status.failure_domain = domain;
    reconcile::set_condition(m.status.conditions, {.type = "Ready", .status = api::ConditionStatus::true_, .reason = "Ready"}, now - 200h);
    caches.put(m);
  }
  // The Host of that machine, whose agent is silent.
  void add_silent_host(const std::string& machine, bool has_bmc) {
    edit(machine, [&](api::Machine& m) {
      reconcile::set_condition(m.status.conditions,
                               {.type = "AgentAlive", .status = api::ConditionStatus::unknown, .reason = api::reason::agent_silent}, now);
    });
    api::Host h;
    h.metadata.name = "h-" + machine;
    h.metadata.name_space = "prod";
    h.metadata.uid = "uid-of-h-" + machine;
    h.spec.consumer_ref = api::ConsumerRef{.kind = "Machine", .name_space = "prod", .name = machine, .uid = "uid-" + machine};
    if (has_bmc) h.spec.bmc.emplace().address = "https://10.9.0.1";
    caches.put(h);
  }
  template <class Edit>
  void edit(const std::string& machine, Edit change) {
    auto m = *caches.get<api::Machine>("", "prod", machine);
    change(m);
    caches.put(m);
  }
  void break_machine(const std::string& name, std::chrono::seconds ago = 1h) {
    edit(name, [&](api::Machine& m) {
      m.status.signs = {{.type = "KernelDeadlock",
                         .source = api::SignSource::node,
                         .status = api::ConditionStatus::true_,
                         .reason = "DockerHung",
                         .since = now - ago}};
    });
  }
  api::RepairPolicy policy(const std::function<void(api::RepairPolicySpec&)>& change) const {
    api::RepairPolicy p;
    p.metadata.name = "default";
    p.metadata.name_space = "prod";
    p.metadata.uid = "uid-of-policy";
    p.metadata.creation_timestamp = now - 240h;
    p.spec.mode = api::RepairMode::act;
    p.spec.max_unhealthy = api::IntOrPercent{100, true};
    p.spec.limits.active = api::IntOrPercent{100, true};
    p.spec.rules = {{.name = "kernel", .when = {{.type = "KernelDeadlock"}}, .workflow = {{.step = Step::isolate}, {.step = Step::reboot}}},
                    {.name = "disk", .when = {{.type = "DiskBroken"}}, .workflow = {{.step = Step::hardware_repair}}}};
    change(p.spec);
    return p;
  }
  void set_policy(const std::function<void(api::RepairPolicySpec&)>& change) { caches.put(policy(change)); }

  RepairWorld world() const {
    const RepairObjects objects{.machines = caches.all<api::Machine>(),
                                .sets = {},
                                .policies = caches.all<api::RepairPolicy>(),
                                .repairs = caches.all<api::Repair>(),
                                .hosts = caches.all<api::Host>()};
    const auto cluster = caches.get<api::Cluster>("", "prod", "hz-a");
    RepairWorld out{.repairs = snapshot_of(cluster, objects, now), .permits = {}};
    out.permits.cluster = cluster->metadata.key();
    out.permits.object = cluster;
    out.permits.machines = objects.machines;
    if (budget) out.permits.budgets = {budget};
    out.permits.now = now;
    return out;
  }

  // Plays the machine loop for the step Isolate. Returns whether it was ordered anywhere.
  bool isolate() {
    bool any = false;
    for (const auto& r : caches.all<api::Repair>()) {
      if (!r->status.order || r->status.order->step != Step::isolate) continue;
      any = true;
      edit(r->spec.subject.name.str(), [](api::Machine& m) {
        reconcile::set_condition(m.status.conditions, {.type = "Isolated", .status = api::ConditionStatus::true_, .reason = "Repairing"},
                                 now);
      });
    }
    return any;
  }

  // Runs the loop until it has nothing more to write, as the runtime does.
  void run_loop() {
    repair::RepairLoop loop;
    reconcile::Memory memory;
    const reconcile::Now moment{reconcile::MonoTime(1h), now};
    for (int pass = 0; pass < 20; ++pass) {
      const auto plan_it = loop.observe({.view = caches, .now = moment, .memory = memory, .connection = {}}, {"prod", "hz-a"});
      REQUIRE(plan_it);
      const auto plan = plan_it();
      if (plan.actions.empty() && !isolate()) return;
      for (const auto& action : plan.actions) {
        caches.take(action);
        if (!action.mark.empty()) memory.done[action.mark] = moment.mono;
      }
    }
    FAIL("the loop always has something to write");
  }

  // What `repair start` writes, and the sign that the machine loop then adds.
  void start_repair_of(const std::string& name, const std::string& rule) {
    const auto machine = caches.get<api::Machine>("", "prod", name);
    const auto repairs = caches.all<api::Repair>();
    const auto decision = start_repair(*machine, caches.all<api::RepairPolicy>(), open_repair_in(repairs, *machine), rule);
    // If the command refuses, a user can still set the annotation.
    REQUIRE((decision.what == WriteDecision::What::write) == !machine->metadata.annotations.has(api::annotation::skip_remediation));
    edit(name, [&](api::Machine& m) {
      m.metadata.annotations.set(api::annotation::remediate_machine, start_value(m, rule));
      m.status.signs.push_back(
          {.type = api::sign::repair_requested, .source = api::SignSource::user, .status = api::ConditionStatus::true_, .since = now});
    });
  }

  // What the loop did with the machine, in the words of a preview: "Reboot", "ObserveOnly", or "" if it has no open Repair.
  std::string outcome(const std::string& machine) const {
    const auto* r = open_repair_in(caches.all<api::Repair>(), *caches.get<api::Machine>("", "prod", machine));
    if (r == nullptr) return {};
    if (r->status.order) return std::string(reconcile::name_of(r->status.order->step));
    return r->status.blocked_by ? r->status.blocked_by->reason.str() : "no reason";
  }
};

Ref<api::RepairPolicy> ref(const api::RepairPolicy& policy) { return std::make_shared<const api::RepairPolicy>(policy); }

std::string outcome_of(const WhatIf& what) {
  if (what.step) return std::string(reconcile::name_of(*what.step));
  return what.held_by ? what.held_by->reason.str() : "no reason";
}

// Previews all machines, runs the loop, and compares.
std::string same_for_all(Scene& scene) {
  const auto said = preview_repairs(scene.world());
  scene.run_loop();
  std::string all;
  for (const auto& m : scene.caches.all<api::Machine>()) {
    const auto name = m->metadata.name.str();
    const auto it = said.find(name);
    const auto expected = it == said.end() ? std::string() : outcome_of(it->second);
    INFO(name);
    CHECK(scene.outcome(name) == expected);
    if (!expected.empty()) all += name + ":" + expected + " ";
  }
  return all;
}

}  // namespace

TEST_CASE("preview: what the loop then does, for each machine", "[repair]") {
  Scene scene;
  SECTION("nothing is wrong") { CHECK(same_for_all(scene).empty()); }
  SECTION("a broken machine is rebooted") {
    scene.break_machine("w3");
    CHECK(same_for_all(scene) == "w3:Reboot ");
  }
  SECTION("it has not been broken for long enough") {
    scene.break_machine("w3", 1min);
    CHECK(same_for_all(scene).empty());
  }
  SECTION("a policy that only observes") {
    scene.set_policy([](api::RepairPolicySpec& p) { p.mode = api::RepairMode::observe; });
    scene.break_machine("w3");
    CHECK(same_for_all(scene) == "w3:ObserveOnly ");
  }
  SECTION("a machine that must not be repaired") {
    scene.break_machine("w3");
    scene.edit("w3", [](api::Machine& m) { m.metadata.annotations.set(api::annotation::skip_remediation, "I look at it"); });
    CHECK(same_for_all(scene) == "w3:RemediationSkipped ");
  }
  SECTION("one at a time") {
    scene.set_policy([](api::RepairPolicySpec& p) { p.limits.active = api::IntOrPercent{1, false}; });
    scene.break_machine("w3", 3h);
    scene.break_machine("w5", 2h);
    CHECK(same_for_all(scene) == "w3:Reboot w5:RepairsLimited ");
  }
  SECTION("half of the cluster broke together: no Repair at all") {
    for (const auto* name : {"w0", "w1", "w2", "w3", "w4"}) scene.break_machine(name);
    CHECK(same_for_all(scene).empty());
    const auto what = preview_start(scene.world(), "w0", "");
    CHECK(what.step == Step::reboot);  // a user who asks for it can see the suspicion
    CHECK(what_if_text(what).ends_with("a common cause is suspected: 5 of the 10 machines of the cluster are unhealthy"));
    scene.start_repair_of("w0", "");
    scene.run_loop();
    CHECK(scene.outcome("w0") == "Reboot");
    CHECK(scene.outcome("w1").empty());
  }
}

TEST_CASE("preview: a repair that a user starts, in the mode Observe and for a machine that seems well", "[repair]") {
  Scene scene;
  scene.set_policy([](api::RepairPolicySpec& p) { p.mode = api::RepairMode::observe; });
  const std::string name = GENERATE("w3", "w4");
  scene.break_machine("w3");
  scene.run_loop();
  REQUIRE(scene.outcome("w3") == "ObserveOnly");

  const auto said = preview_start(scene.world(), name, "kernel");
  CHECK(said.step == Step::reboot);
  CHECK(said.rule == "kernel");
  CHECK_FALSE(said.held_by);

  scene.start_repair_of(name, "kernel");
  scene.run_loop();
  CHECK(scene.outcome(name) == "Reboot");
}

TEST_CASE("preview: a repair that a user starts, in the place of one that waits or needs a person", "[repair]") {
  const std::string name = GENERATE("w0", "w1", "w2", "w3", "w4", "w5", "w6");  // the new Repair is sorted before the old one, or after it
  const bool skipped = GENERATE(false, true);
  Scene scene;
  scene.edit(name, [&](api::Machine& m) {
    m.status.signs = {{.type = "DiskBroken", .source = api::SignSource::node, .status = api::ConditionStatus::true_, .since = now - 1h}};
    if (skipped) m.metadata.annotations.set(api::annotation::skip_remediation, "I look at it");
  });
  scene.run_loop();
  REQUIRE(scene.outcome(name) == "HardwareRepairWanted");

  const auto said = preview_start(scene.world(), name, "kernel");
  CHECK(said.rule == "kernel");
  CHECK_FALSE(said.needs_person);
  scene.start_repair_of(name, "kernel");
  scene.run_loop();
  CHECK(scene.outcome(name) == outcome_of(said));
  CHECK(scene.outcome(name) == (skipped ? "RemediationSkipped" : "Reboot"));
}

TEST_CASE("preview: a step that nobody can carry out is skipped, and the next one is shown", "[repair]") {
  Scene scene;
  scene.break_machine("w3");
  SECTION("a BMC reboots a machine whose agent is silent") {
    scene.add_silent_host("w3", true);
    CHECK(what_if_text(preview_repairs(scene.world()).at("w3")) == "rule kernel of RepairPolicy default: Reboot begins now");
  }
  SECTION("without a BMC, a person is called after the last step") {
    scene.add_silent_host("w3", false);
    const auto what = preview_repairs(scene.world()).at("w3");
    CHECK_FALSE(what.step);
    CHECK(what.needs_person);
    CHECK(what.skipped == "Reboot is skipped: only its BMC could do it, and Host h-w3 has no spec.bmc");
    CHECK(what_if_text(what).starts_with("rule kernel of RepairPolicy default: " + what.skipped +
                                         "; then a person is called: WorkflowExhausted: "));
    CHECK(preview_start(scene.world(), "w3", "kernel").needs_person);
  }
  SECTION("only the agent can restart a service") {
    scene.add_silent_host("w3", true);
    scene.set_policy([](api::RepairPolicySpec& p) { p.rules[0].workflow = {{.step = Step::restart_service}, {.step = Step::reboot}}; });
    const auto what = preview_repairs(scene.world()).at("w3");
    CHECK(what.skipped == "RestartService is skipped: only its agent could do it, and that is silent");
    CHECK(what.step == Step::reboot);
  }
}

TEST_CASE("preview: the guard's refusal, as the Machine then reports it", "[repair]") {
  Scene scene;
  scene.break_machine("w3");
  scene.budget = std::make_shared<api::ChangeBudget>();
  scene.budget->metadata.name = "calm";
  scene.budget->spec.limits = {
      {.name = "repairs", .operations = {api::BudgetOperation::machine_repair}, .windows = {{.duration = 3600s, .max = 0}}}};
  const auto said = preview_repairs(scene.world());
  REQUIRE(said.contains("w3"));
  const auto& what = said.at("w3");
  CHECK(what.step == Step::reboot);
  REQUIRE(what.held_by);
  CHECK((what.held_by->kind == "ChangeBudget" && what.held_by->name == "calm" && what.held_by->reason == "WindowFull"));
  CHECK(what_if_text(what).starts_with("rule kernel of RepairPolicy default: Reboot waits: WindowFull: "));
}

TEST_CASE("preview: an edited policy changes only what is listed", "[repair]") {
  Scene scene;
  scene.set_policy([](api::RepairPolicySpec& p) { p.mode = api::RepairMode::observe; });
  scene.break_machine("w3");
  scene.break_machine("w7");
  scene.edit("w7", [](api::Machine& m) { m.metadata.annotations.set(api::annotation::skip_remediation, "x"); });
  const auto same = scene.policy([](api::RepairPolicySpec& p) { p.mode = api::RepairMode::observe; });
  CHECK(preview_policies(scene.world(), {ref(same)}).empty());
  CHECK(policy_preview_text({"default"}, {}, false) == "What repairpolicy/default would change now: nothing\n");

  const auto acts = scene.policy([](api::RepairPolicySpec&) {});
  const auto changes = preview_policies(scene.world(), {ref(acts)});
  REQUIRE(changes.size() == 2);
  CHECK((changes[0].machine == "w3" && changes[0].step == Step::reboot));
  CHECK((changes[1].machine == "w7" && outcome_of(changes[1]) == "RemediationSkipped"));
  const auto text = policy_preview_text({"default"}, changes, false);
  CHECK(
      text.starts_with("What repairpolicy/default would change now, for 2 machines:\n"
                       "  w3   rule kernel of RepairPolicy default: Reboot begins now\n"
                       "  w7   rule kernel of RepairPolicy default: "));

  // Then the loop does the same with that policy.
  scene.caches.put(acts);
  scene.run_loop();
  CHECK(scene.outcome("w3") == "Reboot");
  CHECK(scene.outcome("w7") == "RemediationSkipped");
}

TEST_CASE("preview: policies that are applied together are previewed together, and one of them decides about a machine", "[repair]") {
  Scene scene;
  scene.set_policy([](api::RepairPolicySpec& p) { p.mode = api::RepairMode::observe; });
  scene.break_machine("w3");
  auto reboots = scene.policy([](api::RepairPolicySpec&) {}), calls = reboots;
  reboots.metadata.name = "a-reboots";
  calls.metadata.name = "b-calls";
  calls.spec.priority = 7;
  calls.spec.rules[0].workflow = {{.step = Step::escalate}};

  const auto changes = preview_policies(scene.world(), {ref(reboots), ref(calls)});
  REQUIRE(changes.size() == 1);
  CHECK((changes[0].policy == "b-calls" && changes[0].needs_person));
  const auto text = policy_preview_text({"a-reboots", "b-calls"}, changes, false);
  CHECK(
      text.starts_with("What repairpolicy/a-reboots, repairpolicy/b-calls would change now, for 1 machine:\n"
                       "  w3   rule kernel of RepairPolicy b-calls: a person is called: Escalated: "));

  scene.caches.put(reboots);
  scene.caches.put(calls);
  scene.run_loop();
  CHECK(scene.outcome("w3") == "Escalated");
}
