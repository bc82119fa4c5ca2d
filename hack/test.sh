#!/usr/bin/env bash
# test.sh: unit tests, the simulation, and scenarios and integration tests on real API servers of their own (`make test`). The last two
# wait much of the time. So the first two run beside them, and print their output at the end.
#
#   TEST_STAGES      of "unit sim scenarios integration" (default: all)
#   TEST_JOBS        how many scenarios run at a time, at most (default: up to 6, see e2e/scenarios/run.sh)
#   TEST_PRESET      the CMake preset whose unit tests run (default release); all other stages take release
#   TEST_PORT_BASE   where their ports begin (default 17000; 500 for each job)
#   TEST_RESULTS     a file that gets a line "<passed> <failed> <skipped> <what>" a stage: how .ci/run counts
#
# Integration tests (e2e/conformance, Catch2) share one control plane in .run/test at 17000, which is stopped again however this ends; they
# get its administrator in ENDSTATE_TEST_KUBECONFIG, with CRDs, RBAC and policies installed. Scenarios (e2e/scenarios/*_test.sh) start what
# they need themselves. With ENDSTATE_KUBECONFIG the integration tests run on that cluster, and scenarios, which stop and wipe theirs, don't
# run at all.
set -euo pipefail
export RUN_DIR=.run/test PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=hack/results.sh
source "$ROOT/hack/results.sh"
cd "$ROOT"
unset E2E_STORIES # every scenario plays all of its own
TEST_STAGES=${TEST_STAGES:-unit sim scenarios integration}
export GOGC=${GOGC:-400} # API servers and kubectl collect garbage less often
TEST_PRESET=${TEST_PRESET:-release}
results=${TEST_RESULTS:-$(mktemp)}

