#include "controllers/rehearsal/loop/kubeadm_config.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

TEST_CASE("etcd's version in kubeadm-config is a tag, absent, or unknown", "[rehearsal]") {
  const auto tag_in = [](const char* text) {
    const nlohmann::json map{{"metadata", {{"name", "kubeadm-config"}}}, {"data", {{"ClusterConfiguration", text}}}};
    return endstate::rehearsal::etcd_tag_in(map.dump()).value_or("unknown");
  };
  CHECK(tag_in("etcd:\n  local:\n    dataDir: /var/lib/etcd\n    imageTag: 3.6.11-0\n") == "3.6.11-0");
  CHECK(tag_in("etcd:\n  local:\n    dataDir: /var/lib/etcd\n") == "");
  CHECK(tag_in("apiServer: {extraArgs: &same []}\nscheduler: {extraArgs: *same}\netcd: {local: {imageTag: 3.6.11-0}}\n") == "3.6.11-0");
  CHECK(tag_in("etcd: [") == "unknown");
  CHECK(tag_in("") == "unknown");
}
