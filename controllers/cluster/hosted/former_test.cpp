// Checks that an upgrade of endstate doesn't change running control planes, and where pods are placed.
#include "controllers/cluster/hosted/former.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "controllers/cluster/hosted/children/covers.hpp"
#include "controllers/cluster/hosted/testing_former.hpp"

using namespace endstate::cluster;
using nlohmann::json;
namespace api = endstate::v1alpha1;

namespace {

// The cluster from which testing_former.hpp was taken.
Site site() {
  Site s;
  s.name = "hz-a";
  s.name_space = "prod";
  s.uid = "u1";
  s.pod_range = "10.128.0.0/14";
  s.service_range = "10.112.0.0/16";
  s.service_address = "10.96.7.1";
  s.created = true;
  for (std::int64_t i = 0; i < s.members; ++i) s.member_addresses.push_back("10.96.8." + std::to_string(i));
  return s;
}
PartVersion version(const char* package = "v1.34.4-r1", const char* image = "k/x:1") {
  return {.package = package, .component = {.image = image, .args = {}, .resources = {}}, .trust = "t1"};
}
const std::string former_text = nlohmann::ordered_json::parse(former_etcd).dump();

// Returns the workload as the API server stores it.
reconcile::Workload stored(const ChildObject& child) {
  reconcile::Workload out;
  out.metadata = child.metadata;
  out.spec = child.spec;
  return out;
}
reconcile::Workload former() {
  reconcile::Workload out;
  out.spec.raw = former_text;
  out.metadata.annotations.set(api::annotation::package_version, "v1.34.4-r1");
  return out;
}
json pod(const ChildObject& child) { return json::parse(child.spec.raw.view())["template"]["spec"]; }
bool is_apart(const ChildObject& child) {
  return pod(child)["affinity"]["podAntiAffinity"].contains("requiredDuringSchedulingIgnoredDuringExecution");
}

}  // namespace

TEST_CASE("an upgrade of endstate doesn't change a byte in the pod templates of running Clusters", "[hosted]") {
  const auto there = former();
  CHECK(workload_after(site(), ControlPlanePart::etcd, version(), &there).spec.raw == former_text);
  CHECK(workload_after(site(), ControlPlanePart::etcd, version("v1.34.5-r1"), &there).spec.raw == former_text);  // a release of other parts
  // If it was edited by hand, it is put back to what it was.
  auto edited = there;
  edited.spec.raw = json::parse(former_text).patch(json::parse(R"([{"op": "replace", "path": "/replicas", "value": 1}])")).dump();
  CHECK(workload_after(site(), ControlPlanePart::etcd, version(), &edited).spec.raw == former_text);
  // 0.2.0 has rolled a release back to it, and its apply has left a field of the new template.
  auto taken_back = there;
  auto left = json::parse(former_text);
  left["template"]["spec"]["topologySpreadConstraints"] = json::parse(R"([{"maxSkew": 1}])");
  taken_back.spec.raw = left.dump();
  taken_back.metadata.annotations.set("endstate.dev/former-package", "v1.34.4-r1");
  CHECK(workload_after(site(), ControlPlanePart::etcd, version(), &taken_back).spec.raw == former_text);
}

TEST_CASE("a release uses the new pod template, and so does its rollback", "[hosted]") {
  const auto before = former();
  const auto released = workload_after(site(), ControlPlanePart::etcd, version("v2", "k/x:2"), &before);
  CHECK(pod(released).contains("topologySpreadConstraints"));
  CHECK_FALSE(is_apart(released));  // its members may still share a node, so none becomes unschedulable
  const auto there = stored(released);
  CHECK(workload_after(site(), ControlPlanePart::etcd, version("v2", "k/x:2"), &there) == released);
  const auto back = workload_after(site(), ControlPlanePart::etcd, version(), &there);
  CHECK(pod(back).contains("topologySpreadConstraints"));
  CHECK(pod(back)["containers"][0]["image"] == "k/x:1");
  CHECK_FALSE(is_apart(back));
}

