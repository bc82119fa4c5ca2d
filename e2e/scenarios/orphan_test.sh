#!/usr/bin/env bash
# Tests a MachineSet that is deleted with --cascade=orphan and created again. Kubernetes' garbage collector removes the owner references by
# a patch, which writes each object again. The new set must adopt the same machines and revisions, and change no machine. Then the
# same is done to the Cluster, whose GuardLedger the next one must take over.
set -euo pipefail
export RUN_DIR=.run/test-orphan PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=5 FLEET_DELAY_SCALE=0
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

hack/down.sh
trap hack/down.sh EXIT
hack/up.sh >/dev/null

explain() {
  kubectl_admin get machinesets,machines,controllerrevisions -o json |
    jq -c '.items[] | [.kind, .metadata.name, .metadata.ownerReferences, .status.conditions]'
}
# Its keys are not in the order of the alphabet, and Go escapes some characters: a revision's text is compared byte by byte.
pool() {
  kubectl_admin apply -f - <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: pool, namespace: default}
spec:
  clusterName: hz-a
  replicas: 3
  selector: {matchLabels: {pool: pool}}
  template:
    metadata: {labels: {pool: pool}, annotations: {example.com/note: "a <b> & c"}}
    spec:
      packages:
      - {name: runtime, versionRef: {name: containerd-1.7.20}}
      - {name: kubelet, versionRef: {name: kubelet-1.34.3}}
      deletion: {nodeDrainTimeoutSeconds: 60}
YAML
}
ready_are() { [[ $(kubectl_admin get machineset pool -o jsonpath='{.status.readyReplicas}') == "$1" ]]; }
uids() { # SELECTOR
  kubectl_admin get machines,controllerrevisions -l "$1" -o json |
    jq -r '.items[] | [.kind, .metadata.name, .metadata.uid, (.data // "" | tojson)] | join(" ")' | sort
}
all() { # of the one set that there was
  uids pool=pool
  uids endstate.dev/set-uid
}
owners() {
  kubectl_admin get machines,controllerrevisions -o json | jq -r '[.items[].metadata.ownerReferences[]?.uid] | unique | join(" ")'
}
owner_is() { answers "$1" owners; }

# The garbage collector learns of new kinds up to 30 s after their definitions are there. Until then it orphans nothing, and takes away what
# it must keep. It knows them once it takes away an object whose owner has never been there.
kubectl_admin apply -f - >/dev/null <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata:
  name: collected
  ownerReferences: [{apiVersion: v1, kind: Namespace, name: never-there, uid: 00000000-0000-4000-8000-000000000000}]
spec: {clusterSelector: {matchLabels: {never: there}}}
YAML
is_collected() { is_absent kubectl_admin get changebudget collected; }
check "the garbage collector knows endstate's kinds" within 120 is_collected

kubectl_admin apply -f manifests/samples/packages.yaml -f manifests/samples/cluster.yaml -f manifests/samples/change_budget.yaml >/dev/null
pool >/dev/null
check "3 machines are Ready" within 90 ready_are 3
before=$(all)
check "the set goes by itself" kubectl_admin delete machineset pool --cascade=orphan --timeout=60s
check "its machines and revisions are nobody's" owner_is ""
sleep 3
as_before() { diff <(printf '%s\n' "$before") <(all); }
check "they stay as they were" as_before
pool >/dev/null
own_again() { owner_is "$(kubectl_admin get machineset pool -o jsonpath='{.metadata.uid}')"; }
check "the new set takes them up" within 60 own_again
check "and has 3 Ready machines" within 60 ready_are 3
sleep 3
check "the same machines, by the same revision: none was made, changed or deleted" as_before

cluster=clusters.endstate.dev/hz-a
kubectl_admin delete "$cluster" --cascade=orphan --wait=false >/dev/null
has_let_go() { lacks orphan kubectl_admin get "$cluster" -o 'jsonpath={.metadata.finalizers}'; }
check "a deleted Cluster lets its objects go" within 60 has_let_go
check "its GuardLedger stays, without an owner" answers "" kubectl_admin get guardledger hz-a -o 'jsonpath={.metadata.ownerReferences}'
ledger=$(kubectl_admin get guardledger hz-a -o 'jsonpath={.metadata.uid}')
kubectl_admin patch "$cluster" --type json -p '[{"op": "remove", "path": "/metadata/finalizers"}]' >/dev/null
kubectl_admin apply -f manifests/samples/cluster.yaml >/dev/null
uid=$(kubectl_admin get "$cluster" -o 'jsonpath={.metadata.uid}')
check "the Cluster that is applied again takes over that GuardLedger" within 60 answers "$ledger $uid $uid" \
  kubectl_admin get guardledger hz-a -o 'jsonpath={.metadata.uid} {.spec.clusterUID} {.metadata.ownerReferences[*].uid}'
check "its machines are the same" as_before
kubectl_admin scale machineset pool --replicas 4 >/dev/null
check "and the guard permits another one" within 90 ready_are 4
finish
