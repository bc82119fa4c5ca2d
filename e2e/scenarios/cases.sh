# shellcheck shell=bash
# Helpers for scenarios (NAME_test.sh). They count the cases and print a line for each. To be sourced after hack/lib.sh.
#
#   check "the case" command...           passes if the command succeeds
#   refuses "the case" "text" command...  passes if the command fails and its output contains the text
#   finish                                ends the script, with an error if a case has failed
#   explain                               a function that a script may define. It is called after a failed case, to print objects
# shellcheck source=e2e/lib.sh
source "$ROOT/e2e/lib.sh"

cases_failed=0 cases_names=()
cases_output=$(mktemp)

# A mistyped story must not be noticed only after the lane's set-up.
require_stories() {
  local story
  for story in "$@"; do declare -F "story_$story" >/dev/null || fail "there is no story '$story'"; done
}

report() {
  if (($1 == 0)); then
    printf 'ok - %s\n' "$2"
  else
    cases_failed=$((cases_failed + 1)) cases_names+=("$2")
    printf 'not ok - %s\n' "$2"
    sed 's/^/    /' "$cases_output" | tail -n 20
    ! declare -F explain >/dev/null || explain 2>&1 | sed 's/^/    /' | cut -c 1-400
  fi
}
check() {
  local case_=$1 status_=0 # names that no case uses: its functions see these
  shift
  "$@" >"$cases_output" 2>&1 || status_=1
  report "$status_" "$case_"
}
refuses() {
  local case_=$1 text_=$2 status_=1
  shift 2
  if "$@" >"$cases_output" 2>&1; then
    printf '(accepted, but should have been refused with: %s)\n' "$text_" >>"$cases_output"
  elif grep -qF -- "$text_" "$cases_output"; then
    status_=0
  else
    printf '(refused, but without the text: %s)\n' "$text_" >>"$cases_output"
  fi
  report "$status_" "$case_"
}
finish() {
  rm -f "$cases_output"
  ((${#cases_names[@]} == 0)) || printf 'failed: %s\n' "${cases_names[@]}" # also those whose output another case has taken
  ((cases_failed == 0)) || exit 1
  exit 0
}
