#include "src/kubectl/upgrade/preview.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/names.hpp"
#include "src/kubectl/catalog/testing.hpp"
#include "src/kubectl/upgrade/follow.hpp"
#include "src/kubectl/versions/stored.hpp"

using namespace endstate;
using Catch::Contains;

namespace {

// A Hosted cluster in the long form, with a set that is no pool.
struct UpgradeScene {
  UpgradeScene() {
    cluster->metadata.name = set->spec.cluster_name = "prod";
    cluster->spec.control_plane.type = v1alpha1::ControlPlaneType::hosted;
    set->metadata.name = "prod-workers";
    s.cluster = cluster;
    s.sets = {set};
    runs(add("v1.34.3"));
    set->spec.template_.spec.packages =
        v1alpha1::slots_as<v1alpha1::TemplateSlot>(worker_packages_of(*s.control_planes[0], s.packages).slots);
  }
  std::string add(const std::string& number, const CatalogOptions& source = {}) {
    const auto packages = catalog_packages(kubectl::made_up_lock(number), source);
    for (const auto& one : packages.machine) store(one, s.packages);
    store(packages.cluster, s.control_planes);
    return dig_text(packages.cluster, "metadata.name");
  }
  template <class T>
  void store(const Json& manifest, std::vector<reconcile::Ref<T>>& all) {
    all.push_back(std::make_shared<T>(reconcile::decode<T>(manifest.dump(), pool).value()));
  }
  void runs(const std::string& name) const {
    cluster->spec.package_version = v1alpha1::PackageVersionRef{name};
    cluster->status.control_plane.package_version = name;
  }
  kubectl::UpgradePreview to(const std::string& number, const std::string& meant = {}) const {
    return kubectl::preview_upgrade(s, number, meant).value();
  }
  std::string refusal(const std::string& number, const std::string& meant = {}) const {
    const auto preview = kubectl::preview_upgrade(s, number, meant);
    return preview ? "accepted" : preview.error().message;
  }

  reconcile::Pool pool;
  std::shared_ptr<v1alpha1::Cluster> cluster = std::make_shared<v1alpha1::Cluster>();
  std::shared_ptr<v1alpha1::MachineSet> set = std::make_shared<v1alpha1::MachineSet>();
  topology::TopologySnapshot s;
};

}  // namespace

TEST_CASE("an upgrade names its version only if the number stands for another", "[kubectl][upgrade]") {
  UpgradeScene u;
  CHECK(u.to("v1.35.1").lacking == "v1.35.1");
  const auto usual = u.add("v1.35.1"), other = u.add("v1.35.1", {.mirror = "https://m.example"});
  CHECK(u.to("v1.35.1").version == usual);
  CHECK(u.to("v1.35.1", usual).named.empty());
  CHECK(u.to("v1.35.1", other).named == other);
}

TEST_CASE("an upgrade is refused with the operator's words", "[kubectl][upgrade]") {
  UpgradeScene u;
  CHECK_THAT(u.refusal("v1.33.1"), Contains("can't go down from Kubernetes 1.34 to 1.33"));
  CHECK_THAT(u.refusal("v1.36.1"), Contains("upgrade to 1.35 first"));
  auto copy = std::make_shared<v1alpha1::ClusterPackageVersion>(*u.s.control_planes[0]);
  copy->metadata.name = "ours";
  u.s.control_planes.push_back(copy);
  u.runs("ours");
  CHECK_THAT(u.refusal("v1.35.1", u.add("v1.35.1")), Contains("would be lost"));
  CHECK_THAT(u.refusal("v1.34.3", u.s.control_planes[0]->metadata.name.str()), Contains("would be lost"));
  u.cluster->spec.package_version = v1alpha1::PackageVersionRef{{}, true};
  CHECK_THAT(u.refusal("v1.35.1"), Contains("edit the release of its ReleaseChannel"));
}

TEST_CASE("an upgrade knows the sets that were taken back, and those with kubelets of their own", "[kubectl][upgrade]") {
  UpgradeScene u;
  CHECK(u.to("v1.34.3").behind.empty());
  const auto next = u.add("v1.35.1");
  u.runs(next);
  u.cluster->spec.kubernetes_version = "v1.35.1";
  CHECK_THAT(kubectl::work_left(u.s), Contains("prod-workers"));
  u.set->metadata.annotations.set(v1alpha1::annotation::followed_version, next);
  CHECK(u.to("v1.35.1").behind.size() == 1);
  CHECK(u.to("v1.35.1").kept.empty());
  auto own = std::make_shared<v1alpha1::MachinePackageVersion>(*u.s.packages[3]);
  own->metadata.name = u.set->spec.template_.spec.packages[3].version_ref.name = "ours";
  u.s.packages.push_back(own);
  CHECK(u.to("v1.35.1").kept.size() == 1);
}

TEST_CASE("an upgrade doesn't wait for settings that only the operator reads", "[kubectl][upgrade]") {
  auto cluster = std::make_shared<v1alpha1::Cluster>();
  auto& plane = cluster->spec.control_plane;
  plane.type = v1alpha1::ControlPlaneType::machines;
  plane.machine_set_ref = {"members"};
  plane.authentication.emplace().config_ref.name = "sign-on";
  cluster->status.resolved.emplace();
  auto members = std::make_shared<v1alpha1::MachineSet>();
  members->metadata.name = "members";
  CHECK(kubectl::work_left({.cluster = cluster, .sets = {members}}).empty());
}

TEST_CASE("an upgrade isn't over while an add-on is behind, refused or has become unhealthy", "[kubectl][upgrade]") {
  using Is = kubectl::Progress::Verdict;
  const reconcile::WallTime start{std::chrono::hours(100)};
  v1alpha1::Cluster c;
  c.status.control_plane.package_version = "new";
  c.status.history.emplace_back().start_time = start;
  auto& addon = c.status.addons.emplace_back();
  const auto verdict = [&](int hours) { return kubectl::progress_of_addons(c, start + std::chrono::hours(hours)).verdict; };
  addon.state = v1alpha1::AddonState::applied;
  addon.package_version = "old";
  CHECK(verdict(0) == Is::going);
  addon.package_version = "new";
  CHECK(verdict(0) == Is::complete);
  addon.health.problem = "no pod is ready";
  CHECK(verdict(0) == Is::complete);  // as before the upgrade
  addon.health.since = start;
  CHECK(verdict(0) == Is::going);
  CHECK(verdict(1) == Is::failed);
  addon.state = v1alpha1::AddonState::failed;
  CHECK(verdict(0) == Is::failed);
}
