#include "controllers/guard/loop/disruptive.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/machine.hpp"
#include "controllers/common/indexes.hpp"
#include "reconcile/kube/certificates.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/rbac.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/plan/testing.hpp"

using namespace endstate;
using guard::disruptive;
using reconcile::Action, reconcile::JsonPatch, reconcile::kind_of, reconcile::Taint, reconcile::Verb;
namespace api = v1alpha1;

namespace {

template <class T>
Action of(Verb verb, const std::string& body = "{}", std::string_view subresource = {}) {
  return {.operation = reconcile::operation_of(verb, body, subresource), .kind = &kind_of<T>, .name = "x"};
}
bool node(const JsonPatch& patch) {
  return disruptive({.operation = reconcile::write::PatchSteps{patch}, .kind = &kind_of<reconcile::Node>, .name = "x"});
}
Taint taint(std::string_view key, std::string_view effect) { return {.key = key, .value = {}, .effect = effect}; }
JsonPatch opening() {
  return JsonPatch()
      .test("/spec/taints/1/key", "endstate.dev/not-ready")
      .test("/spec/taints/1/effect", "NoSchedule")
      .remove("/spec/taints/1");
}

}  // namespace

TEST_CASE("a patch that only stops or resumes the replacement of a control plane's pods isn't disruptive", "[guard][disruptive]") {
  const auto marked = [](const char* body) {
    auto action = of<reconcile::Deployment>(Verb::merge_patch, body);
    action.mark = "standstill/x";
    return disruptive(action);
  };
  CHECK_FALSE(marked(R"({"metadata":{"annotations":{"a":"b"}},"spec":{"paused":true}})"));
  CHECK_FALSE(marked(R"({"spec":{"updateStrategy":{"rollingUpdate":{"partition":2}}}})"));
  CHECK(marked(R"({"spec":{"paused":true,"replicas":0}})"));
  CHECK(disruptive(of<reconcile::Deployment>(Verb::merge_patch, R"({"spec":{"paused":true}})")));
}

TEST_CASE("a restore needs a permit to stop a control plane, and none to start it again", "[guard][disruptive]") {
  const auto scaled = [](std::int64_t replicas, const char* mark) {
    auto action = reconcile::write::patch(reconcile::kind_of<reconcile::StatefulSet>, {},
                                          reconcile::MergePatch().set({"spec", "replicas"}, replicas), "");
    action.mark = mark;
    return disruptive(action);
  };
  CHECK_FALSE(scaled(3, "restart/x"));
  CHECK(scaled(0, "restart/x"));
  CHECK(scaled(3, ""));
}

TEST_CASE("an object is encrypted again without a permit only by a patch that changes nothing", "[guard][disruptive]") {
  const auto marked = [](const char* body) {
    auto action = of<reconcile::Secret>(Verb::merge_patch, body);
    action.mark = "rewrite/x";
    return disruptive(action);
  };
  CHECK_FALSE(marked("{}"));
  CHECK(marked(R"({"data":{"a":null}})"));
}

TEST_CASE("every write of a pod is disruptive", "[guard][disruptive]") {
  CHECK(disruptive(of<reconcile::Pod>(Verb::create, "{}", "eviction")));
  for (const auto verb : {Verb::create, Verb::apply, Verb::update, Verb::merge_patch, Verb::json_patch, Verb::remove})
    CHECK(disruptive(of<reconcile::Pod>(verb)));
}

