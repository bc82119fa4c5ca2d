#include "src/agent/health/health.hpp"

#include <catch2/catch.hpp>

#include "src/agent/health/mounts.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using namespace std::chrono_literals;

// A machine that is looked at once a minute.
struct Patient : Machine {
  std::unique_ptr<FaultHost> fault = host();
  std::optional<std::chrono::milliseconds> ahead = 0ms;
  HealthMonitor health{*fault, [this] { return ahead; }};

  Patient() {
    fault->disk = DiskSpace{.free = 500, .size = 1000};
    mount_data("rw");
    count_kills(3);
    count_limits("system.slice", 0);
  }
  // The types of all conditions, separated by blanks.
  std::string look(const std::vector<std::string>& own_units = {}) {
    pass(health_period);
    std::string types;
    for (const auto& c : health.look(own_units, now())) types += (types.empty() ? "" : " ") + c.type.str();
    return types;
  }
  std::string message() {  // of the only condition that was found last
    const auto& all = health.look({}, now());
    REQUIRE(all.size() == 1);
    CHECK(all[0].status == reconcile::ConditionStatus::true_);
    CHECK(all[0].reason == all[0].type);
    return all[0].message.str();
  }
  void mount_data(const std::string& options) const {  // of the file system; "": it isn't mounted
    std::string list = "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n23 22 0:21 / /proc rw shared:5 - proc proc rw\n";
    if (!options.empty()) list += "40 22 8:17 / /data rw,relatime shared:9 - ext4 /dev/sdb1 " + options + "\n";
    put(at("/proc/self/mountinfo"), list);
  }
  void count_kills(int all) const { put(at("/proc/vmstat"), "nr_free_pages 17\noom_kill " + std::to_string(all) + "\nzone 2\n"); }
  void count_limits(const std::string& cgroup, int all) const {
    put(at("/sys/fs/cgroup/" + cgroup + "/memory.events"), "low 0\nhigh 9\nmax 9\noom " + std::to_string(all) + "\noom_kill 9\n");
  }
};

}  // namespace

TEST_CASE("a host without trouble reports nothing, and neither does one that can't be read", "[agent][health]") {
  Patient p;
  for (int i = 0; i < 20; ++i) CHECK(p.look().empty());
  for (const auto* file : {"/proc/self/mountinfo", "/proc/vmstat"}) put(p.at(file), "nonsense\noom_kill many\n - \n");
  CHECK(p.look().empty());
  for (const auto* folder : {"/proc/self", "/proc/vmstat", "/sys/fs"}) std::filesystem::remove_all(p.at(folder));
  p.ahead.reset();
  CHECK(p.look().empty());
}

TEST_CASE("a host is looked at once a minute", "[agent][health]") {
  Patient p;
  CHECK(p.look().empty());
  p.units->failed = {"ssh.service"};
  CHECK(p.health.look({}, p.now()).empty());
  p.pass(health_period - 1s);
  CHECK(p.health.look({}, p.now()).empty());
  p.pass(1s);
  CHECK(p.health.look({}, p.now()).size() == 1);
}

TEST_CASE("failed units are named, apart from those of packages and pods", "[agent][health]") {
  Patient p;
  p.units->failed = {"ssh.service", "app.service", "cron.service", "srv.mount"};
  for (const auto* other : {"run-netns-x.mount", "var-lib-kubelet-pods-1-x.mount", "cri-containerd-1.scope", "endstate-hook.service"})
    p.units->failed.emplace_back(other);
  CHECK(p.look({"app.service"}) == "UnitFailed");
  CHECK(p.message() == "failed: cron.service, srv.mount, ssh.service");
  p.units->failed = {"a.service", "b.service", "c.service", "d.service", "e.service", "f.service", "g.service"};
  CHECK(p.look() == "UnitFailed");
  CHECK(p.message() == "failed: a.service, b.service, c.service, d.service, e.service and 2 more");
  p.units->failed = {"app.service"};
  CHECK(p.look({"app.service"}).empty());
}

TEST_CASE("a disk is almost full from 90% on, and until less than 85% are used", "[agent][health]") {
  Patient p;
  const std::pair<std::uint64_t, std::string> table[] = {
      {101, ""}, {99, "DiskAlmostFull"}, {120, "DiskAlmostFull"}, {149, "DiskAlmostFull"}, {150, ""}, {120, ""}, {0, "DiskAlmostFull"}};
  for (const auto& [free, expected] : table) {
    p.fault->disk = DiskSpace{.free = free, .size = 1000};
    INFO(free);
    CHECK(p.look() == expected);
  }
  CHECK(p.message() == "almost full: /, /data");
}

TEST_CASE("a file system that becomes read-only is reported until it is writable again or unmounted", "[agent][health]") {
  Patient p;
  p.mount_data("ro");  // as it was mounted, which is no trouble
  CHECK(p.look().empty());
  p.mount_data("rw,errors=remount-ro");
  CHECK(p.look().empty());
  const std::string options = GENERATE("ro,errors=remount-ro", "rw,emergency_ro");
  p.mount_data(options);
  for (int i = 0; i < 3; ++i) CHECK(p.look() == "FilesystemReadOnly");
  CHECK(p.message() == "read-only now, and writable before: /data");
  p.mount_data("rw");
  CHECK(p.look().empty());
  p.mount_data("ro");
  CHECK(p.look() == "FilesystemReadOnly");
  p.mount_data("");
  CHECK(p.look().empty());
}

