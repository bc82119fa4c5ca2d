// Tests controllers/model/problems.hpp here, where objects can be decoded from text.
#include "controllers/model/problems.hpp"

#include <catch2/catch.hpp>
#include <format>

#include "reconcile/parse/decode.hpp"

using namespace endstate;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view sign_of_silence = R"("signs":[{"type":"NodeReady","source":"Node","status":"Unknown","reason":"KubeletSilent"},)"
                                             R"({"type":"AgentAlive","source":"Agent","status":"Unknown","reason":"AgentSilent"}])";

struct TroubledFleet {
  FleetRecords records;
  reconcile::Pool pool;

  template <class T>
  void add(const std::string& name, std::string_view spec, std::string_view status, std::string_view meta = "") {
    const auto text = std::format(R"({{"metadata":{{"namespace":"shop","name":"{0}","uid":"{0}"{3}}},"spec":{{{1}}},"status":{{{2}}}}})",
                                  name, spec, status, meta);
    records.add<T>(std::make_shared<const T>(reconcile::decode<T>(text, pool).value()));
  }
  void add_server(const std::string& name, std::string_view rack, std::string_view status, std::string_view more_spec = "") {
    add<v1alpha1::Host>(name, std::format(R"("hardware":{{"idc":"fra","rack":"{}"}}{})", rack, more_spec), "");
    add<v1alpha1::Machine>("m-" + name, R"("clusterName":"c")",
                           std::format(R"("hostRef":{{"name":"{0}","uid":"{0}"}}{1}{2})", name, status.empty() ? "" : ",", status));
  }
  std::string shown(std::optional<reconcile::WallTime> leaderless = {}) const {
    std::string out;
    for (const auto& p : problems_of(records, reconcile::WallTime{1h}, leaderless))
      out += std::format("{}{} {} {}", out.empty() ? "" : ", ", p.kind.view(), p.name.view(), p.reason.view());
    return out;
  }
};

}  // namespace

TEST_CASE("a dead rack is one problem, and a dead server elsewhere another", "[problems]") {
  TroubledFleet f;
  for (int i = 0; i < 8; ++i) f.add_server(std::format("a{}", i), "r1", sign_of_silence);
  for (int i = 0; i < 8; ++i) f.add_server(std::format("b{}", i), "r2", i == 3 ? sign_of_silence : "");
  CHECK(f.shown() == "Rack fra/r1 AgentSilent, Host b3 AgentSilent");
}

TEST_CASE("a server's cause hides its effects, and no leader comes before all", "[problems]") {
  TroubledFleet f;
  f.add_server("h", "r1",
               R"("signs":[{"type":"PackagesReady","source":"Probe","status":"False","reason":"PackageFailed"},)"
               R"({"type":"NodeReady","source":"Node","status":"False","reason":"KubeletNotReady"},)"
               R"({"type":"DiskAlmostFull","source":"Agent","status":"True"}])");
  f.add<v1alpha1::Cluster>("c", "", R"("conditions":[{"type":"AddonsAvailable","status":"False","reason":"AddonsUnavailable"}])");
  CHECK(f.shown() == "Host h DiskAlmostFull, Cluster c AddonsUnavailable");
  CHECK(f.shown(reconcile::WallTime{1s}).starts_with("Lease endstate-operator NoLeader, Host h"));
}

TEST_CASE("planned work is no problem, unless its drain is held", "[problems]") {
  TroubledFleet f;
  constexpr std::string_view in_maintenance = R"(,"maintenance":{"reason":"fan","drain":true})";
  f.add_server("off", "r1", sign_of_silence, in_maintenance);
  f.add_server("rebooted", "r1", std::string(sign_of_silence) + R"(,"operation":{"id":"1","type":"Update"})");
  CHECK(f.shown() == "");
  f.add_server("held", "r1", R"("conditions":[{"type":"Drained","status":"False","reason":"DrainBlocked"}])", in_maintenance);
  CHECK(f.shown() == "Host held DrainBlocked");
}

TEST_CASE("the machines of an unreachable cluster are no problems of their own", "[problems]") {
  TroubledFleet f;
  f.add_server("h", "r1", sign_of_silence);
  f.add<v1alpha1::Cluster>("c", "", R"("blind":[{"startTime":"1970-01-01T00:10:00Z"}])");
  CHECK(f.shown() == "Cluster c ConnectionLost");
}

