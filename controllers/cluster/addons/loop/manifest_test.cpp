#include "controllers/cluster/addons/reader/manifest.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/cluster/addons/loop/builtin.hpp"
#include "controllers/cluster/addons/loop/testing.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"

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
  for (int i = 0; i < 1001; ++i) many += "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: n" + std::to_string(i) + "}\n";
  CHECK(says(read(many), "more than 1000"));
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

namespace {

const AddonVariables cluster_variables{{"podCIDR", "10.244.0.0/16"},   {"serviceCIDR", "10.96.0.0/16"},
                                       {"clusterDNS", "10.96.0.10"},   {"clusterDomain", "c.local"},
                                       {"apiHost", "api.example.com"}, {"apiPort", "6443"},
                                       {"tunnelPort", "8132"},         {"trust", "ca-1"}};

// A ConfigMap with these lines below `data`, and the value v.
ParsedAddon filled(const std::string& data, const reconcile::Labels& values = {}, const char* pattern = "") {
  Kinds kinds;
  const AddonManifest manifest{.name = "dns",
                               .yaml = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata:\n" + data,
                               .templated = true,
                               .declared = {{.name = "v", .default_value = "2", .pattern = pattern}},
                               .values = values};
  return read_manifests({manifest}, kinds, cluster_variables).front();
}
nlohmann::json data_of(const ParsedAddon& a) {
  INFO(a.error);
  REQUIRE(a.objects.size() == 1);
  return nlohmann::json::parse(a.objects[0].body)["data"];
}

}  // namespace

TEST_CASE("only an unquoted scalar that is one variable gets the type of its value", "[addons]") {
  const auto data = data_of(filled(R"(  plain: ${endstate.values.v}
  quoted: "${endstate.values.v}"
  tagged: !!str ${endstate.values.v}
  two: ${endstate.values.v}${endstate.apiPort}
  block: |
    $HOME ${other} $${endstate.trust} ${endstate.clusterDomain}
  ${endstate.apiHost}: 1  # ${endstate.nonsense}
)"));
  CHECK(data == nlohmann::json{{"plain", 2},
                               {"quoted", "2"},
                               {"tagged", "2"},
                               {"two", "26443"},
                               {"block", "$HOME ${other} ${endstate.trust} c.local\n"},
                               {"api.example.com", 1}});
  CHECK(data_of(filled("  a: ${endstate.values.v}", {{"v", "true"}}))["a"] == true);
}

TEST_CASE("no value adds a field or an object, or is searched for variables", "[addons]") {
  for (const auto* value : {"x\n---\napiVersion: v1\nkind: Namespace\nmetadata: {name: n}", "{a: b}", "[1]", "x\", \"b\": \"y", "*alias",
                            "a: b # c", "${endstate.apiHost}"})
    CHECK(data_of(filled("  a: ${endstate.values.v}", {{"v", value}})) == nlohmann::json{{"a", value}});
  CHECK(says(filled("  a: |\n    forward ${endstate.values.v}\n", {{"v", "x\nimport y"}}), "has a line break"));
  CHECK(says(filled("  a: b\n  ${endstate.values.v}: c", {{"v", "a"}}), "occurs twice"));
}

TEST_CASE("errors in templates and in values say where they are", "[addons]") {
  CHECK(says(filled("  a: ${endstate.podCidr}"), "line 5, column 6: ${endstate.podCidr} is unknown. The variables are apiHost, "));
  CHECK(says(filled("  a: ${endstate.values.w}"), "${endstate.values.w} is unknown"));
  CHECK(says(filled("  a: ${endstate.podCIDR"), "has no closing }"));
  CHECK(says(filled("  a: b", {}, "(x"), "the pattern of the value v can't be used"));
  CHECK_FALSE(filled("  a: b", {}, "(x").settings_error);
  const auto mismatch = filled("  a: b", {{"v", "many"}}, "^[0-9]+$"), unknown = filled("  a: b", {{"w", "1"}});
  CHECK(says(mismatch, "the value v is \"many\", but must match ^[0-9]+$"));
  CHECK(says(unknown, "it has no value \"w\", only v"));
  CHECK((mismatch.settings_error && unknown.settings_error));
}

TEST_CASE("a manifest that isn't templated keeps its text and its hash", "[addons]") {
  const std::string yaml = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\ndata:\n  a: ${endstate.tunnelPort} $${endstate.x\n";
  Kinds kinds;
  const auto addon = read_manifests({{"dns", yaml}}, kinds, {{"tunnelPort", std::nullopt}}).at(0);
  CHECK(data_of(addon)["a"] == "${endstate.tunnelPort} $${endstate.x");
  CHECK(addon.hash == reconcile::hash_of(yaml));
}

TEST_CASE("the catalog's add-ons can be read with their defaults, and those that need a tunnel are left out without one", "[addons]") {
  std::vector<AddonManifest> manifests;
  reconcile::Pool pool;
  const auto documents = reconcile::yaml_documents_to_json(catalog_addons());
  REQUIRE(documents);
  for (const auto& document : *documents) {
    const auto addon = reconcile::decode<endstate::v1alpha1::Addon>(document, pool);
    REQUIRE(addon);
    for (const auto& value : addon->values) CHECK_FALSE(value.pattern.empty());
    manifests.push_back({.name = addon->name.str(), .yaml = addon->manifest.str(), .templated = true, .declared = addon->values});
  }
  Kinds kinds;
  const auto names = [&](const AddonVariables& variables) {
    std::string out;
    for (const auto& addon : read_manifests(manifests, kinds, variables)) {
      out += addon.name + " ";
      CHECK(addon.error == "");
      CHECK(addon.uses_trust);
      for (const auto& o : addon.objects) CHECK((o.place != nullptr && o.body.find("${endstate.") == std::string::npos));
    }
    return out;
  };
  CHECK(names(cluster_variables) == "coredns kube-proxy metrics-server network tunnel ");
  auto without = cluster_variables;
  without["tunnelPort"].reset();
  CHECK(names(without) == "coredns kube-proxy network ");
  std::vector<nlohmann::json> routers;
  const auto network = read_manifests({manifests.at(3)}, kinds, cluster_variables).at(0);
  for (const auto& o : network.objects) {
    if (o.kind != "DaemonSet") continue;
    auto& pod = routers.emplace_back(nlohmann::json::parse(o.body)["spec"]["template"]["spec"]);
    pod.erase("affinity");
    for (const auto* own : {"resources", "startupProbe"}) pod["containers"][0].erase(own);
  }
  CHECK(routers.at(0) == routers.at(1));  // a reflector differs in nothing else
  for (const auto& [upstream, valid] : {std::pair{"10.0.0.1 [fd00::1]:53", true}, {"10.0.0.1 {", false}, {"", false}})
    CHECK(values_of(manifests[0].declared, {{"upstream", upstream}}).error.empty() == valid);
}
