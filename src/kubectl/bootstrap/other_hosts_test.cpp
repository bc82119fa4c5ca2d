#include "src/kubectl/bootstrap/other_hosts.hpp"

#include <catch2/catch.hpp>
#include <sstream>

using namespace endstate;
using namespace endstate::kubectl;

TEST_CASE("a bootstrap gives no server a second Host", "[bootstrap]") {
  std::vector<reconcile::Ref<v1alpha1::Host>> existing;
  const auto row = [&](const char* name, const char* name_space) {
    auto host = std::make_shared<v1alpha1::Host>();
    host->metadata.name_space = name_space;
    host->spec.address = host->metadata.name = name;
    existing.push_back(host);
    InventoryHost out;
    out.name = out.address = name;
    return out;
  };
  MetaRequest request;
  request.members = {row("m1", "endstate-system")};
  request.others = {row("h1", "default"), row("h2", "team-a"), row("m2", "endstate-system")};
  std::ostringstream notes;
  CHECK(keep_to_one_host_each(request, "default", existing, notes));
  REQUIRE(request.others.size() == 1);
  CHECK(request.others[0].name == "h1");

  request.spares = {row("h3", "default")};
  const auto refused = keep_to_one_host_each(request, "default", existing, notes);
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().message, Catch::Contains("is Host default/h3"));
}