TEST_CASE("an annotation of a pod isn't disruptive, but a label may remove the pod from a Service", "[guard][disruptive]") {
  CHECK_FALSE(disruptive(of<reconcile::Pod>(Verb::merge_patch, R"({"metadata":{"annotations":{"a":null,"b":"c"}}})")));
  for (const auto* body : {R"({"metadata":{"labels":{"a":"b"}}})", R"({"metadata":{"annotations":{"a":"b"},"labels":{"a":"b"}}})",
                           R"({"metadata":{"annotations":{}},"spec":{}})", R"({"metadata":{"annotations":{},"finalizers":[]}})", "{}"})
    CHECK(disruptive(of<reconcile::Pod>(Verb::merge_patch, body)));
  CHECK(disruptive(of<reconcile::Pod>(Verb::merge_patch, R"({"metadata":{"annotations":{}}})", "status")));
  CHECK(disruptive(of<reconcile::PersistentVolumeClaim>(Verb::remove)));
  CHECK_FALSE(disruptive(of<reconcile::PersistentVolumeClaim>(Verb::create)));
}

TEST_CASE("a patch of a Service is disruptive, unless it changes only its ports or its annotations", "[guard][disruptive]") {
  CHECK_FALSE(disruptive(of<reconcile::Service>(Verb::merge_patch, R"({"spec":{"ports":[{"port":1}]}})")));
  CHECK_FALSE(disruptive(of<reconcile::Service>(Verb::merge_patch, R"({"metadata":{"annotations":{"a":null}}})")));
  CHECK_FALSE(disruptive(of<reconcile::PersistentVolumeClaim>(Verb::merge_patch, R"({"metadata":{"annotations":{"a":"b"}}})")));
  CHECK(disruptive(of<reconcile::Service>(Verb::merge_patch, R"({"spec":{"selector":{"a":"b"}}})")));
  CHECK(disruptive(of<reconcile::Service>(Verb::remove)));
}

TEST_CASE("every write of a HostAssignment is disruptive, except of its status; of a Host only the deletion is", "[guard][disruptive]") {
  for (const auto verb : {Verb::create, Verb::apply, Verb::update, Verb::merge_patch, Verb::json_patch, Verb::remove})
    CHECK(disruptive(of<api::HostAssignment>(verb)));
  CHECK_FALSE(disruptive(of<api::HostAssignment>(Verb::merge_patch, "{}", "status")));
  CHECK_FALSE(disruptive(of<api::Host>(Verb::merge_patch)));
  CHECK(disruptive(of<api::Host>(Verb::remove)));
}

TEST_CASE("desired states and records are not disruptive", "[guard][disruptive]") {
  for (const auto verb : {Verb::create, Verb::apply, Verb::update, Verb::merge_patch, Verb::json_patch, Verb::remove})
    CHECK_FALSE(disruptive(of<api::Machine>(verb)));
  CHECK_FALSE(disruptive(of<api::Machine>(Verb::apply, "{}", "status")));
}

TEST_CASE("enrolment needs no permit for its tokens, its hosts' roles and approvals, but for all other objects of these kinds",
          "[guard][disruptive]") {
  const auto named = [](Action a, std::string_view name_space, std::string_view name) {
    a.name_space = name_space;
    a.name = name;
    return a;
  };
  for (const auto verb : {Verb::create, Verb::merge_patch, Verb::remove}) {
    CHECK_FALSE(disruptive(named(of<reconcile::Secret>(verb), "default", "endstate-host-u1")));
    CHECK_FALSE(disruptive(named(of<reconcile::Secret>(verb), "default", "endstate-enrol-u1")));
  }
  CHECK(disruptive(named(of<reconcile::Secret>(Verb::remove), "default", "c-ca")));
  CHECK_FALSE(disruptive(named(of<reconcile::Secret>(Verb::remove), "kube-system", "bootstrap-token-abcdef")));
  CHECK_FALSE(disruptive(named(of<reconcile::Secret>(Verb::remove), "kube-system", "endstate-host-u1")));  // a copy, for its packages
  CHECK(disruptive(named(of<reconcile::Secret>(Verb::remove), "kube-system", "endstate-enrol-u1")));
  CHECK_FALSE(disruptive(named(of<reconcile::ClusterRole>(Verb::create), "", "endstate:host:u1")));
  CHECK(disruptive(named(of<reconcile::ClusterRole>(Verb::create), "", "cluster-admin")));
  CHECK_FALSE(disruptive(named(of<reconcile::ClusterRole>(Verb::apply), "", "endstate:host:u1")));
  CHECK(disruptive(named(of<reconcile::ClusterRole>(Verb::apply), "", "cluster-admin")));
  CHECK(disruptive(named(of<reconcile::ClusterRoleBinding>(Verb::remove), "", "endstate:host:u1")));
  CHECK_FALSE(disruptive(named(of<reconcile::RoleBinding>(Verb::remove), "endstate-system", "endstate:host:u1")));
  CHECK(disruptive(named(of<reconcile::RoleBinding>(Verb::remove), "default", "endstate:host:u1")));
  CHECK_FALSE(disruptive(of<reconcile::CertificateSigningRequest>(Verb::merge_patch, "{}", "approval")));
  CHECK(disruptive(of<reconcile::CertificateSigningRequest>(Verb::remove)));
}

