// Packages without an artifact: settings, and the distribution's patches. The lanes `cluster` and `vm` play them with the real apt.
#include <catch2/catch.hpp>
#include <cstring>

#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;
using Catch::Contains;

namespace {

using State = api::PackageState;

api::ResolvedPackage setting(const std::string& slot, const std::string& version, const std::string& fields) {
  api::ResolvedPackage r{.name = Text(slot), .version = {Text(slot + "-" + version), Text("uid-" + slot + version), "d"}};
  r.spec.raw = Text(R"({"packageName":")" + slot + R"(","version":")" + version + "\"," + fields + "}");
  return r;
}

struct Server : Machine {
  std::unique_ptr<FaultHost> fault = host();
  Engine engine{*fault, settings()};
  api::PackageReport last_of(const Order& order) { return settle(engine, order).plan.packages.back(); }
  std::string content(const std::string& path) const {
    return get(at(std::filesystem::is_symlink(at(path)) ? std::filesystem::read_symlink(at(path)).string() : path));
  }
};

struct Debian : Server {
  std::string upgrades =
      "Inst libssl3 [3.0.1] (3.0.2 Debian-Security:12/stable-security [amd64])\nInst tzdata [2026a] (2026b Debian:12.9/stable [all])\n";
  std::string needed;  // what an installation brings beside its arguments
  std::vector<std::string> installed;
  std::string refuses;  // a word of the command that fails
  std::string policy, holds, owners;

  Debian() {
    put(at("/usr/bin/apt-get"), "");
    put(at("/proc/sys/kernel/osrelease"), "6.1.9\n");
    put(at("/boot/vmlinuz-6.1.9"), "");
    units->answer = [this](const HostCommand& command) {
      const auto has = [&](const std::string& word) { return std::ranges::count(command.argv, word) > 0; };
      if (has(refuses)) return Ended{.code = 100, .output = "E: Could not get lock /var/lib/dpkg/lock-frontend"};
      if (has("policy") || has("showhold") || has("--search"))
        return Ended{.output = has("policy") ? policy : has("showhold") ? holds : owners};
      if (has("--compare-versions")) return Ended{.code = ::strverscmp(command.argv[2].c_str(), command.argv[4].c_str()) > 0 ? 0 : 1};
      if (has("upgrade")) return Ended{.output = upgrades};
      if (has("--simulate")) return Ended{.output = has("libssl3=3.0.2") ? upgrades.substr(0, upgrades.find('\n') + 1) + needed : ""};
      if (has("install") && !has("--download-only")) {
        installed.push_back(command.argv.back());
        if (!needed.empty()) put(at("/boot/vmlinuz-6.1.10"), "");
      }
      return Ended{};
    };
  }
  static api::ResolvedPackage patches(const std::string& version) {
    return setting("patches", version, R"("install":{"method":"Distribution","upgrade":"Security"})");
  }
  reconcile::Condition prefetch(const std::string& version) {
    auto order = order_of({});
    order.prefetch = {
        .id = Text(version),
        .artifacts = {},
        .patches = {{patches(version).version.uid, {.method = api::InstallMethod::distribution, .upgrade = api::Upgrade::security}}}};
    return *reconcile::find_condition(settle(engine, order, 20).plan.conditions, "Prefetched");
  }
};

}  // namespace

TEST_CASE_METHOD(Server, "a setting restarts the service that reads it, also when it fails and when it goes", "[agent]") {
  const auto runtime = setting("containerd", "1", R"("service":{"unit":"runtime.service","content":"[Service]\n"})");
  const auto drop_in = [](const std::string& version, const std::string& more) {
    return setting("gpu", version, R"("restarts":["containerd"],"files":[{"path":"/etc/gpu.toml","content":")" + version + "\"}]" + more);
  };
  REQUIRE(last_of(order_of({runtime})).state == State::ready);
  CHECK(last_of(order_of({runtime, drop_in("1", "")}, "g2")).state == State::ready);
  CHECK(units->starts["runtime.service"] == 2);

  const auto failed =
      last_of(order_of({runtime, drop_in("2", R"(,"probes":[{"name":"p","pullImage":"r/i","failureThreshold":1}])")}, "g3"));
  CHECK_THAT(failed.message.str(), Contains("containerd doesn't answer"));
  CHECK(content("/etc/gpu.toml") == "1");
  CHECK(units->starts["runtime.service"] == 4);

  last_of(order_of({runtime}, "g4"));
  CHECK(content("/etc/gpu.toml").empty());
  CHECK(units->starts["runtime.service"] == 5);

  units->crashing.insert("runtime.service");  // systemd's job succeeds all the same
  const auto crashed = last_of(order_of({runtime, drop_in("3", "")}, "g5"));
  CHECK(crashed.reason == "ServiceFailed");
  CHECK(content("/etc/gpu.toml").empty());
}

