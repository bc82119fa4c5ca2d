#include "controllers/guard/digest.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/guard/testing.hpp"
#include "reconcile/parse/decode.hpp"

using namespace endstate;
using namespace endstate::guard;
using namespace endstate::guard::testing;
using nlohmann::json;

namespace {

// Ledgers in the middle of a rollout, with every field of their format, and with the digest that its commit computes. Never change them.
constexpr std::string_view of_7ba4c7f = R"(
{"breakers":[{"budget":"b","failures":[{"start":"2026-11-22T23:30:00Z","used":2}],"message":"a trial failed",
"reason":"TooManyOperationsFailed","since":"2026-11-22T23:40:00Z","state":"HalfOpen","succeeded":0,
"trials":["0123456789abcdef"]}],"digest":"rgcdvmplx9","distrusted":{"message":"it was missing or empty","reason":"LedgerMissing",
"time":"2026-11-20T00:00:00Z"},"generation":41,"grants":[{"attempt":1,"domain":"rack-1","expireTime":"2026-11-23T00:55:00Z",
"grantTime":"2026-11-22T23:55:00Z","id":"0123456789abcdef","limits":["b/l1","b/l2"],"machine":"m0","machineUID":"uid-m0",
"operation":"MachineUpdate","revision":"r2","unavailable":true},{"attempt":0,"expireTime":"2026-11-23T00:55:00Z",
"grantTime":"2026-11-22T23:55:00Z","id":"fedcba9876543210","machine":"m5","machineUID":"uid-m5","operation":"MachineCreate",
"revision":"r2","unavailable":false}],"time":"2026-11-22T23:55:00Z","windows":[{"buckets":[{"start":"2026-11-22T23:50:00Z",
"used":1},{"start":"2026-11-22T23:55:00Z","used":1}],"budget":"b","durationSeconds":3600,"limit":"l1"},
{"buckets":[{"start":"2026-11-22T23:55:00Z","used":1}],"budget":"b","domain":"rack-1","durationSeconds":3600,"limit":"l2"}]})";
constexpr std::string_view of_4189df8 = R"(
{"breakers":[{"budget":"b","failures":[{"start":"2026-11-22T23:30:00Z","used":2}],"message":"a trial failed",
"reason":"TooManyOperationsFailed","since":"2026-11-22T23:40:00Z","state":"HalfOpen","succeeded":0,
"trials":["0123456789abcdef"]}],"checks":[{"budget":"b","checks":[{"bad":0,"errors":0,"good":3,"inconclusive":0,"message":"fine",
"name":"errors","result":"Passed","time":"2026-11-22T23:54:00Z","value":"0.01"}]}],"digest":"cdm48j6kbd",
"distrusted":{"message":"it was missing or empty","reason":"LedgerMissing","time":"2026-11-20T00:00:00Z"},
"domainWindows":[{"budget":"b","counts":"AAEB","durationSeconds":3600,"limit":"l2","start":"2026-11-22T23:55:00Z"}],
"domains":["rack-1"],"generation":41,"grants":[{"domain":"rack-1","expireTime":"2026-11-23T00:55:00Z",
"grantTime":"2026-11-22T23:55:00Z","id":"0123456789abcdef","limits":["b/l3"],"machine":"etcd","machineUID":"uid-hz",
"operation":"ControlPlaneUpdate"}],"open":"ASNFZ4mrze8=","seen":{"clusters":"7","hosts":"6","machines":"5"},
"time":"2026-11-22T23:55:00Z","windows":[{"budget":"b","counts":"AAGsAgE=","durationSeconds":3600,"limit":"l1",
"start":"2026-11-22T23:50:00Z"}]})";

api::GuardLedgerStatus read_ledger(std::string_view text) {
  reconcile::Pool pool;
  auto ledger = reconcile::decode<api::GuardLedgerStatus>(text, pool, reconcile::UnknownWords::kept);
  REQUIRE(ledger);
  return *ledger;
}

