#include "src/agent/linux_host.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <catch2/catch.hpp>
#include <cerrno>
#include <csignal>
#include <future>
#include <thread>

#include "src/agent/host/system_info.hpp"
#include "src/agent/host/tree.hpp"
#include "src/agent/services/process_services.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using namespace std::chrono_literals;

std::int64_t peak_memory() {  // bytes; anonymous and mapped (proc(5))
  const auto status = get("/proc/self/status");
  return std::stoll(status.substr(status.find("VmHWM:") + 6)) * 1024;
}

struct Place {
  Folder folder;
  std::unique_ptr<HostSystem> host = linux_host({.root = folder.path()}, nullptr);  // durable, as on a real host
  std::string at(const std::string& path) const { return folder.path() + path; }
};

}  // namespace

TEST_CASE("files and links are replaced atomically, and no temporary files remain", "[agent][host]") {
  Place p;
  REQUIRE(p.host->make_folder("/etc", 0755));
  REQUIRE(p.host->make_folder("/etc", 0755));
  put(p.at("/etc/.endstate-new.file"), "what a dead agent left");
  REQUIRE(p.host->write("/etc/file", "one", 0640));
  REQUIRE(p.host->write("/etc/file", "two", 0600));
  CHECK(get(p.at("/etc/file")) == "two");
  CHECK((*p.host->look("/etc/file"))->mode == 0600);
  REQUIRE(p.host->link("/etc/file", "/etc/other"));
  CHECK((*p.host->look("/etc/file"))->target == "/etc/other");
  REQUIRE(p.host->copy("/etc/file", "/etc/copy"));
  CHECK((*p.host->look("/etc/copy"))->kind == FileKind::link);
  CHECK(p.host->list("/etc").value() == std::vector<std::string>{"copy", "file"});
  CHECK(p.host->list("/none").value().empty());
  CHECK_FALSE(*p.host->look("/none/at/all"));
  CHECK_FALSE(*p.host->look("/etc/file/below"));
  REQUIRE(p.host->remove("/etc/file"));
  REQUIRE(p.host->remove("/etc/file"));
  CHECK(p.host->remove("/etc").error().code == Code::exists);
  REQUIRE(p.host->remove("/etc/copy"));
  REQUIRE(p.host->remove("/etc"));
  CHECK(p.host->write("/none/file", "x", 0644).error().code == Code::not_found);
  CHECK_FALSE(p.host->write("relative", "x", 0644));
}

TEST_CASE("two writers of one file in a private folder both succeed, and it is always whole", "[agent][host]") {
  Place p;
  REQUIRE(p.host->make_folder("/identity", 0700));
  const auto failures = [&](char letter) {
    int failed = 0;
    for (int i = 0; i < 200; ++i) {
      const bool written = p.host->write("/identity/file", std::string(4096, letter), 0600).has_value();
      if (!written || get(p.at("/identity/file")).size() != 4096) ++failed;
    }
    return failed;
  };
  auto other = std::async(std::launch::async, failures, 'a');
  CHECK(failures('b') == 0);
  CHECK(other.get() == 0);
}