TEST_CASE_METHOD(Server, "a file from a Secret waits for it, and is in no journal or report", "[agent]") {
  const auto order = order_of({setting("login", "1", R"("files":[{"path":"/etc/login","secretRef":{"name":"s","key":"k"}}])")});
  CHECK(settle(engine, order, 5).plan.packages.at(0).reason == "SecretUnavailable");
  Round round;
  for (int i = 0; i < 20; ++i, pass(std::chrono::seconds(10))) round = engine.round(order, now(), {{"s_k", "s3cret ${endstate.x}"}});
  CHECK(round.plan.packages.at(0).state == State::ready);
  CHECK(content("/etc/login") == "s3cret ${endstate.x}");
  CHECK(std::filesystem::status(at(link_target("login", "/etc/login"))).permissions() == std::filesystem::perms(0600));
  CHECK_THAT(reconcile::encode(engine.journal()), !Contains("s3cret"));
}

TEST_CASE_METHOD(Server, "a file that others may edit is written only if it is missing or new", "[agent]") {
  const auto order = [](const std::string& version, const std::string& text) {
    return order_of({setting("c", version, R"("files":[{"path":"/etc/c","keepEdits":true,"content":")" + text + "\"}]")}, "g" + version);
  };
  put(at("/etc/c"), "the host's own");
  last_of(order("1", "a"));
  CHECK(content("/etc/c") == "a");
  put(at("/etc/c"), "edited");
  CHECK(last_of(order("1", "a")).state == State::ready);
  CHECK(last_of(order("2", "a")).state == State::ready);
  CHECK(content("/etc/c") == "edited");
  std::filesystem::remove(at("/etc/c"));
  last_of(order("2", "a"));
  CHECK(content("/etc/c") == "a");
  put(at("/etc/c"), "edited");
  last_of(order("3", "b"));
  CHECK(content("/etc/c") == "b");
  put(at("/etc/c"), "edited");
  settle(engine, order_of({}, "none"));
  CHECK(content("/etc/c") == "the host's own");
}

TEST_CASE_METHOD(Debian, "a host installs the patches that it has found before its drain, and no others", "[agent]") {
  CHECK(prefetch("2").reason == "Prefetched");
  CHECK(installed.empty());
  upgrades = "Inst libssl3 [3.0.1] (3.0.3 Debian-Security:12/stable-security [amd64])\n";
  const auto report = last_of(order_of({patches("2")}, "g2"));
  CHECK(report.state == State::ready);
  CHECK(report.reason.empty());
  CHECK_THAT(report.message.str(), Contains("changed: 1 "));
  CHECK(installed == std::vector<std::string>{"libssl3=3.0.2"});

  refuses = "apt-get";
  CHECK(last_of(order_of({patches("1")}, "back")).state == State::ready);
  CHECK(installed.size() == 1);
}

TEST_CASE_METHOD(Debian, "a host says before its drain that it has nothing to patch, or why it can't", "[agent]") {
  SECTION("nothing") {
    upgrades.clear();
    CHECK(prefetch("1").reason == "NothingToPatch");
    put(at("/run/reboot-required"), "");
    CHECK(last_of(order_of({patches("1")}, "g2")).reason.empty());  // it wasn't drained, so it must not reboot
  }
  SECTION("only a reboot") {
    upgrades.clear();
    put(at("/run/reboot-required"), "");
    CHECK(prefetch("1").reason == "Prefetched");
    CHECK(last_of(order_of({patches("1")}, "g2")).reason == "RebootRequired");
  }
  SECTION("a lock") {
    refuses = "check";
    CHECK_THAT(prefetch("1").message.str(), Contains("Could not get lock"));
  }
  SECTION("a removal") {
    needed = "Remv openssh-server [9.2]\n";
    CHECK_THAT(prefetch("1").message.str(), Contains("would remove openssh-server"));
  }
  CHECK(installed.empty());
}

TEST_CASE_METHOD(Debian, "a new kernel needs a reboot, and must be the one that boots", "[agent]") {
  needed = "Inst linux-image-6.1.10 (6.1.10-1 Debian-Security:12/stable-security [amd64])\n";
  const auto order = order_of({patches("1")});
  CHECK(last_of(order).reason == "RebootRequired");
  reboot();
  const bool boots_it = GENERATE(true, false);
  if (boots_it) put(at("/proc/sys/kernel/osrelease"), "6.1.10\n");
  CHECK(last_of(order).reason == (boots_it ? "" : "OtherKernelBooted"));
}

