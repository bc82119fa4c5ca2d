#include "controllers/cluster/addons/shared_fields.hpp"

#include <catch2/catch.hpp>

using namespace endstate::addons;

namespace {

std::string managed_by(const std::string& manager, const std::string& fields) {
  return R"({"metadata":{"managedFields":[{"manager":")" + manager + R"(","fieldsV1":)" + fields + "}]}}";
}

}  // namespace

TEST_CASE("replicas stay with an autoscaler, but not with kubectl", "[addons]") {
  const std::string body = R"({"spec":{"paused":false,"replicas":2}})", fields = R"({"f:spec":{"f:paused":{},"f:replicas":{}}})";
  CHECK(without_fields_of_others(body, managed_by("kube-controller-manager", fields)) == R"({"spec":{"paused":false}})");
  for (const auto* manager : {"kubectl", "kubectl-edit", "endstate-addons"})
    CHECK(without_fields_of_others(body, managed_by(manager, fields)) == body);
  CHECK(without_fields_of_others(body, "no JSON") == body);
}

TEST_CASE("a CA bundle stays with its injector, in just that webhook", "[addons]") {
  const auto stored = managed_by("cainjector", R"({"f:webhooks":{"k:{\"name\":\"a\"}":{"f:caBundle":{}}}})");
  CHECK(without_fields_of_others(R"({"webhooks":[{"caBundle":"","name":"a"},{"caBundle":"","name":"b"}]})", stored) ==
        R"({"webhooks":[{"name":"a"},{"caBundle":"","name":"b"}]})");
}

TEST_CASE("the fields of a former installer become endstate's, and a controller keeps its own", "[addons]") {
  const auto* stored = R"({"metadata":{"managedFields":[{"manager":"helm","operation":"Update","fieldsV1":{"f:data":{"f:old":{}}}},
    {"manager":"endstate-addons","operation":"Apply","fieldsV1":{"f:data":{"f:new":{}}}},{"manager":"cainjector"}]}})";
  CHECK(with_fields_of_installers(stored) ==
        R"([{"manager":"cainjector"},{"fieldsV1":{"f:data":{"f:new":{},"f:old":{}}},"manager":"endstate-addons","operation":"Apply"}])");
  for (const auto* manager : {"kubectl-rollout", "endstate-addons"}) CHECK(with_fields_of_installers(managed_by(manager, "{}")).empty());
}

TEST_CASE("a level of Pod Security stays with whoever has chosen it", "[addons]") {
  const std::string body =
      R"({"kind":"Namespace","metadata":{"labels":{"a":"1","pod-security.kubernetes.io/enforce":"privileged"},"name":"n"}})";
  const std::string fields = R"({"f:metadata":{"f:labels":{"f:a":{},"f:pod-security.kubernetes.io/enforce":{}}}})";
  for (const auto* manager : {"kubectl-label", "kustomize-controller"})
    CHECK(without_fields_of_others(body, managed_by(manager, fields)) ==
          R"({"kind":"Namespace","metadata":{"labels":{"a":"1"},"name":"n"}})");
  CHECK(without_fields_of_others(body, managed_by("endstate-addons", fields)) == body);
}
