#include "src/agent/kubeadm/testing_programs.hpp"

using namespace endstate::agent::kubeadm;
using namespace endstate::agent::kubeadm::testing;

TEST_CASE("a call tells an answer from none", "[member]") {
  World world;
  const auto etcd = in_plain(url_of(world.add_member().address, "2379"));
  KubeadmNode node;
  CHECK_THAT(node.call({etcd + "/v3/kv/range", "POST", R"({"key":"YQ=="})"}).value().body, Catch::Contains(R"("count":"1")"));
  CHECK(node.call({etcd + "/nothing"}).value().status == 404);
  world.first().reinstall();
  CHECK_THAT(node.call({etcd + "/version"}).error().message, Catch::Contains("curl: (7)"));
}

TEST_CASE("a file that can't be read isn't taken for an empty one", "[member]") {
  World world;
  auto& host = world.add_host();
  host.put(in(in(at::journal, entry::version), "makes it a folder"), "");
  CHECK_THAT(host.steps.check("1.35.2").error().message, Catch::Contains("can't read /var/lib/endstate-kubeadm/version"));
}
