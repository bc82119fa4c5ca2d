#include "src/agent/kubeadm/etcd_members.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>

namespace {

// The members a, b, c and d. This host is a.
struct FakeEtcd {
  using Answer = reconcile::Result<std::string>;
  std::set<char> members{'a', 'b', 'c', 'd'}, silent, without_node;
  std::string removed;
  bool api_fails = false, ignores_removals = false;

  static std::string url(char member, const char* port) { return std::string("https://") + member + port; }
  Answer api(const std::string& path) const {
    if (path.starts_with("/api/v1/nodes/"))
      return api_fails ? "busy" : without_node.contains(path.back()) ? R"({"reason":"NotFound"})" : "{}";
    nlohmann::json pods;
    for (const char m : members)
      pods["items"].emplace_back()["metadata"]["annotations"]["kubeadm.kubernetes.io/etcd.advertise-client-urls"] = url(m, ":2379");
    return pods.dump();
  }
  Answer etcd(const std::string& at, const std::string& body) {
    if (silent.contains(at[8])) return reconcile::fail(reconcile::Code::unavailable, "refused");
    if (at.ends_with("/remove") && !ignores_removals) members.erase((removed += nlohmann::json::parse(body).value("ID", "")).back());
    nlohmann::json list{{"header", {{"member_id", at.substr(8, 1)}}}};
    for (const char m : members)
      list["members"].push_back(
          {{"ID", std::string(1, m)}, {"name", std::string(1, m)}, {"peerURLs", {url(m, ":2380")}}, {"clientURLs", {url(m, ":2379")}}});
    return list.dump();
  }
  bool leaves(const char* peer = "https://a:2380") {
    return endstate::agent::remove_from_etcd({std::bind_front(&FakeEtcd::api, this), std::bind_front(&FakeEtcd::etcd, this)}, peer)
        .has_value();
  }
};

TEST_CASE_METHOD(FakeEtcd, "only a member that is silent and has no Node is removed, and before this host's", "[agent]") {
  silent = {'b', 'c'};
  without_node = {'c', 'd'};
  api_fails = GENERATE(false, true);
  CHECK(leaves());
  CHECK(leaves());
  CHECK(removed == (api_fails ? "a" : "ca"));
}

TEST_CASE_METHOD(FakeEtcd, "a member hasn't left unless another one says so", "[agent]") {
  CHECK_FALSE(leaves(""));
  SECTION("it is the only one") { members = {'a'}; }
  SECTION("the others are silent") { silent = without_node = {'b', 'c', 'd'}; }
  SECTION("it is still listed") { ignores_removals = true; }
  CHECK_FALSE(leaves());
  CHECK(removed.empty());
}

}  // namespace
