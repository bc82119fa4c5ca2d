#include "src/kubectl/delete/farewell.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/names.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains;

TEST_CASE("delete cluster says what goes and what stays, or why it refuses", "[kubectl][delete]") {
  const auto cluster = std::make_shared<v1alpha1::Cluster>();
  const auto machine = std::make_shared<v1alpha1::Machine>();
  cluster->metadata = {.name = "prod", .name_space = "a"};
  auto& plane = cluster->spec.control_plane;
  plane.type = v1alpha1::ControlPlaneType::hosted;
  machine->metadata.name = "m1";
  machine->status.host_ref = v1alpha1::UidRef{.name = "h1"};
  const Farewell f{.cluster = cluster, .machines = {machine}};
  const auto stays = [&] { return farewell_text(f).substr(farewell_text(f).find("This stays")); };
  CHECK(why_not_deleted(f).empty());
  CHECK_THAT(farewell_text(f), Contains("drained and wiped: h1"));
  CHECK_THAT(stays(), Contains("etcd's volumes"));
  plane.etcd.emplace().storage.deletion_policy = v1alpha1::DeletionPolicy::delete_;
  CHECK_THAT(stays(), !Contains("etcd's volumes"));

  plane.type = v1alpha1::ControlPlaneType::external;
  CHECK(why_not_deleted(f).empty());
  plane.machine_set_ref = {"members"};
  CHECK_THAT(why_not_deleted(f), Contains("it is the meta cluster"));
  plane.machine_set_ref.reset();
  plane.kubeconfig_secret = {"prod-kubeconfig"};
  CHECK_THAT(stays(), Contains("its control plane") && Contains("adopt --undo prod"));
  machine->metadata.annotations.set(v1alpha1::annotation::delete_protection, "Always");
  CHECK_THAT(why_not_deleted(f), Contains("Machine m1 has the annotation"));
}
