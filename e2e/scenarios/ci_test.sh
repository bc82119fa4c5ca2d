#!/usr/bin/env bash
# Tests how .ci/run counts, continues and reports. It works on a copy whose stages only print cases, without a server.
set -euo pipefail
export RUN_DIR=.run/test-ci
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"

rm -rf "$RUN_DIR"
mkdir -p "$RUN_DIR"
(cd "$ROOT" && cp -r --parents .ci .gitignore hack "$RUN_DIR")
cd "$RUN_DIR"
cat >stages.sh <<'SH'
for name in $(compgen -A function prepare_); do unset -f "$name"; done
for name in $(compgen -A function stage_); do eval "$name() { echo ${name#stage_} >>.run/played; }"; done
stage_trouble() { echo "trouble${E2E_STORIES:+:$E2E_STORIES}" >>.run/played; }
stage_soak() {
  echo soak >>.run/played
  printf 'ok - a <b> & "c" \033[0m\377\n'
  [[ -f .run/mended ]] || { printf 'not ok - second\n    its <output>\n' && false; }
}
SH
sed -i '/== --call/i source stages.sh' .ci/run
git init --quiet
git add .
git config user.name test
git config user.email test@example.com
git commit --quiet --message test

ci() { rm -f .run/played && .ci/run "$@"; }
played() { paste -sd ' ' .run/played; }
in_junit() { xmllint --xpath "$1" .run/ci/junit.xml; }

refuses "a lane that fails makes the run fail" "passed, 2 failed, 0 skipped" ci all
check "the short form of life is the first long lane" grep -w "console short_life" <(grep -vxE 'unit|lint|generated' .run/played | xargs)
check "JUnit has its case as it was printed" \
  answers 'a <b> & "c" [0m' in_junit 'string(//testsuite[@name="soak"]/testcase[2]/@name)'
check "and the output of the failed one" answers 'its <output>' in_junit 'normalize-space(//testcase[@name="second"]/failure)'
touch .run/mended
check "the next run passes" ci all
check "and plays only what hasn't passed" answers "setup build soak" played
check "a lane that is named is played again" ci soak
check "by itself" answers soak played
rm .run/mended
refuses "it fails on the same files" "2 failed" ci soak
refuses "and its earlier pass no longer counts" "2 failed" ci all
touch .run/mended
ci all >/dev/null
check "stories can be selected" ci trouble:killed,ledger
check "and the lane's script gets them" answers "trouble:killed ledger" played
ci all >/dev/null
check "that doesn't count as the lane's pass" answers "setup build trouble" played
refuses "a lane without stories says so" "no stories to select" ci soak:first
TEST_PRESET=debug ci members >/dev/null
ci all >/dev/null
check "nor does a pass count that had other variables" answers "setup build members" played
git notes --ref lanes remove --ignore-missing 'HEAD^{tree}' 2>/dev/null
may_be_released() { git notes --ref lanes show 'HEAD^{tree}'; }
plain_run() { env -i PATH="$PATH" "$@" .ci/run all >/dev/null; }
plain_run RECONCILE_SEED_PERCENT=20
refuses "a smaller run doesn't let the tree be released" "no note" may_be_released
plain_run
check "a whole one does" grep -E '^soak .* passed' <(may_be_released)
echo '# an edit' >>stages.sh
ci all >/dev/null
check "after an edit, everything is played" test "$(wc -l <.run/played)" = "$(in_junit 'count(//testsuite)')"
CI_MINUTES=0 ci >/dev/null
check "a run without 'all' remembers nothing" grep -x unit .run/played
check "and its skipped lanes are marked" answers 1 in_junit 'count(//testsuite[@name="soak"]/testcase/skipped)'
finish
