#include "src/common/memory.hpp"

#include <unistd.h>

#include <catch2/catch.hpp>
#include <fstream>

TEST_CASE("the available memory is the lowest limit of the control groups above the process", "[memory]") {
  const auto root = std::filesystem::temp_directory_path() / ("endstate-memory-" + std::to_string(getpid()));
  const auto put = [&](const char* path, const char* text) {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path) << text;
  };
  const auto machine = endstate::available_memory(root);
  CHECK(machine > (64U << 20));
  put("proc/self/cgroup", "0::/pods/pod1/container\n");
  put("sys/fs/cgroup/pods/pod1/container/memory.max", "max\n");
  CHECK(endstate::available_memory(root) == machine);
  put("sys/fs/cgroup/pods/pod1/memory.max", "3000000\n");
  put("sys/fs/cgroup/pods/memory.max", "5000000\n");
  CHECK(endstate::available_memory(root) == 3'000'000);
  put("proc/self/cgroup", "5:cpu,cpuacct:/other\n4:memory:/not/mounted\n");
  put("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  CHECK(endstate::available_memory(root) == machine);
  put("sys/fs/cgroup/memory/memory.limit_in_bytes", "2000000\n");
  CHECK(endstate::available_memory(root) == 2'000'000);
  std::filesystem::remove_all(root);
}
