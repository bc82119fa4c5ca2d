#!/usr/bin/env bash
# Tests the short form of a Cluster with a real API server, the operator and simulated hosts: the operator adds a version from the stored
# mirror, pools make machines and label their Nodes, and what would lose machines or have no effect is refused.
set -euo pipefail
export RUN_DIR=.run/test-pools PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=6 FLEET_DELAY_SCALE=0 HOSTED_CONTROL_PLANES=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

down() {
  stop_processes 5 publisher
  hack/down.sh
}
down
trap down EXIT
hack/up.sh >/dev/null
work=$RUN_DIR/pools-test
rm -rf "$work"
mkdir -p "$work/site"
explain() { kubectl_admin get clusters.endstate.dev -o json | jq -c '.items[].status | .resolved, .conditions[]?'; }
plugin() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }

# The mirror has checksums and manifests only, since no host here downloads anything. The server sends each file as a whole answer.
answer() { mkdir -p "$(dirname "$work/site/$1")" && printf 'HTTP/1.0 200\r\n\r\n%s\n' "$2" >"$work/site/$1"; }
site=localhost:$((PORT_BASE + 95))
server=$(kubectl_admin version -o json | jq -r '.serverVersion | "v\(.major).\(.minor)"')
for version in "$server.0" "$server.1"; do
  while read -r kind _ first url sums; do
    first=${first#*/}
    [[ $kind != image ]] || answer "v2/${first%:*}/manifests/${first##*:}" '{"schemaVersion":2}'
    [[ $kind != file ]] || answer "${sums#https://}" "$(sha256sum <<<"$url" | cut -d ' ' -f 1)  ${url##*/}"
  done < <(env KUBECONFIG=/nonexistent "$BUILD_BIN/kubectl-endstate" catalog sources "$version" 2>/dev/null)
done
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -days 1 \
  -keyout "$work/server.key" -out "$work/server.crt" 2>/dev/null
start_process publisher env -C "$work/site" openssl s_server -accept "127.0.0.1:${site#*:}" \
  -cert "$work/server.crt" -key "$work/server.key" -HTTP -quiet
await_process publisher 10 curl -s --noproxy localhost --cacert "$work/server.crt" "https://$site/"
kubectl_admin -n endstate-system create configmap endstate-catalog --from-literal "mirror=https://$site" --from-literal "registry=$site" \
  --from-file "ca.crt=$work/server.crt"

object() { printf '{apiVersion: endstate.dev/v1alpha1, kind: %s, metadata: {name: %s}, spec: {%s}}\n' "$@" | kubectl_admin apply -f -; }
status_of() { kubectl_admin get clusters.endstate.dev "$1" -o json | jq -e ".status | $2"; }
is_stalled() { status_of "$1" ".conditions[] | select(.type == \"Stalled\") | .status == \"True\" and (.message | test(\"$2\"))"; }
nodes() { kubectl_admin get nodes -l "node.endstate.dev/pool=$1" -o json | jq -e "[.items[]] | $2"; }

# ---- the meta cluster's own nodes as pools ----
blue() {
  object Cluster blue "kubernetesVersion: $1, workers: [$2], controlPlane: {type: External},
    clusterNetwork: {services: {cidrBlocks: [10.96.0.0/16]}}"
}
general='{name: general, replicas: 2, rollout: {steps: [{name: all, updated: 100%}], maxUnavailable: 2}}'
check "a Cluster with a number and pools" blue "$server.0" "$general, {name: storage, replicas: 0}"
check "gets its version from the mirror, and Nodes with their pool, zone and rack" within 90 nodes general \
  'length == 2 and all(.metadata.labels | has("topology.kubernetes.io/zone") and has("topology.endstate.dev/rack"))'
check "one edit of the number" blue "$server.1" "$general, {name: storage, replicas: 0}"
check "rollout status waits for its end" plugin rollout status machineset/blue-general --timeout 120s
check "which has upgraded them" nodes general "length == 2 and all(.status.nodeInfo.kubeletVersion == \"$server.1\")"
check "and the Cluster says when that is done" kubectl_admin wait clusters.endstate.dev/blue --for condition=Reconciling=False --timeout 60s

blue "$server.99" "$general, {name: storage, replicas: 0}"
refuses "rollout status fails if an edit doesn't reach the set" "doesn't get its Cluster's edit" \
  plugin rollout status machineset/blue-general --timeout 60s
kubectl_admin create role sets --verb=get,list --resource=machinesets
kubectl_admin create rolebinding sets --role=sets --user=sets
refuses "and gives no verdict to a user who may not read the Cluster" "only its Cluster says" \
  plugin --as sets rollout status machineset/blue-general --timeout 60s
blue "$server.1" "$general, {name: storage, replicas: 0}"

refuses "a pool with machines can't be dropped" "replicas: 0" blue "$server.1" "{name: storage, replicas: 0}"
refuses "nor renamed" "can't be removed or renamed" blue "$server.1" "${general/general/usual}"
refuses "a misspelt setting of the kubelet" 'unknown field "spec.workers[1].kubelet.maxPod"' \
  blue "$server.1" "$general, {name: storage, kubelet: {maxPod: 50}}"
refuses "its set can't be scaled" "Edit replicas there" kubectl_admin scale machineset blue-general --replicas 1
refuses "nor edited" "Edit them there" kubectl_admin patch machineset blue-general --type merge \
  -p '{"spec": {"template": {"spec": {"labels": {"a": "b"}}}}}'
refuses "nor lose the label by which it has a pool's usual settings" "Edit them there" kubectl_admin patch machineset blue-general \
  --type merge -p '{"spec": {"template": {"metadata": {"labels": {"node.endstate.dev/pool": null}}}}}'
refuses "nor deleted" "the pool general in spec.workers of Cluster blue" kubectl_admin delete machineset blue-general
refuses "a plain deletion of the Cluster is refused" "kubectl endstate delete cluster blue" kubectl_admin delete clusters.endstate.dev blue
check "an empty pool is dropped, and one without a size is added" blue "$server.1" "$general, {name: auto}"
check "the empty pool's set goes" within 30 is_absent kubectl_admin get machineset blue-storage
check "the other one can be scaled" within 30 kubectl_admin scale machineset blue-auto --replicas 3
check "and stays so" within 60 nodes auto 'length == 3'

is_export_harmless() {
  local before
  before=$(kubectl_admin get machinesets -o 'jsonpath={.items[*].metadata.generation}')
  plugin export cluster blue | kubectl_admin apply -f - &&
    holds 3 answers "$before" kubectl_admin get machinesets -o 'jsonpath={.items[*].metadata.generation}'
}
check "its export changes no set" is_export_harmless
delete_this_version() {
  kubectl_admin get clusters.endstate.dev blue -o json |
    jq '{propagationPolicy: "Background", preconditions: (.metadata | {uid, resourceVersion})}' |
    kubectl_admin delete --raw /apis/endstate.dev/v1alpha1/namespaces/default/clusters/blue -f -
}
refuses "a tool's deletion with preconditions is refused" "kubectl endstate delete cluster blue" delete_this_version
check "delete cluster is interrupted after its first write" stopped_at DELETE clusters plugin delete cluster blue --yes
refuses "which admits no plain deletion" "kubectl endstate delete cluster blue" kubectl_admin delete clusters.endstate.dev blue --wait=false
check "and after its second one" stopped_at UPDATE clusters plugin delete cluster blue --yes
check "the deletion has begun" test -n "$(kubectl_admin get clusters.endstate.dev blue -o 'jsonpath={.metadata.deletionTimestamp}')"
check "which takes no machine" holds 3 answers '' kubectl_admin get machines,machinesets -o 'jsonpath={..deletionTimestamp}'
check "delete cluster isn't held by the limit on deletions" plugin delete cluster blue --yes --timeout 120s
check "and leaves no machine" is_absent kubectl_admin get machines
budget=green-d2s7vmqmg2 # what `create cluster` names the budget of default/green
object ChangeBudget "$budget" "clusterSelector: {matchLabels: {endstate.dev/change-budget: $budget}}, maxUnavailable: 1"
kubectl_admin create clusterrole tenant --verb=list --resource=changebudgets,machinesets,machines
kubectl_admin create clusterrolebinding tenant --clusterrole=tenant --user=tenant
kubectl_admin create role tenant --verb=get --resource=clusters.endstate.dev
kubectl_admin create rolebinding tenant --role=tenant --user=tenant
refuses "a budget stays if the user can't see which Clusters it selects" "there is no Cluster green" \
  plugin --as tenant delete cluster green --dry-run
check "and goes if it selects none" grep -F "$budget deleted" <(plugin delete cluster green --yes)

# ---- Hosted control planes, whose pods no node runs here ----
object ClusterClass ours 'nodePortAddress: 127.0.0.1, controlPlane: {replicas: 1, components: {kubeAPIServer: {args: [--event-ttl=3h]}}}'
refuses "a class can't be edited" "a ClusterClass is immutable" object ClusterClass ours 'controlPlane: {replicas: 3}'
for name in one two three; do object Cluster "$name" "kubernetesVersion: $server.0, class: {name: ours}"; done
node_ports() { kubectl_admin get services -o json | jq '[.items[].spec.ports[]?.nodePort // empty] | unique | length'; }
check "three short Clusters get two node ports each" within 60 answers 6 node_ports
check "and the etcd that their class leads to" within 60 answers 1 kubectl_admin get statefulset one-etcd -o 'jsonpath={.spec.replicas}'
check "describe says where a value comes from" grep -Pzo '(?s)from [^\n]*ours.*event-ttl=3h' <(plugin describe cluster one)
refuses "a chosen range can't be changed" "clusterNetwork can't change" \
  object Cluster one "kubernetesVersion: $server.0, class: {name: ours}, clusterNetwork: {pods: {cidrBlocks: [10.9.0.0/16]}}"
check "snapshots can be set later" \
  object Cluster one "kubernetesVersion: $server.0, class: {name: ours}, controlPlane: {etcd: {snapshots: {keep: 7}}}"
object ClusterClass five 'controlPlane: {etcd: {replicas: 5}}'
object Cluster two "kubernetesVersion: $server.0, class: {name: five}"
check "a class that would change etcd stalls the Cluster" within 30 is_stalled two "would change controlPlane.etcd.replicas"
object Cluster unknown "kubernetesVersion: $server.99"
check "so does a version that the mirror lacks, with the command that adds it" within 60 is_stalled unknown "catalog add $server.99"
check "and nothing of it is made" is_absent kubectl_admin get secrets,services -l endstate.dev/cluster-name=unknown

object ReleaseChannel stable "release: {id: a, author: $(kubectl_admin auth whoami -o 'jsonpath={.status.userInfo.username}'),
  kubernetesVersion: $server.1, class: {name: ours}}, waves: [{name: all, clusterSelector: {}}]"
object Cluster follower "channelRef: {name: stable}, workers: [{name: general, replicas: 0}]"
check "a Cluster with only a channel gets the release's number and class" within 60 status_of follower \
  ".resolved.class == \"ours\" and (.history[0].packageVersion | startswith(\"$server.1-\"))"
check "and its pool follows the channel" within 30 answers true kubectl_admin get machineset follower-general \
  -o 'jsonpath={.spec.template.spec.packages[?(@.name=="kubelet")].fromChannel}'
finish
