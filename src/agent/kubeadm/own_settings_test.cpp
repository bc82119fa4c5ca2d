#include "controllers/cluster/members/settings_package.hpp"
#include "src/agent/kubeadm/testing_programs.hpp"
#include "src/common/encryption_config.hpp"

using namespace endstate::agent::kubeadm;
using namespace endstate::agent::kubeadm::testing;
using Catch::Contains;

namespace {

// Puts the package's files on the host, as the agent does.
void install_settings(PlayedHost& host, const endstate::v1alpha1::ClusterComponents& components, const std::string& policy = {}) {
  for (const auto folder : {given::patches_folder, given::given_server_files}) fs::remove_all(host.outside(std::string(folder)));
  for (const auto& file : endstate::cluster::member_settings_package("prod", components, {.audit_policy = policy}).spec.files)
    host.put(file.path.str(), file.content.str());
}

// `providers` are those of Secrets.
void install_keys(PlayedHost& host, const std::string& name, const std::string& providers) {
  install_settings(host, {});
  const auto config = R"({"resources": [{"resources": ["secrets"], "providers": [)" + providers + "]}]}";
  for (const auto& file : endstate::cluster::member_settings_package("prod", {}, {}, "encryption-" + name + ".json").spec.files)
    host.put(file.path.str(), file.secret_ref ? config : file.content.str());
}
std::string box(const std::string& name) { return R"({"secretbox": {"keys": [{"name": ")" + name + R"(", "secret": "a2V5"}]}})"; }
const std::string plain_text = R"({"identity": {}})";
std::string their_config(const std::string& resources, const std::string& provider = "aescbc: {keys: [{name: old, secret: b2xk}]}") {
  return "kind: EncryptionConfiguration\nresources:\n- resources: [" + resources + "]\n  providers:\n  - " + provider + "\n";
}
std::string writers_in(const std::string& config) {
  std::string out;
  for (const auto& key : endstate::keys_of_config(config, true)) out += key.name + " ";
  return out;
}

Files manifests_of(const PlayedHost& host) { return observe(host)->manifests; }
std::string flag_of(const PlayedHost& host, const char* file, const char* name) { return observe(host)->pod(file).flag(name); }

}  // namespace

TEST_CASE("settings that are interrupted at any point are finished, or taken back", "[member]") {
  const auto fault = GENERATE(Fault::killed, Fault::without_power, Fault::failed);
  World world;
  world.add_member(), world.add_member();
  auto& host = world.add_member();
  host.pace = 2;
  const auto plain = manifests_of(host);
  const auto install = [&] {
    install_settings(host, {.etcd = {.args = {"--snapshot-count=7000"}}, .kube_scheduler = {.args = {"--v=2"}}}, "first");
  };
  bool goes_on = false;
  const auto after = [&](bool has_ended) {
    world.write(world.first());
    host.has_kubelet = true;
    if (fault == Fault::failed && !has_ended && observe(host)->journal.manifests == plain) CHECK(manifests_of(host) == plain);
    if ((goes_on = !goes_on)) {
      REQUIRE(host.steps.apply_settings());
      CHECK(flag_of(host, etcd_file, "snapshot-count") == "7000");
      CHECK(flag_of(host, "kube-scheduler.yaml", "v") == "2");
      CHECK(host.get(flag_of(host, api_server_file, "audit-policy-file")) == "first");
      CHECK(host.steps.check("1.35.2"));
    }
    install_settings(host, {});
    REQUIRE(host.steps.apply_settings());
    CHECK(manifests_of(host) == plain);
    CHECK(observe(host)->journal.manifests == plain);
    CHECK(observe(host)->server_files.empty());
    CHECK(world.writes_in(host) == world.writes);
  };
  at_each_point(
      "settings", host, fault, install, [&] { return host.steps.apply_settings().has_value(); }, after);
}

TEST_CASE("a member keeps the settings that it has if the new ones can't work", "[member]") {
  World world;
  auto& host = world.add_member();
  host.pace = 0;
  install_settings(host, {.kube_api_server = {.args = {"--event-ttl=3h"}}}, "first");
  REQUIRE(host.steps.apply_settings());
  std::string cause;
  SECTION("a component doesn't start") {
    install_settings(host, {.kube_api_server = {.args = {"--event-ttl=4h"}}, .kube_scheduler = {.args = {"--unknown"}}}, "second");
    cause = "kube-scheduler isn't ready";
  }
  SECTION("kubeadm sets that flag") {
    install_settings(host, {.kube_scheduler = {.args = {"--etcd-servers=there"}}});
    cause = "kube-scheduler.yaml has --etcd-servers from the ConfigMap kubeadm-config";
  }
  SECTION("its args were edited by hand") {
    const auto path = in(at::manifests, api_server_file);
    auto pod = json::parse(host.get(path));
    pod["spec"]["containers"][0]["args"].push_back("--v=9");
    host.put(path, pod.dump(2));
    install_settings(host, {});
    cause = "kube-apiserver.yaml was edited by hand";
  }
  const auto before = manifests_of(host);
  const auto refused = host.steps.apply_settings();
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().message, Contains(cause));
  CHECK(manifests_of(host) == before);
  CHECK(observe(host)->server_files.size() == 1);
  CHECK(host.get(flag_of(host, api_server_file, "audit-policy-file")) == "first");
}