TEST_CASE("a kind that isn't listed is disruptive", "[guard][disruptive]") {
  CHECK(disruptive(of<reconcile::Lease>(Verb::remove)));
  CHECK(disruptive(of<reconcile::ConfigMap>(Verb::merge_patch)));
}

TEST_CASE("nodes: closing them, evicting pods, and unknown changes are disruptive", "[guard][disruptive]") {
  for (const auto verb : {Verb::create, Verb::apply, Verb::update, Verb::remove}) CHECK(disruptive(of<reconcile::Node>(verb)));
  CHECK(disruptive(of<reconcile::Node>(Verb::apply, "{}", "status")));
  CHECK(node(JsonPatch().add("/spec/taints/-", taint("endstate.dev/isolated", "NoSchedule"))));
  CHECK(node(JsonPatch().add("/spec/taints", std::vector{taint("endstate.dev/not-ready", "NoSchedule")})));
  CHECK(node(JsonPatch().add("/spec/taints/-", taint("gpu", "NoExecute"))));
  CHECK(node(JsonPatch().add("/spec/taints/-", taint("gpu", "NoSchedule"))));
  CHECK(node(JsonPatch().add("/spec/taints", std::vector{taint("a", "PreferNoSchedule"), taint("b", "NoSchedule")})));
  CHECK(node(JsonPatch().replace("/spec/taints/0/effect", "NoExecute")));
  CHECK(node(JsonPatch().replace("/spec/unschedulable", true)));
  CHECK(node(JsonPatch().add("/spec/unschedulable", true)));
  CHECK_FALSE(node(JsonPatch().remove("/spec/unschedulable").add("/spec/providerID", "endstate://ns/h1/uid")));
  CHECK(node(JsonPatch().add("/spec", reconcile::NodeSpec())));
  CHECK(node(JsonPatch().replace("/metadata/ownerReferences", reconcile::SharedList<reconcile::OwnerReference>())));
  // The contents of a raw value are unknown.
  CHECK(node(JsonPatch().add("/spec/taints/-", reconcile::Value::raw(R"({"effect":"PreferNoSchedule"})"))));
  CHECK(node(JsonPatch().add("/spec/taints", reconcile::Value::raw("[]"))));
  CHECK(disruptive(of<reconcile::Node>(Verb::merge_patch, R"({"spec":{"unschedulable":true}})")));
  CHECK(disruptive(of<reconcile::Node>(Verb::merge_patch, R"({"metadata":{},"spec":{}})")));
}

