#include "src/agent/kubeadm/testing_programs.hpp"

using namespace endstate::agent::kubeadm;
using namespace endstate::agent::kubeadm::testing;
using Catch::Contains;

namespace {

using Names = std::multiset<std::string>;

void check_vote_has_data(World& world, PlayedHost& host) {
  if (world.members(world.first()).contains(host.name)) CHECK(*host.has(in(host.data, "member/snap/db")));
}

void make_leave(World& world, PlayedHost& host) {
  const auto left = host.steps.leave();
  INFO((left ? "" : left.error().message));
  REQUIRE(left);
  world.nodes.erase(host.name);
}

}  // namespace

TEST_CASE("a join that is interrupted at any point ends when it is run again", "[member]") {
  const auto [others, fault] = GENERATE(table<int, Fault>({{2, Fault::killed}, {2, Fault::failed}, {1, Fault::without_power}}));
  World world;
  for (int i = 0; i < others; ++i) world.add_member();
  auto all = world.members(world.first());
  auto& host = world.add_host();
  all.insert(host.name);
  const auto after = [&](bool has_ended) {
    if (others > 1) world.write(world.first()), check_vote_has_data(world, host);  // one of two voters is no quorum
    if (!has_ended) REQUIRE(host.steps.join());
    host.has_kubelet = true;  // the step is a hook before its start
    world.write(host);
    CHECK(world.members(host) == all);
    CHECK(world.writes_in(host) == world.writes);
    CHECK(*host.has(in(at::manifests, "vip.yaml")));
    CHECK(host.steps.check("1.36.0"));
    CHECK_FALSE(*host.has(at::kept));
    make_leave(world, host);
  };
  at_each_point(
      "join", host, fault, [&] { host.prepare(); }, [&] { return host.steps.join().has_value(); }, after);
}

TEST_CASE("a member that leaves keeps neither vote nor key, wherever it is interrupted", "[member]") {
  const auto fault = GENERATE(Fault::killed, Fault::without_power, Fault::failed);
  World world;
  world.add_member(), world.add_member();
  auto& host = world.add_host();
  const auto before = [&] {
    host.prepare();
    REQUIRE(host.steps.join());
    world.write(host);
  };
  const auto after = [&](bool has_ended) {
    world.write(world.first());
    check_vote_has_data(world, host);
    if (!has_ended) make_leave(world, host);
    world.nodes.erase(host.name);
    CHECK(world.members(world.first()) == Names{"h1", "h2"});
    CHECK(world.writes_in(world.first()) == world.writes);
    CHECK(host.secrets() == Words());
    CHECK_FALSE(host.has_begun_empty);
  };
  at_each_point(
      "leave", host, fault, before, [&] { return host.steps.leave().has_value(); }, after);
}

TEST_CASE("the first start of a cluster can be interrupted, and its end is never repeated", "[member]") {
  const auto fault = GENERATE(Fault::killed, Fault::failed);
  World world;
  auto& host = world.add_host();
  const auto before = [&] {
    host.reinstall(), host.prepare();
    fs::remove(host.outside(std::string(given::keys_file)));
    host.put(in(at::journal, entry::first_config), "{}");
    world.writes = 0;
  };
  const auto after = [&](bool /*has_ended*/) {
    REQUIRE(host.steps.join());
    world.write(host);
    REQUIRE(host.steps.join());
    CHECK(world.writes_in(host) == 1);
    CHECK_FALSE(*host.has(in(at::journal, entry::first_config)));
  };
  at_each_point(
      "first start", host, fault, before, [&] { return host.steps.join().has_value(); }, after);
}

TEST_CASE("a host keeps its data and keys unless another member has let it go", "[member]") {
  World world;
  auto& host = world.add_member();
  world.write(host);
  const auto had = host.secrets().size();
  SECTION("as the last member") { CHECK_THAT(host.steps.leave().error().message, Contains("keeps its data and keys")); }
  SECTION("with a manifest that can't be read") {
    host.has_kubelet = false;
    host.put(in(at::manifests, etcd_file), "spec: [");
    CHECK_THAT(host.steps.leave().error().message, Contains("can't be read"));
  }
  SECTION("with a mark from an earlier life") {
    host.put(in(at::journal, entry::left), "");
    REQUIRE(host.steps.join());
    CHECK_THAT(host.steps.leave().error().message, Contains("keeps its data and keys"));
  }
  SECTION("without its kubelet's kubeconfig") {
    fs::remove(host.outside(at::kubelet_conf));
    if (GENERATE(false, true)) host.put(in(at::journal, entry::left), "");  // of an earlier life
    CHECK_THAT(host.steps.join().error().message, Contains("put that back"));
  }
  CHECK(host.secrets().size() == had);
  CHECK(world.writes_in(host) == 1);
}

TEST_CASE("data of somebody else are put aside", "[member]") {
  World world;
  auto& host = world.add_host();
  host.put(in(at::usual_data, "member/snap/db"), "theirs");
  REQUIRE(host.steps.leave());
  CHECK(host.get(in(in(at::kept, host.list(at::kept)->at(0)), "member/snap/db")) == "theirs");
}

TEST_CASE("the copy around an uninstall hook stays if that has deleted what it mustn't", "[member]") {
  World world;
  world.add_member();
  auto& host = world.add_member();
  const auto copy = host.steps.make_safety_copy();
  REQUIRE(copy);
  const std::string deleted = GENERATE("", "/etc/kubernetes/pki/etcd/ca.key", "/data/etcd/member", "by leaving");
  if (deleted.starts_with('/')) fs::remove_all(host.outside(deleted));
  if (deleted == "by leaving") make_leave(world, host);
  REQUIRE(host.steps.end_safety_copy(*copy));
  for (const char* file : {"member/snap/db", "pki/etcd/ca.key"})
    CHECK(*host.has(in(in(at::kept, *copy), file)) == deleted.starts_with('/'));
}
