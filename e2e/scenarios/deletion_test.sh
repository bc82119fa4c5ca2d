#!/usr/bin/env bash
# Tests the policies by which the machines of a Hosted cluster go before its control plane: against the garbage collector, which a deletion
# in the foreground sets to work, and against the deletion of the namespace. Its keys and volumes are protected, too.
set -euo pipefail
export RUN_DIR=.run/test-deletion PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=1 HOSTED_CONTROL_PLANES=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

hack/down.sh
trap hack/down.sh EXIT
hack/up.sh >/dev/null

explain() { kubectl_admin get clusters.endstate.dev -A -o yaml; }
kubectl_admin create namespace shop
kubectl_admin create namespace other
kubectl_admin apply -n shop -f - <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: prod}
spec: {packageVersion: {name: v}, controlPlane: {type: Hosted}}
---
apiVersion: endstate.dev/v1alpha1
kind: Machine
metadata: {name: worker}
spec: {clusterName: prod}
YAML
has_machine() { [[ $(kubectl_admin get clusters.endstate.dev prod -n shop -o jsonpath='{.status.machines.replicas}') == 1 ]]; }
check "the Cluster has a machine" within 60 has_machine

kubectl_admin create -n shop -f - <<YAML
apiVersion: v1
kind: Service
metadata:
  name: part
  labels: {endstate.dev/cluster-name: prod}
  ownerReferences:
  - apiVersion: endstate.dev/v1alpha1
    kind: Cluster
    name: prod
    uid: $(kubectl_admin get clusters.endstate.dev prod -n shop -o jsonpath='{.metadata.uid}')
spec: {clusterIP: None}
YAML
try_delete() { kubectl_admin delete --dry-run=server "$@"; }
collect() { try_delete service part -n shop --as system:serviceaccount:kube-system:generic-garbage-collector; }
is_refused() { ! "$@"; }
check "the policies are in force" within 60 is_refused collect
refuses "the garbage collector leaves the control plane alone" "go first" collect
check "a person may delete a part of it" try_delete service part -n shop

refuses "the namespace can't be deleted" "still has machines" try_delete namespace shop
check "the operator makes the keys" within 60 kubectl_admin get secrets prod-{ca,etcd,proxy,sa} -n shop
kubectl_admin create secret generic prod-notes -n shop
for name in prod-{ca,etcd,proxy,sa}; do
  refuses "the key $name stays" "confirm-delete=true" try_delete secret "$name" -n shop
done
check "another Secret may go" try_delete secret prod-notes -n shop
kubectl_admin annotate secret prod-ca -n shop endstate.dev/confirm-delete=true
check "and so may a key, on purpose" try_delete secret prod-ca -n shop
kubectl_admin create -n shop -f - <<<"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-prod-etcd-0},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"
check "the operator makes the claim for snapshots" within 60 kubectl_admin get pvc prod-etcd-snapshots -n shop
for name in data-prod-etcd-0 prod-etcd-snapshots; do
  refuses "the claim $name stays" "the live Cluster prod needs it" try_delete pvc "$name" -n shop
done
refuses "also in the deletion of a collection" "needs it" kubectl_admin delete --raw /api/v1/namespaces/shop/persistentvolumeclaims
check "another one can" try_delete namespace other
kubectl_admin annotate clusters.endstate.dev prod -n shop endstate.dev/force-delete="its hosts are gone"
check "and so can this one, by force" within 30 try_delete namespace shop
finish
