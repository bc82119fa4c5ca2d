#include "controllers/cluster/hosted/children/safeguards.hpp"

#include <catch2/catch.hpp>

using namespace endstate;
using namespace endstate::cluster;

TEST_CASE("a flag that takes a protection away is reported", "[hosted]") {
  const auto [flag, lost] = GENERATE(table<const char*, const char*>({{"--authorization-mode=Node,RBAC,Webhook", ""},
                                                                      {"--enable-admission-plugins=AlwaysPullImages", ""},
                                                                      {"--disable-admission-plugins=DefaultStorageClass", ""},
                                                                      {"--authorization-mode=RBAC", "the Node authorizer"},
                                                                      {"--authorization-mode=Node,RBAC,AlwaysAllow", "RBAC"},
                                                                      {"--disable-admission-plugins=NodeRestriction", "NodeRestriction"}}));
  v1alpha1::Components components;
  components.kube_api_server.args = {flag};
  CHECK(lost_safeguards(components) == (*lost == '\0' ? "" : std::string(flag) + " replaces " + lost));
}

TEST_CASE("NodeRestriction stands beside a package's own admission plugins", "[hosted]") {
  v1alpha1::Component api_server;
  api_server.args = {"--enable-admission-plugins=AlwaysPullImages"};
  CHECK(needs_our_admission_flag(api_server));
  api_server.args = {"--enable-admission-plugins=AlwaysPullImages,NodeRestriction"};
  CHECK_FALSE(needs_our_admission_flag(api_server));
  api_server.args = {"--enable-admission-plugins=AlwaysPullImages", "--disable-admission-plugins=NodeRestriction"};
  CHECK_FALSE(needs_our_admission_flag(api_server));
}
