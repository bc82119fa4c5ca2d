#include "src/common/output.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <iostream>
#include <system_error>

namespace endstate {

int with_output_checked(std::string_view program, int code) {
  errno = 0;
  bool is_written = std::cout.flush() && std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
  const int why = errno;  // 0 if an earlier write has failed
  // NFS reports a full disk only when a descriptor is closed.
  if (const int copy = ::dup(STDOUT_FILENO); copy >= 0 && ::close(copy) != 0) is_written = false;
  if (is_written) return code;
  std::cerr << program << ": the output isn't whole, because it can't be written"
            << (why != 0 ? ": " + std::generic_category().message(why) : "; is the disk full?") << "\n";
  return std::max(code, 2);
}

}  // namespace endstate
