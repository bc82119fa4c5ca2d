#include "src/common/memory.hpp"

#include <link.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <fstream>
#include <string>

namespace endstate {
namespace {

// Segments that were never writable are equal to their file, so dropping their pages loses nothing. Segments with relocations were writable
// once (PF_W, even if RELRO protects them now), and are skipped.
int drop_code(dl_phdr_info* object, std::size_t, void*) {
  const auto page = static_cast<ElfW(Addr)>(sysconf(_SC_PAGESIZE));
  for (const auto* segment = object->dlpi_phdr; segment != object->dlpi_phdr + object->dlpi_phnum; ++segment) {
    if (segment->p_type != PT_LOAD || (segment->p_flags & PF_W) != 0) continue;
    const auto begin = (object->dlpi_addr + segment->p_vaddr) & ~(page - 1);
    const auto end = object->dlpi_addr + segment->p_vaddr + segment->p_memsz;
    madvise(reinterpret_cast<void*>(begin), end - begin, MADV_DONTNEED);  // NOLINT(performance-no-int-to-ptr): addresses are numbers here
  }
  return 0;
}

}  // namespace

void keep_memory_small() {
  // With one arena per thread, each would keep its peak memory. Allocations are few and short here, so a single lock is no bottleneck.
  mallopt(M_ARENA_MAX, 1);
  // Buffers of requests and lists are mapped separately and returned to the system. In the heap they would leave holes between long-lived
  // records. Setting this also prevents glibc from raising the threshold after the first big list.
  mallopt(M_MMAP_THRESHOLD, 16 * 1024);
  mallopt(M_TRIM_THRESHOLD, 256 * 1024);
}

void give_memory_back() {
  malloc_trim(0);
  dl_iterate_phdr(drop_code, nullptr);
}

std::size_t available_memory(const std::filesystem::path& root) {
  auto least = static_cast<std::size_t>(sysconf(_SC_PHYS_PAGES)) * static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
  std::ifstream groups(root / "proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {  // "0::/path" in v2, "4:memory:/path" in v1
    const bool is_v2 = line.starts_with("0::");
    if (!is_v2 && line.find(":memory:") == std::string::npos) continue;
    // In a container only the end of the path may be mounted, as the root.
    for (auto group = std::filesystem::path(line.substr(line.find(':', line.find(':') + 1) + 1)).relative_path();;
         group = group.parent_path()) {
      std::ifstream file(is_v2 ? root / "sys/fs/cgroup" / group / "memory.max"
                               : root / "sys/fs/cgroup/memory" / group / "memory.limit_in_bytes");
      if (std::size_t limit = 0; file >> limit) least = std::min(least, limit);  // not a number: "max"
      if (group.empty()) break;
    }
  }
  return least;
}

std::size_t resident_memory() {
  std::size_t size = 0, resident = 0;
  std::ifstream("/proc/self/statm") >> size >> resident;
  return resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace endstate
