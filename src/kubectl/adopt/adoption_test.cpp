#include "src/kubectl/adopt/adoption.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/packages.hpp"
#include "reconcile/parse/decode.hpp"

using namespace endstate;
using namespace endstate::kubectl;

namespace {

KubeadmCluster their_cluster() {
  return {"", Json::parse(R"({"controlPlaneEndpoint":"api:6443","certificatesDir":"/etc/kubernetes/pki",
                              "networking":{"serviceSubnet":"10.96.0.0/12","dnsDomain":"cluster.local"}})"),
          Json::parse(R"({"kind":"KubeletConfiguration","evictionHard":{"a":"1","b":"2"}})")};
}

struct Inspected {
  Json node = Json::parse(R"({"metadata":{"uid":"u"},"status":{"conditions":[{"type":"Ready","status":"True"}],
      "nodeInfo":{"bootID":"b","machineID":"m","architecture":"amd64","containerRuntimeVersion":"containerd://1.6.20~ds1"}}})");
  HostFacts facts{
      {"boot_id", "b\n"},
      {"machine_id", "m\n"},
      {"kubelet_command", "/usr/bin/kubelet\n--kubeconfig=/etc/kubernetes/kubelet.conf\n--config=/var/lib/kubelet/config.yaml\n"},
      {"kubelet_version", "Kubernetes v1.33.4\n"},
      {"kubelet_config", "kind: KubeletConfiguration\nevictionHard: {a: '1', b: '2'}\n"},
      {"joined", "yes\n"},
      {"kubeadm_path", "/usr/bin/kubeadm\n"},
      {"kubeadm_version", "v1.33.4\n"},
      {"runtimes", "containerd\n"}};

  Inspected(const std::string& name, int number) {
    node["metadata"]["name"] = name;
    node["status"]["addresses"].push_back({{"type", "InternalIP"}, {"address", "10.0.0." + std::to_string(number)}});
  }
  Inspected& as_member(const std::string& version = "v1.33.4") {
    node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = "";
    facts.insert({{"server_version", version}, {"port", "6443"}, {"curl", "yes"}});
    for (const std::string key : {"ca", "sa", "front-proxy-ca", "etcd/ca"})
      facts["keys"] += "600 /etc/kubernetes/pki/" + key + ".key S0VZ\n";
    return *this;
  }
  FoundNode judged() const { return judge_node(node, facts, their_cluster()); }
};

AdoptionInput adoption_of(const std::vector<Inspected>& nodes) {
  AdoptionInput in{.args = {.cluster = "prod"}, .name_space = "default", .cluster = their_cluster()};
  for (const auto& node : nodes) in.nodes.push_back(node.judged());
  return in;
}

}  // namespace

TEST_CASE("adopt: what endstate can't keep is refused with its cause", "[kubectl]") {
  const auto [fact, value, text] = GENERATE(table<std::string, std::string, std::string>({
      {"boot_id", "another", "ssh reaches another machine"},
      {"kubelet_command", "", "kubelet.service doesn't run"},
      {"kubelet_command", "/usr/bin/kubelet\n--config=/etc/own.yaml", "doesn't use kubeadm's files"},
      {"kubelet_config", "[", "can't be read"},
      {"kubelet_config", "healthzPort: 0", "doesn't report its health"},
      {"kubeadm_path", "/opt/a b/kubeadm", "no program kubeadm"},
      {"kubeadm_version", "v1.30.1", "needs 1.31"},
      {"runtimes", "crio", "container runtime"},
      {"edits", "etcd.yaml > - --quota-backend-bytes=1", "--quota-backend-bytes=1"},
      {"keys", "600 /etc/kubernetes/pki/sa.key S0VZ", "lacks /etc/kubernetes/pki/ca.key"},
  }));
  auto node = Inspected("m1", 1).as_member();
  CHECK(node.judged().refusals.empty());
  node.facts[fact] = value;
  CHECK_THAT(join_with(node.judged().refusals, "\n"), Catch::Contains(text));
}

