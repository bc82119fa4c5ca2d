// The quorum rule, by single decisions, and in random stories of updates, repairs, deletions and failures.
#include <catch2/catch.hpp>
#include <random>

#include "apis/v1alpha1/kubeadm.hpp"
#include "controllers/guard/testing.hpp"

using namespace endstate;
using namespace endstate::guard::testing;

namespace {

namespace op = v1alpha1::operation;
const std::string at_risk = "hz QuorumAtRisk";

struct Members : World {
  explicit Members(int count) {
    object->spec.control_plane = {.type = api::ControlPlaneType::machines, .machine_set_ref = api::NameRef{"members"}};
    for (int i = 0; i < count; ++i) member();
  }
  api::Machine& member(State state = State::available) {
    auto& m = machine(state);
    m.metadata.labels.set(api::label::set_name, "members");
    if (state == State::fresh) return m;
    m.status.host_ref = api::UidRef{};
    says(m, api::kubeadm::member_healthy, ConditionStatus::true_);
    return m;
  }
  static void says(api::Machine& m, std::string_view type, ConditionStatus status, const char* reason = "Ready") {
    reconcile::set_condition(m.status.conditions, {.type = type, .status = status, .reason = reason, .message = {}}, start);
  }
  static void goes_silent(api::Machine& m) {
    says(m, api::kubeadm::member_healthy, ConditionStatus::unknown, "AgentSilent");
    says(m, "AgentAlive", ConditionStatus::unknown, "AgentSilent");
    says(m, "Ready", ConditionStatus::unknown, "AgentSilent");
  }
  static void dies(api::Machine& m) {
    goes_silent(m);
    says(m, "NodeReady", ConditionStatus::unknown, "NodeStatusUnknown");
  }
  api::Machine& at(std::size_t i) { return *machines.at(i); }
};

}  // namespace

TEST_CASE("one member is changed at a time, without a budget and with broken glass", "[guard]") {
  Members w(3);
  w.break_glass = GENERATE(false, true);
  const auto operation = GENERATE(op::machine_update, op::machine_rollback, op::machine_repair, op::machine_reinstall, op::machine_delete);
  auto second = w.ask(w.at(1), operation);
  second.forced = true;
  CHECK(w.one(w.ask(w.at(0))) == "granted");
  CHECK(w.one(second) == at_risk);  // by the permit
  w.begin(w.at(0), w.ask(w.at(0)));
  w.now += 24h;
  CHECK(w.one(second) == at_risk);  // by the lock, also after its deadline
  CHECK(w.one(w.ask(w.machine())) == "granted");
  w.end(w.at(0));
  CHECK(w.one(second) == "granted");
}

TEST_CASE("no member is changed while another one is defragmented, unless etcd is full", "[guard]") {
  Members w(3);
  auto defragment = w.ask(w.at(0), op::control_plane_repair);
  defragment.subject = w.object->metadata.key();
  defragment.subject_uid = w.object->metadata.uid;
  defragment.component = "etcd";
  defragment.domain = {};
  SECTION("the defragmentation is first") {
    CHECK(w.one(defragment) == "granted");
    CHECK(w.one(w.ask(w.at(1))) == at_risk);
    CHECK(w.one(w.ask(w.machine())) == "granted");
  }
  SECTION("the member is") {
    w.begin(w.at(1), w.ask(w.at(1)));
    CHECK(w.one(defragment) == at_risk);
    defragment.forced = true;
    CHECK(w.one(defragment) == "granted");
  }
}

TEST_CASE("beside a member that isn't healthy, only that one is worked on, and only if it is known to be broken", "[guard]") {
  Members w(3);
  auto may_be_repaired = true;
  SECTION("etcd says so") { Members::says(w.at(2), api::kubeadm::member_healthy, ConditionStatus::false_); }
  SECTION("its host is dead") { Members::dies(w.at(2)); }
  SECTION("two agents are silent") {
    Members::goes_silent(w.at(1));
    Members::goes_silent(w.at(2));
    may_be_repaired = false;
  }
  CHECK(w.one(w.ask(w.at(0))) == at_risk);
  CHECK(w.one(w.ask(w.member(State::fresh), op::machine_create)) == at_risk);
  CHECK(w.one(w.ask(w.at(2), op::machine_repair)) == (may_be_repaired ? "granted" : at_risk));
}

