#include "src/kubectl/objects/repair_requests.hpp"

#include <catch2/catch.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/reasons/repair.hpp"

using namespace endstate::kubectl;
using reconcile::Ref;
namespace api = endstate::v1alpha1;
using What = WriteDecision::What;

namespace {

api::Machine machine_in_service() {
  api::Machine m;
  m.metadata.name = "workers-a";
  m.metadata.name_space = "prod";
  m.metadata.uid = "uid-a";
  m.metadata.resource_version = "5";
  m.metadata.labels.set("pool", "w");
  m.status.node_ref = api::UidRef{"h1", "n"};
  return m;
}

Ref<api::RepairPolicy> policy(std::string_view name, std::initializer_list<std::string_view> rules) {
  auto p = std::make_shared<api::RepairPolicy>();
  p->metadata.name = name;
  p->metadata.name_space = "prod";
  p->spec.selector.match_labels.set("pool", "w");
  for (const auto rule : rules)
    p->spec.rules.push_back({.name = rule, .when = {{.type = "NodeReady"}}, .workflow = {{.step = api::RepairStepType::reboot}}});
  return p;
}

api::Repair open_repair(api::RepairPhase phase, std::string_view reason = {}) {
  api::Repair r;
  r.metadata.name = "workers-a-1";
  r.metadata.uid = "uid-r";
  r.metadata.resource_version = "7";
  r.spec.subject = {.kind = api::RepairSubjectKind::machine, .name = "workers-a", .uid = "uid-a"};
  r.status.phase = phase;
  if (!reason.empty()) r.status.blocked_by = api::BlockedBy{.reason = reason};
  return r;
}

}  // namespace

TEST_CASE("start: one annotation with the rule, and only if a policy has it", "[repair]") {
  const auto m = machine_in_service();
  const std::vector<Ref<api::RepairPolicy>> policies{policy("default", {"silent", "kernel"})};
  auto d = start_repair(m, policies, nullptr, "kernel");
  CHECK(d.what == What::write);
  CHECK(d.message == "repair of machine/workers-a requested, by rule kernel of RepairPolicy default");
  CHECK(d.body == R"({"metadata":{"uid":"uid-a","annotations":{"endstate.dev/remediate-machine":"kernel@5"}}})");
  CHECK(start_repair(m, policies, nullptr, "default/kernel").what == What::write);
  d = start_repair(m, policies, nullptr, "");
  CHECK(d.what == What::refused);
  CHECK(d.message == "machine/workers-a has the symptoms of no rule: choose one with --rule; there are default/silent, default/kernel");
  auto ill = m;
  ill.status.signs = {{.type = "NodeReady"}};
  CHECK(start_repair(ill, policies, nullptr, "").message.find("by rule silent") != std::string::npos);
  CHECK(start_repair(ill, policies, nullptr, "kernle").what == What::refused);

  d = start_repair(m, policies, nullptr, "kernle");
  CHECK(d.what == What::refused);
  CHECK(d.message == "no RepairPolicy that selects machine/workers-a has the rule kernle; there are default/silent, default/kernel");
  CHECK(start_repair(m, {}, nullptr, "").what == What::refused);
  auto other = m;
  other.metadata.labels = {};
  CHECK(start_repair(other, policies, nullptr, "").what == What::refused);
  auto fresh = m;
  fresh.status.node_ref.reset();
  CHECK(start_repair(fresh, policies, nullptr, "kernel").what == What::refused);
  fresh.status.last_operation = api::LastOperation{.type = api::OperationType::create, .result = api::OperationResult::failed};
  CHECK(start_repair(fresh, policies, nullptr, "kernel").what == What::write);
  auto deleting = m;
  deleting.metadata.deletion_timestamp = reconcile::WallTime(std::chrono::seconds(1));
  CHECK(start_repair(deleting, policies, nullptr, "kernel").what == What::refused);
}

TEST_CASE("start: refused while a person has stopped the repairs of the machine", "[repair]") {
  auto m = machine_in_service();
  auto rules = std::make_shared<api::RepairPolicy>(*policy("default", {"silent"}));
  auto cluster = std::make_shared<api::Cluster>();
  auto set = std::make_shared<api::MachineSet>();
  auto host = std::make_shared<api::Host>();
  const auto start = [&] { return start_repair(m, {rules}, nullptr, "", {cluster, set, host}); };
  REQUIRE(start().what == What::write);
  SECTION("the Machine") { m.spec.paused = true; }
  SECTION("its set") { set->spec.paused = true; }
  SECTION("its Cluster") { cluster->spec.paused = true; }
  SECTION("its Host") { host->spec.maintenance.emplace(); }
  SECTION("its policy") { rules->metadata.annotations.set(api::annotation::paused, ""); }
  CHECK(start().what == What::refused);
  CHECK(start().message.starts_with("machine/workers-a can't be repaired now: "));
}

