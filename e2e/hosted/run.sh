#!/usr/bin/env bash
# run.sh: hosted clusters on real pods (`make e2e E2E_LANES=hosted`): a meta cluster with this machine as its node (real kubelet,
# containerd, kube-proxy, and kube-router for NetworkPolicies), the operator as a Deployment of its chart, and the life of two control
# planes: made, used by kubectl, kept apart, released from one minor to the next, released badly and rolled back while a client writes and
# reads, put right after drift, a lost leaf, a lost CA, a full disk and a killed operator, a lost member, a CA replaced, restored, deleted;
# one has a real host as its node. Each step has a bound.
#
# Needs root.
#
#   RUN_DIR, PORT_BASE   default .run/e2e-hosted, 29000
#   E2E_PATIENCE         factor on every bound, for a machine that is slow or has other work (default 1)
#   E2E_NO_BUILD         not empty: uses the existing programs without building them
#   E2E_STORIES          which of those between the first creation and deletion; most need three_masters before (default: all)
#   KEEP=1               leave everything running at the end
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/e2e-hosted} PORT_BASE=${PORT_BASE:-29000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/hosted/lib.sh
source "$ROOT/e2e/hosted/lib.sh"
# shellcheck source=e2e/hosted/world.sh
source "$ROOT/e2e/hosted/world.sh"
# shellcheck source=e2e/hosted/trouble.sh
source "$ROOT/e2e/hosted/trouble.sh"
# shellcheck source=e2e/hosted/etcd.sh
source "$ROOT/e2e/hosted/etcd.sh"
# shellcheck source=e2e/hosted/machine.sh
source "$ROOT/e2e/hosted/machine.sh"
# shellcheck source=e2e/hosted/cluster_info.sh
source "$ROOT/e2e/hosted/cluster_info.sh"
cd "$ROOT"
((EUID == 0)) || fail "the lane hosted runs pods on this machine: as root"

one_master() {
  business=one
  cluster one 1 Delete
  await 60 "a cluster of one master: created to Ready" ready
  take_kubeconfig
  kubectl_hosted create deployment web --image=example.invalid/web --replicas=2 >/dev/null
  await 30 "kubectl: a Deployment's pods in the new cluster, up to Pending" bash -c \
    "[[ \$('$(kubectl_binary)' --kubeconfig '$RUN_DIR/one.kubeconfig' get pods -l app=web --no-headers | grep -c Pending) == 2 ]]"
}

# What its package and endstate itself bring into it; and what the plugin reports of it.
add_ons() {
  local plugin=("$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" --namespace prod) file=$RUN_DIR/plugin.kubeconfig line
  await 30 "its add-ons are applied" addons_applied
  kubectl_hosted get configmap of-before -n notes >/dev/null || fail "the package's add-on isn't there"
  kubectl_hosted get crd hostassignments.endstate.dev >/dev/null || fail "the CRD of HostAssignment isn't there"
  kubectl_hosted auth can-i patch hostassignments.endstate.dev --subresource=status --as=endstate:host:x \
    --as-group=endstate:agents >/dev/null || fail "agents may not report"
  "${plugin[@]}" kubeconfig one --admin --output "$file"
  [[ $(stat -c %a "$file") == 600 ]] || fail "kubectl endstate kubeconfig: others can read the file"
  cmp -s "$file" "$RUN_DIR/one.kubeconfig" || fail "kubectl endstate kubeconfig wrote something else"
  "${plugin[@]}" kubeconfig one --output "$file"
  "$(kubectl_binary)" --kubeconfig "$file" auth can-i '*' '*' >/dev/null || fail "the short-lived kubeconfig isn't an administrator's"
  rm -f "$file"
  "${plugin[@]}" describe cluster one >"$RUN_DIR/describe.txt" || fail "kubectl endstate describe cluster one"
  for line in 'apiserver: 1 of 1 ready' 'notes: Applied, 2 objects'; do
    grep -q "$line" "$RUN_DIR/describe.txt" || fail "describe doesn't say '$line': $(<"$RUN_DIR/describe.txt")"
  done
  report_ok "kubectl endstate: kubeconfig into a file of mode 0600, describe names components and add-ons"
}
addons_applied() { status 'any(.status.conditions[]; .type == "AddonsReady" and .status == "True")'; }

# Hosts are played; their Nodes and HostAssignments are in the hosted cluster, reached with its own kubeconfig.
machines() {
  start_process fleet "$BUILD_BIN/endstate-fleet" --kubeconfig "$RUN_DIR/kubeconfig" --business-kubeconfig "$RUN_DIR/one.kubeconfig" \
    --namespace prod --hosts 3 --delay-scale 0 --lease-seconds 10 --http-address "127.0.0.1:$((PORT_BASE + 81))"
  local not_newer="s/1\\.34\\.3/${kubernetes_before#v}/" # the samples' kubelet would be refused: it is newer than this API server
  sed "$not_newer" manifests/samples/packages.yaml | kubectl_meta apply -f - >/dev/null
  sed -e 's/clusterName: .*/clusterName: one/' -e 's/replicas: .*/replicas: 3/' -e 's/namespace: default/namespace: prod/' \
    -e "$not_newer" manifests/samples/machine_set.yaml | kubectl_meta apply -f - >/dev/null
  await 90 "a MachineSet of three in it: Ready nodes of the hosted cluster" machines_ready
  [[ $(kubectl_hosted get nodes --no-headers | wc -l) == 3 &&
    $(kubectl_hosted get hostassignments.endstate.dev --no-headers | wc -l) == 3 ]] || fail "its nodes aren't there"
  lacks host- kubectl_admin get nodes -o name || fail "its nodes are in the meta cluster"
}
machines_ready() { [[ $(kubectl_meta get machinesets.endstate.dev workers -o jsonpath='{.status.readyReplicas}') == 3 ]]; }

three_masters() {
  business=three
  cluster three 3 Delete
  await 120 "a cluster of three masters: created to Ready" ready
  take_kubeconfig
}

# probe POD-LABELS ADDRESS PORT SECONDS [WAIT]: whether a pod of the namespace with these labels reaches it within these seconds, which
# begin after the wait.
probe() {
  local name=probe-$RANDOM wait=${5:-0} result
  kubectl_meta apply -f - >/dev/null <<YAML
apiVersion: v1
kind: Pod
metadata: {name: $name, labels: {$1}}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: probe
    image: endstate.local/shell:1
    command: [timeout, "$(($4 + wait))", bash, -c, "read -rt $wait <> <(:); until exec 3<>/dev/tcp/$2/$3; do :; done"]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
YAML
  until result=$(kubectl_meta get pod "$name" -o jsonpath='{.status.phase}') && [[ $result == Succeeded || $result == Failed ]]; do
    sleep 0.2
  done
  kill_pod "$name"
  [[ $result == Succeeded ]]
}
connects() { probe "$1" "$2" "$3" 30; } # a new pod's address reaches the rules of others with some delay
is_blocked() { ! probe "$1" "$2" "$3" 5 "${4:-0}"; }
# Only its own API server may connect to etcd of `three`, not even the API server of its neighbour.
isolation() {
  local etcd api
  etcd=$(kubectl_meta get pod three-etcd-0 -o jsonpath='{.status.podIP}')
  api=$(kubectl_meta get service three-apiserver -o jsonpath='{.spec.clusterIP}')
  local own='endstate.dev/cluster-name: three, endstate.dev/component: apiserver'
  local other='endstate.dev/cluster-name: one, endstate.dev/component: apiserver'
  connects "app: anybody" "$api" 6443 || fail "the API server can't be reached"
  connects "$own" "$etcd" 2379 || fail "the API server's pods can't reach their etcd"
  connects 'endstate.dev/cluster-name: three, endstate.dev/component: etcd-job' "$etcd" 2379 || fail "the Jobs at etcd can't reach it"
  is_blocked "app: anybody" "$etcd" 2379 || fail "anybody reaches etcd"
  is_blocked "$other" "$etcd" 2379 || fail "the neighbour's API server reaches etcd"
  report_ok "etcd: its own API server connects; another pod and the neighbour's API server are blocked"
  connects "app: prometheus" "$etcd" 2382 || fail "who reads metrics doesn't reach etcd's"
  is_blocked "app: anybody" "$etcd" 2382 || fail "anybody reaches etcd's metrics"
  etcd_metrics "$etcd" || fail "the certificate for it doesn't read etcd's metrics"
  report_ok "etcd's metrics: read by the certificate for it, from where the chart allows it"
  # The network binds a new pod to its own rules a moment after it began.
  is_blocked "$own" "$(kubectl_meta get service one-apiserver -o jsonpath='{.spec.clusterIP}')" 6443 15 ||
    fail "a hosted API server can call its neighbour"
  report_ok "egress: a hosted API server can't call what isn't its own"
  ! "$(kubectl_binary)" --kubeconfig "$RUN_DIR/three.kubeconfig" \
    --server "$(jq -r '.clusters[0].cluster.server' "$RUN_DIR/one.kubeconfig")" get namespaces >/dev/null 2>&1 ||
    fail "the keys of one cluster open the other"
  report_ok "keys: those of one cluster don't open the other"
}

# This lane's image of endstate lacks the programs of a rehearsal; the lane `life` plays those.
release() { patch_cluster "$business" "{\"packageVersion\":{\"name\":\"$1\"},\"controlPlane\":{\"rehearseUpgrades\":false}}"; }
releases() {
  kubectl_hosted apply --server-side --force-conflicts --dry-run=server -f "$ROOT/manifests/crds" >/dev/null ||
    fail "Kubernetes $kubernetes_before refuses endstate's CRDs"
  report_ok "Kubernetes $kubernetes_before accepts endstate's CRDs"
  start_prober
  release good
  sleep 10
  kill_operator
  await 300 "a good release, $kubernetes_before to $kubernetes, part by part, its operator killed in the middle" released good
  await 60 "its add-ons follow: what the new version doesn't have is taken away" addons_follow
  judge "while it was released" 2
  only_the_leader_writes
  start_prober
  snapshot_was_before good
  release bad
  await 300 "a broken release (a flag that kube-apiserver refuses): rolled back by itself" rolled_back bad
  judge "while it failed and was rolled back" 2
  release good
  await 30 "edited back: not stalled any more" not_stalled
}
addons_follow() {
  kubectl_hosted get configmap of-good -n notes && is_absent kubectl_hosted get configmap of-before -n notes && addons_applied
}

scheduler_of() { [[ $(kubectl_meta get deployment one-scheduler -o jsonpath='{.spec.template.spec.containers[0].image}') == *:"$1" ]]; }
# The API server has gone up a minor when the scheduler can't, and that can't be taken back. It says so, and goes on with a fixed version.
scheduler_broken() {
  business=one
  release half
  await 300 "a release whose scheduler is broken stands still, once the API server is through" stalled ReleaseFailed
  [[ $(kubectl_hosted version -o json | jq -r .serverVersion.gitVersion) == "$kubernetes" ]] ||
    fail "the API server was taken back over a minor"
  await 30 "its scheduler is the last good one again" scheduler_of "$kubernetes_before"
  release good
  await 200 "a mended version of the same minor goes through" released good
  business=three
}

rotation() {
  local before
  before=$(issuer)
  start_prober
  kubectl_meta annotate clusters.endstate.dev three endstate.dev/rotate-ca=etcd >/dev/null
  await 400 "etcd's CA replaced: trust, switch, retire" rotated "$before"
  judge "while the CA was replaced" 5
}
rotated() {
  answers_other "$1" issuer &&
    [[ $(kubectl_meta get secret three-etcd -o jsonpath='{.data.ca\.crt}' | base64 -d | grep -c BEGIN) == 1 ]] && ready
}

deletion() {
  local name bound=60
  # A silent host is given up no sooner than 90 s after its cluster could be seen again (sight_settle).
  is_absent kubectl_meta get machines.endstate.dev dead || bound=240
  local -a made # which ones there are depends on the stories
  mapfile -t made < <(kubectl_meta get clusters.endstate.dev -o name | cut -d / -f 2)
  for name in "${made[@]}"; do
    # Its machines go with it, and first.
    kubectl_meta annotate clusters.endstate.dev "$name" endstate.dev/delete-protection=Cascading >/dev/null
    kubectl_meta delete clusters.endstate.dev "$name" --wait=false >/dev/null
  done
  for name in "${made[@]}"; do await "$bound" "cluster $name deleted, and nothing of it is left" gone "$name"; done
}

# shellcheck disable=SC2154 # assigned in it
trap 'ended=$?; [[ -n ${KEEP:-} ]] || stop_world; exit $ended' EXIT
set -E
trap 'echo "error: ${BASH_SOURCE[0]}:$LINENO failed: $BASH_COMMAND" >&2' ERR # `set -e` alone ends without a word
"$ROOT/e2e/hosted/build.sh"
[[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release endstate-operator endstate-fleet endstate-agent kubectl-endstate
start_world install_endstate
one_master
all_stories="add_ons machines three_masters isolation scheduler_broken real_machine releases newer_kubelet dead_host replaced_ca other_port
  wrong_endpoint missing_image put_back lost_ca full_disk operator_killed skip_snapshot member_lost rotation restore defragment etcd_full
  machine_kept"
for story in ${E2E_STORIES:-$all_stories}; do
  "$story"
done
deletion
lacks 'level=error|panic' operator_logs || fail "the operator's log holds errors"
lacks '^endstate_unguarded_total' operator_metrics || fail "something disruptive went out without a permit"
say "the lane hosted: passed"
