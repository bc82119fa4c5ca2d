#include "src/agent/converge/member_data.hpp"

#include "src/agent/host/process.hpp"
#include "src/agent/state/seen.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {

Result<void> keeping_member_data(HostSystem& host, const std::function<Result<void>()>& hooks) {
  if (member_data_on(host).empty()) return hooks();
  const auto agent = host.program();
  if (!agent) return fail(agent.error());
  const auto copied = host.run({.argv = {*agent, "--kubeadm", "make-copy"}, .timeout = std::chrono::minutes(10), .is_hook = true});
  if (!copied) return fail(copied.error());
  if (copied->code != 0 || copied->timed_out)
    return fail(Error{Code::conflict,
                      "no hook is run, because etcd's data and the keys can't be put aside: " + last_words(copied->output),
                      {},
                      std::string(reason::hook_failed)});
  auto done = hooks();
  (void)host.run({.argv = {*agent, "--kubeadm", "end-copy", copied->output}, .is_hook = true});
  if (!done && done.error().code != Code::cancelled && !member_data_on(host).empty()) done.error().code = Code::conflict;
  return done;
}

}  // namespace endstate::agent