TEST_CASE("another user can't hold up a write by locking a folder", "[agent][host]") {
  Place p;
  REQUIRE(p.host->make_folder("/etc", 0755));
  const Fd folder(::open(p.at("/etc").c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  REQUIRE(::flock(folder.get(), LOCK_EX) == 0);
  CHECK(p.host->write("/etc/file", "x", 0644));
}

TEST_CASE("a folder at which something is mounted can't be removed, like one that isn't empty", "[agent][host]") {
  CHECK(file_error(EBUSY, "remove", "/var/lib/app").code == file_error(ENOTEMPTY, "remove", "/var/lib/app").code);  // as rmdir(2) returns
}

TEST_CASE("no operation leaves the root or uses another user's folder", "[agent][host]") {
  Place p;
  const Folder elsewhere;
  std::filesystem::create_directories(p.at("/etc"));
  SECTION("a link to another place is read as if the root were /") {
    std::filesystem::create_symlink(elsewhere.path(), p.at("/etc/out"));
    CHECK_FALSE(p.host->write("/etc/out/file", "x", 0644));
    CHECK(std::filesystem::is_empty(elsewhere.path()));
    std::filesystem::create_symlink("../../../../../../..", p.at("/etc/up"));
    REQUIRE(p.host->write("/etc/up/etc/file", "x", 0644));
    CHECK(get(p.at("/etc/file")) == "x");
  }
  SECTION("a link at the end is never followed") {
    put(elsewhere.path() + "/file", "mine");
    std::filesystem::create_symlink(elsewhere.path() + "/file", p.at("/etc/link"));
    CHECK_FALSE(p.host->read("/etc/link", 100));
    REQUIRE(p.host->write("/etc/link", "x", 0644));
    CHECK(get(elsewhere.path() + "/file") == "mine");
    CHECK((*p.host->look("/etc/link"))->kind == FileKind::file);
  }
  SECTION("a folder that every user may write to") {
    std::filesystem::create_directories(p.at("/tmp/deep"));
    ::chmod(p.at("/tmp").c_str(), 01777);
    const auto done = p.host->write("/tmp/deep/file", "x", 0644);
    REQUIRE_FALSE(done);
    CHECK_THAT(done.error().message, Catch::Contains("writable by everybody"));
    CHECK_FALSE(p.host->remove("/tmp/deep"));
  }
  SECTION("another user's folder") {
    if (::geteuid() != 0) return;  // only root can give one away
    std::filesystem::create_directories(p.at("/srv/theirs/sub"));
    REQUIRE(::chown(p.at("/srv/theirs").c_str(), 12345, 12345) == 0);
    CHECK_THAT(p.host->link("/srv/theirs/sub/l", "x").error().message, Catch::Contains("belongs to another user"));
  }
  SECTION("sysctls stay below /proc/sys") {
    put(p.at("/proc/sys/net/ipv4/conf/eth0.1/forwarding"), "0\n");
    REQUIRE(p.host->set_sysctl("net.ipv4.conf.eth0/1.forwarding", "1"));
    CHECK(get(p.at("/proc/sys/net/ipv4/conf/eth0.1/forwarding")) == "1\n");
    put(p.at("/etc/file"), "x");
    CHECK_FALSE(p.host->set_sysctl("net.//.//.//.etc.file", "1"));
    CHECK_FALSE(p.host->set_sysctl("no.such", "1"));
    put(p.at("/proc/sys/a"), " 4096\t87380   6291456\n");
    CHECK(p.host->sysctl("a").value() == "4096 87380 6291456");
  }
}

TEST_CASE("a file with more than the allowed bytes is not read", "[agent][host]") {
  Place p;
  put(p.at("/big"), std::string(1000, 'x'));
  CHECK(p.host->read("/big", 1000));
  CHECK_FALSE(p.host->read("/big", 999));
}

TEST_CASE("a file of any size is copied, with its mode, in a few blocks of memory", "[agent][host]") {
  Place p;
  put(p.at("/big"), "begin");
  std::filesystem::resize_file(p.at("/big"), (std::uint64_t{256} << 20U) + 5);
  ::chmod(p.at("/big").c_str(), 0640);
  const auto before = peak_memory();
  REQUIRE(p.host->copy("/big", "/copy"));
  CHECK(peak_memory() - before < (std::int64_t{4} << 20U));
  const auto copy = p.host->look("/copy").value();
  CHECK(copy->size == (std::uint64_t{256} << 20U) + 5);
  CHECK(copy->mode == 0640);
}

TEST_CASE("a copy belongs to the user of the file, also if that has the set-user-id bit", "[agent][host]") {
  if (::geteuid() != 0) return;  // only root can give a file away
  Place p;
  put(p.at("/theirs"), "theirs");
  REQUIRE(::chown(p.at("/theirs").c_str(), 12345, 12346) == 0);
  REQUIRE(::chmod(p.at("/theirs").c_str(), 04750) == 0);
  REQUIRE(p.host->copy("/theirs", "/kept"));
  struct stat s {};
  REQUIRE(::stat(p.at("/kept").c_str(), &s) == 0);
  CHECK(s.st_uid == 12345);
  CHECK(s.st_gid == 12346);
  CHECK((s.st_mode & 07777U) == 04750);
}

TEST_CASE("a host tells the UUID of its hardware and the release of its kernel", "[agent][host]") {
  Place p;
  CHECK(system_info(*p.host).uuid.empty());
  CHECK(system_info(*p.host).kernel.empty());
  put(p.at("/proc/sys/kernel/osrelease"), "6.1.0-37-amd64\n");
  put(p.at("/sys/devices/virtual/dmi/id/product_uuid"), "4C4C4544-004A-3510-8052-B4C04F4E4E32\n");
  std::filesystem::create_directories(p.at("/sys/class/dmi"));
  std::filesystem::create_symlink("../../devices/virtual/dmi/id", p.at("/sys/class/dmi/id"));
  CHECK(system_info(*p.host).uuid == "4c4c4544-004a-3510-8052-b4c04f4e4e32");
  CHECK(system_info(*p.host).kernel == "6.1.0-37-amd64");
}

TEST_CASE("the modes of folders and files can be set, but not through a link", "[agent][host]") {
  Place p;
  REQUIRE(p.host->make_folder("/a", 0755));
  REQUIRE(p.host->set_mode("/a", 0700));
  CHECK((*p.host->look("/a"))->mode == 0700);
  REQUIRE(p.host->write("/file", "x", 0644));
  REQUIRE(p.host->link("/link", "a"));
  REQUIRE(p.host->set_mode("/file", 0700));
  CHECK((*p.host->look("/file"))->mode == 0700);
  CHECK_FALSE(p.host->set_mode("/link", 0755));
  CHECK((*p.host->look("/a"))->mode == 0700);
}

TEST_CASE("a command ends or is killed with all processes that it started", "[agent][host]") {
  Place p;
  SECTION("it succeeds") {
    const auto ended = p.host->run({.argv = {"/bin/sh", "-c", "echo out; echo err >&2"}});
    REQUIRE(ended);
    CHECK(ended->code == 0);
    CHECK(ended->output == "out\nerr\n");
  }
  SECTION("its arguments are not interpreted by a shell") {
    const auto ended = p.host->run({.argv = {"/bin/echo", "$(reboot); `id` > /tmp/x", "a b"}});
    REQUIRE(ended);
    CHECK(ended->output == "$(reboot); `id` > /tmp/x a b\n");
  }
  SECTION("it fails") {
    CHECK(p.host->run({.argv = {"/bin/sh", "-c", "exit 7"}})->code == 7);
    CHECK(p.host->run({.argv = {"/bin/sh", "-c", "kill -9 $$"}})->code == 137);
    CHECK(p.host->run({.argv = {"/no/such/program"}}).error().code == Code::not_found);
    CHECK_FALSE(p.host->run({.argv = {}}));
  }
  SECTION("it reaches its deadline") {
    const auto began = std::chrono::steady_clock::now();
    const auto file = p.at("/pid");
    const auto ended = p.host->run({.argv = {"/bin/sh", "-c", "sleep 1000 & echo $! > " + file + "; wait"}, .timeout = 2s});
    REQUIRE(ended);
    CHECK(ended->timed_out);
    CHECK(std::chrono::steady_clock::now() - began < 10s);
    std::this_thread::sleep_for(1s);
    const auto stat = get("/proc/" + std::to_string(std::stoi(get(file))) + "/stat");
    CHECK((stat.empty() || stat.find(") Z ") != std::string::npos));  // the child's child is gone, too
  }
  SECTION("its output is limited, and it has nothing of the agent's environment") {
    ::setenv("SECRET_OF_THE_AGENT", "hush", 1);  // NOLINT(concurrency-mt-unsafe): no other thread here
    const auto ended = p.host->run({.argv = {"/bin/sh", "-c", "i=0; while [ $i -lt 2000 ]; do echo line $i; i=$((i+1)); done; env"}});
    REQUIRE(ended);
    CHECK(ended->output.size() <= 1024);
    CHECK(ended->output.find("line 1999") != std::string::npos);
    CHECK(ended->output.find("hush") == std::string::npos);
  }
  SECTION("a command that must finish isn't cancelled, and waiting counts as progress") {
    const auto signs = p.host->signs_of_life();
    CHECK(p.host->run({.argv = {"/bin/sleep", "0.5"}})->code == 0);
    CHECK(p.host->signs_of_life() > signs);
    p.host->cancel();
    CHECK(p.host->run({.argv = {"/bin/sh", "-c", "sleep 0.3; echo whole"}, .finishes = true})->output == "whole\n");
  }
  SECTION("the agent stops") {
    std::thread stopper([&] {
      std::this_thread::sleep_for(200ms);
      p.host->cancel();
    });
    CHECK(p.host->run({.argv = {"/bin/sleep", "1000"}}).error().code == Code::cancelled);
    stopper.join();
  }
}

TEST_CASE("without systemd, services are started and stopped as processes", "[agent][host]") {
  Folder folder;
  const auto host = linux_host({.root = folder.path(), .durable = false}, process_services(folder.path()));
  const auto file = folder.path() + "/etc/systemd/system/app.service";
  std::filesystem::create_directories(folder.path() + "/bin");
  std::filesystem::copy_file("/bin/sleep", folder.path() + "/bin/sleep");
  CHECK(host->unit("app.service")->state == UnitState::absent);
  CHECK_FALSE(host->unit_job("app.service", UnitJob::start));
  put(file, "[Unit]\nDescription=x\n[Service]\nExecStart=-/bin/sleep \\\n  \"1000\"\nEnvironment=A=1 \"B=two words\"\n");
  CHECK(host->unit("app.service")->state == UnitState::inactive);
  REQUIRE(host->unit_job("app.service", UnitJob::start));
  CHECK(host->unit("app.service")->state == UnitState::active);
  const auto pid = std::stoi(get(folder.path() + "/run/endstate/services/app.service"));
  REQUIRE(host->unit_job("app.service", UnitJob::start));
  CHECK(std::stoi(get(folder.path() + "/run/endstate/services/app.service")) == pid);

  SECTION("another agent recognises the process") {
    const auto other = linux_host({.root = folder.path(), .durable = false}, process_services(folder.path()));
    CHECK(other->unit("app.service")->state == UnitState::active);
    REQUIRE(other->unit_job("app.service", UnitJob::restart));
    CHECK(std::stoi(get(folder.path() + "/run/endstate/services/app.service")) != pid);
  }
  SECTION("a process that has died is noticed") {
    ::kill(pid, SIGKILL);
    std::this_thread::sleep_for(1s);
    CHECK(host->unit("app.service")->state == UnitState::inactive);
  }
  SECTION("another process with the same PID is not mistaken for it") {
    put(folder.path() + "/run/endstate/services/app.service", std::to_string(::getpid()) + " 1\n");
    CHECK(host->unit("app.service")->state == UnitState::inactive);
    ::kill(pid, SIGKILL);
  }
  REQUIRE(host->unit_job("app.service", UnitJob::stop));
  CHECK(host->unit("app.service")->state == UnitState::inactive);
  CHECK(service_command("[Service]\nExecStart=relative\n").error().message.find("absolute") != std::string::npos);
  CHECK_FALSE(service_command("[Unit]\nExecStart=/bin/true\n"));
  CHECK_FALSE(service_command("[Service]\nExecStart=/bin/echo \"open\n"));
}