# Catch2 2 ends with "All tests passed (9 assertions in 3 test cases)" or "test cases: 3 | 2 passed | 1 failed"; if it died, with neither.
# It counts a case that tested nothing as passed; reconcile/base/catch_main.cpp names those.
count_catch() {
  awk '
    /^skipped - / { skipped++ }
    /^All tests passed \(/ { for (i = 1; i < NF; i++) if ($(i + 1) == "test" && $(i + 2) ~ /^case/) passed += $i }
    /^test cases: / { for (i = 1; i <= NF; i++) { if ($i == "passed") passed += $(i - 1); if ($i == "failed") failed += $(i - 1) } }
    END { print (passed > skipped ? passed - skipped : 0), failed + 0, skipped + 0 }' "$1"
}

run_unit() {
  local status=0 log
  hack/build.sh "$TEST_PRESET" unit_tests
  log=build/$TEST_PRESET/Testing/Temporary/LastTest.log
  rm -f "$log"
  ctest --preset "$TEST_PRESET" --parallel "$(nproc)" || status=$?
  [[ -f $log ]] || fail "ctest ran nothing"
  grep -a '^skipped - ' "$log" || true
  # shellcheck disable=SC2046
  record "unit tests ($TEST_PRESET)" "$status" $(count_catch "$log")
}

# Fixed seeds, of which RECONCILE_SEED_PERCENT plays a part, as in the unit tests; those that once failed; and some that follow from the
# commit's files, so that each commit tries new ones, and always the same.
run_sim() {
  local status=0 log=$RUN_DIR/sim.log percent=${RECONCILE_SEED_PERCENT:-100} tree seed
  local -x E2E_NO_BUILD=1
  mkdir -p "$RUN_DIR"
  hack/build.sh release whole_sim
  E2E_STORIES=machines SIM_SEED=1 SIM_SEEDS=$((2 * percent)) e2e/sim/run.sh 2>&1 | tee "$log" || status=$?
  E2E_STORIES="releases limits minimal members" SIM_SEED=1 SIM_SEEDS=$(((6 * percent + 9) / 10)) e2e/sim/run.sh 2>&1 |
    tee -a "$log" || status=$?
  E2E_STORIES="hardware pools" SIM_SEED=1 SIM_SEEDS=2 e2e/sim/run.sh 2>&1 | tee -a "$log" || status=$?
  {
    echo build/release/whole_sim --check-itself
    awk '!/^#/ { print "E2E_STORIES=" $1, "SIM_SEED=" $2, "SIM_SEEDS=1 e2e/sim/run.sh" }' e2e/sim/failed_seeds.txt
  } | xargs -L 1 -P "$(nproc)" env 2>&1 | tee -a "$log" || status=$? # each of these has one thread
  if tree=$(git rev-parse --quiet --verify 'HEAD^{tree}' 2>/dev/null); then
    seed=$((16#${tree:0:10} + 1))
    say "the seeds of this commit: SIM_SEED=$seed SIM_SEEDS=5 make sim"
    SIM_SEED=$seed SIM_SEEDS=5 e2e/sim/run.sh 2>&1 | tee -a "$log" || status=$?
  fi
  record_cases simulation "$status" "$log"
}

run_integration() {
  local status=0 log=$RUN_DIR/integration.log binary=build/release/integration_tests
  hack/build.sh release integration_tests
  [[ -x $binary ]] || fail "no $binary: e2e/conformance has no test"
  if [[ -n ${ENDSTATE_KUBECONFIG:-} ]]; then
    use_foreign_cluster
  else
    e2e/kubernetes/down.sh # what an earlier, broken run left
    trap 'e2e/kubernetes/down.sh' EXIT
    COMPONENTS="etcd apiserver controller-manager" e2e/kubernetes/up.sh
  fi
  hack/install.sh
  ENDSTATE_TEST_KUBECONFIG=$RUN_DIR/kubeconfig timeout 1500 "$binary" --durations yes 2>&1 | tee "$log" || status=$?
  # shellcheck disable=SC2046
  record "integration tests" "$status" $(count_catch "$log")
}

# The longest come first, or they would be alone at the end.
run_scenarios() {
  local -a scripts=(
    e2e/scenarios/{rollouts,kubectl,slips,helm,addons,tenancy,analysis,prometheus,repair,trouble,release,channel,chaos}_test.sh
  )
  if [[ -n ${ENDSTATE_KUBECONFIG:-} ]]; then
    warn "scenarios need a control plane of their own: not run with ENDSTATE_KUBECONFIG"
    return
  fi
  mapfile -t scripts < <(printf '%s\n' "${scripts[@]}" e2e/scenarios/*_test.sh | awk '!seen[$0]++')
  e2e/scenarios/run.sh "${scripts[@]}"
}

if [[ ${1:-} == --stage ]]; then
  "run_$2"
  exit
fi
# Each stage is a process of its own: `set -e` is off inside of an `if`, and the trap of one stage must not wait for the next.
run_stages() {
  local stage own status=0
  for stage in "$@"; do
    own=$(mktemp)
    if ! TEST_RESULTS=$own "$0" --stage "$stage"; then
      status=1
      warn "failed: $stage"
      (($(failures_in "$own") > 0)) || echo "0 1 0 $stage" >>"$own" # it ended before its cases
    fi
    cat "$own" >>"$results" && rm "$own"
  done
  return "$status"
}
# The compiler and the simulation can wait for a processor. Some unit tests have deadlines on the real clock, so they get a session of their
# own, which has the usual priority.
if [[ ${1:-} == --beside ]]; then
  status=0 unit=''
  trap '[[ -z $(jobs -pr) ]] || pkill --session "$unit"' EXIT
  if [[ " $* " == *" unit "* ]]; then
    (lower_priority && hack/build.sh "$TEST_PRESET" unit_tests) || true # if it fails, so does the stage
    TEST_STAGES=unit setsid "$0" >"$RUN_DIR/unit.log" 2>&1 &
    unit=$!
  fi
  [[ " $* " != *" sim "* ]] || (lower_priority && run_stages sim) || status=1
  if [[ -n $unit ]]; then
    wait "$unit" || status=1
    cat "$RUN_DIR/unit.log"
  fi
  exit "$status"
fi

computing=() waiting=() status=0 beside='' is_counted=${TEST_RESULTS:+by the caller}
export TEST_RESULTS=$results
for stage in $TEST_STAGES; do
  case $stage in
    unit | sim) computing+=("$stage") ;;
    scenarios | integration) waiting+=("$stage") ;;
    *) fail "TEST_STAGES may have unit, sim, scenarios and integration, but not '$stage'" ;;
  esac
done
mkdir -p "$RUN_DIR"
((${#waiting[@]} == 0)) || hack/build.sh release programs chaos_recorder
if ((${#waiting[@]} > 0 && ${#computing[@]} > 0)); then
  trap '[[ -z $beside ]] || pkill --session "$beside"' EXIT
  setsid "$0" --beside "${computing[@]}" >"$RUN_DIR/computing.log" 2>&1 </dev/null &
  beside=$!
  say "${computing[*]}: begun, with the output in $RUN_DIR/computing.log"
  ( # A subshell, since bash forgets the status of a job whose PID one of its later children gets.
    run_stages "${waiting[@]}" || status=1
    tail --lines +1 --follow --pid "$beside" "$RUN_DIR/computing.log"
    exit "$status"
  ) || status=1
  wait "$beside" || status=1
  beside=
else
  run_stages "${computing[@]}" "${waiting[@]}" || status=1
fi
((status == 0 || $(failures_in "$results") > 0)) || echo "0 1 0 ${computing[*]}" >>"$results" # they were killed
if [[ -z $is_counted ]]; then
  totals "$results"
  rm -f "$results"
fi
exit "$status"
