#!/usr/bin/env bash
# run.sh: the life of a real cluster (`make e2e E2E_LANES=cluster`, as root). It is made by up.sh in the minor version before, with a DNS
# name as its endpoint. Then it is used, upgraded and given a new CA by the commands of the manual, and a host leaves it and joins again.
#
#   E2E_STORIES     of "works again upgrade rotation reuse settings encryption sign_on" (the default), and "tasks". `make e2e-vm` plays
#                   "vm_joins vm_kernel vm_reuse vm_power vm_reinstall", and `make e2e-restore` "backups rewind snapshot lost_keys
#                   meta_lost lost_again deleted". "bucket" only sets backups up, and "large" measures one of 1 GiB
#   E2E_NEWEST      not empty: from the minor version before the newest to the newest, with three API servers behind a NodePort
#   E2E_UPGRADE_BY  channel (default): the upgrade is one edit of a ReleaseChannel; command: it is `kubectl endstate upgrade cluster`
#   E2E_NO_BUILD    not empty: uses the existing programs without building them
#   KEEP=1          leaves the cluster running, and takes one that is running already
set -euo pipefail
export CLUSTER_KUBERNETES=previous
[[ -z ${E2E_NEWEST:-} ]] || export CLUSTER_KUBERNETES=before-newest CLUSTER_API_SERVERS=3 CLUSTER_NODE_PORT=30443
# shellcheck source=e2e/cluster/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export CLUSTER_FLAGS="--endpoint $api_name${CLUSTER_NODE_PORT:+:$CLUSTER_NODE_PORT}"
# shellcheck source=e2e/scenarios/cases.sh
source e2e/scenarios/cases.sh
# shellcheck source=e2e/cluster/site.sh
source e2e/cluster/site.sh
# shellcheck source=e2e/cluster/commands.sh
source e2e/cluster/commands.sh
# shellcheck source=e2e/cluster/probes.sh
source e2e/cluster/probes.sh
# shellcheck source=e2e/cluster/api_servers.sh
source e2e/cluster/api_servers.sh
# shellcheck source=e2e/cluster/upgrade.sh
source e2e/cluster/upgrade.sh
# shellcheck source=e2e/cluster/reuse.sh
source e2e/cluster/reuse.sh
# shellcheck source=e2e/cluster/settings.sh
source e2e/cluster/settings.sh
# shellcheck source=e2e/cluster/servers.sh
source e2e/cluster/servers.sh
# shellcheck source=e2e/cluster/real_server.sh
source e2e/cluster/real_server.sh
# shellcheck source=e2e/cluster/access.sh
source e2e/cluster/access.sh
# shellcheck source=e2e/cluster/backups.sh
source e2e/cluster/backups.sh
# shellcheck source=e2e/cluster/rewind.sh
source e2e/cluster/rewind.sh
# shellcheck source=e2e/cluster/meta_lost.sh
source e2e/cluster/meta_lost.sh
# shellcheck source=e2e/cluster/losses.sh
source e2e/cluster/losses.sh
# shellcheck source=e2e/cluster/tasks.sh
source e2e/cluster/tasks.sh
[[ ${E2E_UPGRADE_BY:-channel} =~ ^(channel|command)$ ]] || fail "E2E_UPGRADE_BY: channel or command, not '$E2E_UPGRADE_BY'"