TEST_CASE("every change of a HostAssignment's spec is disruptive, except its identity; annotations are not", "[guard][disruptive]") {
  for (const auto verb : {Verb::create, Verb::update, Verb::merge_patch, Verb::json_patch, Verb::remove})
    CHECK(disruptive(of<api::HostAssignment>(verb)));
  CHECK_FALSE(disruptive(of<api::HostAssignment>(Verb::merge_patch, R"({"metadata":{"annotations":{"endstate.dev/prefetch":"{}"}}})")));
  CHECK(disruptive(of<api::HostAssignment>(Verb::merge_patch, R"({"metadata":{"annotations":{}},"spec":{"revision":"x"}})")));
  CHECK_FALSE(disruptive(of<api::HostAssignment>(Verb::merge_patch, R"({"spec":{"identity":2}})")));
  CHECK(disruptive(of<api::HostAssignment>(Verb::merge_patch, R"({"spec":{"identity":2,"revision":"x"}})")));
  CHECK(disruptive(of<api::HostAssignment>(Verb::merge_patch, R"({"metadata":{},"spec":{"identity":2}})")));
  CHECK(disruptive(of<api::HostAssignment>(Verb::update, R"({"spec":{"identity":2}})")));
}

TEST_CASE("nodes: labels, annotations, and opening them are not disruptive", "[guard][disruptive]") {
  CHECK_FALSE(
      node(JsonPatch().add("/metadata/labels/a", "b").add("/metadata/annotations", reconcile::Labels()).remove("/metadata/labels/c")));
  CHECK_FALSE(disruptive(of<reconcile::Node>(Verb::merge_patch, R"({"metadata":{"labels":{"a":"b"}}})")));
  CHECK_FALSE(node(opening()));
  CHECK_FALSE(node(opening().add("/spec/taints/-", taint("gpu", "NoSchedule"))));
  CHECK_FALSE(node(JsonPatch().add("/spec/taints/-", taint("gpu", "PreferNoSchedule"))));
  CHECK(node(opening().add("/spec/taints/-", taint("gpu", "NoExecute"))));
  CHECK(
      node(opening().add("/spec/taints/-", taint("endstate.dev/isolated", "NoSchedule"))));  // opened with one hand, closed with the other
  // These patches look similar, but don't open the node.
  CHECK(node(JsonPatch().test("/spec/taints/1/key", "endstate.dev/not-ready").add("/spec/taints/-", taint("gpu", "NoSchedule"))));
  CHECK(node(JsonPatch()
                 .test("/spec/taints/1/key", "endstate.dev/not-ready")
                 .remove("/spec/taints/0")
                 .add("/spec/taints/-", taint("gpu", "NoSchedule"))));
}

TEST_CASE("the add-on loop may apply and delete objects in a hosted cluster, but not those of hosts", "[guard][disruptive]") {
  const auto addon = [](Action a) {
    a.cluster = "prod/hz-a";
    a.mark = "addon/x";
    return a;
  };
  CHECK_FALSE(disruptive(addon(of<reconcile::ConfigMap>(Verb::apply))));
  CHECK_FALSE(disruptive(addon(of<reconcile::ConfigMap>(Verb::remove))));
  CHECK_FALSE(disruptive(addon(of<reconcile::ClusterRole>(Verb::apply))));
  CHECK_FALSE(disruptive(addon(of<reconcile::Deployment>(Verb::remove))));  // the release of the package had permits
  CHECK(disruptive(addon(of<reconcile::ConfigMap>(Verb::merge_patch))));
  CHECK(disruptive(addon(of<reconcile::Pod>(Verb::remove))));
  auto stuck = addon(of<reconcile::Pod>(Verb::remove));
  stuck.mark += "stuck pod";
  CHECK_FALSE(disruptive(stuck));
  Action helm{.operation = reconcile::write::Start{}, .kind = &reconcile::kind_of<api::Machine>};
  CHECK(disruptive(helm));
  CHECK_FALSE(disruptive(addon(helm)));
  CHECK(disruptive(addon(of<reconcile::Node>(Verb::remove))));
  CHECK(disruptive(addon(of<api::HostAssignment>(Verb::apply))));
  auto meta = addon(of<reconcile::ConfigMap>(Verb::apply));
  meta.cluster.clear();
  CHECK(disruptive(meta));  // the meta cluster has no add-ons
}