// The fleet of these ledgers: 2 of 3 updates an hour are used, and the only one of rack-1.
World world_with(std::string_view ledger) {
  World w;
  for (int i = 0; i < 6; ++i) w.machine(i == 5 ? State::fresh : State::available, "rack-" + std::to_string(std::max(1, i)));
  auto& b = w.budget();
  w.limit(b).windows = {{3600s, 3}};
  auto& racks = w.limit(b);
  racks.scope = api::LimitScope::failure_domain;
  racks.windows = {{3600s, 1}};
  w.ledger = read_ledger(ledger);
  return w;
}

void find_uncovered(const reconcile::Type& all, const reconcile::Type& covered, std::vector<std::string_view>& out) {
  if (all.item) return find_uncovered(*all.item, *covered.item, out);
  for (const auto& field : all.fields) {
    if (const auto* same = reconcile::find_field(covered, field.name))
      find_uncovered(*field.type, *same->type, out);
    else
      out.push_back(field.name);
  }
}

}  // namespace

TEST_CASE("after an upgrade in the middle of a rollout the ledger is trusted, and its windows go on", "[guard][digest]") {
  auto w = world_with(GENERATE(of_7ba4c7f, of_4189df8));
  CHECK(w.one(w.ask(*w.machines[1])) == "b WindowFull");  // of its rack
  CHECK_FALSE(w.distrusted);
  CHECK(w.one(w.ask(*w.machines[2])) == "granted");
  CHECK(w.one(w.ask(*w.machines[3])) == "b WindowFull");
  CHECK_FALSE(w.distrusted);
  CHECK(w.ledger.digest == digest_of(read_ledger(reconcile::encode(w.ledger))));  // so the next leader trusts it, too
}

TEST_CASE("an edit of any value of a stored ledger changes its digest", "[guard][digest]") {
  const auto stored = json::parse(GENERATE(of_7ba4c7f, of_4189df8));
  const auto values = stored.flatten();
  for (const auto& value : values.items()) {
    if (value.key() == "/digest") continue;
    CAPTURE(value.key());
    auto edited = stored;
    auto& at = edited[json::json_pointer(value.key())];
    if (at.is_boolean())
      at = !at.get<bool>();
    else if (at.is_number())
      at = at.get<int>() + 1;
    else
      at = at.get<std::string>().ends_with(":00Z") ? "2026-01-01T00:00:00Z" : "other";
    const auto ledger = read_ledger(edited.dump());
    CHECK_FALSE(ledger.digest == digest_of(ledger));
  }
}

TEST_CASE("the digest doesn't depend on the order or the number of the described fields", "[guard][digest]") {
  const auto ledger = read_ledger(of_4189df8);
  auto later = reconcile::type_of<api::GuardLedgerStatus>;
  std::vector<reconcile::Field> fields(later.fields.rbegin(), later.fields.rend());
  fields.push_back(fields.back());
  fields.back().name = "ofALaterVersion";
  later.fields = fields;
  CHECK(ledger.digest == DigestedType(later).digest_of(&ledger));
}

TEST_CASE("no field of the ledger is without a digest", "[guard][digest]") {
  const auto& all = reconcile::type_of<api::GuardLedgerStatus>;
  std::vector<std::string_view> uncovered;
  find_uncovered(all, DigestedType(all).type(), uncovered);
  CHECK(uncovered == std::vector<std::string_view>{"digest"});  // digest.hpp says how to add a field
}

TEST_CASE("a ledger with a text that is too long or broken is trusted when it is read again", "[guard][digest]") {
  api::GuardLedger ledger;
  ledger.status.breakers = {{.budget = "b", .message = GENERATE(std::string(40'000, 'a'), std::string("half of \xC3"))}};
  seal(ledger.status, start);
  const auto sent = json::parse(reconcile::encode_object("v1", "GuardLedger", reconcile::type_of<api::GuardLedger>, &ledger));
  const auto stored = read_ledger(sent["status"].dump());
  CHECK(stored.breakers.at(0).message.view().size() <= 1024);
  CHECK(stored.digest == digest_of(stored));
}
