#include "src/agent/kubeadm/testing_programs.hpp"

using namespace endstate::agent::kubeadm;
using namespace endstate::agent::kubeadm::testing;
using Catch::Contains;

namespace {

// Starts the steps as the plugin does (src/kubectl/restore).
struct BackedUp : World {
  const std::string snapshot = folder + "/snapshot";
  given::RestoreRequest request{.bump = 1000, .backup = "backup", .revived = "then", .keys = played_keys};
  int runs = 0, saved = 0;

  void back_up() {
    write(first());
    saved = writes;
    const auto ended = KubeadmNode().run(
        {etcd_program("etcdctl"), "--endpoints", in_plain(url_of(first().address, "2379")), "snapshot", "save", snapshot});
    REQUIRE(ended->code == 0);
  }
  bool restore(const std::vector<PlayedHost*>& all) {
    std::string peers;
    for (auto* host : all) {
      const auto seen = host->steps.look(request);
      if (!seen) return false;
      peers.append(peers.empty() ? "" : ",").append(seen->at("peer"));
      fs::copy_file(snapshot, host->outside(std::string(given::snapshot_file)), fs::copy_options::overwrite_existing);
    }
    request.peers = peers;
    request.run = std::to_string(++runs);
    return std::ranges::all_of(all, [&](auto* host) { return host->steps.unpack(request).has_value(); }) &&
           std::ranges::all_of(all, [&](auto* host) { return host->steps.switch_data(request).has_value(); });
  }
  bool revive(PlayedHost& host) {
    const auto seen = host.steps.look_at_server(request);
    if (!seen) return false;
    if (!seen->contains("revived") && !(host.steps.lay_out(request) && restore({&host}))) return false;
    return host.steps.serve(request) && (seen->contains("registered") || host.steps.register_node(request));
  }
};

}  // namespace

TEST_CASE("a restore that is interrupted at any point ends when it is run again, and keeps the former data", "[member]") {
  const auto fault = GENERATE(Fault::without_power, Fault::failed);
  BackedUp world;
  const std::vector all{&world.add_member(), &world.add_member(), &world.add_member()};
  auto& host = *all[1];
  world.back_up();
  const auto before = [&] {
    for (auto* one : all)
      for (const auto& name : one->list(one->data).value())
        if (name.starts_with("before-")) fs::remove_all(one->outside(in(one->data, name)));
    host.put(in(host.data, "member/mark"), "former");
    world.write(host);
    world.version = "v1.34.0";
  };
  const auto after = [&](bool has_ended) {
    host.has_kubelet = true;
    host.tend_pods();
    if (!*host.has(in(host.data, "member"))) REQUIRE_FALSE(host.steps.leave());
    if (!has_ended) REQUIRE(world.restore(all));
    for (auto* one : all) {
      CHECK(world.writes_in(*one) == world.saved);
      CHECK_FALSE(one->has_begun_empty);
      CHECK(one->list(at::manifests)->size() == (one == all[0] ? 4 : 5));
    }
    CHECK(world.members(host).size() == 3);
    CHECK(world.version == "v1.35.1");
    CHECK(std::ranges::any_of(host.list(host.data).value(), [&](const auto& name) { return *host.has(in(in(host.data, name), "mark")); }));
  };
  at_each_point(
      "restore", host, fault, before, [&] { return world.restore(all); }, after);
}

TEST_CASE("an empty server becomes the only member, and never serves without the data", "[member]") {
  const auto fault = GENERATE(Fault::killed, Fault::failed);
  BackedUp world;
  auto& host = world.add_member();
  world.back_up();
  world.request.settings = std::format(played_settings, "", "");
  CHECK_THAT(host.steps.look_at_server(world.request).error().message, Contains("isn't empty"));
  CHECK_FALSE(host.steps.lay_out(world.request));
  const auto after = [&](bool has_ended) {
    if (!has_ended) REQUIRE(world.revive(host));
    CHECK(world.writes_in(host) == world.saved);
    CHECK_FALSE(host.has_begun_empty);
    CHECK(host.list(at::manifests)->size() == 5);
    REQUIRE(host.steps.end_revival(world.request));
    CHECK_FALSE(host.steps.look_at_server(world.request));
  };
  at_each_point(
      "revival", host, fault, [&] { host.reinstall(); }, [&] { return world.revive(host); }, after);
}
