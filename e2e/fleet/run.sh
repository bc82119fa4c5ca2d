#!/usr/bin/env bash
# run.sh (`make fleet`): releases go through a fleet of 40 clusters with 2,000 simulated machines, on a real API server and with a real
# Prometheus: a good one, a bad one, one with all kinds of trouble, a revert, and an undo on a bad night. A recorded watch judges them.
#
#   E2E_STORIES     of "releases classes" (default: both). In the second, releases name a ClusterClass
#   FLEET_SHORT     1: the form for CI: 10 clusters with 40 machines
#   FLEET_KILLS     how often the operator is killed (default 30; short form: 5)
#   FLEET_SEED      of the moments of the kills (default: a new one; it is printed)
#   FLEET_NO_BUILD  not empty: uses the existing programs without building them
#   KEEP            not empty: everything keeps running at the end, until the next run
#
# Prints "ok - CLAIM" or "not ok - CLAIM", and a table. The exit code is 1 if a claim did not hold.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/fleet} PORT_BASE=${PORT_BASE:-24000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/kubernetes/pki.sh
source "$ROOT/e2e/kubernetes/pki.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/rollouts/lib.sh
source "$ROOT/e2e/rollouts/lib.sh"
# shellcheck source=e2e/trouble/lib.sh
source "$ROOT/e2e/trouble/lib.sh"
# shellcheck source=e2e/fleet/world.sh
source "$ROOT/e2e/fleet/world.sh"
# shellcheck source=e2e/fleet/verdict.sh
source "$ROOT/e2e/fleet/verdict.sh"
# shellcheck source=e2e/fleet/stories.sh
source "$ROOT/e2e/fleet/stories.sh"
# shellcheck source=e2e/fleet/night.sh
source "$ROOT/e2e/fleet/night.sh"
# shellcheck source=e2e/fleet/addons.sh
source "$ROOT/e2e/fleet/addons.sh"
# shellcheck source=e2e/fleet/classes.sh
source "$ROOT/e2e/fleet/classes.sh"
cd "$ROOT"
read -ra stories <<<"${E2E_STORIES:-releases classes}"
for story in "${stories[@]}"; do
  [[ $story == @(releases|classes) ]] || fail "E2E_STORIES may have releases and classes, not '$story'"
  [[ $story != classes ]] || hack/setup.sh --packages e2e/fleet/packages.txt
done
seed=${FLEET_SEED:-$((RANDOM * 32768 + RANDOM))}
RANDOM=$seed
export OPERATOR_ARGS="--change-log $change_log"

[[ -n ${FLEET_NO_BUILD:-} ]] || hack/build.sh release programs chaos_recorder
unset ENDSTATE_KUBECONFIG # no cluster but its own
stop_all() {
  relay_down far
  stop_watching
  fleets_down
  edge_down
  hosted_down
  stop_processes 5 recorder
  hack/down.sh >/dev/null
}
[[ -n ${KEEP:-} ]] || trap stop_all EXIT

story_releases() {
  rm -f "$change_log" "$RUN_DIR/operator-killed.log"
  say "fleet: ${#clusters[@]} clusters with $((${#clusters[@]} * machines)) machines, $kills kills, seed $seed"
  world_up
  start_recorder # of the limits within each cluster

  local story story_began name
  local -A took
  for story in subscribe good bad rough revert; do
    say "== $story"
    story_began=$SECONDS
    "story_$story"
    took[$story]=$((SECONDS - story_began))
  done

  say "== the verdict"
  check "the record has no gap" within 60 record_is_whole
  write_record
  claims good gates order soak canary
  claims bad gates order soak canary contained alone
  claims rough gates order soak canary troubled
  claims revert alone
  check "no set has exceeded its maxUnavailable" stop_recorder
  check "the change log has each release, each turn, and each rollout" answers '' unlogged "$change_log"
  judge_can_fail
  say "== a bad night"
  story_night
  judge_night
  say "== add-ons"
  story_addons

  echo
  {
    printf 'RELEASE\tTIME\tCLUSTERS\tASSIGNMENTS\tWRITES OF TURNS\tMOST AT ONCE/LIMIT, BY WAVE\n'
    for story in good bad rough revert; do
      printf '%s\t%s s' "$story" "${took[$story]}"
      for name in clusters assignments writes at_once; do printf '\t%s' "$(figure "$story" "$name")"; done
      echo
    done
  } | column -t -s $'\t'
  night_summary
}

run_began=$SECONDS
for story in "${stories[@]}"; do
  say "== $story"
  stop_all
  "story_$story"
done
say "seed $seed; $((SECONDS - run_began)) s"
finish
