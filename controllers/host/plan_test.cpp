#include "controllers/host/plan.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/reasons/host.hpp"
#include "controllers/machine/drain_facts.hpp"

using namespace endstate;
namespace api = v1alpha1;
using nlohmann::json;
using Writes = std::vector<std::string>;

namespace {

struct Orphan {
  api::Host record;
  std::optional<api::Cluster> owner{std::in_place};
  std::optional<api::HostAssignment> assignment{std::in_place};
  std::optional<reconcile::Node> node{std::in_place};
  host::HostSnapshot s;

  Orphan() {
    record.metadata = {.name = "h1", .name_space = "prod", .uid = "h", .finalizers = {api::finalizer::claimed}};
    s.missing = record.spec.consumer_ref = api::ConsumerRef{"Machine", "prod", "m", "old"};
    owner->spec.control_plane.type = api::ControlPlaneType::external;
    assignment->spec.machine_uid = "old";
    assignment->spec.sequence = 4;
    node->metadata.annotations.set(api::annotation::machine_uid, "old");
    s.seen = true;
    s.machine = reconcile::Fact{.body = reconcile::fail(reconcile::Code::not_found, "not found")};
  }
  void tell(std::string_view uid = "old") { record.metadata.annotations.set(api::annotation::release_host, uid); }
  template <class T>
  static reconcile::Ref<T> ref(const std::optional<T>& object) {
    return object ? std::make_shared<T>(*object) : nullptr;
  }
  reconcile::Plan plan() {
    s.host = std::make_shared<api::Host>(record);
    s.cluster = ref(owner);
    s.assignment = ref(assignment);
    s.node = ref(node);
    return host::plan(s);
  }
  // "free", the reason of the condition that is written, or the resource that is written under the permit.
  Writes writes() {
    Writes out;
    const auto p = plan();
    for (const auto& a : p.actions) {
      if (a.kind != &reconcile::kind_of<api::Host>) {
        REQUIRE((a.guarded && p.permit && p.permit->operation == api::operation::machine_delete));
        out.emplace_back(a.kind->resource->plural);
        continue;
      }
      const auto body = json::parse(reconcile::encode_body(a));
      out.push_back(body.contains("spec") ? "free" : body["status"]["conditions"].back()["reason"].get<std::string>());
    }
    return out;
  }
};

}  // namespace

TEST_CASE("only the API server's answer proves that a Host's Machine is gone", "[host]") {
  Orphan o;
  o.tell();
  o.assignment.reset();
  o.node.reset();
  SECTION("no answer yet") { o.s.machine.reset(); }
  SECTION("an error") { o.s.machine = reconcile::Fact{.body = reconcile::fail(reconcile::Code::unavailable, "down")}; }
  SECTION("the cache is late") { o.s.machine = reconcile::Fact{.body = std::string(R"({"metadata":{"uid":"old"}})")}; }
  CHECK(o.writes().empty());
  CHECK(o.plan().queries.size() == 1);
}

TEST_CASE("a host that may run pods is reported, and isn't touched", "[host]") {
  Orphan o;
  SECTION("its finalizer was removed") {}
  SECTION("another Machine has its name") { o.s.machine = reconcile::Fact{.body = std::string(R"({"metadata":{"uid":"new"}})")}; }
  SECTION("the word is for an earlier Machine") { o.tell("older"); }
  SECTION("force alone is no word") { o.record.metadata.annotations.set(api::annotation::force_delete, "why"); }
  SECTION("the Host is deleted") { o.record.metadata.deletion_timestamp = reconcile::WallTime{}; }
  SECTION("only its Node is there") { o.assignment.reset(), o.tell(); }
  SECTION("the assignment is another Machine's") { o.assignment->spec.machine_uid = "other", o.node.reset(), o.tell(); }
  SECTION("it was restored") { o.assignment.reset(), o.node.reset(), o.s.restored = true; }
  SECTION("its Cluster is gone") { o.owner.reset(), o.assignment.reset(), o.node.reset(); }
  SECTION("its cluster can't be seen") { o.s.seen = false, o.assignment.reset(), o.node.reset(), o.tell(); }
  SECTION("its Cluster is paused") { o.owner->spec.paused = true, o.tell(); }
  CHECK(o.writes() == Writes{"MachineGone"});
  CHECK(o.plan().events.at(0).warning);
}

