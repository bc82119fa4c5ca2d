#include "src/kubectl/export/short_form.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/text/describe_spec.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains;

namespace {

// A Hosted cluster in the long form, with one set.
struct LongCluster {
  const std::string hash = reconcile::hash_of("any"), version = "kubernetes-v1.37.3-" + hash;
  reconcile::Pool strings;
  Json cluster = Json::parse(R"({"apiVersion": "endstate.dev/v1alpha1", "kind": "Cluster",
    "metadata": {"name": "prod", "namespace": "a", "uid": "u", "generation": 1, "labels": {"endstate.dev/change-budget": "b"},
                 "annotations": {"endstate.dev/identity-uid": "x", "team": "blue"}},
    "spec": {"controlPlane": {"type": "Hosted", "replicas": 1}}, "status": {"phase": "Running"}})");
  std::shared_ptr<v1alpha1::MachineSet> set = std::make_shared<v1alpha1::MachineSet>();
  std::shared_ptr<v1alpha1::ClusterPackageVersion> plane = std::make_shared<v1alpha1::ClusterPackageVersion>();
  topology::TopologySnapshot s;

  LongCluster() {
    cluster["spec"]["packageVersion"]["name"] = cluster["status"]["controlPlane"]["packageVersion"] = version;
    set->metadata = {.name = "prod-workers", .name_space = "a"};
    set->spec.cluster_name = "prod";
    set->spec.replicas = set->status.replicas = 3;
    set->spec.template_.spec.packages = {package("runc", "1.3.0"), package("kubelet", "1.37.3")};
    plane->metadata.name = version;
    plane->metadata.labels.set(v1alpha1::label::catalog, "v1.37.3");
    plane->metadata.annotations.set(v1alpha1::annotation::machine_packages, "runc-1.3.0-" + hash + ",kubelet-1.37.3-" + hash);
    plane->spec.kubernetes_version = "v1.37.3";
    s.sets = {set};
    s.control_planes = {plane};
  }
  v1alpha1::TemplateSlot package(const std::string& name, const std::string& number) {
    auto made = std::make_shared<v1alpha1::MachinePackageVersion>();
    made->metadata.name = name + "-" + number + "-" + hash;
    made->metadata.labels.set(v1alpha1::label::catalog, "v1.37.3");
    made->spec.package_name = name;
    made->spec.version = number;
    s.packages.push_back(made);
    return {name, {made->metadata.name}};
  }
  reconcile::Ref<v1alpha1::Cluster> decoded() {
    return std::make_shared<v1alpha1::Cluster>(reconcile::decode<v1alpha1::Cluster>(cluster.dump(), strings).value());
  }
  reconcile::Result<ShortForm> exported() {
    s.cluster = decoded();
    return short_form(cluster, s);
  }
  void shorten() {
    cluster["spec"] =
        Json::parse(R"({"controlPlane": {"type": "Hosted"}, "kubernetesVersion": "v1.37.3", "workers": [{"name": "workers"}]})");
    cluster["status"]["resolved"] = Json::parse(R"({"observedGeneration": 1, "class": "team", "chosen": {"pods": "10.1.0.0/16"},
      "classSpec": {"controlPlane": {"replicas": 5}}})");
    cluster["status"]["resolved"]["packageVersion"] = version;
    set->metadata.labels.set(v1alpha1::label::pool, "workers");
  }
};

}  // namespace

TEST_CASE_METHOD(LongCluster, "export gives a cluster its number and its pools, and nothing that the server has set", "[kubectl][export]") {
  const auto form = exported().value();
  CHECK(form.notes.empty());
  CHECK(form.manifest["spec"] == Json::parse(R"({"controlPlane": {"type": "Hosted", "replicas": 1}, "kubernetesVersion": "v1.37.3",
    "workers": [{"name": "workers", "replicas": 3}]})"));
  CHECK(
      form.manifest["metadata"] ==
      Json::parse(R"({"name": "prod", "namespace": "a", "labels": {"endstate.dev/change-budget": "b"}, "annotations": {"team": "blue"}})"));
}

TEST_CASE_METHOD(LongCluster, "export prints no form that would change a machine", "[kubectl][export]") {
  auto& slots = set->spec.template_.spec.packages;
  SECTION("a set that lags keeps its kubelet") {
    slots[1] = package("kubelet", "1.36.1");
    const auto form = exported().value();
    CHECK(dig_text(form.manifest["spec"]["workers"][0]["packages"][0], "versionRef.name") == "kubelet-1.36.1-" + hash);
    CHECK_THAT(form.notes.at(0), Contains("has its own kubelet"));
  }
  SECTION("a set without a package of the version is no pool, and if it lags there is no number") {
    slots = {package("kubelet", "1.36.1")};
    const auto form = exported().value();
    CHECK(form.manifest["spec"] == cluster["spec"]);
    CHECK_THAT(form.notes.back(), Contains("kubernetesVersion is left out: MachineSet prod-workers would get other packages"));
  }
  SECTION("a private version stays named") {
    plane->metadata.labels = {};
    CHECK(dig_text(exported().value().manifest, "spec.packageVersion.name") == version);
  }
  SECTION("an upgrade is under way") {
    cluster["spec"]["packageVersion"]["name"] = "next";
    CHECK_THAT(exported().error().message, Contains("is to get next"));
  }
  SECTION("an autoscaled set of another name") {
    set->metadata.name = "big.ones";
    set->metadata.annotations.set("endstate.dev/cluster-api-autoscaler-node-group-min-size", "1");
    CHECK(exported().value().manifest["spec"]["workers"][0] == Json::parse(R"({"name": "big-ones", "machineSetName": "big.ones"})"));
  }
}

TEST_CASE_METHOD(LongCluster, "a short Cluster is exported as it was written, and described and read as it is", "[kubectl][export]") {
  shorten();
  CHECK(exported().value().manifest["spec"] == Json::parse(R"({"kubernetesVersion": "v1.37.3", "workers": [{"name": "workers"}]})"));
  CHECK(dig(with_effective_spec(cluster), "spec.controlPlane.replicas") == 5);
  TextTree tree;
  add_effective_spec(*decoded(), tree);
  std::string origins;
  for (const auto& origin : tree.below.back().below) origins += origin.text + ": " + origin.below.at(0).text + "\n";
  CHECK(origins ==
        "from the Cluster: kubernetesVersion: v1.37.3\nfrom the catalog: packageVersion.name: " + version +
            "\nfrom ClusterClass team: controlPlane.replicas: 5\nchosen by endstate: clusterNetwork.pods.cidrBlocks: 10.1.0.0/16\n");
}
