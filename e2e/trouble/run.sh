#!/usr/bin/env bash
# run.sh: tests failures around endstate (`make trouble`): lost connections, overloaded clusters, a lost GuardLedger, and deletions. Each
# story runs on a real API server with a simulated fleet. chaos_recorder checks locks and HostAssignments from outside, with its own
# identity.
#
#   E2E_STORIES      of "blind frozen killed ledger namespaces lost_cluster lost_secret stubborn_pods quota neighbours" (default: all)
#   TROUBLE_SHORT    1: the short form for CI, with fewer and shorter outages, fewer deletions, and no neighbours
#   TROUBLE_CUT      for how many seconds a cluster is disconnected (default 180; short form: 40)
#   TROUBLE_SEED     random seed (default: a new one, which is printed)
#   TROUBLE_NO_BUILD not empty: uses the existing programs without building them
#   KEEP             not empty: everything keeps running at the end (RUN_DIR=.run/trouble make down stops it)
#
# Prints "ok - CASE" or "not ok - CASE". The exit code is 1 if a case has failed. Attacks of one tenant on another are in
# e2e/scenarios/tenancy_test.sh. The long form also runs the long form of e2e/scenarios/fence_test.sh, and at the end hack/mutation.sh,
# which checks that the tests notice the loss of a check between tenants.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/trouble} PORT_BASE=${PORT_BASE:-25000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/rollouts/lib.sh
source "$ROOT/e2e/rollouts/lib.sh"
# shellcheck source=e2e/trouble/lib.sh
source "$ROOT/e2e/trouble/lib.sh"
# shellcheck source=e2e/trouble/blind.sh
source "$ROOT/e2e/trouble/blind.sh"
# shellcheck source=e2e/trouble/endings.sh
source "$ROOT/e2e/trouble/endings.sh"
# shellcheck source=e2e/trouble/neighbours.sh
source "$ROOT/e2e/trouble/neighbours.sh"
cd "$ROOT"
short=${TROUBLE_SHORT:-}
# shellcheck disable=SC2034 # the stories'
cut_seconds=${TROUBLE_CUT:-$([[ -n $short ]] && echo 40 || echo 180)}
seed=${TROUBLE_SEED:-$((RANDOM * 32768 + RANDOM))}
RANDOM=$seed
stories=${E2E_STORIES:-}
if [[ -z $stories ]]; then
  stories="blind frozen killed ledger namespaces lost_cluster lost_secret stubborn_pods quota neighbours"
  [[ -z $short ]] || stories="killed ledger namespaces lost_cluster stubborn_pods quota" # the cut once, with the kill in it
fi

hack/setup.sh --packages
[[ -n ${TROUBLE_NO_BUILD:-} ]] || hack/build.sh release programs chaos_recorder trouble_flood
unset ENDSTATE_KUBECONFIG # no cluster but its own

stop_all() {
  local file
  for file in "$RUN_DIR"/relay-*.pid; do [[ ! -e $file ]] || relay_down "$(basename "${file#*relay-}" .pid)"; done
  fleets_down
  stop_processes 5 recorder
  neighbours_down
  hack/down.sh >/dev/null
}
stop_all
[[ -n ${KEEP:-} ]] || trap stop_all EXIT
say "trouble: $stories; seed $seed"
# The limit that the chart's memory gives one cluster, however much this machine has.
OPERATOR_ARGS="--cluster-cache-limit-mib 128" SIM_HOSTS=70 FLEET_DELAY_SCALE=0.1 hack/up.sh >/dev/null
{ package kubelet-a 1.34.3 && package kubelet-b 1.34.4 && package kubelet-c 1.34.4; } | kubectl apply -f - >/dev/null
rm -f "$RUN_DIR/recorder.tsv" "$RUN_DIR/events.tsv"
start_process recorder "$ROOT/build/release/chaos_recorder" --kubeconfig "$RUN_DIR/kubeconfig" --out "$RUN_DIR/recorder.tsv" \
  --events "$RUN_DIR/events.tsv"
await_process recorder 60 test -s "$RUN_DIR/recorder.tsv"

for story in $stories; do
  require_stories "$story"
  story_began=$SECONDS
  say "== $story"
  "story_$story"
  say "   $story: $((SECONDS - story_began)) s"
done
say "seed $seed"
# Only after the long form of all stories: of two operators only one can write; and the tests fail without the checks, which no story shows.
if [[ -z $short && -z ${E2E_STORIES:-} ]]; then
  [[ -n ${KEEP:-} ]] || stop_all
  TEST_PORT_BASE=$((PORT_BASE + 2000)) FENCE_LONG=1 e2e/scenarios/fence_test.sh || cases_failed=$((cases_failed + 1))
  hack/mutation.sh || cases_failed=$((cases_failed + 1))
fi
finish
