#include "src/kubectl/objects/kubeconfig_file.hpp"

#include <catch2/catch.hpp>

#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/input/temporary_folder.hpp"

using namespace endstate::kubectl;

namespace {

// admin.conf as kubeadm writes it.
struct AdminConf {
  std::string ca = "Q0E=";
  std::string in_context;
  std::string preferences;
  std::string key = "b2xk";

  std::string text() const {
    return "apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: " + ca +
           "\n    server: https://10.0.0.10:6443\n  name: meta\ncontexts:\n- context:\n    cluster: meta\n" + in_context +
           "    user: kubernetes-admin\n  name: kubernetes-admin@meta\ncurrent-context: kubernetes-admin@meta\nkind: Config\n" +
           preferences + "users:\n- name: kubernetes-admin\n  user:\n    client-certificate-data: " + key +
           "\n    client-key-data: " + key + "\n";
  }
};

// A user who has this kubeconfig, and works in an empty folder.
struct Workstation {
  explicit Workstation(const AdminConf& config) {
    std::filesystem::current_path(folder.path());
    common.kubeconfig = folder.path() / "config";
    REQUIRE(write_private(common.kubeconfig, config.text()));
  }
  ~Workstation() { std::filesystem::current_path(before); }

  std::filesystem::path before = std::filesystem::current_path();
  TemporaryFolder folder = TemporaryFolder::make().value();
  Common common;
};

}  // namespace

TEST_CASE("the meta cluster's kubeconfig is renewed in its place, whichever Kubernetes has written it", "[kubectl]") {
  const AdminConf saved{.preferences = GENERATE("", "preferences: {}\n")};
  const AdminConf renewed{.preferences = GENERATE("", "preferences: {}\n"), .key = "bmV3"};
  const Workstation here(saved);
  CHECK(saved_kubeconfigs(renewed.text(), here.common) == std::vector{here.common.kubeconfig});
  REQUIRE(save_kubeconfig(renewed.text(), "", here.common));
  CHECK(read_whole_file(here.common.kubeconfig).value() == renewed.text());
  CHECK(!std::filesystem::exists("meta.kubeconfig"));
}

TEST_CASE("a kubeconfig of another cluster, or one that its user has added to, is neither replaced nor removed", "[kubectl]") {
  const auto theirs = GENERATE(AdminConf{.ca = "b3RoZXI="}, AdminConf{.in_context = "    namespace: shop\n"},
                               AdminConf{.preferences = "preferences:\n  colors: true\n"});
  const auto ours = AdminConf{}.text();
  const Workstation here(theirs);
  REQUIRE(save_kubeconfig(ours, "", here.common));
  CHECK(read_whole_file(here.common.kubeconfig).value() == theirs.text());
  CHECK(read_whole_file("meta.kubeconfig").value() == ours);
  CHECK(saved_kubeconfigs(ours, here.common) == std::vector<std::string>{"meta.kubeconfig"});
}
