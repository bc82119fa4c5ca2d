#include "src/kubectl/input/temporary_folder.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <csignal>
#include <fstream>
#include <thread>

using namespace endstate::kubectl;
namespace fs = std::filesystem;

TEST_CASE("a temporary folder is gone when its owner is", "[kubectl][temporary]") {
  auto first = TemporaryFolder::make().value();
  const auto second = TemporaryFolder::make().value();
  const auto path = first.path();
  std::ofstream(path / "key") << "hush";
  first = {};
  CHECK_FALSE(fs::exists(path));
  CHECK(fs::exists(second.path()));
}

TEST_CASE("no signal leaves a temporary folder behind", "[kubectl][temporary]") {
  const int signal = GENERATE(SIGINT, SIGTERM, SIGHUP, SIGPIPE, SIGKILL);
  const auto parent = TemporaryFolder::make().value();
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::setenv("TMPDIR", parent.path().c_str(), 1);
    std::signal(signal, SIG_DFL);
    const auto own = TemporaryFolder::make();
    if (own && std::ofstream(own->path() / "key") << "hush") std::raise(signal);
    ::_exit(1);
  }
  int status = 0;
  REQUIRE(::waitpid(pid, &status, 0) == pid);
  CHECK((WIFSIGNALED(status) && WTERMSIG(status) == signal));
  for (int i = 0; signal == SIGKILL && i < 1000 && !fs::is_empty(parent.path()); ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  CHECK(fs::is_empty(parent.path()));
}