plugin() { on_site "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
cluster_has() { kubectl_admin get clusters.endstate.dev prod -o json | jq -e "$1"; }
condition_is() { cluster_has ".status.conditions[] | select(.type == \"$1\") | .status == \"$2\""; }
none_flaps() { lacks Flapping kubectl_admin get machines.endstate.dev -o jsonpath='{..status.signs[*].type}'; }
explain() {
  kubectl_admin get clusters.endstate.dev,machines.endstate.dev,pods -o wide
  cluster_has '.status.conditions[] | select(.message != "") | "\(.type)=\(.status): \(.message)"'
  kubectl_prod get pods --all-namespaces -o wide --request-timeout 10s
}

# A pod on one node asks the Service until a pod on the other node has answered.
across_nodes() {
  local here there
  here=$(kubectl_probes get pods -l app=web --field-selector "spec.nodeName=${servers[0]}" -o name)
  there=$(kubectl_probes get pods -l app=web --field-selector "spec.nodeName=${servers[1]}" -o name)
  [[ -n $here && -n $there ]] || return 1
  [[ $(kubectl_probes exec "$here" -- curl -fsS --max-time 5 http://web.probes.svc:8080/hostname) == "${there#*/}" ]]
}
has_logs() { kubectl_probes logs deployment/web | grep 'Started HTTP server'; }
has_metrics() { [[ $(kubectl_prod top nodes --no-headers | grep -cE '[0-9]+m +[0-9]+%') == "${#servers[@]}" ]]; }
# connect_from NETWORK-NAMESPACE-OF-PID: to the sshd of a host.
connect_from() { nsenter --target "$1" --net timeout 3 bash -c "exec 3<>/dev/tcp/$(host_address "${servers[0]}")/22"; }
is_walled() {
  local operator status=0
  operator=$(ctr --address "$RUN_DIR/containerd.sock" --namespace k8s.io tasks list | awk '$3 == "RUNNING" { print $2 }' | head -n 1)
  connect_from $$ || return 1
  connect_from "$operator" || status=$?
  ((status == 124))
}
uses_it() {
  check "$1: kubectl logs" within 30 has_logs
  check "$1: kubectl top nodes" within 120 has_metrics
  check "$1: a webhook in the cluster is called" within 30 webhook_is_called
  [[ -z ${CLUSTER_API_SERVERS:-} ]] || check "$1: each API server serves logs and calls the webhook" within 60 each_api_server_tunnels
}

story_works() {
  check "a pod reaches a Service on the other node by its name, by kubectl exec" within 60 across_nodes
  uses_it "new"
  check "pods of the meta cluster can't connect to a host" is_walled
  check "hosts have followed the publishers' redirects" grep -E "^$(host_address "${servers[0]}") .*/github.com/.* 302 " \
    "$RUN_DIR/files-access.log"
  check "etcd has a snapshot, although its image has no etcdutl" within 120 condition_is EtcdBackedUp True
}

desired_state() {
  kubectl_admin get clusters.endstate.dev,machinesets.endstate.dev,machines.endstate.dev,hosts,machinepackageversions -o json |
    jq '.items[] | [.kind, .metadata.name, .metadata.uid, .metadata.generation, .status.identity]'
}
story_again() {
  desired_state >"$RUN_DIR/desired.json"
  check "the commands of docs/first-cluster.md work" run_commands docs/first-cluster.md
  check "and, run a second time, have changed nothing" diff "$RUN_DIR/desired.json" <(desired_state)
}

cluster_cas() { cluster_has '.status.controlPlane.certificates[] | select(.name == "ca") | .fingerprints' | jq -c .; }
has_another_ca() {
  local now
  now=$(cluster_cas) && [[ $now != *,* && $now != "$1" ]] && cluster_has '.status.controlPlane.rotations | length == 0' &&
    condition_is Ready True && condition_is AddonsAvailable True
}
story_rotation() {
  local before both began=$SECONDS
  before=$(cluster_cas)
  kubectl_admin patch clusters.endstate.dev prod --type merge -p '{"spec":{"controlPlane":{"trustSeconds":0,"rollout":{"soakSeconds":5}}}}'
  kubectl_admin annotate clusters.endstate.dev prod endstate.dev/rotate-ca=ca
  within 120 answers_other "$before" cluster_cas
  both=$(cluster_cas)
  check "the cluster's CA is replaced" within 900 has_another_ca "$before"
  check "once" cluster_has ".status.controlPlane.certificates[] | select(.name == \"ca\") | .fingerprints | inside($both)"
  say "the rotation took $((SECONDS - began)) s"
  plugin kubeconfig cluster/prod --output "$RUN_DIR/prod.kubeconfig"
  check "kubectl endstate verify passes" plugin verify prod
  uses_it "with the new CA"
  check "no DaemonSet is in the middle of a rollout" kubectl_prod -n kube-system rollout status daemonsets --timeout 180s
  check "no machine counts as flapping" none_flaps
}

# shellcheck disable=SC2086 # a list
require_stories ${E2E_STORIES:-}
trap '[[ -n ${KEEP:-} ]] || e2e/cluster/down.sh' EXIT
if [[ -z ${KEEP:-} ]] || ! is_running "${servers[0]}"; then
  [[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release programs
  [[ -z ${E2E_NEWEST:-} ]] || e2e/kubernetes/build.sh newest
  e2e/cluster/up.sh
  report 0 "the README's four commands give a cluster that passes kubectl endstate verify"
fi
kubectl_prod get namespace probes >/dev/null 2>&1 || start_workloads
for story in ${E2E_STORIES:-works again upgrade rotation reuse settings encryption sign_on}; do "story_$story"; done
finish
