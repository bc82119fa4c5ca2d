#include "src/agent/converge/member_data.hpp"

#include "src/agent/host/process.hpp"
#include "src/agent/state/seen.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

// Hard links need no room, and go on getting what etcd writes to its files. Prints the folder.
constexpr const char* copy_member_script = R"sh(set -eu; umask 077
rm -f /run/endstate-member-left
data=$(sed -n 's/.*- --data-dir=//p' /etc/kubernetes/manifests/etcd.yaml 2>/dev/null || true); data=${data:-/var/lib/etcd}
mkdir -p /var/lib/endstate-kept; to=$(mktemp -d "/var/lib/endstate-kept/$(date -u +%Y%m%d-%H%M%S).XXX")
trap '"$ENDSTATE_AGENT" --remove "$to"' EXIT
find "$data/member/snap/db" /etc/kubernetes/pki/ -name db -o -name '*.key' >"$to/originals" 2>/dev/null || true
[ ! -d /etc/kubernetes/pki ] || cp -aL /etc/kubernetes/pki "$to/"
[ ! -d "$data/member" ] || cp -al "$data/member" "$to/" 2>/dev/null || cp -a --remove-destination "$data/member" "$to/"
sync -f "$to"; trap - EXIT; printf %s "${to##*/}")sh";

constexpr const char* drop_copy_script = R"sh(set -eu; copy=/var/lib/endstate-kept/$1
[ -f "$copy/originals" ]
[ -f /run/endstate-member-left ] || while read -r file; do [ -s "$file" ] || exit 0; done <"$copy/originals"
"$ENDSTATE_AGENT" --remove "$copy")sh";

}  // namespace

Result<void> keeping_member_data(HostSystem& host, const std::function<Result<void>()>& hooks) {
  if (member_data_on(host).empty()) return hooks();
  const auto copied = host.run({.argv = {"/bin/sh", "-c", copy_member_script}, .timeout = std::chrono::minutes(10), .is_hook = true});
  if (!copied) return fail(copied.error());
  if (copied->code != 0 || copied->timed_out)
    return fail(Error{Code::conflict,
                      "no hook is run, because etcd's data and the keys can't be put aside: " + last_words(copied->output),
                      {},
                      std::string(reason::hook_failed)});
  auto done = hooks();
  (void)host.run({.argv = {"/bin/sh", "-c", drop_copy_script, "sh", copied->output}, .is_hook = true});
  if (!done && done.error().code != Code::cancelled && !member_data_on(host).empty()) done.error().code = Code::conflict;
  return done;
}

}  // namespace endstate::agent
