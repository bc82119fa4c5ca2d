#include "src/common/output.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <cstdio>

namespace {

int exit_code_with(const char* device, std::size_t bytes, int code) {
  std::fflush(stdout);
  const pid_t pid = ::fork();
  if (pid == 0) {
    for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(::open(device, O_WRONLY | O_CLOEXEC), descriptor);
    std::fputs(std::string(bytes, 'x').c_str(), stdout);
    ::_exit(endstate::with_output_checked("test", code));
  }
  int status = 0;
  ::waitpid(pid, &status, 0);
  return WEXITSTATUS(status);
}

}  // namespace

TEST_CASE("output that a full disk didn't take changes the exit code", "[output]") {
  const std::size_t bytes = GENERATE(1U, 1U << 20U);
  CHECK(exit_code_with("/dev/null", bytes, 0) == 0);
  CHECK(exit_code_with("/dev/null", bytes, 1) == 1);
  CHECK(exit_code_with("/dev/full", bytes, 0) == 2);
  CHECK(exit_code_with("/dev/full", bytes, 1) == 2);
  CHECK(exit_code_with("/dev/full", bytes, 5) == 5);
  CHECK(exit_code_with("/dev/full", 0, 0) == 0);
}
