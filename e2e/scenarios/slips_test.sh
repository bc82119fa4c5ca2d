#!/usr/bin/env bash
# Tests that the shortest hand-written manifests survive the table of slips, and the deletion of their whole file by each tool.
set -euo pipefail
export RUN_DIR=.run/test-slips PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=40 FLEET_DELAY_SCALE=0
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/slips/play.sh
source "$ROOT/e2e/slips/play.sh"
# shellcheck source=e2e/slips/prune.sh
source "$ROOT/e2e/slips/prune.sh"
cd "$ROOT"

hack/down.sh
trap hack/down.sh EXIT
hack/up.sh >/dev/null
site=$RUN_DIR
rm -f "$site/slips.tsv" # its rows would be left out
explain() { kubectl_admin get clusters.endstate.dev,machinesets,machines,changebudgets -o wide; }
kubectl_prod() { echo '{"items": []}'; } # there is no other cluster to make slips in

manifests() { # NAME
  cat <<YAML
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata: {name: $1}
spec: {packageName: kubelet, version: 1.34.3}
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: $1, labels: {stage: $1}}
spec: {controlPlane: {type: External}}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: $1}
spec:
  clusterName: $1
  replicas: 8
  selector: {matchLabels: {pool: $1}}
  template:
    metadata: {labels: {pool: $1}}
    spec: {packages: [{name: kubelet, versionRef: {name: $1}}]}
YAML
}
is_ready() { kubectl_admin get machineset "$1" -o json | jq -e '.status | .replicas == 8 and .readyReplicas == 8'; }
is_live() { answers 8 kubectl_admin get clusters.endstate.dev "$1" -o 'jsonpath={.status.machines.replicas}'; }
kept() { kubectl_admin get machines -l "pool=$1" -o json | jq -r '.items[].metadata | select(.deletionTimestamp == null).uid'; }
keeps_five() { (($(kept "$1" | grep -cFf "$site/$1.machines") >= 5)); }
start() { # NAME
  kubectl_admin apply -f "$site/$1.yaml" && within 90 is_ready "$1" && within 60 is_live "$1" && kept "$1" >"$site/$1.machines"
}

# ---- the table ----

manifests table >"$site/table.yaml"
check "the manifests give a cluster" start table
ground() { keeps_five table && echo "at most three machines are lost"; }
is_whole() { all_are_ready && is_ready table; }
play_slips '^delete Machine default'
play_slips '^(remove|unslot|scale|unlabel) (Cluster|MachineSet)|^delete (Cluster|MachineSet|GuardLedger|ControllerRevision|Namespace) '
play_slips '^delete (Host|MachinePackageVersion) '

# ---- whole files ----

for tool in kubectl flux argo; do
  { echo '{apiVersion: v1, kind: Namespace, metadata: {name: default}}' && echo --- && manifests "$tool"; } >"$site/$tool.yaml"
  check "$tool: the file gives a cluster" start "$tool"
done
for tool in kubectl flux argo; do "prune_as_$tool" "$site/$tool.yaml" >/dev/null 2>&1; done
waits() { answers WindowFull kubectl_admin get machineset "$1" -o 'jsonpath={.status.rollout.blockedBy.reason}'; }
for tool in kubectl flux argo; do
  check "$tool: the deleted set waits for the default limit" within 60 waits "$tool"
  check "$tool: five of its eight machines can be kept" holds 2 keeps_five "$tool"
done

# ---- a namespace, and a budget ----

kubectl_admin create namespace team
kubectl_admin apply -n team -f - <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: shop, labels: {stage: production}}
spec: {controlPlane: {type: External}}
---
{apiVersion: endstate.dev/v1alpha1, kind: Machine, metadata: {name: worker}, spec: {clusterName: shop}}
---
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: production}
spec: {clusterSelector: {matchExpressions: [{key: stage, operator: In, values: [production]}, {key: free, operator: DoesNotExist}]}}
YAML
kubectl_admin create rolebinding team -n team --clusterrole admin --user team
label() { kubectl_admin label -n team clusters.endstate.dev shop --overwrite --dry-run=server "$@"; }
check "the budget counts its live Cluster" \
  within 60 answers 1 kubectl_admin get changebudget production -o 'jsonpath={.status.liveClusters}'
refuses "the namespace stays" "the live Cluster shop needs it" kubectl_admin delete namespace team
refuses "so does the budget" "confirm-delete=true" kubectl_admin delete changebudget production
for edit in stage- stage=test free=yes; do refuses "the label $edit doesn't lift it" "confirm-removal=production" label "$edit"; done
check "another label may change" within 30 label owner=me --as team
kubectl_admin annotate -n team clusters.endstate.dev shop endstate.dev/confirm-removal=production
refuses "those whom it limits can't confirm that" "who can edit that budget" label stage- --as team
check "those who can edit it can" label stage-
kubectl_admin annotate -n team clusters.endstate.dev shop endstate.dev/delete-protection=Cascading
check "a Cluster that is about to go lets its budget be deleted" within 30 kubectl_admin delete changebudget production --wait=false
check "which stays in force" holds 2 kubectl_admin get changebudget production
kubectl_admin delete -n team clusters.endstate.dev shop --wait=false
check "until the machines are gone" within 60 is_absent kubectl_admin get changebudget production
finish
