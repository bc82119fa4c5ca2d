// Plays whole lives of machines with many seeds, while the process dies after any of its writes. The end must always be the same, and the
// invariants must hold after every single write.
#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/sim/seeds.hpp"

using namespace endstate;
using namespace endstate::machine;
using reconcile::resource_of;

namespace {

// Checks what must hold after every write.
class InvariantChecker {
 public:
  explicit InvariantChecker(TestWorld& w) : w_(w) {}
  void check() {
    std::map<std::string, int> claims;
    for (const auto& h : w_.view.list<api::Host>("")) {
      if (h->spec.consumer_ref) ++claims[h->spec.consumer_ref->uid.str()];
      const auto a = w_.view.get<api::HostAssignment>("", {}, h->metadata.uid);
      // No host is free while something of a machine may be on it.
      if (a && !is_wiped(*a)) CHECK((h->spec.consumer_ref || !claimable(*h) || a->spec.state == api::AssignmentState::released));
    }
    for (const auto& [uid, n] : claims) CHECK(n == 1);
    for (const auto& a : w_.view.list<api::HostAssignment>("")) check(*a);
  }

 private:
  // The assignment of a host in service changes only under a lock that names the grant, and only after a drain if one is needed.
  void check(const api::HostAssignment& a) {
    const std::string key = a.metadata.uid.str();
    auto& before = revisions_[key];
    const std::string now = a.spec.revision.str() + (a.spec.state == api::AssignmentState::released ? "/released" : "");
    if (!before.empty() && before != now) {
      for (const auto& m : w_.view.list<api::Machine>("")) {
        if (!(m->metadata.uid == a.spec.machine_uid) || !was_in_service(*m)) continue;
        REQUIRE(m->status.operation);
        if (a.spec.state == api::AssignmentState::active) {
          CHECK(m->status.operation->id == a.spec.grant_id);
          CHECK(m->status.operation->revision == a.spec.revision);
        } else {
          CHECK(m->status.operation->type == api::OperationType::delete_);
        }
        for (const auto& pod : w_.view.list<Pod>(""))
          if (a.spec.state == api::AssignmentState::released || a.spec.revision == "rev2")
            CHECK_FALSE(pod->spec.node_name == a.spec.node_name);
      }
    }
    before = now;
  }
  TestWorld& w_;
  std::map<std::string, std::string> revisions_;
};

void live(std::uint64_t seed, int deaths) {
  INFO("seed " << seed);
  TestWorld w(seed);
  InvariantChecker checker(w);
  w.after_write = [&] { checker.check(); };
  w.deaths_per_mille = deaths;
  w.package("k-1");
  w.package("k-2", "Drain");
  w.package("k-3", "None");
  for (int i = 0; i < 3; ++i) w.host("h" + std::to_string(i), "r" + std::to_string(i));
  if (seed % 2 == 0)
    for (auto& [name, state] : w.hosts_state) state.fetched = true;  // agents that can prefetch
  w.machine("a", "k-1", "rev1");
  w.machine("b", "k-1", "rev1");
  const auto both = [&](const char* revision) {
    return w.settle([&] { return w.running("a", revision) && w.running("b", revision); }, 200);
  };
  REQUIRE(both("rev1"));
  w.pod(w.m("a")->status.host_ref->name.str(), "p1");
  w.pod(w.m("b")->status.host_ref->name.str(), "p2");
  w.update("a", "k-2", "rev2");
  w.update("b", "k-2", "rev2");
  if (seed % 3 == 0) {  // other revisions are requested at any moment
    for (std::uint64_t i = w.world.random() % 8; i > 0; --i) w.step();
    w.update("a", "k-3", "rev3");
    w.update("b", "k-1", "rev1");
    for (std::uint64_t i = w.world.random() % 8; i > 0; --i) w.step();
    w.update("a", "k-2", "rev2");
    w.update("b", "k-2", "rev2");
  }
  REQUIRE(both("rev2"));
  const std::string host = w.m("a")->status.host_ref->name.str();
  w.hosts_state[host].fails["k-3"] = "ProbeFailed";
  w.update("a", "k-3", "rev3");
  REQUIRE(w.settle([&] { return w.m("a")->status.phase == api::MachinePhase::failed; }, 200));
  w.update("a", "k-2", "rev2");
  REQUIRE(both("rev2"));
  w.remove("a");
  w.remove("b");
  if (seed % 4 == 0) w.machine("a2", "k-1", "rev1");
  REQUIRE(w.settle([&] { return !w.m("a") && !w.m("b"); }, 1000));
  if (seed % 4 == 0) {
    REQUIRE(w.settle([&] { return w.running("a2", "rev1"); }, 200));
    w.remove("a2");
    REQUIRE(w.settle([&] { return !w.m("a2"); }, 1000));
  }
  // Nothing is left behind, and all hosts are free again.
  CHECK(w.view.list<Node>("").empty());
  CHECK(w.view.list<api::HostAssignment>("").empty());
  for (const auto& h : w.view.list<api::Host>("")) CHECK(claimable(*h));
}

}  // namespace

