#!/usr/bin/env bash
# Tests how run.sh plays, counts and stops scenarios. It gets scripts that only print cases, without a server.
set -euo pipefail
export RUN_DIR=.run/test-runner
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"

rm -rf "$RUN_DIR"
mkdir -p "$RUN_DIR"
cd "$RUN_DIR"
export TEST_RESULTS=$RUN_DIR/results TEST_JOBS=2 TEST_PORT_BASE=1000
scenario() { { printf '#!/usr/bin/env bash\nset -e\ncd "%s"\n' "$RUN_DIR" && cat; } >"$1.sh" && chmod +x "$1.sh"; } # NAME < commands
play() { : >results && "$ROOT/e2e/scenarios/run.sh" "${@/#/$RUN_DIR/}"; }

scenario good <<<'echo "ok - one"; echo "ok - two"'
scenario other <<<'echo "ok - one"'
scenario bad <<<'echo "ok - one"; echo "not ok - two"; exit 1'
scenario broken <<<'echo "ok - one"; exit 3'
scenario silent </dev/null
check "scenarios that pass" play good.sh other.sh
refuses "a failed case fails the run" "not ok - two" play bad.sh good.sh other.sh
check "and the others are still played" answers "4 passed, 1 failed, 0 skipped" totals results
refuses "a script that ends between two cases has failed" "broken has ended early, with status 3" play good.sh broken.sh
refuses "and so has one without a case" "not one test case ran" play silent.sh
refuses "and one that isn't there" "missing has ended early" play missing.sh
TEST_JOBS=many refuses "a wrong number of jobs is named" "not 'many'" play good.sh

scenario long <<'SH'
timeout 60 sh -c 'until [ -f third ]; do sleep 0.1; done'
echo "ok - $TEST_PORT_BASE"
SH
scenario short <<'SH'
echo "ok - $TEST_PORT_BASE"
SH
scenario last <<'SH'
echo "ok - $TEST_PORT_BASE" && touch third
SH
check "the next one begins while a long one runs" play long.sh short.sh last.sh
check "on ports that are free" answers $'ok - 1000\nok - 1500\nok - 1500' cat long.log short.log last.log

scenario endless <<<'trap "sleep 1; touch cleaned" EXIT; touch begun; sleep 600'
is_cleaned_up() {
  "$ROOT/e2e/scenarios/run.sh" "$RUN_DIR/endless.sh" &
  within 60 test -f begun && kill $! && ! wait $! && [[ -f cleaned ]]
}
check "a run that is stopped ends its scenarios, and waits until they have cleaned up" is_cleaned_up
TEST_SECONDS=1 refuses "one that takes too long is stopped" "endless was stopped after 1 s" play endless.sh good.sh
finish
