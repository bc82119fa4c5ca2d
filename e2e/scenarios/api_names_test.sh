#!/usr/bin/env bash
# Tests that hack/api_names.sh notices each kind of name that is renamed, and nothing else. It works on a copy of the sources, without a
# server.
set -euo pipefail
export RUN_DIR=.run/test-api-names
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"

rm -rf "$RUN_DIR"
mkdir -p "$RUN_DIR"
(cd "$ROOT" && cp -r --parents apis src hack manifests/crds docs/metrics.md "$RUN_DIR")
cd "$RUN_DIR"
git init --quiet
git add .
before=$(git write-tree)

# compare_after SED-SCRIPT FILE: compares the names after this edit, and undoes it.
compare_after() {
  local status=0
  sed -i -e "$1" "$2"
  ! git diff --quiet || fail "'$1' changes nothing in $2"
  hack/api_names.sh "$before" || status=$?
  git checkout --quiet -- .
  return "$status"
}
machines=manifests/crds/endstate.dev_machines.yaml
check "another description changes no name" compare_after 's/description: .*/description: Another text./' "$machines"
check "a new reason is allowed" compare_after '/ claimed = /{p;s/claimed = "Claimed"/other = "Other"/}' apis/v1alpha1/reasons/machine.hpp
refuses "a renamed field is noticed" ".status.phase type: string" compare_after 's/^\( *\)phase:$/\1stage:/' "$machines"
refuses "a changed limit of a field is noticed" "maxLength: 253" compare_after 's/maxLength: 253/maxLength: 63/' "$machines"
# without_required PATTERN TEXT: a Machine's clusterName is no longer required, and the line of PATTERN is followed by TEXT.
without_required() { compare_after "/^ \{16\}- clusterName$/d; /$1/a\\$2" "$machines"; }
either_or() { printf '%16s- rule: "has(self.%s) != (has(self.%s) && self.%s)"' '' "$1" "$2" "$2"; }
rules='^ \{14\}x-kubernetes-validations:$'
check "a required field may get a new switch as its alternative" without_required "$rules" "$(either_or clusterName anywhere)"
refuses "not one that objects may have already" ".spec.required - clusterName" without_required "$rules" "$(either_or clusterName paused)"
refuses "a rule for another field is no excuse" ".spec.required - clusterName" without_required "$rules" "$(either_or hostName anywhere)"
refuses "a renamed reason is noticed" "- name NoFreeHost" compare_after 's/"NoFreeHost"/"NoHost"/' apis/v1alpha1/reasons/machine.hpp
refuses "a renamed label is noticed" "- name endstate.dev/set-uid" compare_after 's|/set-uid"|/set-id"|' apis/v1alpha1/names.hpp
refuses "a renamed metric is noticed" "- metric endstate_hosts" compare_after 's/endstate_hosts/endstate_servers/' docs/metrics.md
refuses "a renamed flag is noticed" "- flag agent --enrol" compare_after 's/"--enrol"/"--join"/' src/agent/options.cpp
refuses "a commit that doesn't exist is named" "there is no commit 'nowhere'" hack/api_names.sh nowhere
finish