TEST_CASE("machines that are created, updated and deleted leave nothing behind", "[machine]") { live(1, 0); }

TEST_CASE("machines leave nothing behind either if the process dies after any of its writes", "[machine]") {
  reconcile::for_seeds(40, [](std::uint64_t seed) { live(seed, 350); });
}

namespace {

// Deletes a namespace. The namespace controller deletes the objects in any order, and a Cluster is gone when it has no Machines any more
// (controllers/cluster/).
void end(std::uint64_t seed) {
  INFO("seed " << seed);
  TestWorld w(seed);
  w.patch(resource_of<api::Cluster>, "default", "c", "", R"({"metadata":{"finalizers":["endstate.dev/cluster"]}})");
  w.package("k-1");
  w.package("k-2", "Drain");
  for (int i = 0; i < 4; ++i) w.host("h" + std::to_string(i), "r" + std::to_string(i));
  for (const char* name : {"a", "b", "c"}) w.machine(name, "k-1", "rev1");
  const auto some_steps = [&](std::uint64_t most) {
    for (std::uint64_t i = w.world.random() % most; i > 0; --i) w.step();
  };
  some_steps(12);  // perhaps a machine is still being created
  w.update("b", "k-2", "rev2");
  some_steps(6);
  const bool silent = seed % 3 == 0;
  if (silent) w.hosts_state["h1"].alive = false;
  struct Doomed {
    const reconcile::Resource* resource;
    std::string name;
  };
  std::vector<Doomed> doomed{{&resource_of<api::Cluster>, "c"}};
  for (const char* name : {"a", "b", "c"}) doomed.push_back({&resource_of<api::Machine>, name});
  for (int i = 0; i < 4; ++i) doomed.push_back({&resource_of<api::Host>, "h" + std::to_string(i)});
  w.deaths_per_mille = seed % 2 ? 200 : 0;
  while (!doomed.empty()) {
    const auto at = static_cast<std::ptrdiff_t>(w.world.random() % doomed.size());
    w.must({.verb = reconcile::Verb::remove,
            .resource = doomed[static_cast<std::size_t>(at)].resource,
            .name_space = "default",
            .name = doomed[static_cast<std::size_t>(at)].name});
    doomed.erase(doomed.begin() + at);
    some_steps(3);
  }
  w.guard_error = reconcile::Error{reconcile::Code::unavailable, "the account went first"};
  some_steps(4);
  w.guard_error.reset();
  const auto machines = [&] { return w.view.list<api::Machine>("").size(); };
  REQUIRE(w.settle(
      [&] {
        for (const auto& m : w.view.list<api::Machine>("")) {
          const bool shown = m->status.phase == api::MachinePhase::deleting || m->status.phase == api::MachinePhase::draining;
          if (!shown && m->metadata.deleting() && w.world.wall() - *m->metadata.deletion_timestamp > std::chrono::seconds(20)) return true;
        }
        return machines() == 0;
      },
      700));
  CHECK(machines() == 0);  // and the phase of each of them said that it was being deleted
  CHECK(w.view.list<api::Host>("").empty());
  CHECK(w.view.list<Node>("").empty());
  for (const auto& a : w.view.list<api::HostAssignment>("")) {
    CHECK(a->spec.state == api::AssignmentState::released);
    CHECK(silent);  // only that of a silent host stays
  }
}

}  // namespace

TEST_CASE("when a namespace is deleted, all its objects are gone in the end, whatever the order", "[machine]") {
  reconcile::for_seeds(20, end);
}
