#include "src/agent/health/hardware.hpp"

#include <catch2/catch.hpp>

#include "src/agent/health/crashes.hpp"
#include "src/agent/health/health.hpp"
#include "src/agent/health/parts.hpp"
#include "src/agent/host/node_modules.hpp"
#include "src/agent/testing.hpp"

using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using Texts = std::set<std::string>;

struct Server : Machine {
  std::unique_ptr<FaultHost> fault = host();

  void add_disk(const std::string& name, const std::string& bus) const {
    const auto folder = "/devices/pci0000:00/" + bus + "/block/" + name;
    put(at("/sys" + folder + "/device/vpd_pg80"), std::string("\0\x80\0\x41", 4) + "  Z1Z0" + name);
    std::filesystem::create_directories(at("/sys/block"));
    std::filesystem::create_symlink(".." + folder, at("/sys/block/" + name));
  }
  HardwareFaults find() const { return find_hardware_faults(*fault); }
};

}  // namespace

TEST_CASE_METHOD(Server, "I/O errors count for the server's own disks, which are named with their serial numbers", "[agent][health]") {
  add_disk("sda", "ata1/host0");
  add_disk("sdb", "host3/session1");
  add_disk("sdc", "ata2/host1");
  units->kernel_errors =
      "critical medium error, dev sda, sector 8 op 0x0:(READ) flags 0x0 phys_seg 1 prio class 2\n"
      "I/O error, dev sdb, sector 8 op 0x1:(WRITE) flags 0x0\n"
      "critical target error, dev sdc, sector 0 op 0x3:(DISCARD) flags 0x0\n"
      "I/O error, dev loop3, sector 0 op 0x0:(READ) flags 0x0\n";
  CHECK(find().failed == Texts{"disk sda (serial number Z1Z0sda) has I/O errors"});
  CHECK(find().degraded.empty());
}

TEST_CASE_METHOD(Server, "errors of PCIe are told apart, in the words of old and new kernels", "[agent][health]") {
  const std::string severity = GENERATE("Uncorrected", "Uncorrectable");
  units->kernel_errors = "nvme 0000:01:00.0: PCIe Bus Error: severity=" + severity + " (Fatal), type=Data Link Layer\n" +
                         "ixgbe 0000:02:00.1: AER: PCIe Bus Error: severity=" + severity + " (Non-Fatal), type=Transaction Layer\n" +
                         "igb 0000:03:00.0: PCIe Bus Error: severity=Corrected, type=Physical Layer\n";
  CHECK(find().failed == Texts{"PCIe device nvme 0000:01:00.0 has errors"});
  CHECK(find().degraded == Texts{"PCIe device ixgbe 0000:02:00.1 has errors"});
}

TEST_CASE_METHOD(Server, "only uncorrected errors of memory are a failure, which names the module", "[agent][health]") {
  const std::string mc = "/sys/devices/system/edac/mc/mc0/";
  put(at("/proc/meminfo"), "MemTotal: 17 kB\nHardwareCorrupted:     0 kB\nAnonHugePages: 2048 kB\n");
  put(at(mc + "ce_count"), "31\n");
  put(at(mc + "ue_count"), "0\n");
  CHECK((find().failed.empty() && find().degraded.empty()));
  for (const auto* file : {"ue_count", "dimm1/dimm_ue_count"}) put(at(mc + file), "10\n");
  put(at(mc + "dimm1/dimm_label"), "CPU0_DIMM_B1\n");
  put(at(mc + "dimm0/dimm_ue_count"), "0\n");
  CHECK(find().failed == Texts{"memory CPU0_DIMM_B1 has uncorrected errors"});
}

TEST_CASE_METHOD(Server, "a flood in the kernel's log makes what wasn't found Unknown", "[agent][health]") {
  units->kernel_errors = std::string(max_kernel_errors, 'x') + "\nINFO: task kworker/0:1:77 blocked for more than 120 seconds.\n";
  HealthMonitor monitor(*fault, [] { return std::nullopt; });
  std::string seen;
  for (const auto& c : monitor.look({}, now())) seen += c.type.str() + "=" + std::string(reconcile::name_of(c.status)) + " ";
  CHECK(seen == "HardwareDegraded=Unknown HardwareFailed=Unknown TaskHung=True ");
  CHECK(find().hung == Texts{"kworker/0:1"});
}