TEST_CASE("a Host is freed without a word if nothing can run on it", "[host]") {
  Orphan o;
  o.assignment->spec.state = api::AssignmentState::released;
  CHECK(o.writes() == Writes{"ReleasingHost"});
  o.assignment.reset();
  o.node.reset();
  CHECK(o.writes() == Writes{"free"});
}

TEST_CASE("a person's word cordons and drains the Node before the host is released", "[host]") {
  Orphan o;
  o.tell();
  CHECK(o.writes() == Writes{"nodes", "ReleasingHost"});
  o.node->spec.unschedulable = true;
  CHECK(o.writes() == Writes{"ReleasingHost"});  // its pods aren't known yet
  const auto daemon = std::make_shared<machine::DrainPod>(), database = std::make_shared<machine::DrainPod>();
  daemon->metadata.owner_references = {{.kind = "DaemonSet", .controller = true}};
  o.s.pods = reconcile::Fact{.items = {daemon, database}};
  CHECK(o.writes() == Writes{"pods", "ReleasingHost"});
  database->metadata.deletion_timestamp = reconcile::WallTime{};
  CHECK(o.writes() == Writes{"ReleasingHost"});
  o.s.pods->items.pop_back();
  CHECK(o.writes() == Writes{"hostassignments", "ReleasingHost"});
  const auto spec = json::parse(reconcile::encode_body(o.plan().actions.at(0)))["spec"];
  CHECK(spec["state"] == "Released");
  CHECK(spec["sequence"] == 5);
}

TEST_CASE("a host that can't be wiped is marked before it is freed", "[host]") {
  Orphan o;
  o.tell();
  SECTION("forced") { o.record.metadata.annotations.set(api::annotation::force_delete, "the rack is lost"); }
  SECTION("its Cluster is gone") { o.owner.reset(); }
  CHECK(o.writes() == Writes{"NotWiped"});
  o.record.status.phase = api::HostPhase::failed;
  o.record.status.conditions = {{.type = api::condition::wiped, .status = api::ConditionStatus::false_}};
  CHECK(o.writes() == Writes{"free"});
}

TEST_CASE("the mark of a host that a repair has switched off says so", "[host]") {
  const bool is_off = GENERATE(true, false);
  Orphan o;
  o.tell();
  o.owner.reset();
  auto& bmc = o.record.status.bmc.emplace();
  bmc.power = is_off ? api::PowerState::off : api::PowerState::on;
  const bool was_read_twice = GENERATE(true, false);
  if (was_read_twice) bmc.off_again_time = reconcile::WallTime{} + std::chrono::hours(1);
  const auto body = reconcile::encode_body(o.plan().actions.at(0));
  CHECK((body.find("switch it on") != std::string::npos) == is_off);
  CHECK((body.find("bring the agent back") != std::string::npos) == !(is_off && was_read_twice));
}

TEST_CASE("the mark of a host whose Machine went just after ForceOff says that it may be off", "[host]") {
  Orphan o;
  o.tell();
  o.owner.reset();
  auto& bmc = o.record.status.bmc.emplace();
  bmc.power = api::PowerState::on;
  bmc.requests = 1;
  CHECK_THAT(reconcile::encode_body(o.plan().actions.at(0)), Catch::Contains("may have switched it off"));
}

TEST_CASE("the deletion of a Host whose Machine and Cluster are gone ends", "[host]") {
  Orphan o;
  o.owner.reset();
  o.record.metadata.deletion_timestamp = reconcile::WallTime{};
  CHECK(o.writes() == Writes{"free"});
}