TEST_CASE_METHOD(Debian, "a security fix is installed, or named, wherever it hides", "[agent]") {
  upgrades = "Inst libssl3 [3.0.0] (3.0.2 Ubuntu:24.04/noble-updates [amd64])\n";
  const auto with_candidate = [](const std::string& version) {
    return "libssl3:\n  Installed: 3.0.0\n  Candidate: " + version +
           "\n  Version table:\n     3.0.2 500 (phased 10%)\n        500 http://m noble-updates/main amd64 Packages\n"
           "     3.0.1 500\n        500 http://m noble-security/main amd64 Packages\n *** 3.0.0 100\n        100 /var/lib/dpkg/status\n";
  };
  policy = with_candidate("3.0.2");
  SECTION("behind a newer update") {
    CHECK(last_of(order_of({patches("1")})).state == State::ready);
    CHECK(installed == std::vector<std::string>{"libssl3=3.0.2"});
  }
  SECTION("behind a hold or a pin") {
    upgrades.clear();
    if (GENERATE(true, false))
      holds = "libssl3\n";
    else
      policy = with_candidate("3.0.0");
    CHECK_THAT(prefetch("1").message.str(), Contains("libssl3 has a security fix, but is held or pinned"));
  }
  SECTION("in a program that another slot stands for") {
    put(at("/usr/bin/tool"), "");
    owners = "libssl3:amd64: /usr/bin/tool\n";
    const auto report = last_of(order_of({setting("tool", "1", R"("disruption":"None")"), patches("1")}));
    CHECK_THAT(report.message.str(), Contains("other slots stand for them: libssl3"));
    CHECK(installed.empty());
  }
}

TEST_CASE_METHOD(Debian, "only a newer kernel of the running one's flavour is owed a reboot", "[agent]") {
  const auto [running, other, is_owed] =
      GENERATE(table<std::string, std::string, bool>({{"5.14.0-362.el9_3.0.1.x86_64", "5.14.0-362.el9_3.x86_64", false},
                                                      {"5.14.0-362.el9_3.x86_64", "5.14.0-362.el9_3.0.1.x86_64", true},
                                                      {"5.14.0-362.el9_3.x86_64", "5.14.0-362.el9_3.x86_64+debug", false},
                                                      {"6.1.0-10-amd64", "6.1.0-10-rt-amd64", false},
                                                      {"6.1.0-9-amd64", "6.1.0-10-amd64", true}}));
  upgrades.clear();
  put(at("/proc/sys/kernel/osrelease"), running + "\n");
  for (const auto& release : {running, other}) put(at("/boot/vmlinuz-" + release), "");
  const auto order = order_of({patches("1")});
  CHECK(last_of(order).reason == (is_owed ? "RebootRequired" : ""));
  reboot();
  CHECK(last_of(order).reason == (is_owed ? "OtherKernelBooted" : ""));
}

TEST_CASE_METHOD(Debian, "patches leave the choice of the kernel to a slot that brings one", "[agent]") {
  upgrades.clear();
  put(at("/boot/vmlinuz-6.1.10"), "");
  const auto kernel = setting("kernel", "8", R"("disruption":"Reboot","files":[{"path":"/boot/vmlinuz-6.1.8","content":"k"}])");
  const auto order = order_of({kernel, patches("1")});
  for (int boots = 0; boots < 2; ++boots) {
    last_of(order);
    reboot();
    put(at("/proc/sys/kernel/osrelease"), "6.1.8\n");
  }
  CHECK(last_of(order).reason == "");
  CHECK(last_of(order).state == api::PackageState::ready);
}

TEST_CASE_METHOD(Server, "no hook of a removal runs on a member whose data can't be put aside", "[agent]") {
  const bool has_room = GENERATE(true, false);
  bool was_reset = false;
  put(at("/var/lib/etcd/member/snap/db"), "data");
  units->answer = [&](const HostCommand& command) {
    was_reset = was_reset || command.argv.front() == "/reset";
    return Ended{.code = has_room || command.argv.front() == "/reset" ? 0 : 1};
  };
  last_of(order_of({setting("node", "1", R"("hooks":[{"name":"leave","point":"PreUninstall","command":["/reset"]}])")}));
  for (int i = 0; i < 60; ++i, pass(std::chrono::minutes(5))) engine.round(order_of({}, "g2"), now());
  CHECK(was_reset == has_room);
  CHECK(engine.journal().slots.empty() == has_room);
}

TEST_CASE_METHOD(Server, "dnf is asked for just the versions that it has named", "[agent]") {
  put(at("/usr/bin/dnf"), "");
  std::vector<std::string> last;
  units->answer = [&](const HostCommand& command) {
    const auto has = [&](const char* word) { return std::ranges::count(command.argv, word) > 0; };
    if (has("install")) last = command.argv;
    if (has("repoquery")) return Ended{.output = has("--security") ? "Warning: x\n>openssl 1:3.0.7-2.el9\n\n" : ">tool 2-1\n"};
    return Ended{.code = has("rpm") ? 1 : 0, .output = has("needs-restarting") ? "Reboot is required to fully utilize these updates." : ""};
  };
  const auto package = setting("patches", "1", R"("install":{"method":"Distribution","upgrade":"Security","packages":[{"name":"tool"}]})");
  CHECK(last_of(order_of({package})).reason == "RebootRequired");
  REQUIRE(last.size() > 3);
  CHECK(std::vector(last.end() - 3, last.end()) == std::vector<std::string>{"install", "openssl-1:3.0.7-2.el9", "tool-2-1"});
}
