#include <catch2/catch.hpp>

#include "controllers/model/addons.hpp"

using namespace endstate;
using v1alpha1::ReleaseResult;

TEST_CASE("add-ons are those of the last requested version that was released successfully, not of one in between", "[addons]") {
  v1alpha1::Cluster c;
  const auto is = [&](const char* wanted, const char* now) {
    c.spec.package_version = v1alpha1::PackageVersionRef{wanted};
    c.status.control_plane.package_version = now;
    return addons::package_of(c).str();
  };
  const auto add = [&](const char* version, ReleaseResult result) {
    v1alpha1::Release r;
    r.package_version = version;
    r.result = result;
    c.status.history.push_back(r);
  };
  CHECK(is("v1.33", "").empty());  // being created
  CHECK(is("v1.34", "v1.33") == "v1.33");
  add("v1.33", ReleaseResult::complete);
  add("v1.35", ReleaseResult::none);
  CHECK(is("v1.35", "v1.34") == "v1.33");  // in between
  c.status.history.back().result = ReleaseResult::rolled_back;
  CHECK(is("v1.35", "v1.34") == "v1.33");  // it failed there
  CHECK(is("v1.34", "v1.34") == "v1.34");  // the user now requests this version
  add("v1.35", ReleaseResult::complete);
  CHECK(is("v1.35", "v1.35") == "v1.35");
}
