#include "src/kubectl/maintenance/plan.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/kubeadm.hpp"
#include "reconcile/parse/decode.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains;
using nlohmann::json;

namespace {

// The Hosts h1 and h2 are in the rack r1.
struct Rack {
  Rack() {
    for (const char* name : {"h1", "h2"})
      stored[name] = {{"metadata", {{"name", name}}}, {"spec", {{"address", name}, {"hardware", {{"rack", "r1"}}}}}};
  }
  reconcile::Ref<v1alpha1::Host> host(const std::string& name) {
    return std::make_shared<const v1alpha1::Host>(reconcile::decode<v1alpha1::Host>(stored.at(name).dump(), pool).value());
  }
  // `where` is a Host, or the rack. Returns the refusal, or "".
  std::string run(bool starts, const std::string& user, const std::string& where, const std::string& reason) {
    MaintenanceRequest request{{.starts = starts, .reason = reason}, user, reconcile::WallTime(std::chrono::seconds(++seconds))};
    if (where == "r1")
      request.args.rack = where;
    else
      request.args.hosts = {where};
    const auto hosts = hosts_to_maintain({host("h1"), host("h2")}, request);
    if (!hosts) return hosts.error().message;
    for (const auto& one : *hosts)
      if (const auto patch = plan_maintenance(*one, request).value().patch; !patch.empty())
        stored[one->metadata.name.str()].merge_patch(json::parse(patch));
    return {};
  }
  std::string start(const std::string& user, const std::string& where, const std::string& reason) { return run(true, user, where, reason); }
  std::string end(const std::string& user, const std::string& where, const std::string& reason = {}) {
    return run(false, user, where, reason);
  }
  std::string reasons() { return maintenance_reasons(*host("h1")) + " | " + maintenance_reasons(*host("h2")); }

  std::map<std::string, json> stored;
  reconcile::Pool pool;
  int seconds = 0;
};

}  // namespace

TEST_CASE_METHOD(Rack, "each user ends only their own maintenance", "[maintenance]") {
  start("ada", "h1", "disk");
  start("ben", "r1", "power");
  CHECK(reasons() == "disk; power | power");
  SECTION("the first one first") {
    end("ada", "h1");
    CHECK_THAT(end("ada", "h1"), Contains("'power' by ben"));
    CHECK_THAT(end("ada", "r1", "power"), Contains("name the Host"));
    CHECK(reasons() == "power | power");
    end("ben", "r1");
    CHECK(reasons() == " | ");
  }
  SECTION("the second one first") {
    end("ben", "r1");
    CHECK_THAT(end("ben", "r1"), Contains("'disk' by ada"));
    CHECK(reasons() == "disk | ");
  }
  SECTION("unless they name the Host and the reason of another one") {
    end("cy", "h1", "power");
    CHECK(reasons() == "disk | power");
  }
}

TEST_CASE_METHOD(Rack, "users who share their credentials must say which maintenance they end", "[maintenance]") {
  start("admin", "h1", "disk");
  start("admin", "r1", "power");
  CHECK_THAT(end("admin", GENERATE("h1", "r1")), Contains("one of 'disk', 'power'"));
  end("admin", "h1", "disk");
  CHECK(reasons() == "power | power");
}

TEST_CASE_METHOD(Rack, "a maintenance is neither shared nor doubled, and each request edits the Host", "[maintenance]") {
  start("ada", "h2", "disk");
  CHECK_THAT(start("ben", "r1", "disk"), Contains("give another --reason"));
  const auto before = stored;
  CHECK(start("ada", "h2", "disk").empty());
  CHECK(reasons() == " | disk");
  CHECK(stored != before);
}

TEST_CASE_METHOD(Rack, "a maintenance outlasts that of a manifest", "[maintenance]") {
  stored["h1"]["spec"]["maintenance"] = {{"reason", "from Git"}};
  start("ada", "h1", "disk");
  stored["h1"]["spec"].erase("maintenance");
  CHECK(reasons() == "disk | ");
}

TEST_CASE_METHOD(Rack, "a node that was given back is neither called drained nor freed", "[maintenance]") {
  const std::string mark(v1alpha1::kubeadm::given_back);
  stored["h1"]["spec"]["maintenance"] = {{"reason", mark}, {"owner", "endstate"}};
  CHECK_THAT(start("ada", "h1", "disk"), Contains("can't be drained"));
  CHECK_THAT(end("ada", "h1"), Contains("still runs"));
  CHECK_THAT(end("ada", "h1", mark), Contains("still runs"));
  start("ada", "r1", "power");
  end("ada", "r1");
  CHECK(reasons() == mark + " | ");
}
