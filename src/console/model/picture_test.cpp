#include "src/console/model/picture.hpp"

#include <catch2/catch.hpp>

#include "src/console/model/testing.hpp"

using namespace endstate::console;

TEST_CASE("a viewer's part of the picture has only what they may list, by kind and namespace", "[console]") {
  const auto whole = std::make_shared<FleetPicture>();
  for (const char* name_space : {"bank", "shop"}) {
    add_object<api::Cluster>(*whole, name_space, "c");
    add_object<api::MachineSet>(*whole, name_space, "s");
    add_object<api::Host>(*whole, name_space, "h");
    whole->samples[{name_space, "s"}] = std::make_shared<const std::vector<CheckSample>>();
  }
  add_object<api::ReleaseChannel>(*whole, "", "stable");
  const auto tenant = [](const reconcile::Resource& r, const Text& name_space) { return name_space == "shop" && r.kind != "Host"; };
  const auto part = readable_part(whole, tenant);
  CHECK(part->find<api::Cluster>("shop", "c"));
  CHECK(!part->find<api::Cluster>("bank", "c"));
  CHECK(part->all<api::Host>().empty());
  CHECK(part->all<api::ReleaseChannel>().empty());
  CHECK(part->samples.size() == 1);
  CHECK(part->namespaces.empty());
  CHECK(part->hidden == std::vector<std::string>{"Host", "ChangeBudget", "ReleaseChannel", "BackupTarget"});

  CHECK(readable_part(whole, tenant) == part);  // made once
  const auto other =
      readable_part(whole, [](const reconcile::Resource& r, const Text& name_space) { return name_space == "bank" && r.kind != "Host"; });
  CHECK(!other->find<api::Cluster>("shop", "c"));
  CHECK(readable_part(whole, [](const reconcile::Resource&, const Text&) { return true; }) == whole);
}

TEST_CASE("what lasts from one picture to the next is kept apart for viewers with other rights", "[console]") {
  const auto first = std::make_shared<FleetPicture>(), next = std::make_shared<FleetPicture>();
  next->lasting = first->lasting;
  for (const auto& picture : {first, next})
    for (const char* name_space : {"bank", "shop"}) add_object<api::Cluster>(*picture, name_space, "c");
  const auto clusters_in = [](const Ref<FleetPicture>& p) {
    return p->once_in_a_while<Refs<api::Cluster>>("all",
                                                  [&] { return std::make_shared<const Refs<api::Cluster>>(p->all<api::Cluster>()); });
  };
  const auto shop = [](const reconcile::Resource&, const Text& name_space) { return name_space == "shop"; };
  CHECK(clusters_in(first)->size() == 2);
  CHECK(clusters_in(next) == clusters_in(first));
  CHECK(clusters_in(readable_part(next, shop))->size() == 1);
}