TEST_CASE("what is in no condition is a problem, too", "[problems]") {
  TroubledFleet f;
  f.add<v1alpha1::Cluster>("glass", "", R"("breakGlass":{"state":"Refused"})");
  f.add<v1alpha1::Cluster>("old", "", R"("controlPlane":{"certificates":[{"name":"ca","notAfter":"1970-01-03T00:00:00Z"}]})");
  f.add<v1alpha1::Machine>("m", "", R"("blockedBy":{"reason":"NotKubeadmNode"})", R"(,"deletionTimestamp":"1970-01-01T00:00:01Z")");
  CHECK(f.shown() == "Cluster old CertificateExpiring, Cluster glass BreakGlassRefused, Machine m NotKubeadmNode");
}

TEST_CASE("a cordon explains only a fault that follows it, and only for an hour", "[problems]") {
  const auto urgency = [](std::string_view cordoned, std::chrono::minutes now) {
    TroubledFleet f;
    f.add_server("h", "r1",
                 std::format(R"("signs":[{{"type":"NodeReady","source":"Node","status":"Unknown","since":"1970-01-01T00:10:00Z"}}],
      "conditions":[{{"type":"Cordoned","status":"True","lastTransitionTime":"1970-01-01T00:{}:00Z"}}])",
                             cordoned));
    return problems_of(f.records, reconcile::WallTime{now}).at(0).urgency;
  };
  CHECK(urgency("05", 20min) == Urgency::waiting);
  CHECK(urgency("15", 20min) == Urgency::warning);
  CHECK(urgency("05", 71min) == Urgency::warning);
}

TEST_CASE("a restore and the wait for a first release are no problems, but a restore that is stuck is its cluster's", "[problems]") {
  TroubledFleet f;
  f.add<v1alpha1::Cluster>("c", "", R"("blind":[{"startTime":"1970-01-01T00:10:00Z"}],
    "conditions":[{"type":"ControlPlaneReady","status":"False","reason":"Restoring"}])");
  f.add<v1alpha1::Cluster>("new", "", R"("conditions":[{"type":"ControlPlaneReady","status":"False","reason":"WaitingForChannel"},
    {"type":"CertificatesReady","status":"False","reason":"ControlPlaneCreating"}])");
  CHECK(f.shown() == "");
  f.add<v1alpha1::ClusterRestore>("r", R"("clusterName":"c")",
                                  R"("conditions":[{"type":"Stalled","status":"True","reason":"RestoreStuck"}])");
  CHECK(problems_of(f.records, reconcile::WallTime{1h}).at(0).concerns(f.records.clusters[0]->metadata));
}

TEST_CASE("a dead rack concerns each cluster that has servers in it", "[problems]") {
  TroubledFleet f;
  for (const char* name : {"a", "b", "c"}) f.add_server(name, "r1", sign_of_silence);
  auto other = std::make_shared<v1alpha1::Machine>(*f.records.machines[0]);
  other->spec.cluster_name = "d";
  f.records.machines[0] = other;
  const auto rack = problems_of(f.records, reconcile::WallTime{1h}).at(0);
  for (const std::string_view name : {"c", "d", "e"}) CHECK(rack.concerns({.name = name, .name_space = "shop"}) == (name != "e"));
}

TEST_CASE("the pods that a server lacks while it is off are no problem of an add-on", "[problems]") {
  const auto shown = [](int ready, std::string_view problem) {
    TroubledFleet f;
    f.add<v1alpha1::Cluster>("c", "",
                             std::format(R"("conditions":[{{"type":"AddonsAvailable","status":"False","reason":"AddonPodsMissing"}}],
      "machines":{{"replicas":2,"readyReplicas":{}}},"addons":[{{"name":"a","health":{{"problem":"{}"}}}}])",
                                         ready, problem));
    return f.shown();
  };
  CHECK(shown(1, "") == "");
  CHECK(shown(1, "it has no pod") == "Cluster c AddonPodsMissing");
  CHECK(shown(2, "") == "Cluster c AddonPodsMissing");
}
