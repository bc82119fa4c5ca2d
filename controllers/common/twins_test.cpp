#include "controllers/common/twins.hpp"

#include <catch2/catch.hpp>

using namespace endstate;
namespace api = v1alpha1;

namespace {

enum class Is { listed, readied, claimed };

reconcile::Ref<api::Host> twin(const char* name_space, int created, Is is) {
  auto out = std::make_shared<api::Host>();
  out->metadata.name_space = name_space;
  out->metadata.name = "h" + std::to_string(created);
  out->metadata.creation_timestamp = reconcile::WallTime(std::chrono::seconds(created));
  if (is != Is::listed) out->status.phase = api::HostPhase::ready;
  if (is == Is::claimed) out->spec.consumer_ref.emplace();
  return out;
}
// "first", "second", both, or "": which of them is kept from its enrolment and from claims.
std::string duplicates(const reconcile::Ref<api::Host>& first, const reconcile::Ref<api::Host>& second) {
  return std::string(prevailing_twin(*first, {first, second}) ? "first" : "") + (prevailing_twin(*second, {first, second}) ? "second" : "");
}

}  // namespace

TEST_CASE("of two Hosts of one server, the one that works prevails, or else the older one", "[hosts]") {
  CHECK(duplicates(twin("a", 1, Is::listed), twin("b", 2, Is::listed)) == "second");
  CHECK(duplicates(twin("a", 1, Is::listed), twin("b", 1, Is::listed)) == "second");
  CHECK(duplicates(twin("a", 1, Is::listed), twin("b", 2, Is::readied)) == "first");
  CHECK(duplicates(twin("a", 1, Is::listed), twin("b", 2, Is::claimed)) == "first");
  CHECK(duplicates(twin("a", 1, Is::readied), twin("a", 2, Is::readied)) == "second");
  CHECK(duplicates(twin("a", 1, Is::readied), twin("endstate-system", 2, Is::claimed)) == "first");
}

TEST_CASE("no tenant disables a Host of another one that is in use", "[hosts]") {
  CHECK(duplicates(twin("a", 1, Is::claimed), twin("b", 2, Is::claimed)).empty());
}

TEST_CASE("to set a Host Ready by hand doesn't make it a second Host of a server that another tenant uses", "[hosts]") {
  auto readied = std::make_shared<api::Host>(*twin("b", GENERATE(1, 3), Is::readied));
  if (GENERATE(false, true))
    readied->status.conditions = {{.type = "Enrolled", .status = reconcile::ConditionStatus::false_, .reason = "DuplicateHost"}};
  auto enrolled = std::make_shared<api::Host>(*twin("a", 2, Is::readied));
  enrolled->status.conditions = {{.type = "Enrolled", .status = reconcile::ConditionStatus::true_}};
  CHECK(duplicates(enrolled, readied) == "second");
  CHECK(duplicates(twin("a", 2, Is::claimed), readied) == "second");
  CHECK(duplicates(twin("a", 2, Is::readied), readied).empty());  // until one of them is claimed
}

TEST_CASE("a server is known by its address in any spelling, within its network", "[hosts]") {
  CHECK(server_at("FD00:0::1", "") == server_at("fd00::1", ""));
  CHECK(server_at("10.0.0.1", "") != server_at("10.0.0.1", "site-b"));
}
