// The order of the steps, with a stand-in for GRUB's programs. `make e2e-hardware` boots with the real ones.
#include <catch2/catch.hpp>

#include "src/agent/testing.hpp"

using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

struct WithGrub : Machine {
  std::unique_ptr<FaultHost> fault = host();
  std::unique_ptr<Engine> engine = std::make_unique<Engine>(*fault, settings());
  std::string next_entry, abstraction, own_default = "0";
  bool probe_passes = true;
  const Order order = order_of({make_package(*this, {.slot = "kernel", .version = "2", .spec = R"(,"disruption":"Reboot",
    "files":[{"path":"/boot/vmlinuz-6.2","content":"k"}],"probes":[{"name":"p","periodSeconds":1,"command":["probe"]}])"})});

  WithGrub() {
    for (const auto* file : {"/boot/vmlinuz-6.1", "/usr/sbin/update-grub", "/etc/default/grub"}) put(at(file), "");
    put(at("/proc/sys/kernel/osrelease"), "6.1\n");
    update_grub();
    units->answer = [this](const HostCommand& command) {
      const auto& program = command.argv.front();
      if (program == "update-grub") update_grub();
      if (program == "grub-reboot" || program == "grub-editenv") next_entry = program == "grub-reboot" ? command.argv.at(1) : "";
      if (program == "rpm") return Ended{.output = command.environment.at(0).substr(4) > command.environment.at(1).substr(6) ? "1" : "-1"};
      return Ended{.code = program == "probe" && !probe_passes ? 1 : 0, .output = program == "grub-probe" ? abstraction : ""};
    };
  }
  std::string choice() const { return get(at("/etc/default/grub.d/zz-endstate.cfg")); }
  void update_grub() const {
    auto menu = (choice().empty() ? "set default=\"" + own_default + "\"\n" : choice()) + "submenu 'gnulinux-advanced-u' {\n";
    for (const std::string release : {"6.2", "6.1"})
      if (std::filesystem::is_symlink(at("/boot/vmlinuz-" + release)) || std::filesystem::exists(at("/boot/vmlinuz-" + release)))
        menu += "menuentry 'gnulinux-" + release + "-advanced-u' {}\n";
    put(at("/boot/grub/grub.cfg"), choice().empty() ? menu : "set default=\"other\"\n" + menu.substr(menu.find("submenu")));
  }
  void boot(const std::string& release) {
    reboot();
    next_entry.clear();
    put(at("/proc/sys/kernel/osrelease"), release + "\n");
  }
  std::string reason() { return find_report(settle(*engine, order), "kernel")->reason.str(); }
};

}  // namespace

TEST_CASE_METHOD(WithGrub, "the running kernel stays the default until a new one has passed its probes", "[agent][boot]") {
  const std::string former = "GRUB_DEFAULT='gnulinux-advanced-u>gnulinux-6.1-advanced-u'";
  REQUIRE(reason() == "RebootRequired");
  CHECK(next_entry == "gnulinux-advanced-u>gnulinux-6.2-advanced-u");
  CHECK_THAT(choice(), Catch::Contains(former) && Catch::Contains("panic=10"));
  SECTION("it passes") {
    boot("6.2");
    CHECK(reason() == "");
  }
  SECTION("it is taken back") {
    if (const std::string booted = GENERATE("", "6.1", "6.2"); !booted.empty()) {
      probe_passes = false;
      boot(booted);
      CHECK(reason() == (booted == "6.1" ? "OtherKernelBooted" : "PackageProbeFailed"));
    }
    CHECK_THAT(choice(), Catch::Contains(former));
    settle(*engine, order_of({}, "back"));
  }
  CHECK(choice() == "");
  CHECK(next_entry == "");
}

TEST_CASE_METHOD(WithGrub, "where GRUB can't forget its choice, none is made, and an event says so", "[agent][boot]") {
  abstraction = "diskfilter\nmdraid1x\n";
  std::string warnings;
  for (auto round = engine->round(order, now()); round.did; round = engine->round(order, now()))
    for (const auto& event : round.events) warnings += event.warning ? event.reason : "";
  CHECK(warnings == "NoBootOnce");
  CHECK_THAT(engine->round(order, now()).health->no_boot_once.str(), Catch::Contains("GRUB can't write to /boot"));
  CHECK(choice() + next_entry == "");
}

TEST_CASE_METHOD(WithGrub, "the administrator's own default gives way only to a kernel that has passed", "[agent][boot]") {
  own_default = "saved";
  REQUIRE(reason() == "RebootRequired");
  SECTION("it passes") {
    boot("6.2");
    CHECK(reason() == "");
    CHECK_THAT(choice(), Catch::Contains("gnulinux-6.2-advanced"));
  }
  SECTION("it is taken back") {
    settle(*engine, order_of({}, "back"));
    CHECK(choice() == "");
  }
}