TEST_CASE("no member is changed while another one installs packages without a lock", "[guard]") {
  Members w(3);
  Members::says(w.at(1), "PackagesReady", ConditionStatus::unknown, "PackagesPending");
  CHECK(w.one(w.ask(w.at(0))) == at_risk);
  Members::says(w.at(1), "PackagesReady", ConditionStatus::true_);
  CHECK(w.one(w.ask(w.at(0))) == "granted");
}

TEST_CASE("a permit for a member ends if another one breaks before it is used", "[guard]") {
  Members w(3);
  CHECK(w.one(w.ask(w.at(0))) == "granted");
  Members::dies(w.at(1));
  CHECK(w.one(w.ask(w.at(0))) == at_risk);
}

TEST_CASE("one member is restarted but never deleted, and of two none is restarted", "[guard]") {
  CHECK([w = Members(1)]() mutable { return w.one(w.ask(w.at(0), op::machine_repair)); }() == "granted");
  Members one(1), two(2);
  CHECK(one.one(one.ask(one.at(0), op::machine_reinstall)) == at_risk);
  CHECK(one.one(one.ask(one.at(0), op::machine_delete)) == at_risk);
  CHECK(two.one(two.ask(two.at(0))) == at_risk);
  CHECK(two.one(two.ask(two.member(State::fresh), op::machine_create)) == "granted");
}

TEST_CASE("a set that is deleted keeps all its members, unless they are given back", "[guard]") {
  Members w(3);
  for (const auto& m : w.machines) m->metadata.deletion_timestamp = start;
  CHECK(w.one(w.ask(w.at(0), op::machine_delete)) == at_risk);
  SECTION("by a user") {
    for (const auto& m : w.machines) m->metadata.annotations.set(api::kubeadm::orphan, "true");
  }
  SECTION("with their Cluster") { w.object->metadata.deletion_timestamp = start; }
  for (const auto& m : w.machines) CHECK(w.one(w.ask(*m, op::machine_delete)) == "granted");
}

TEST_CASE("whatever is asked for at once, no operation takes etcd's quorum", "[guard]") {
  int begun = 0;
  for (unsigned seed = 1; seed <= 200; ++seed) {
    INFO("seed " << seed);
    std::mt19937 random(seed);
    const std::size_t size = seed % 2 == 0 ? 3 : 5;
    Members w(static_cast<int>(size));
    std::vector<bool> is_dead(size);
    const auto running = [&] {
      std::size_t count = 0;
      for (std::size_t i = 0; i < size; ++i) count += is_dead[i] || w.at(i).status.operation ? 0U : 1U;
      return count;
    };
    for (std::int64_t step = 0; step < 60; ++step, w.now += 10s) {
      w.break_glass = random() % 2 == 0;
      const auto chosen = random() % size;
      if (auto& m = w.at(chosen); m.status.operation) {
        m.status.last_operation = api::LastOperation{.id = m.status.operation->id};
        m.status.operation.reset();
        for (const auto type :
             {api::kubeadm::member_healthy, api::condition::agent_alive, api::condition::node_ready, api::condition::ready})
          Members::says(m, type, ConditionStatus::true_);
        is_dead[chosen] = false;
      } else if (random() % 5 == 0) {
        Members::dies(m);
        is_dead[chosen] = true;
      }
      std::vector<PermitRequest> requests;
      for (const auto& m : w.machines)
        if (!m->status.operation && random() % 2 == 0)
          requests.push_back(w.ask(*m, std::array{op::machine_update, op::machine_rollback, op::machine_repair}.at(random() % 3), step));
      const auto before = running();
      const auto verdicts = w.decide(requests);
      for (std::size_t i = 0; i < requests.size(); ++i)
        for (const auto& m : w.machines)
          if (std::holds_alternative<Granted>(verdicts[i]) && m->metadata.uid == requests[i].subject_uid) {
            w.begin(*m, requests[i]);
            ++begun;
          }
      REQUIRE((running() == before || running() == size - 1));
    }
  }
  CHECK(begun > 1000);
}

TEST_CASE("a paused member counts neither as healthy nor as broken", "[guard]") {
  Members w(3);
  Members::dies(w.at(1));
  Members::dies(w.at(2));
  Members::says(w.at(2), "Paused", ConditionStatus::true_);
  CHECK(w.one(w.ask(w.at(2), op::machine_repair)) == at_risk);
  CHECK(w.one(w.ask(w.at(1), op::machine_repair)) == "granted");
}
