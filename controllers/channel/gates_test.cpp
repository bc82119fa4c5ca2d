#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"

using namespace endstate::channel;
using namespace endstate::channel::testing;
using api::WaveGate;

namespace {

// The release waits for two approvals before prod.
FleetScene at_gate() {
  auto f = released();
  f.spec().waves[1].approval = api::WaveApproval{.before = true, .after = true, .count = 2, .group = "sre"};
  f.release("1.33.2");
  f.finish_all();
  return f;
}

}  // namespace

TEST_CASE("a gate passes with enough different people, and the history keeps them", "[channel][gates]") {
  auto f = at_gate();
  f.decide("bob", "prod");
  f.decide("bob", "prod");
  CHECK(f.finish_all().empty());
  CHECK((f.why() == "WaitingForApproval" && !f.is_stalled()));
  CHECK(f.status().waves[1].approved_by == std::vector<Text>{"bob"});
  f.decide("carol", "prod");
  CHECK(f.finish_all() == Names{"prod-a", "prod-b"});
  CHECK(f.status().waves[1].gate == WaveGate::after);
  for (const char* user : {"bob", "dave"}) f.decide(user, "prod", WaveGate::after);
  f.wait(10s);
  CHECK(f.status().phase == api::ChannelPhase::complete);
  CHECK(f.record().approvals.size() == 4);
  CHECK(f.s.approvals.empty());
}

TEST_CASE("an approval doesn't count for anything but what was approved", "[channel][gates]") {
  auto f = at_gate();
  f.decide("bob", "prod");
  f.decide("carol", "prod");
  SECTION("it was taken back") { f.s.approvals.pop_back(); }
  SECTION("it is the author's") { edit(f.s.approvals[0]).spec.approved_by = "alice"; }
  SECTION("it is for the other gate") { edit(f.s.approvals[0]).spec.gate = WaveGate::after; }
  SECTION("the waves were edited") { f.spec().waves[1].max_concurrent = api::IntOrPercent{2}; }
  SECTION("onFailure was edited") { f.spec().on_failure.action = api::ChannelFailureAction::pause; }
  SECTION("the channel was made again") { edit(f.s.channel).metadata.uid = "uid-2"; }
  SECTION("the policies came after it") { f.policies_since = f.s.now + 5s; }
  CHECK(f.finish_all().empty());
  CHECK(f.why() == "WaitingForApproval");
}

TEST_CASE("a pause voids no approval", "[channel][gates]") {
  auto f = at_gate();
  f.decide("bob", "prod");
  f.spec().paused = true;
  f.wait(10s);
  f.decide("carol", "prod");
  CHECK(f.finish_all().empty());
  f.spec().paused.reset();
  CHECK(f.finish_all().size() == 2);
}

TEST_CASE("no approval counts without the policies, also not by an answer from before it", "[channel][gates]") {
  auto f = at_gate();
  f.has_policies = false;
  f.decide("bob", "prod");
  f.decide("carol", "prod");
  CHECK(f.finish_all().empty());
  CHECK((f.why() == "ApprovalsNotEnforced" && f.is_stalled()));
}

TEST_CASE("one rejection ends the release like a failure", "[channel][gates]") {
  auto f = at_gate();
  f.decide("bob", "prod", WaveGate::before, api::ApprovalDecision::reject);
  CHECK(f.finish_all() == Names{"test-a"});
  CHECK((f.why() == "ReleaseRejected" && f.status().phase == api::ChannelPhase::rolled_back));
  CHECK(f.record().message == "bob has rejected the beginning of wave prod: fine");
}
