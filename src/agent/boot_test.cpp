// Packages with disruption: Reboot. The agent installs them, waits for the reboot that the operator asks for, and checks them after it.
#include <catch2/catch.hpp>

#include "src/agent/packages/kernel.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

struct BootBench : Machine {
  std::unique_ptr<FaultHost> fault = host();
  std::unique_ptr<Engine> engine = std::make_unique<Engine>(*fault, settings());
  std::string works = shop.path() + "/works";  // the probe looks for this file

  BootBench() { put(at("/proc/sys/kernel/osrelease"), "6.1.0-27\n"); }
  Order order(const std::string& grant = "g1") const {
    const auto spec = R"(,"disruption":"Reboot","files":[{"path":"/boot/vmlinuz-6.1.0-28","content":"k"}],)"
                      R"("probes":[{"name":"p","periodSeconds":1,"command":["/usr/bin/test","-e",")" +
                      works + R"("]}])";
    return order_of({make_package(*this, {.slot = "kernel", .version = "28", .spec = spec})}, grant);
  }
  void boot(const std::string& release) {
    engine.reset();
    reboot();
    put(at("/proc/sys/kernel/osrelease"), release + "\n");
    fault = host();
    engine = std::make_unique<Engine>(*fault, settings());
  }
  static std::string state(const Round& round) {
    const auto& report = *find_report(round, "kernel");
    return std::string(reconcile::name_of(report.state)) + " " + report.reason.str();
  }
  std::string settled(const std::string& grant = "g1") { return state(settle(*engine, order(grant))); }
};

}  // namespace

TEST_CASE("a package that needs a reboot is probed after it, and the agent doesn't reboot by itself", "[agent][boot]") {
  BootBench b;
  CHECK(b.settled() == "Ready RebootRequired");
  CHECK(b.units->reboots == 0);
  put(b.works, "");
  b.boot("6.1.0-28");
  CHECK(b.state(b.engine->round(b.order(), b.now())) == "Probing ");
  CHECK(b.settled() == "Ready ");
  b.boot("6.1.0-27");
  CHECK(b.settled() == "Ready ");
}

TEST_CASE("a package that fails after its reboot stays failed until a new order and another reboot", "[agent][boot]") {
  BootBench b;
  b.settled();
  SECTION("another kernel") {
    put(b.works, "");
    b.boot("6.1.0-280");
    CHECK(b.settled() == "Failed OtherKernelBooted");
  }
  SECTION("its probe") {
    b.boot("6.1.0-28");
    CHECK(b.settled() == "Failed PackageProbeFailed");
  }
  CHECK(b.settled("g2") == "Ready RebootRequired");
  put(b.works, "");
  b.boot("6.1.0-28");
  CHECK(b.settled("g2") == "Ready ");
}

TEST_CASE("the kernel of a distribution's package is known by its name", "[agent][boot]") {
  const auto kernel = [](const char* name, const char* version) {
    PackageManifest manifest;
    manifest.system = SystemPackage{.name = name, .version = version};
    return kernel_in(manifest);
  };
  CHECK(kernel("linux-image-6.1.0-28-amd64", "6.1.119-1") == "6.1.0-28-amd64");
  CHECK(kernel("linux-image-6.1.0-28-amd64-unsigned", "6.1.119-1") == "6.1.0-28-amd64");
  CHECK(kernel("linux-image-unsigned-6.8.0-45-generic", "6.8.0-45.45") == "6.8.0-45-generic");
  CHECK(kernel("kernel-core", "5.14.0-427.13.1.el9_4") == "5.14.0-427.13.1.el9_4");
  CHECK(kernel("kernel", "0:5.14.0-427.el9") == "5.14.0-427.el9");
  CHECK(kernel("linux-image-amd64", "6.1.119-1").empty());
  CHECK(kernel("systemd", "252").empty());
}