TEST_CASE("a host that has yet to join only gets the API server's files", "[member]") {
  World world;
  auto& host = world.add_host();
  install_settings(host, {}, "first");
  REQUIRE(host.steps.apply_settings());
  CHECK(host.get("/etc/kubernetes/endstate/" + observe(host)->server_files.begin()->first) == "first");
  CHECK(manifests_of(host).empty());
  install_settings(host, {});
  REQUIRE(host.steps.end_settings());
  CHECK(observe(host)->server_files.empty());
}

TEST_CASE("a member keeps the API server's files until it is reset", "[member]") {
  World world;
  world.add_member();
  auto& host = world.add_member();
  host.pace = 0;
  install_settings(host, {}, "first");
  REQUIRE(host.steps.apply_settings());
  install_settings(host, {});
  REQUIRE(host.steps.end_settings());
  CHECK(host.get(flag_of(host, api_server_file, "audit-policy-file")) == "first");
  host.pace = 100;
  REQUIRE(host.steps.leave());
  CHECK(observe(host)->server_files.empty());
}

TEST_CASE("a member that has lost its kubelet.conf still gets its settings, and keeps their files", "[member]") {
  World world;
  auto& host = world.add_member();
  host.pace = 0;
  fs::remove(host.outside(at::kubelet_conf));
  install_settings(host, {}, "first");
  REQUIRE(host.steps.apply_settings());
  const auto policy = flag_of(host, api_server_file, "audit-policy-file");
  REQUIRE_FALSE(policy.empty());
  install_settings(host, {});
  REQUIRE(host.steps.end_settings());
  CHECK(host.get(policy) == "first");
}

TEST_CASE("a member keeps kubeadm's keys beside the Cluster's, and never loses the one that it writes with", "[member]") {
  World world;
  auto& host = world.add_member();
  host.pace = 0;
  auto pod = json::parse(host.get(in(at::manifests, api_server_file)));
  for (const char* flag : {"--encryption-provider-config=/etc/theirs.yaml", "--feature-gates=A=true", "--runtime-config=a=true"})
    pod["spec"]["containers"][0]["command"].push_back(flag);
  host.put(in(at::manifests, api_server_file), pod.dump(2));
  REQUIRE(host.steps.accept());
  install_settings(host, {.kube_api_server = {.args = {"--feature-gates=B=true", "--runtime-config=b=true"}}});
  REQUIRE(host.steps.apply_settings());
  CHECK_THAT(host.get(in(at::manifests, api_server_file)),
             Contains("gates=A=true") && Contains("gates=B=true") && Contains("config=b=true"));

  const auto config = [&] { return host.get(flag_of(host, api_server_file, "encryption-provider-config")); };
  install_keys(host, "trust", plain_text + "," + box("new"));
  CHECK_THAT(host.steps.apply_settings().error().message, Contains("is missing"));
  host.put("/etc/theirs.yaml", their_config("secrets"));
  REQUIRE(host.steps.apply_settings());
  CHECK(writers_in(config()) == "old ");
  install_keys(host, "switch", box("new") + "," + plain_text);
  REQUIRE(host.steps.apply_settings());
  CHECK(writers_in(config()) == "new ");
  CHECK(endstate::keys_of_config(config()).size() == 2);

  const auto before = manifests_of(host);
  install_settings(host, {});
  CHECK_THAT(host.steps.apply_settings().error().message, Contains("lacks the key new"));
  CHECK_THAT(host.steps.check("1.35.2").error().message, Contains("lacks the key new"));
  CHECK(manifests_of(host) == before);
  CHECK(writers_in(config()) == "new ");
}

TEST_CASE("kubeadm's rules of encryption stay for what endstate doesn't encrypt", "[member]") {
  const auto own = R"({"resources": [{"resources": ["configmaps"], "providers": [)" + plain_text + "," + box("new") +
                   R"(]}, {"resources": ["secrets"], "providers": [)" + box("new") + "," + plain_text + "]}]}";
  const auto rules_with = [&](const std::string& theirs) {
    const auto merged = endstate::merged_encryption_config(own, theirs);
    if (!merged) return merged.error().message;
    std::string out;
    for (const auto all = json::parse(*merged); const auto& rule : all["resources"]) {
      out += rule["resources"].dump();
      for (const auto& provider : rule["providers"]) out += provider.begin().key().front();
    }
    return out;
  };
  CHECK(rules_with("") == R"(["configmaps"]is["secrets"]si)");
  CHECK(rules_with(their_config("secrets")) == R"(["configmaps"]is["secrets"]sia)");
  CHECK(rules_with(their_config("configmaps, pods")) == R"(["configmaps"]ais["secrets"]si["pods"]a)");
  CHECK(rules_with(their_config("'*.*'")) == R"(["configmaps"]ais["secrets"]sia["*.*"]a)");
  CHECK_THAT(rules_with(their_config("secrets", "kms: {name: vault}")), Contains("a KMS encrypts this cluster's secrets"));
  CHECK_THAT(rules_with("resources: ["), Contains("can't be read"));
}

TEST_CASE("a static pod is judged by its own probes", "[member]") {
  const StaticPod pod(R"({"spec": {"containers": [{"ports": [{"name": "probe-port", "containerPort": 2381}],
    "livenessProbe": {"httpGet": {"host": "::1", "path": "/livez", "port": "probe-port", "scheme": "HTTP"}},
    "readinessProbe": {"httpGet": {"path": "/readyz", "port": 6443, "scheme": "HTTPS"}}}]}})");
  CHECK(pod.probe_urls() == Words{"http://[::1]:2381/livez", "https://127.0.0.1:6443/readyz"});
}
