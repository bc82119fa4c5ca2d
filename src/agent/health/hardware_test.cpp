#include "src/agent/health/hardware.hpp"

#include <catch2/catch.hpp>

#include "src/agent/health/health.hpp"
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
