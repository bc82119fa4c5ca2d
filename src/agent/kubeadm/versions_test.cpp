#include "src/agent/kubeadm/testing_programs.hpp"

using namespace endstate::agent::kubeadm;
using namespace endstate::agent::kubeadm::testing;
using Catch::Contains;

TEST_CASE("an upgrade that is interrupted at any point can be tried again", "[member]") {
  const auto fault = GENERATE(Fault::killed, Fault::without_power, Fault::failed);
  World world;
  world.add_member(), world.add_member();
  auto& host = world.add_member();
  int patch = 1;
  const auto version = [&](int step) { return std::format("1.35.{}", patch + step); };
  const auto after = [&](bool /*has_ended*/) {
    world.write(world.first());
    const auto noted = host.get(in(at::journal, entry::version));
    if (fault == Fault::failed) CHECK(host.get(in(at::kubelet, "config.yaml")) + "\n" == "v" + noted);
    host.has_kubelet = true;
    REQUIRE(host.steps.check(version(1)));
    REQUIRE(host.steps.upgrade(version(1)));
    CHECK(host.get(in(at::kubelet, "config.yaml")) == "v" + version(1));
    CHECK(host.get(std::format("{}/kubelet-{}/config.yaml", at::journal, version(0))) == "v" + version(0));
    CHECK(world.version == "v" + version(1));
    CHECK(host.list(at::kubeadm_copies)->size() == 1);
    CHECK(world.writes_in(host) == world.writes);
    CHECK_FALSE(*host.has(in(at::journal, entry::upgrading)));
    ++patch;
  };
  at_each_point(
      "upgrade", host, fault, [] {}, [&] { return host.steps.upgrade(version(1)).has_value(); }, after);
}

TEST_CASE("an upgrade is refused before it changes a member", "[member]") {
  World world;
  auto& host = world.add_member();
  CHECK_THAT(host.steps.check("1.34.9").error().message, Contains("can't go down from 1.35.1 to 1.34.9"));
  const auto scheduler = in(at::manifests, "kube-scheduler.yaml");
  host.put(scheduler, host.get(scheduler) + "\n    - --v=3\n");
  CHECK_THAT(host.steps.check("1.35.2").error().message, Contains("kube-scheduler.yaml was edited by hand") && Contains("> - --v=3"));
  REQUIRE(host.steps.accept());
  CHECK(host.steps.check("1.35.2"));
  host.put(std::string(given::settings_file), "");
  CHECK_THAT(host.steps.check("1.35.2").error().message, Contains("wasn't adopted"));
}

TEST_CASE("an edit by hand after a killed upgrade isn't taken for kubeadm's", "[member]") {
  World world;
  auto& host = world.add_member();
  const auto scheduler = in(at::manifests, "kube-scheduler.yaml");
  for (int point = 0; !host.get(scheduler).contains("v1.35.2"); ++point) {
    host.arm(Fault::killed, point);
    REQUIRE_THROWS_AS(host.steps.upgrade("1.35.2"), Killed);
  }
  REQUIRE(host.steps.check("1.35.2"));
  host.put(scheduler, host.get(scheduler) + "\n    - --v=3\n");
  fs::last_write_time(host.outside(scheduler), fs::file_time_type::clock::now() + std::chrono::minutes(1));
  if (GENERATE(false, true)) REQUIRE(host.steps.upgrade("1.35.1"));  // it is rolled back
  const auto refused = host.steps.check("1.35.2");
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().message, Contains("kube-scheduler.yaml was edited by hand"));
  REQUIRE(host.steps.accept());
  CHECK(host.steps.check("1.35.2"));
}

TEST_CASE("only a program or a unit that a host doesn't have is passed over", "[member]") {
  struct Answering : KubeadmNode {
    Result<Exit> answer;
    Result<Exit> run(const Words& /*words*/, const std::string& /*log*/) override { return answer; }
  } node;
  Steps steps{node, [&](const Change& change) { return carry_out(node, change); }};
  node.answer = fail(Code::not_found, "no such file");
  CHECK(steps.hold());
  node.answer = fail(Code::unavailable, "no memory");
  CHECK_FALSE(steps.hold());
  node.answer = Exit{5};
  CHECK(carry_out(node, StopKubelet{}));
  node.answer = Exit{1};
  CHECK_FALSE(carry_out(node, StopKubelet{}));
}

// These are the files that steps.sh of 0.2.0 has left after an upgrade, and after one that has failed.
TEST_CASE("a worker goes back a minor version with the files that a stored package has kept", "[member]") {
  World world;
  auto& host = world.add_host();
  host.put(at::kubelet_conf, "kubelet");
  host.put("/var/lib/endstate-kubeadm/version", "1.35.1\n");
  for (const auto* file : kubelet_files) {
    host.put(in(at::kubelet, file), "new");
    host.put(in("/var/lib/endstate-kubeadm/kubelet-1.34.3", file), "old");
  }
  if (GENERATE(false, true)) host.put("/var/lib/endstate-kubeadm/upgrading", "");
  REQUIRE(host.steps.upgrade("1.34.3"));
  CHECK(host.get(in(at::kubelet, "config.yaml")) == "old");
  CHECK(host.get("/var/lib/endstate-kubeadm/kubelet-1.35.1/config.yaml") == "new");
  CHECK(host.get("/var/lib/endstate-kubeadm/version") == "1.34.3\n");
}

TEST_CASE("whoever has a renewed certificate in a kubeconfig is restarted, wherever the renewal is interrupted", "[member]") {
  const auto fault = GENERATE(Fault::killed, Fault::failed);
  constexpr std::chrono::days before{90};
  World world;
  auto& host = world.add_member();
  REQUIRE(host.steps.renew(before));
  CHECK(host.renewals == 0);
  const auto after = [&](bool /*has_ended*/) {
    REQUIRE(host.steps.renew(before));
    CHECK(host.days_left == 365);
    CHECK(host.renewals_at_restart == host.renewals);
  };
  at_each_point(
      "renewal", host, fault, [&] { host.days_left = 89; }, [&] { return host.steps.renew(before).has_value(); }, after);
}

TEST_CASE("a node's settings and its static pods are read as they are written", "[member]") {
  const auto settings = given::settings_in("PATH='/a:/b'\nignored=''\ntaints='[\"it'\\''s \\ x\"]'\nportal='1'\nport='6443'\n");
  CHECK(settings == given::NodeSettings{.path = "/a:/b", .port = "6443", .taints = R"(["it's \ x"])"});
  const StaticPod pod(R"(spec:
  containers:
  - image: kube:v1
    command: [kube, "--bind-address=::1", "--urls=a,b"]
    args:
    - --secure-port=443
    volumeMounts: [{name: keys, mountPath: /keys/}]
  volumes: [{name: keys, hostPath: {path: /etc/keys}}]
)");
  CHECK(local_url_of(pod) == "https://[::1]:443");
  CHECK(pod.first_of("urls") == "a");
  CHECK(pod.on_host("/keys/config") == "/etc/keys/config");
  CHECK(pod.on_host("/keystore") == "/keystore");
}
