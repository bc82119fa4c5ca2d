#!/usr/bin/env bash
# lint.sh [STAGE...]: everything that can be said about the sources without running them; all stages run, then it fails if one did.
#
# Stages: format go shell web docs seams headers generated chart alerts tidy. `go vet` needs the Go modules of `make cluster`, so
# e2e/cluster/build.sh runs it.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$ROOT"
(($# > 0)) || set -- format go shell web docs seams headers generated chart alerts tidy

lint_format() { hack/format.sh --check; }

lint_go() {
  local differing
  differing=$("$("$(e2e/kubernetes/go.sh)" env GOROOT)/bin/gofmt" -l e2e/cluster e2e/gitops)
  [[ -z $differing ]] || fail "not as gofmt writes it: $differing"
}

lint_shell() {
  local -a scripts
  mapfile -t scripts < <(git grep --untracked -lI -E '^#!/usr/bin/env bash|^# shellcheck shell=bash' -- hack e2e .ci src/console)
  ((${#scripts[@]} > 0)) || fail "no scripts found"
  scripts+=(src/kubectl/{kubeadm,bootstrap,reset,restore}/*.sh src/kubectl/ssh/settle.sh manifests/kubeadm/*.sh)
  ! LC_ALL=C.UTF-8 grep -nE '^.{141}' "${scripts[@]}" || fail "these lines of scripts have more than 140 columns"
  shellcheck -x "${scripts[@]}"
}

# Prettier and ESLint on the console and its tests, and TypeScript's checker on the console.
lint_web() {
  src/console/web/install.sh
  npm run --silent lint
}

lint_docs() {
  hack/checks/runbook.sh
  hack/checks/docs.sh
  hack/docs.sh
}

lint_seams() {
  hack/checks/seams.sh
  hack/checks/house.sh
  hack/checks/deletions.sh
  hack/mutation.sh --check
  e2e/sim/mends.sh --check
}

lint_headers() { hack/checks/headers.sh; }

lint_generated() {
  hack/build.sh release endstate-generate
  hack/generate.sh --check
}

# Rendered with all options on as well: a template that is never rendered is never tested.
lint_chart() {
  local helm values
  e2e/kubernetes/build.sh helm
  helm=$(helm_binary)
  "$helm" lint --strict charts/endstate --namespace endstate-system
  for values in charts/endstate/ci/*.yaml; do
    "$helm" lint --strict charts/endstate --namespace endstate-system --values "$values" >/dev/null
    "$helm" template endstate charts/endstate --namespace endstate-system --values "$values" >/dev/null
  done
}

lint_alerts() { hack/checks/alerts.sh; }

lint_tidy() {
  hack/checks/tidy.sh
  hack/checks/tidy_tests.sh
}

if [[ $1 == --stage ]]; then
  "lint_$2"
  exit
fi
failed=()
for stage in "$@"; do
  declare -F "lint_$stage" >/dev/null ||
    fail "lint.sh: no stage '$stage'; there are: format go shell web docs seams headers generated chart alerts tidy"
  began=$SECONDS
  # A process of its own: `set -e` is off inside of an `if`.
  if "$0" --stage "$stage"; then
    say "lint $stage: ok, $((SECONDS - began)) s"
  else
    say "lint $stage: FAILED, $((SECONDS - began)) s"
    failed+=("$stage")
  fi
done
((${#failed[@]} == 0)) || fail "lint failed: ${failed[*]}"