TEST_CASE("setting `placement` brings the new pod template at once, and removing it again removes its effect", "[hosted]") {
  const auto before = former();
  auto s = site();
  s.placement = {
      .node_selector = {{"pool", "control-planes"}},
      .tolerations = {{.key = "pool", .op = api::TolerationOperator::exists, .value = {}, .effect = api::TaintEffect::no_schedule}},
      .priority_class_name = "control-planes",
      .image_pull_secrets = {{"registry"}},
      .etcd_anti_affinity = {}};
  const auto placed = workload_after(s, ControlPlanePart::etcd, version(), &before);
  CHECK(pod(placed)["nodeSelector"] == json{{"pool", "control-planes"}});
  CHECK(pod(placed)["tolerations"] == json::parse(R"([{"operator": "Exists", "key": "pool", "effect": "NoSchedule"}])"));
  CHECK(pod(placed)["priorityClassName"] == "control-planes");
  CHECK(pod(placed)["imagePullSecrets"] == json::parse(R"([{"name": "registry"}])"));
  const auto job = pod(etcd_job(s, {.name = "x", .operation = "x", .annotations = {}, .image = "k/x:1", .first = {}, .then = {}}));
  for (const auto* field : {"nodeSelector", "tolerations", "priorityClassName", "imagePullSecrets"})
    CHECK(job[field] == pod(placed)[field]);

  const auto there = stored(placed);
  const auto unplaced = workload_after(site(), ControlPlanePart::etcd, version(), &there);
  CHECK_FALSE(covers(placed.spec.raw, unplaced.spec.raw));
  CHECK(pod(unplaced)["nodeSelector"].empty());
}

TEST_CASE("members of etcd never share a node unless they may already have, or the Cluster allows it", "[hosted]") {
  using enum api::AntiAffinity;
  const auto old = former();
  auto fresh = site();
  fresh.created = false;
  const auto apart = stored(workload_after(fresh, ControlPlanePart::etcd, version(), nullptr));
  struct Row {
    const char* what;
    std::optional<api::AntiAffinity> setting;
    const reconcile::Workload* there;
    bool created;
    std::int64_t members;
    bool is_apart;
  };
  const Row rows[] = {{"a new Cluster", {}, nullptr, false, 3, true},
                      {"a new Cluster of one", {}, nullptr, false, 1, false},
                      {"the same, later", {}, &apart, true, 3, true},
                      {"allowed to share", preferred, &apart, true, 3, false},
                      {"new, and allowed to share", preferred, nullptr, false, 3, false},
                      {"former, and not allowed to share", required, &old, true, 3, true},
                      {"its StatefulSet is gone, so the nodes of its volumes are unknown", {}, nullptr, true, 3, false}};
  for (const auto& row : rows) {
    INFO(row.what);
    auto s = site();
    s.placement.etcd_anti_affinity = row.setting;
    s.created = row.created;
    s.members = row.members;
    CHECK(is_apart(workload_after(s, ControlPlanePart::etcd, version(), row.there)) == row.is_apart);
  }
}

TEST_CASE("a former NetworkPolicy allows any egress until a user deletes it; a new one restricts it", "[hosted]") {
  HostedFacts facts;
  auto s = site();
  const auto types = [&] {
    keep_egress(facts, s);
    for (const auto& c : guards(s))
      if (c.kind == &reconcile::kind_of<reconcile::NetworkPolicy> && c.metadata.name == "hz-a-apiserver")
        return json::parse(c.spec.raw.view())["policyTypes"];
    return json();
  };
  CHECK(types() == json{"Ingress", "Egress"});
  ChildObject there{.kind = &reconcile::kind_of<reconcile::NetworkPolicy>, .metadata = {}, .spec = {}};
  there.metadata.name = "hz-a-apiserver";
  there.spec.raw = R"({"policyTypes": ["Ingress"]})";
  facts.children = {there};
  CHECK(types() == json{"Ingress"});
  facts.children[0].spec.raw = R"({"policyTypes": ["Ingress", "Egress"]})";
  CHECK(types() == json{"Ingress", "Egress"});
}
