#include "src/kubectl/verify/pod_exec.hpp"

#include <sys/wait.h>

#include <cerrno>
#include <cstring>

#include "src/common/programs.hpp"

namespace endstate::kubectl {

reconcile::Result<std::string> kubectl_exec(const std::string& kubeconfig, const std::vector<std::string>& arguments) {
  using reconcile::Code, reconcile::fail;
  constexpr std::chrono::seconds longest{20};
  constexpr std::size_t most_output = 4096;
  const auto config = OpenFile::in_memory(kubeconfig), nothing = OpenFile::in_memory(), output = OpenFile::in_memory();
  std::vector<std::string> words{"kubectl", "exec", "--cache-dir=", "--kubeconfig=" + config.path()};
  words.append_range(arguments);
  ChildProcess kubectl(
      {.words = std::move(words), .input = nothing.descriptor(), .output = output.descriptor(), .errors = output.descriptor()});
  if (const int error = kubectl.start_error(); error != 0)
    return fail(error == ENOENT ? Code::not_found : Code::unavailable, std::string("can't start kubectl: ") + std::strerror(error));
  const auto status = kubectl.wait_until(std::chrono::steady_clock::now() + longest);
  if (!status || !WIFEXITED(*status)) return fail(Code::unavailable, "kubectl exec didn't end in time");
  auto text = output.content().substr(0, most_output);
  if (WEXITSTATUS(*status) != 0) return fail(Code::unavailable, text);
  return text;
}

}  // namespace endstate::kubectl
