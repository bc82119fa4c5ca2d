// When a host counts as wiped, which orders it stops following, and what it tells of a hook's output.
#include <algorithm>
#include <catch2/catch.hpp>

#include "reconcile/json/encode.hpp"
#include "src/agent/converge/secret_text.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;
using Catch::Contains;

namespace {

using Names = std::vector<std::string>;

// Each hook is the program of its point's name.
api::ResolvedPackage with_hooks(const std::string& slot, const Names& points, const std::string& more = {}) {
  std::string hooks;
  for (const auto& point : points) {
    hooks += std::string(hooks.empty() ? "" : ",") + R"({"name":"h)" + std::to_string(hooks.size());
    hooks.append(R"(","point":")").append(point).append(R"(","command":[")").append(point).append(R"("]})");
  }
  api::ResolvedPackage r{.name = Text(slot), .version = {Text(slot + "-1"), Text("uid-" + slot), "d"}};
  r.spec.raw = Text(R"({"packageName":")" + slot + R"(","version":"1","files":[{"path":"/etc/)" + slot + R"(","content":"x"})" + more +
                    R"(],"hooks":[)" + hooks + "]}");
  return r;
}

Order released(const std::string& machine = "m-1") {
  auto order = order_of({}, "g9", machine);
  order.spec.state = api::AssignmentState::released;
  return order;
}

struct HookedHost : Machine {
  HookedHost() {
    units->answer = [this](const HostCommand& command) {
      const auto& name = command.argv.front();
      if (name == program) return Ended{};  // member_data.cpp
      ran.push_back(name);
      had_file = has("/etc/app");
      return Ended{.code = failing.contains(name) ? 1 : 0, .output = output};
    };
  }
  bool has(const std::string& path) const { return std::filesystem::exists(std::filesystem::symlink_status(at(path))); }
  // A new agent works for 20 minutes.
  Round follow(const std::optional<Order>& order, bool is_withdrawn = false, const SecretContents& secrets = {}) {
    const auto system = host();
    Engine engine(*system, settings());
    Round last;
    ran.clear();
    for (const auto end = mono + std::chrono::minutes(20); mono < end || last.did;) {
      last = engine.round(order, now(), secrets, is_withdrawn);
      for (const auto& event : last.events) told += event.note + "\n";
      for (const auto& report : last.plan.packages) told += report.message.str();
      pass(last.did ? std::chrono::seconds(1) : std::chrono::seconds(60));
    }
    return last;
  }
  static bool is_wiped(const Round& r) { return r.plan.packages.empty() && reconcile::is_true(r.plan.conditions, "Wiped"); }
  static std::string left(const Round& r) {
    const bool says_so = reconcile::is_false(r.plan.conditions, "Wiped") && !r.plan.packages.empty();
    return says_so ? r.plan.packages.front().message.str() : "";
  }

  Names ran;
  std::set<std::string> failing;
  std::string output = "a volume is mounted", told;
  bool had_file = false;
};

}  // namespace

TEST_CASE_METHOD(HookedHost, "a host whose uninstall hook was skipped loses its packages, and isn't wiped", "[agent][wipe]") {
  const std::string point = GENERATE("PreUninstall", "PostUninstall");
  follow(order_of({with_hooks("base", {}), with_hooks("app", {point})}));
  failing = {point};
  if (GENERATE(false, true)) follow(order_of({with_hooks("base", {})}, "g2"));  // long before the release
  CHECK_THAT(left(follow(released())), Contains("a volume is mounted"));
  CHECK_FALSE(has("/etc/app"));
  CHECK_FALSE(has("/etc/base"));
  SECTION("until a hook that needs no package succeeds") {
    failing.clear();
    CHECK(is_wiped(follow(released())) == (point == "PostUninstall"));
  }
  SECTION("or a person gives it to another Machine") {
    CHECK(follow(order_of({with_hooks("base", {})}, "g3", "m-2")).plan.settled);
    CHECK(is_wiped(follow(released("m-2"))));
  }
}

TEST_CASE_METHOD(HookedHost, "a skipped hook isn't run again beside a package that is back", "[agent][wipe]") {
  const auto app = with_hooks("app", {"PostUninstall"});
  follow(order_of({app}));
  failing = {"PostUninstall"};
  follow(order_of({}, "g2"));
  CHECK(ran.size() == 3);
  failing.clear();
  follow(order_of({app}, "g3"));
  CHECK(ran.empty());
  CHECK(is_wiped(follow(released())));
  CHECK(ran == Names{"PostUninstall"});
}

TEST_CASE_METHOD(HookedHost, "a host with a control plane's data or a copy of them isn't wiped", "[agent][wipe]") {
  const std::string file = GENERATE("/etc/kubernetes/pki/ca.key", "/var/lib/etcd/member", "/var/lib/endstate-kept/1");
  follow(order_of({with_hooks("app", {})}));
  put(at(file), "key");
  CHECK_THAT(left(follow(released())), Contains(file.substr(0, 20)));
  std::filesystem::remove(at(file));
  CHECK(is_wiped(follow(released())));
}