TEST_CASE("start: an open Repair makes way unless it is Running, as the operator has it", "[repair]") {
  const auto m = machine_in_service();
  const std::vector<Ref<api::RepairPolicy>> policies{policy("default", {"silent"})};
  for (const auto reason : {api::reason::workflow_exhausted, api::reason::hardware_repair_wanted, api::reason::repaired_too_often}) {
    const auto open = open_repair(api::RepairPhase::needs_human, reason);
    CHECK(start_repair(m, policies, &open, "").what == What::write);
  }
  auto held = open_repair(api::RepairPhase::held, api::reason::observe_only);
  CHECK(start_repair(m, policies, &held, "").what == What::write);
  held.spec.requested_by = "silent";
  held.status.order = api::RepairOrder{.id = "1-1"};  // the machine hasn't begun it
  CHECK(start_repair(m, policies, &held, "").what == What::write);
  const auto running = open_repair(api::RepairPhase::running);
  const auto d = start_repair(m, policies, &running, "");
  CHECK(d.what == What::nothing);
  CHECK(d.message == "machine/workers-a is being repaired already: repair/workers-a-1 is Running");
}

TEST_CASE("ack, release and cancel: one annotation each, and nothing for what has ended", "[repair]") {
  const auto r = open_repair(api::RepairPhase::needs_human, api::reason::workflow_exhausted);
  auto d = acknowledge_repair(r, "ticket \"7\"");
  CHECK(d.what == What::write);
  CHECK(d.body == R"({"metadata":{"uid":"uid-r","annotations":{"endstate.dev/acknowledge":"ticket \"7\""}}})");
  d = cancel_repair(r, "");
  CHECK(d.body == R"({"metadata":{"uid":"uid-r","annotations":{"endstate.dev/cancel":"kubectl endstate repair cancel"}}})");
  const auto over = open_repair(api::RepairPhase::recovered);
  for (const auto& decision : {acknowledge_repair(over, "x"), release_repair(over, ""), cancel_repair(over, "")}) {
    CHECK(decision.what == What::refused);
    CHECK(decision.message == "repair/workers-a-1 has ended: Recovered");
  }
  CHECK(release_repair(open_repair(api::RepairPhase::running), "").what == What::refused);
  auto record = r;
  record.spec.subject.kind = api::RepairSubjectKind::control_plane_replica;
  CHECK(acknowledge_repair(record, "x").what == What::write);
  CHECK(release_repair(record, "").what == What::refused);
  CHECK(cancel_repair(record, "").what == What::refused);
}

TEST_CASE("release: the same text is sent again only with another end, because the operator carries it out once", "[repair]") {
  auto r = open_repair(api::RepairPhase::needs_human);
  const auto value = [](const WriteDecision& d) { return d.body.substr(d.body.find("release\":")); };
  CHECK(value(release_repair(r, "new disk")) == R"(release":"new disk"}}})");
  r.metadata.annotations.set(api::annotation::release, "new disk");
  CHECK(release_repair(r, "new disk").what == What::nothing);  // the operator hasn't taken it up yet
  r.status.released = "new disk";
  CHECK(value(release_repair(r, "new disk")) == R"(release":"new disk@7"}}})");
  CHECK(value(release_repair(r, "another disk")) == R"(release":"another disk"}}})");
}

TEST_CASE("release: the message says whether the present step is tried or the next one", "[repair]") {
  const auto released = [](api::RepairPhase phase, std::string_view reason) {
    auto r = open_repair(phase, reason);
    r.status.step = api::RepairStepType::evict;
    return release_repair(r, "").message;
  };
  const std::string present = "repair/workers-a-1 released: it tries its present step, Evict, as soon as nothing holds that";
  CHECK(released(api::RepairPhase::held, api::reason::repairs_limited) == present);
  CHECK(released(api::RepairPhase::needs_human, api::reason::no_spare_host) == present);
  CHECK(released(api::RepairPhase::needs_human, api::reason::escalated) ==
        "repair/workers-a-1 released: it goes on with the next step, or from the first one after the last");
}

TEST_CASE("release of a Host: only the quarantine ends, at the version that was read", "[repair]") {
  api::Host h;
  h.metadata.name = "h1";
  h.metadata.uid = "uid-h";
  h.metadata.resource_version = "9";
  h.status.phase = api::HostPhase::ready;
  CHECK(release_host(h).message == "host/h1 isn't quarantined");
  h.metadata.annotations.set(api::annotation::hardware_repair, "workers-a-1");
  CHECK(release_host(h).message == "host/h1 isn't quarantined; if its hardware is repaired, release the Repair workers-a-1");
  const reconcile::WallTime then{std::chrono::seconds(1'790'000'000)};
  for (const auto type : {api::condition::quarantined, api::condition::wiped})
    reconcile::set_condition(h.status.conditions, {.type = type, .status = api::ConditionStatus::true_, .reason = "R"}, then);
  auto d = release_host(h);
  CHECK(d.what == What::write);
  CHECK(d.message == "host/h1 released from quarantine");
  auto body = nlohmann::json::parse(d.body);
  CHECK(body["metadata"]["uid"] == "uid-h");
  CHECK(body["metadata"]["resourceVersion"] == "9");
  CHECK(d.body.find("Wiped") != std::string::npos);
  CHECK(d.body.find("Quarantined") == std::string::npos);
  h.status.phase = api::HostPhase::failed;
  CHECK(release_host(h).message == "host/h1 released from quarantine, but no Machine can claim it while its phase is Failed");
}