TEST_CASE("a kill is reported for 10 minutes, unless a cgroup had reached its own limit", "[agent][health]") {
  Patient p;
  CHECK(p.look().empty());
  p.count_kills(4);
  p.count_limits("kubepods.slice", 1);
  CHECK(p.look().empty());
  p.count_kills(5);
  p.count_limits("kubepods.slice", 2);
  CHECK(p.look().empty());
  p.count_kills(6);
  for (int i = 0; i < 10; ++i) CHECK(p.look() == "OutOfMemory");
  CHECK(p.look().empty());
  std::filesystem::remove_all(p.at("/sys/fs"));  // cgroup v1 doesn't tell who has reached a limit
  CHECK(p.look().empty());
  p.count_kills(7);
  CHECK(p.look().empty());
}

TEST_CASE("a clock is off from 30 seconds on, and until it differs by less than 10", "[agent][health]") {
  Patient p;
  const std::pair<std::optional<std::chrono::milliseconds>, std::string> table[] = {
      {30s, ""}, {31s, "ClockOff"}, {11s, "ClockOff"}, {9s, ""}, {-29s, ""}, {std::nullopt, ""}, {-31s, "ClockOff"}};
  for (const auto& [ahead, expected] : table) {
    p.ahead = ahead;
    INFO((ahead ? ahead->count() : 0));
    CHECK(p.look() == expected);
  }
  CHECK(p.message() == "the clock is behind the API server's");
  p.ahead = 1h;
  CHECK(p.look() == "ClockOff");
  CHECK(p.message() == "the clock is ahead of the API server's");
}

TEST_CASE("what an agent has found outlives its restart, but not a boot of the host", "[agent][health]") {
  Patient p;
  CHECK(p.look().empty());
  const std::string all = "ClockOff DiskAlmostFull FilesystemReadOnly OutOfMemory";
  p.mount_data("ro");
  p.fault->disk = DiskSpace{.free = 50, .size = 1000};
  p.ahead = 31s;
  p.count_kills(4);
  CHECK(p.look() == all);
  p.fault->disk = DiskSpace{.free = 120, .size = 1000};  // it wouldn't begin, and doesn't end
  p.ahead.reset();                                       // the next agent hasn't measured the clock yet
  const auto restarted = [&] {
    HealthMonitor next(*p.fault, [&] { return p.ahead; });
    std::string types;
    for (const auto& c : next.look({}, p.now())) types += (types.empty() ? "" : " ") + c.type.str();
    return types;
  };
  CHECK(restarted() == all);
  CHECK(restarted() == all);
  p.pass(10min);
  CHECK(restarted() == "ClockOff DiskAlmostFull FilesystemReadOnly");
  p.count_kills(5);  // while no agent runs
  CHECK(restarted() == all);
  SECTION("a boot") {
    std::filesystem::remove_all(p.at("/run"));
    CHECK(restarted().empty());
  }
  SECTION("nonsense in the file is no trouble") {
    put(p.at("/run/endstate/health.json"), "{\"writable\":7");
    CHECK(restarted().empty());
  }
}

TEST_CASE("only file systems on local disks are taken from the list of mounts, each once", "[agent][health]") {
  const auto mounts = local_mounts(
      "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro\n"
      "23 22 0:21 / /proc rw,nosuid shared:5 - proc proc rw\n"
      "24 22 8:1 /srv /bound rw - ext4 /dev/sda1 rw,errors=remount-ro\n"
      "25 22 8:2 / /home rw - ext4 /dev/sda2 rw\n"
      "26 22 0:30 /systemd/inaccessible/dir /home ro - tmpfs tmpfs rw\n"
      "27 22 8:3 / /my\\040disk ro,relatime - xfs /dev/sda3 rw\n"
      "28 22 0:44 / /tank rw master:7 shared:8 - zfs tank/data rw,xattr\n"
      "29 22 0:45 / /net rw - nfs4 server:/export rw\n"
      "30 22 7:1 / /snap/core/1 ro - squashfs /dev/loop1 ro\n"
      "31 22 8:9 / /var/lib/kubelet/pods/u/volumes/kubernetes.io~csi/p/mount rw - ext4 /dev/sdj rw\n"
      "32 22 0:50 / /run/x rw - overlay overlay rw,lowerdir=/a:/b\n"
      "33 22 8:4 / /cut rw - ext4\n"
      "nonsense\n");
  const std::vector<LocalMount> expected{
      {"8:1", "/", true}, {"8:3", "/my disk", true}, {"0:44", "/tank", true}, {"7:1", "/snap/core/1", false}};
  CHECK(mounts == expected);
  std::string many;
  for (int i = 0; i < 100; ++i) {
    const auto n = std::to_string(i);
    many += n + " 1 9:" + n + " / /d" + n + " rw - ext4 /dev/d" + n + " rw\n";
  }
  CHECK(local_mounts(many).size() == max_mounts);
}

TEST_CASE("trouble of the host is in its report, and a package's own unit isn't", "[agent][health]") {
  Machine m;
  const auto host = m.host();
  Engine engine(*host, m.settings());
  m.units->failed = {"app.service", "ssh.service"};
  const std::string service = R"(,"service":{"unit":"app.service","content":"[Service]\nExecStart=/usr/local/bin/app\n"})";
  const auto order = order_of({make_package(m, {.slot = "app", .version = "1", .spec = service})});
  auto round = m.settle(engine, order);
  const auto* failed = find_condition(round.plan.conditions, "UnitFailed");
  REQUIRE(failed != nullptr);
  CHECK(failed->message == "failed: ssh.service");
  m.units->failed.clear();
  m.pass(health_period);
  round = m.settle(engine, order);
  CHECK(find_condition(round.plan.conditions, "UnitFailed") == nullptr);
}
