#!/usr/bin/env bash
# seams.sh: only a few files write to an API server, so that no loop can get a disruptive call past the actor and the guard.
#
# And: only reconcile/facts/exchange.cpp and logins.cpp call Reader::http, and only the actor's sender has them change more than a session.
# So a query of a plan can't change anything.
#
# And: no plan sums up stored times of machines by itself, for the one clock (controllers/common/elapsed.hpp) stands still while their
# cluster can't be seen, and a sum doesn't.
#
# The compiler checks that code with a Reader can't write (reconcile/base/env.hpp). An Env can, so this script names each source file that
# calls Env::call and isn't listed here. What the actor lets through is the program's predicate: controllers/guard/loop/disruptive.hpp, and
# its tests.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"

# Who writes: the actor's sender (for all loops), the guard's ledger, the lease, the fence, events. The fleet is no part of the operator.
writers='reconcile/run/(sender|lease)\.cpp|reconcile/fence/fence_keeper\.cpp|reconcile/telemetry/events\.cpp'
writers+='|controllers/guard/loop/ledger_guard_book\.cpp'
writers+='|src/(fleet|kubectl|agent)/[a-z_/]+\.cpp|src/console/model/mirror\.cpp'
# Who implements Env.
seams='reconcile/transport/(curl/[a-z_]+|curl_env|curl_options)\.[ch]pp|reconcile/sim/[a-z_]+\.[ch]pp'

status=0
sources() {
  git ls-files --cached --others --exclude-standard -- 'apis/*.[ch]pp' 'controllers/*.[ch]pp' 'reconcile/*.[ch]pp' 'src/*.[ch]pp' |
    grep -vE '_test\.cpp$|[/_]testing\.[ch]pp$'
}
mapfile -t files < <(sources)
((${#files[@]} > 100)) || fail "no sources found"
mapfile -t callers < <(grep -lE '(\.|->)[[:space:]]*call[[:space:]]*\(' "${files[@]}")
((${#callers[@]} > 4)) || fail "no caller of Env::call found: has its name changed?"
complain_each "calls Env::call, and isn't one of the few that may (hack/checks/seams.sh)" < <(
  printf '%s\n' "${callers[@]}" | grep -vxE "$writers|$seams" || true
)
((status == 0)) || fail "an API call goes around the actor"

mapfile -t callers < <(grep -lE '(\.|->)[[:space:]]*http[[:space:]]*\(|exchange_http\(' "${files[@]}")
((${#callers[@]} > 2)) || fail "no caller of Reader::http found: has its name changed?"
complain_each "sends HTTP requests: use ask_by_http() of reconcile/facts/exchange.hpp, or write::request() (hack/checks/seams.sh)" < <(
  printf '%s\n' "${callers[@]}" | grep -vxE "reconcile/facts/(exchange\.[ch]pp|logins\.cpp)|reconcile/run/sender\.cpp|$seams" || true
)
((status == 0)) || fail "an HTTP request goes around the exchange"

# Sums of stored times in the plans of machines and sets. Not in the preview, which plays its own world, nor in the pool, which has none.
sum='\bnow_?(\.wall)? *-[^>]|(_time|_timestamp|deadline)\b *[-+] |- [*a-z_.>()-]*(_time|_timestamp|deadline)\b|\bnow\b *[<>]=? [^;]*\+'
# What may: our own clock alone, sight itself, the clock's own inputs, what is only reported, and what can't be seen and has no other clock.
may='s\.now\.wall - in\.sight\.since|sight_settle - \(now - std::min\(in\.sight\.since|s\.now\.mono - '
may+='|in\.now\.mono|left\(op\.start_time, op\.deadline - op\.start_time\)'
may+='|since \+ abandon_after|deletion_timestamp \+ abandon_after|deletion_timestamp\) >= comes_back|\.deadline = '
may+='|op\.deadline \+= (elapsed\(|drain_timeout\()'
may+='|change->start_time > ask_editor_for|\.duration = last\.end_time - last\.start_time|pause = s_\.now - paused->last_transition_time'
mapfile -t planned < <(sources | grep -E '^controllers/machine(_set)?/' | grep -vE '/(preview/|loop/host_pool)')
((${#planned[@]} > 20)) || fail "no plans of machines found"
complain_each "sums up stored times: use elapsed() of controllers/common/elapsed.hpp (hack/checks/seams.sh)" < <(
  grep -nE "$sum" "${planned[@]}" | grep -vE "^[^:]*:[0-9]+: *//|$may" || true
)
((status == 0)) || fail "a clock runs on while nothing can be seen"