TEST_CASE_METHOD(HookedHost, "a first installation that has failed is undone when its slot is removed, not before", "[agent][wipe]") {
  const std::string point = GENERATE("PreInstall", "PostInstall");
  failing = {point};
  CHECK(follow(order_of({with_hooks("app", {point, "PreUninstall"})})).plan.packages.at(0).state == api::PackageState::failed);
  CHECK(ran == Names{point});
  CHECK_FALSE(has("/etc/app"));
  auto end = released();
  SECTION("with the files that it had") {
    CHECK(is_wiped(follow(end)));
    CHECK(ran == Names{"PreUninstall"});
    CHECK(had_file == (point == "PostInstall"));
  }
  SECTION("unless the node is given back") {
    end.spec.state = api::AssignmentState::orphaned;
    CHECK(follow(end).plan.packages.empty());
    CHECK(ran.empty());
  }
  CHECK_FALSE(has("/etc/app"));
  CHECK(std::filesystem::is_empty(at("/var/lib/endstate/generations")));
}

TEST_CASE("a first installation that is interrupted at any step is undone", "[agent][wipe]") {
  for (int step = 0;; ++step) {
    HookedHost h;
    const auto system = h.host();
    system->kill_after = step;
    Engine engine(*system, h.settings());
    try {
      h.settle(engine, order_of({with_hooks("app", {"PostInstall", "PostUninstall"})}));
      REQUIRE(step > 10);
      return;
    } catch (const Killed&) {
      const bool has_run = !h.ran.empty();
      CHECK(HookedHost::is_wiped(h.follow(released())));
      if (has_run) CHECK(h.ran == Names{"PostUninstall"});
      CHECK_FALSE(h.has("/etc/app"));
    }
  }
}

TEST_CASE_METHOD(HookedHost, "a removal that was corrected stops", "[agent][wipe]") {
  const auto wanted = order_of({with_hooks("app", {"PreUninstall"})});
  follow(wanted);
  put(at("/var/lib/etcd/member/db"), "data");  // so the hook is never skipped
  failing = {"PreUninstall"};
  follow(released());
  REQUIRE(ran.size() > 3);
  SECTION("by another order") { CHECK(follow(wanted).plan.settled); }
  SECTION("by its withdrawal, also for the next agent, which has no API server") {
    follow(std::nullopt, true);
    CHECK(ran.empty());
    std::filesystem::remove(at("/etc/app"));
    follow(std::nullopt);
  }
  CHECK(ran.empty());
  CHECK(has("/etc/app"));
}

TEST_CASE_METHOD(HookedHost, "no order of another Machine takes a member's packages", "[agent][wipe]") {
  const bool is_seeded = GENERATE(false, true);
  auto own = order_of({with_hooks("kubeadm", {}), with_hooks("app", {"PreUninstall"})}, "g1", is_seeded ? "" : "m-1");
  own.host = "own";
  own.spec.sequence = 1;
  follow(own);
  put(at("/etc/kubernetes/manifests/etcd.yaml"), "");
  auto other = GENERATE(order_of({with_hooks("kubelet", {})}, "g5", "m-2"), released("m-2"));
  other.host = "other";
  other.spec.sequence = 7;
  other.spec.requests.push_back({.id = "r", .type = api::RequestType::reboot});
  const auto round = follow(other);
  CHECK(round.plan.packages.at(0).state == api::PackageState::failed);
  CHECK(round.plan.packages.at(0).reason == "OrderRefused");
  CHECK(ran.empty());
  CHECK(units->reboots == 0);
  CHECK(has("/etc/app"));
  CHECK_FALSE(has("/etc/kubelet"));

  own.spec.machine_uid = "m-1";
  const auto back = follow(own);
  CHECK(back.plan.settled);
  CHECK_FALSE(back.ignored);
  CHECK(ran.empty());
}

TEST_CASE_METHOD(HookedHost, "a hook's output reaches no report, event or journal with a secret", "[agent][wipe]") {
  const std::string point = GENERATE("PostInstall", "PreUninstall");
  const auto order = order_of({with_hooks("app", {point}, R"(,{"path":"/etc/login","secretRef":{"name":"s","key":"k"}})")});
  failing = {point};
  output = "can't log in with opensesame\ncurl https://bob:swordfish@example.com\nAAAAfewbytes\n-----END PRIVATE KEY-----\n";
  follow(order, false, {{"s_k", "login: opensesame\n"}});
  follow(released());
  told += get(at("/var/lib/endstate/journal.json"));
  CHECK_THAT(told, Contains("can't log in with ***") && !Contains("sesame") && !Contains("swordfish") && !Contains("fewbytes"));
}

TEST_CASE("a Secret's content is found in a text, also in parts", "[agent][wipe]") {
  CHECK(without_parts_of("ttery-staple is wrong", "pw=horse-battery-staple") == "*** is wrong");
  CHECK(without_parts_of("got: to be or no", "a\nto be or no\n") == "got: ***");
  CHECK(without_parts_of("pin 42 refused", "42\n") == "pin *** refused");
  CHECK(without_parts_of("Basic Ym9iOnNlc2FtZQ==", "bob:sesame") == "Basic ***");
  CHECK(without_parts_of("no /etc/kubernetes/pki/ca.key", "600 /etc/kubernetes/pki/ca.key QUJD") == "no /etc/kubernetes/pki/ca.key");
}
