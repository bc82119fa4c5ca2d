#include "src/kubectl/text/events.hpp"

#include <catch2/catch.hpp>

#include "reconcile/parse/decode.hpp"

using namespace endstate::kubectl;
using reconcile::Ref, reconcile::WallTime;
using std::chrono::seconds;

namespace {

Ref<ListedEvent> read(const std::string& json) {
  reconcile::Pool pool;
  auto e = reconcile::decode<ListedEvent>(json, pool);
  if (!e) throw std::runtime_error(e.error().message);
  return std::make_shared<const ListedEvent>(std::move(*e));
}
// Contains more fields than are shown, as the answer of a real API server does.
Ref<ListedEvent> event(const std::string& reason, const std::string& time, const std::string& more = "") {
  return read(R"({"kind":"Event","apiVersion":"events.k8s.io/v1","metadata":{"name":"workers.1","namespace":"default"},"action":"Rollout",)"
              R"("deprecatedSource":{},"deprecatedFirstTimestamp":null,"deprecatedLastTimestamp":null,"note":"details","eventTime":")" +
              time + "\",\"type\":\"Normal\",\"reason\":\"" + reason + "\"" + more + "}");
}
const WallTime now = *reconcile::parse_rfc3339("2026-11-25T22:00:00Z");

}  // namespace

TEST_CASE("events are listed with the newest first, and how often they happened", "[kubectl]") {
  TextTree root{"MachineSet default/workers"};
  add_events(
      {event("StepStarted", "2026-11-25T21:58:00.289704Z"),
       event("PreflightFailed", "2026-11-25T21:00:00.000000Z", R"(,"series":{"count":7,"lastObservedTime":"2026-11-25T21:59:30.000000Z"})"),
       read(R"({"metadata":{"name":"x"},"eventTime":null,"deprecatedFirstTimestamp":"2026-11-25T21:00:00Z",)"
            R"("deprecatedLastTimestamp":"2026-11-25T21:50:00Z","deprecatedCount":3,"type":"Warning","reason":"Old","note":""})")},
      now, root);
  CHECK(draw(root) ==
        "MachineSet default/workers\n"
        "└── events\n"
        "    ├── 30s ago (7 times), PreflightFailed: details\n"
        "    ├── 1m59s ago, StepStarted: details\n"
        "    └── 10m ago (3 times), Warning Old\n");
}

TEST_CASE("of many events ten are listed and the others are counted; without events nothing is added", "[kubectl]") {
  TextTree root{"x"};
  add_events({}, now, root);
  CHECK(root.below.empty());
  std::vector<Ref<ListedEvent>> many(25, event("StepStarted", "2026-11-25T21:58:00.289704Z"));
  add_events(many, now, root);
  REQUIRE(root.below.size() == 1);
  REQUIRE(root.below[0].below.size() == max_events + 1);
  CHECK(root.below[0].below.back().text == "... and 15 older ones");
}
