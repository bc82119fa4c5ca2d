#include "controllers/addons/loop/manifest.hpp"

#include <catch2/catch.hpp>

#include "controllers/addons/loop/builtin.hpp"

using namespace endstate::addons;

namespace {

ParsedAddon read(std::string yaml) {
  Kinds kinds;
  return read_manifests({{"dns", std::move(yaml)}}, kinds).front();
}
bool says(const ParsedAddon& a, std::string_view what) {
  INFO(a.error);
  return a.objects.empty() && a.error.find(what) != std::string::npos;
}

}  // namespace

TEST_CASE("documents become objects with their place, their phase and the add-on's label", "[addons]") {
  Kinds kinds;
  const auto addons = read_manifests({{"dns", R"(# a comment, and no document
---
apiVersion: v1
kind: Namespace
metadata: {name: dns}
---
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: coredns, namespace: dns, labels: {app: coredns}}
spec: {replicas: 2}
status: {replicas: 7}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: corefile}
data:
  Corefile: |
    .:53 {
     --- not a marker
    }
)"}},
                                     kinds);
  REQUIRE(addons.size() == 1);
  INFO(addons[0].error);
  REQUIRE(addons[0].objects.size() == 3);
  const auto& [space, deployment, map] = std::tie(addons[0].objects[0], addons[0].objects[1], addons[0].objects[2]);
  CHECK((space.phase == AddonPhase::foundation && deployment.phase == AddonPhase::workload && map.phase == AddonPhase::access));
  CHECK((!space.place->resource->namespaced && deployment.place->resource->plural == "deployments"));
  CHECK(
      deployment.body ==
      R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"coredns","namespace":"dns","labels":{"app":"coredns","endstate.dev/addon":"dns"}},"spec":{"replicas":2}})");
  CHECK(map.name_space == "default");
  CHECK(map.body.find("--- not a marker") != std::string::npos);
}

TEST_CASE("an invalid document is an error of the whole add-on, which names the document and its line", "[addons]") {
  CHECK(says(read("apiVersion: v1\nkind: Namespace\nmetadata: {name: a}\n---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: [\n"),
             "document 2 (from line 5)"));
  // The line of what is wrong counts from the manifest's beginning.
  CHECK(says(read("apiVersion: v1\nkind: Namespace\nmetadata: {name: a}\n---\na: 1\na: 2\n"), "line 6"));
  CHECK(says(read("kind: Namespace\nmetadata: {name: a}\n"), "no apiVersion"));
  CHECK(says(read("apiVersion: v1\nkind: Namespace\nmetadata: {generateName: a}\n"), "no metadata.name"));
  CHECK(says(read("apiVersion: v1\nkind: List\nmetadata: {name: x}\nitems: []\n"), "documents of their own"));
  CHECK(says(read("apiVersion: v1\nkind: Pod\nmetadata: {name: x}\n"), "Deployment"));
  CHECK(says(read("apiVersion: v1\nkind: Secret\nmetadata: {name: x}\nstringData: {a: b}\n"), "everyone who can read packages"));
  CHECK(says(read("apiVersion: v1\nkind: Namespace\nmetadata: {name: x, namespace: y}\n"), "has no namespace"));
  CHECK(says(read("apiVersion: v1\nkind: Namespace\nmetadata: {name: x}\n---\napiVersion: v1\nkind: Namespace\nmetadata: {name: x}\n"),
             "there twice"));
  CHECK(says(read("- a\n"), "no object"));
  CHECK(says(read("# nothing\n"), "no objects"));
  std::string many;
  for (int i = 0; i < 129; ++i) many += "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: n" + std::to_string(i) + "}\n";
  CHECK(says(read(many), "more than 128"));
  CHECK(read("apiVersion: v1\nkind: Secret\nmetadata: {name: x}\ntype: kubernetes.io/service-account-token\n").error.empty());
}

TEST_CASE("an error in one add-on doesn't affect the others; the name of the built-in one is reserved", "[addons]") {
  Kinds kinds;
  const std::string good = "apiVersion: v1\nkind: Namespace\nmetadata: {name: ";
  const auto addons =
      read_manifests({{"endstate", good + "a}\n", true}, {"bad", "a: ["}, {"good", good + "b}\n"}, {"endstate", good + "c}\n"}}, kinds);
  CHECK((addons[0].error.empty() && !addons[1].error.empty() && addons[2].error.empty()));
  CHECK(says(addons[3], "endstate's own"));
}

TEST_CASE("a CRD defines the URL of its kind for all add-ons", "[addons]") {
  Kinds kinds;
  const auto addons = read_manifests(
      {{"late", "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}\n"},
       {"crd",
        "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: widgets.example.com}\nspec:\n  group: "
        "example.com\n  scope: Namespaced\n  names: {kind: Widget, plural: widgets}\n"},
       {"other", "apiVersion: example.org/v1\nkind: Gadget\nmetadata: {name: g}\n"}},
      kinds);
  REQUIRE(addons[0].objects.size() == 1);
  REQUIRE(addons[0].objects[0].place);
  CHECK((addons[0].objects[0].place->resource->plural == "widgets" && addons[0].objects[0].name_space == "default"));
  CHECK(addons[1].objects[0].defines == GroupKind{"example.com", "Widget"});
  CHECK_FALSE(addons[2].objects[0].place);  // the cluster will be asked
}

TEST_CASE("endstate's own add-on is valid", "[addons]") {
  Kinds kinds;
  const auto addon = read_manifests({{"endstate", std::string(builtin_manifest()), true}}, kinds).front();
  INFO(addon.error);
  REQUIRE(addon.error.empty());
  std::vector<std::string> names;
  for (const auto& o : addon.objects) {
    CHECK(o.place);
    names.push_back(o.text());
  }
  const auto has = [&](const std::string& name) { return std::find(names.begin(), names.end(), name) != names.end(); };
  CHECK(has("Namespace endstate-system"));
  CHECK(has("CustomResourceDefinition hostassignments.endstate.dev"));
  CHECK(has("ClusterRole endstate-agents"));
  CHECK(has("Role endstate-system/endstate-agents"));
  CHECK(has("ValidatingAdmissionPolicy agents.endstate.dev"));
}
