#include <catch2/catch.hpp>

#include "controllers/model/addons.hpp"
#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/bootstrap/meta_addons.hpp"
#include "src/kubectl/catalog/testing.hpp"

using namespace endstate;
using namespace endstate::kubectl;

namespace {

struct Servers {
  std::vector<InventoryHost> hosts{{1, "m1", "10.244.0.1"}, {2, "m2", "10.244.0.2"}, {3, "m3", "10.244.0.3"}, {4, "w1", "w1.example.com"}};
  BootstrapArgs args{.inventory = "hosts.csv", .members = {"m1", "m2", "m3"}, .address = "10.244.0.10", .source = {.version = "v1.34.3"}};
  std::string config;

  reconcile::Result<MetaRequest> read() const { return read_meta_request(args, hosts, config); }
  std::string refusal() const { return read() ? "" : read().error().message; }
};

}  // namespace

TEST_CASE_METHOD(Servers, "bootstrap: a request that can't work is refused with its cause", "[kubectl]") {
  std::string text;
  SECTION("a host that isn't in the file") { args.members[2] = "m9", text = "hosts.csv has no host m9"; }
  SECTION("a member that is a spare, too") { args.spares = {"m1"}, text = "name m1 twice"; }
  SECTION("a member without an address") { args.members[2] = "w1", text = "needs an IPv4 address"; }
  SECTION("the address of a host") { args.address = "10.244.0.2", text = "host m2 has 10.244.0.2"; }
  SECTION("an address with a port") { args.address += ":6443", text = "without a port"; }
  SECTION("a range with the hosts in it") { args.pod_cidr = "10.244.0.0/16", text = "--pod-cidr 10.244.0.0/16 overlaps"; }
  SECTION("a document of another kind") { config = "apiVersion: v1\nkind: Pod\n", text = "'v1 Pod' is no"; }
  SECTION("another endpoint") {
    config = "{apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, controlPlaneEndpoint: x}";
    text = "leave out controlPlaneEndpoint";
  }
  CHECK_THAT(refusal(), Catch::Contains(text));
}

TEST_CASE_METHOD(Servers, "bootstrap: the operator may reach the mirror and the registry", "[kubectl]") {
  args.source.mirror = "http://mirror.example.com/a:1";
  args.source.registry = "registry.example.com:5000/k8s";
  CHECK(dig(chart_values(read().value(), {"0"}, Json::object()).defaults, "networkPolicy.egressPorts").dump() ==
        "[443,6443,8443,16443,80,5000]");
}

TEST_CASE_METHOD(Servers, "bootstrap: a user's flags for the API server are added to the encryption", "[kubectl]") {
  config = "{apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, apiServer: {extraArgs: [{name: v, value: '3'}]}}";
  args.source.registry = "registry.example.com/k8s";
  const auto request = read();
  REQUIRE(request);
  CHECK(request->others.size() == 1);
  const auto made = init_configuration(*request, hosts[0]).at(1);
  CHECK(dig_items(made, "apiServer.extraArgs").size() == 3);
  CHECK(dig_text(made, "controlPlaneEndpoint") == "10.244.0.10:6443");
  CHECK(dig_text(made, "imageRepository") == "registry.example.com/k8s");
  CHECK_THAT(dig_text(made, "networking.podSubnet"), !Catch::StartsWith("10.244."));
}

TEST_CASE_METHOD(Servers, "bootstrap: the API server enforces Pod Security, unless a user's own admission replaces that", "[kubectl]") {
  std::string file = "/etc/kubernetes/pod-security/config.yaml";
  SECTION("by default") {}
  SECTION("another file") {
    file = "/etc/own.yaml";
    config = "{apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, apiServer: {extraArgs: [" +
             ("{name: admission-control-config-file, value: " + file + "}]}}");
  }
  const auto made = init_configuration(read().value(), hosts[0]).at(1);
  REQUIRE(dig_items(made, "apiServer.extraArgs").size() == 2);
  CHECK(dig_items(made, "apiServer.extraArgs").back() == Json{{"name", "admission-control-config-file"}, {"value", file}});
}

