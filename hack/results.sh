# shellcheck shell=bash
# How the stages of `make test` count: each adds a line "<passed> <failed> <skipped> <what>" to the file TEST_RESULTS. To be sourced after
# lib.sh.

# record WHAT STATUS PASSED FAILED [SKIPPED]: a non-zero status is a failure even where no case failed, and so is a stage without a case.
record() {
  local what=$1 status=$2 passed=$3 failed=$4 skipped=${5:-0}
  if ((status != 0 && failed == 0)); then
    failed=1
  elif ((passed + failed == 0)); then
    warn "$what: not one test case ran"
    failed=1
  fi
  printf '%s %s %s %s\n' "$passed" "$failed" "$skipped" "$what" >>"$TEST_RESULTS"
  say "$what: $passed passed, $failed failed, $skipped skipped"
  ((failed == 0))
}

# record_cases WHAT STATUS LOG: the same for a log with lines "ok - <case>" and "not ok - <case>".
record_cases() { record "$1" "$2" "$(grep -c '^ok - ' "$3" || true)" "$(grep -c '^not ok - ' "$3" || true)"; }
