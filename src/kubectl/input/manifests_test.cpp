#include "src/kubectl/input/manifests.hpp"

#include <catch2/catch.hpp>
#include <sstream>

namespace {

// Returns the error, or the kinds that were read, each with its oddity.
std::string manifests_in(const std::string& yaml) {
  std::istringstream in(yaml);
  const auto all = endstate::kubectl::read_manifests({"-"}, in);
  if (!all) return all.error().message;
  std::string out;
  for (const auto& m : *all) out += m.kind + m.oddity + ";";
  return out;
}
std::string object_of_kind(const std::string& api_version, const std::string& kind) {
  return "{apiVersion: '" + api_version + "', kind: '" + kind + "', metadata: {name: a}}";
}

}  // namespace

TEST_CASE("a mistyped kind or apiVersion is an error that names what was meant, also in a List", "[manifests]") {
  const std::string ours = "endstate.dev/v1alpha1";
  const std::tuple<std::string, std::string, std::string> rows[] = {
      {ours, "Machineset", "MachineSet"},       {ours, "MachineSets", "MachineSet"},
      {ours, "MahcineSet", "MachineSet"},       {ours, "host", "Host"},
      {ours, "Budget", "ChangeBudget"},         {"endstate.dev/v1", "Cluster", "Cluster"},
      {"endstate.dev", "Cluster", "Cluster"},   {"endstate.io/v1alpha1", "Host", "Host"},
      {"endstat.dev/v1alpha1", "Hots", "Host"}, {"v1alpha1", "RepairPolicy", "RepairPolicy"},
      {"apps/v1", "MachineSet", "MachineSet"},  {"", "MachineSet", "MachineSet"}};
  for (const auto& [api_version, kind, meant] : rows) {
    const auto object = object_of_kind(api_version, kind);
    const auto says = Catch::Contains(std::string("did you mean ").append(meant).append(" in ").append(ours));
    CHECK_THAT(manifests_in(object), says);
    CHECK_THAT(manifests_in("{apiVersion: v1, kind: List, items: [" + object + "]}"), says);
  }
  CHECK_THAT(manifests_in(object_of_kind(ours, "Deployment")),
             Catch::Contains("its kinds are Cluster, ClusterClass, ClusterPackageVersion, AddonVersion, MachineSet"));
  CHECK_THAT(manifests_in(object_of_kind(ours, "")), Catch::Contains("the kind is missing"));
}

TEST_CASE("the kinds of others are no typos", "[manifests]") {
  CHECK(manifests_in(object_of_kind("cluster.x-k8s.io/v1beta1", "MachineSet")) == "MachineSet;");
  CHECK(manifests_in(object_of_kind("rbac.authorization.k8s.io/v1", "ClusterRole")) == "ClusterRole;");
  CHECK(manifests_in(object_of_kind("v1", "Pod")) == "Pod;");
  CHECK(manifests_in(object_of_kind("endstate.dev/v1alpha1", "GuardLedger")) == "GuardLedger;");
  CHECK(manifests_in("{apiVersion: endstate.dev/v1alpha1, kind: HostList, items: [{metadata: {name: a}}]}") == "Host;");
}

TEST_CASE("odd spaces in a manifest that parses are named, unless they are in a sentence", "[manifests]") {
  const std::string head = "apiVersion: endstate.dev/v1alpha1\nkind: Host\nmetadata:\n  name: a\n";
  CHECK_THAT(manifests_in(head + "spec:\n\u00a0\u00a0address: x\n"),
             Catch::StartsWith("standard input: line 6, column 1: a non-breaking space"));
  CHECK_THAT(manifests_in("---\n\uFEFF" + head), Catch::StartsWith("standard input: line 2, column 1: a byte order mark"));
  CHECK_THAT(manifests_in(head + "spec:\n  address: x\u200b\n"), Catch::StartsWith("Hostline 6, column 13: a zero-width space"));
  CHECK(manifests_in("\uFEFF" + head + "  annotations:\n    note: it has 5\u00a0TB\n") == "Host;");
}

TEST_CASE("manifests are read as kubectl reads them", "[manifests]") {
  std::istringstream in(object_of_kind("v1", "Pod") + R"(
---
apiVersion: v1
kind: Pod
metadata: {name: a, name: b}
a: &usual {mode: 0400, enabled: no}
b: {<<: *usual, enabled: On}
c: [1_000, 089, 0x1F, -0b11, 0, 0.5, "no", 1.2.3, 10.0.0.0/8, 5m, 2027-01-05]
)");
  const auto all = endstate::kubectl::read_manifests({"-"}, in).value();
  REQUIRE(all.size() == 2);
  CHECK(all[1].name == "b");
  CHECK_THAT(all[1].json, Catch::Contains(R"("a":{"enabled":false,"mode":256})") && Catch::Contains(R"("b":{"enabled":true,"mode":256})"));
  CHECK_THAT(all[1].json, Catch::Contains(R"("c":[1000,89,31,-3,0,0.5,"no","1.2.3","10.0.0.0/8","5m","2027-01-05"])"));
}