TEST_CASE_METHOD(Servers, "bootstrap: all templates are filled, and no other cluster shares the members' packages", "[kubectl]") {
  args.source.archs = {"amd64"};
  args.source.registry = "registry.example.com";
  const auto request = read();
  REQUIRE(request);
  auto programs = catalog_sources("v1.34.3", {"amd64"}, {}, Layout::kubeadm);
  for (auto& file : programs.files) file.sha256 = sha256_of_text(file.url);
  const MetaSources sources{catalog_packages(made_up_lock("v1.34.3", {"amd64"}), args.source), programs, {"0123456789abcdef"}};
  const auto packages = member_packages(*request, sources, "meta-keys");
  CHECK(std::ranges::all_of(packages, is_of_bootstrap));
  CHECK(std::ranges::count(packages, image_package(sources.image)) == 1);
  const auto addons = meta_addons(*request, sources, init_configuration(*request, hosts[0]).at(1));
  const auto all = Json(packages).dump() + Json(meta_objects(addons)).dump();
  CHECK_THAT(all, !Catch::Contains("${catalog."));
  CHECK(dig_text(chart_values(*request, sources.image, {}).defaults, "backups.etcdutlRepository") ==
        "registry.example.com/etcd-development/etcd");
}

TEST_CASE_METHOD(Servers, "bootstrap: the operator keeps the network and the storage, and gets no right to roles", "[kubectl]") {
  args.source.archs = {"amd64"};
  const auto request = read().value();
  const MetaSources sources{catalog_packages(made_up_lock("v1.34.3", {"amd64"}), args.source), {}, {}};
  auto all = meta_addons(request, sources, init_configuration(request, hosts[0]).at(1));
  Json cluster;
  const auto applies_network = [&](bool has_operator) {
    return std::ranges::count(meta_objects(all, cluster, has_operator), all[0].objects.at(0)) > 0;
  };
  CHECK_THAT(meta_objects(all).front()["rules"].dump(), !Catch::Contains("rbac") && Catch::Contains(R"("resourceNames":["kube-router"])"));
  CHECK(applies_network(true));
  cluster["spec"]["addons"] = with_meta_addons(all, cluster);
  CHECK_FALSE(applies_network(true));
  CHECK(applies_network(false));
  CHECK(with_meta_addons(all, cluster) == cluster["spec"]["addons"]);
  cluster["status"]["controlPlane"]["addonRollouts"][0] = {{"name", "network"}, {"rejected", cluster["spec"]["addons"][0]}};
  CHECK(with_meta_addons(all, cluster)[0]["attempt"] == 2);
  all[0].objects.at(0)["spec"]["minReadySeconds"] = 6;
  CHECK(with_meta_addons(all, cluster)[0]["versionRef"]["name"] == all[0].version()["metadata"]["name"]);
  cluster["spec"]["addons"][0]["versionRef"]["name"] = "cilium-1";
  CHECK(with_meta_addons(all, cluster) == cluster["spec"]["addons"]);
  CHECK_FALSE(applies_network(false));
}

TEST_CASE("bootstrap waits for the verdict on a new network, but not for a freeze", "[kubectl]") {
  namespace api = endstate::v1alpha1;
  const std::vector<MetaAddon> all{{.name = "network"}};
  const api::ClusterAddon wanted{.name = "network", .version_ref = api::NameRef{dig_text(all[0].version(), "metadata.name")}};
  api::Cluster cluster;
  cluster.spec.addons = {wanted};
  std::string failure;
  const auto is_done = [&] { return look_at_meta_addons(all, cluster, failure).is_done; };
  cluster.status.blocked_by = {.kind = "AddonVersion"};
  CHECK_FALSE(is_done());
  cluster.status.blocked_by = {.kind = "ChangeBudget", .message = "a freeze"};
  CHECK(is_done());
  cluster.status.addons = {{.name = "network"}};
  cluster.status.addons[0].rollout = {.revision = endstate::addons::revision_of(wanted)};
  CHECK(is_done());
  cluster.status.control_plane.addon_rollouts = {{.name = "network", .last_good = api::ClusterAddon{.name = "network"}}};
  CHECK_FALSE(is_done());
  cluster.spec.paused = true;
  CHECK(is_done());
  cluster.spec.paused.reset();
  cluster.status.addons[0].rollout->result = api::AddonResult::complete;
  CHECK(is_done());
}