TEST_CASE_METHOD(Server, "smartctl's verdict counts, and an answer that is missing or strange is Unknown", "[agent][health]") {
  add_disk("sda", "ata1/host0");
  const auto with = [&](const std::string& answer) {
    put(at("/run/endstate/smart-sda.json"), answer);
    return find();
  };
  const auto says = [&](const std::string& more) { return with(R"({"json_format_version": [1, 0])" + more + "}"); };
  CHECK(says(R"(, "smart_status": {"passed": false})").degraded == Texts{"disk sda (serial number Z1Z0sda) fails its SMART check"});
  CHECK(says(R"(, "smart_status": {"passed": false, "nvme": {"media_read_only": true}})").failed.size() == 1);
  for (const auto& faults : {says(R"(, "smart_status": {"passed": true})"), says("")})
    CHECK(faults.failed.size() + faults.degraded.size() + faults.unknown.size() == 0);
  for (const auto* answer : {"", "UNRECOGNIZED OPTION", R"({"json_format_version": [2, 0], "smart_status": {"passed": false}})"}) {
    const auto faults = with(answer);
    CHECK(faults.unknown.size() == 1);
    CHECK(faults.degraded.empty());
  }
}

TEST_CASE_METHOD(Server, "a new verdict of smartctl doesn't wait for the next look", "[agent][health]") {
  add_disk("sda", "ata1/host0");
  HealthMonitor monitor(*fault, [] { return std::nullopt; });
  const auto is_degraded = [&] {
    return std::ranges::any_of(monitor.look({}, {}), [](const auto& c) { return c.message.view().contains("SMART check"); });
  };
  CHECK_FALSE(is_degraded());
  put(at("/run/endstate/smart-sda.json"), R"({"json_format_version": [1, 0], "smart_status": {"passed": false}})");
  CHECK(is_degraded());
}

TEST_CASE_METHOD(Server, "the parts of a host are its own, whatever pods and the kernel have taken", "[agent][health]") {
  for (const auto* name : {"cpu/cpu0", "cpu/cpu11", "cpu/cpufreq", "memory/memory0", "memory/memory32", "memory/memory33"})
    put(at("/sys/devices/system/" + std::string(name) + "/online"), "0\n");
  put(at("/sys/devices/system/memory/block_size_bytes"), "80000000\n");
  for (const auto& [name, bus] : {std::pair{"sda", "ata1/host0"}, {"sdb", "host3/session1"}}) {
    add_disk(name, bus);
    put(at("/sys/block/" + std::string(name) + "/size"), "4096000\n");
  }
  for (const auto& [address, type] : {std::pair{"01:00.0", "0x020000"}, {"01:10.0", "0x020000"}, {"02:00.0", "0x010802"}})
    put(at("/sys/bus/pci/devices/" + std::string(address) + "/class"), type);
  put(at("/sys/bus/pci/devices/01:10.0/physfn"), "");
  CHECK(find_parts(*fault) == api::Parts{2, 6144, {"Z1Z0sda"}, {"01:00.0"}});
}

TEST_CASE_METHOD(Server, "only a boot that ends while the agent runs is a crash", "[agent][health]") {
  std::filesystem::create_directories(at("/var/lib/endstate"));
  CHECK(note_start(*fault) == 0);
  CHECK(note_start(*fault) == 0);  // it was killed
  note_stop(*fault);
  reboot();
  CHECK(note_start(*fault) == 0);
  reboot();
  CHECK(note_start(*fault) == 1);
  CHECK(note_start(*fault) == 1);
}

TEST_CASE_METHOD(Server, "a module that a node needs must work, or be loadable", "[agent][health]") {
  put(at("/proc/filesystems"), "nodev\toverlay\n");
  put(at("/proc/sys/kernel/osrelease"), "6.1\n");
  CHECK(missing_node_modules(*fault) == "br_netfilter, nf_conntrack");
  put(at("/lib/modules/6.1/modules.dep"), "kernel/net/bridge/br_netfilter.ko.xz: kernel/net/bridge/bridge.ko.xz\n");
  put(at("/proc/sys/net/netfilter/nf_conntrack_max"), "1\n");
  CHECK(missing_node_modules(*fault) == "");
}