TEST_CASE("adopt: equal nodes share a set, and a node's own settings become a patch", "[kubectl]") {
  Inspected own("w3.example.com", 3);
  own.facts["kubelet_config"] = "kind: KubeletConfiguration\nevictionHard: {a: '9'}\nmaxPods: 77\n";
  const auto plan = plan_adoption(adoption_of({Inspected("m1", 9).as_member(), {"w1", 1}, {"w2", 2}, own}));
  REQUIRE(plan.refusals.empty());
  REQUIRE(plan.sets.size() == 3);
  CHECK(plan.sets[0].hosts.size() == 2);
  CHECK(dig_text(plan.sets[1].set, "metadata.name") == "prod-workers-2");
  CHECK(plan.sets[1].kubelet_patch == Json::parse(R"({"evictionHard":{"a":"9","b":null},"maxPods":77})"));
  CHECK(plan.sets[1].hosts[0].name == "w3");
  CHECK(dig_text(plan.sets[1].hosts[0].object, "spec.nodeName") == "w3.example.com");
  CHECK(dig_text(plan.sets[2].set, "metadata.name") == "prod-control-plane");
  for (const auto& set : plan.sets)
    for (const auto& package : set.packages) {
      reconcile::Pool pool;
      const auto version = reconcile::decode<v1alpha1::MachinePackageVersion>(package.dump(), pool);
      REQUIRE(version);
      CHECK_FALSE(version->spec.install);
      CHECK_THAT(package.dump(), !Catch::Contains("S0VZ"));
    }
}

TEST_CASE("adopt: a second run takes the set and the Hosts of the first", "[kubectl]") {
  auto in = adoption_of({{"w1", 1}});
  const auto first = plan_adoption(in).sets.at(0);
  in.sets = {first.set};
  in.hosts = {first.hosts.at(0).object};
  CHECK(adopted_replicas(in.hosts, "prod-workers") == 1);
  const auto second = plan_adoption(in).sets.at(0);
  CHECK(second.set == first.set);
  CHECK(second.hosts.at(0).exists);
  in.hosts[0]["spec"]["maintenance"]["reason"] = "a disk";
  CHECK(adopted_replicas(in.hosts, "prod-workers") == 0);
  CHECK(plan_adoption(in).refusals == std::vector<std::string>{"node w1: its Host w1 is in maintenance: a disk"});
}

TEST_CASE("adopt: a control plane needs equal members, an odd number of them, and an endpoint", "[kubectl]") {
  CHECK(plan_adoption(adoption_of({Inspected("m1", 1).as_member(), Inspected("m2", 2).as_member("v1.33.5")})).refusals.size() == 1);
  auto cluster = their_cluster();
  for (const std::size_t members : {1U, 2U, 3U, 4U, 5U, 7U})
    CHECK(control_plane_refusals(cluster, members).empty() == (members == 1 || members == 3 || members == 5));
  cluster.config.merge_patch(Json::parse(R"({"controlPlaneEndpoint":null,"etcd":{"external":{}}})"));
  CHECK(control_plane_refusals(cluster, 3).size() == 2);
}

TEST_CASE("adopt: members that joined with a certificate key are one set, and a difference is named", "[kubectl]") {
  std::vector nodes{Inspected("m1", 1).as_member(), Inspected("m2", 2).as_member(), Inspected("m3", 3).as_member()};
  nodes[0].facts["keys"] += "600 /etc/kubernetes/pki/sa.pub S0VZ\n";
  for (const std::size_t i : {1U, 2U}) {
    nodes[i].facts["keys"].insert(0, "644 /etc/kubernetes/pki/sa.pub S0VZ\n");
    nodes[i].facts["static_pods"] = "600 /etc/kubernetes/manifests/vip.yaml e30=\n";
  }
  nodes[0].facts["static_pods"] = "600 /etc/kubernetes/manifests/own.yaml e30=\n";
  const auto plan = plan_adoption(adoption_of(nodes));
  CHECK(plan.sets.at(0).hosts.size() == 3);
  CHECK_THAT(adoption_text(plan), Catch::Contains("gives new members the static pod /etc/kubernetes/manifests/vip.yaml") &&
                                      Catch::Contains("doesn't give new members the static pod /etc/kubernetes/manifests/own.yaml"));
  auto resumed = adoption_of({nodes[1], nodes[2]});
  resumed.sets.push_back(plan.sets[0].set);
  resumed.secrets.push_back(plan.sets[0].keys);
  CHECK(plan_adoption(resumed).refusals.empty());
  nodes[2].facts["keys"] += "600 /etc/kubernetes/pki/sa.key T0xE\n";
  nodes[2].facts["port"] = "8443";
  CHECK(join_with(plan_adoption(adoption_of(nodes)).refusals, "\n") ==
        "node m3: the API server's port is 8443, but on m1 it is 6443; /etc/kubernetes/pki/sa.key has another content than on m1: make "
        "them equal");
}
