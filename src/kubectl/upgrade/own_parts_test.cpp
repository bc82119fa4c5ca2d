#include "src/kubectl/upgrade/own_parts.hpp"

#include <catch2/catch.hpp>

using namespace endstate::kubectl;

TEST_CASE("an upgrade keeps own add-ons, edits, omissions and flags", "[kubectl][upgrade]") {
  const auto release = [](const std::string& v) {
    Json out;
    out["metadata"]["name"] = v;
    out["spec"]["components"]["kubeAPIServer"]["image"] = "r:5000/api:" + v;
    const auto addon = [&](const std::string& name) {
      return Json{{"name", name}, {"manifest", "made: " + v + "\nimage: r:5000/" + name + ":" + v + "\n"}};
    };
    out["spec"]["addons"] = Json::array({addon("dns"), addon("proxy"), addon("network")});
    return out;
  };
  const std::vector<Json> originals{release("1"), release("2")};
  auto ours = release("1");
  CHECK(with_own_parts(ours, release("2"), originals).version == release("2"));
  ours["spec"]["components"]["kubeAPIServer"]["args"] = {"--v=2"};
  ours["spec"]["addons"][1]["manifest"] = "mode: ipvs\nimage: r:5000/proxy:1\n";
  ours["spec"]["addons"][2] = {{"name", "cilium"}, {"manifest", "image: cilium:1"}};
  const auto carried = with_own_parts(ours, release("2"), originals).version;
  CHECK(carried["spec"] == Json::parse(R"({"components": {"kubeAPIServer": {"image": "r:5000/api:2", "args": ["--v=2"]}}, "addons": [
    {"name": "dns", "manifest": "made: 2\nimage: r:5000/dns:2\n"}, {"name": "proxy", "manifest": "mode: ipvs\nimage: r:5000/proxy:2\n"},
    {"name": "cilium", "manifest": "image: cilium:1"}]})"));
  CHECK(with_own_parts(carried, release("2"), originals).version == carried);
}
