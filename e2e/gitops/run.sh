#!/usr/bin/env bash
# run.sh: tests endstate with the code of Flux and kstatus, with Argo CD's health checks and with the requests of cluster-autoscaler, on a
# real API server with a simulated fleet (`make gitops`).
#
#   E2E_STORIES   regular expressions that select tests, for example Rollout (default: all)
#   KEEP          not empty: everything keeps running at the end (RUN_DIR=.run/gitops make down stops it)
#
# Prints "ok - CASE" or "not ok - CASE". The exit code is 1 if a case has failed.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/gitops} PORT_BASE=${PORT_BASE:-27000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT/e2e/gitops"
unset ENDSTATE_KUBECONFIG # no cluster but its own

tests=${E2E_STORIES:-.}
./build.sh
"$ROOT/hack/down.sh" >/dev/null
[[ -n ${KEEP:-} ]] || trap '"$ROOT/hack/down.sh" >/dev/null' EXIT
SIM_HOSTS=20 FLEET_DELAY_SCALE=0 "$ROOT/hack/up.sh" >/dev/null
PATH=$(kube_bin_dir):$BUILD_BIN:$PATH ENDSTATE_TEST_KUBECONFIG=$RUN_DIR/kubeconfig \
  "$ROOT/.cache/gitops/tests" -test.v -test.parallel 4 -test.timeout 10m -test.run "${tests// /|}" 2>&1 |
  sed -uE '/^=== /d; /^--- PASS/d; s/^ +--- PASS: Test/ok - /; s/^ *--- FAIL: Test/not ok - /; /^(not )?ok - /y/_/ /'
