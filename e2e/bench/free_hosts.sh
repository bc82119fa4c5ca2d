#!/usr/bin/env bash
# free_hosts.sh: measures what idle hosts cost the API server and etcd: first FREE=10000 free ones, then CLAIMED=1000 that serve. Their
# Leases are renewed once a minute. A real kubelet renews six times as often, so the figure of claimed hosts is a lower bound.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/bench-free} PORT_BASE=${PORT_BASE:-21000} COMPONENTS="etcd apiserver" FLEET_DELAY_SCALE=0
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/bench/cpu.sh
source "$ROOT/e2e/bench/cpu.sh"
cd "$ROOT"
unset ENDSTATE_KUBECONFIG
trap 'hack/down.sh >/dev/null' EXIT

start() { # HOSTS
  hack/down.sh >/dev/null && rm -rf "$RUN_DIR"
  SIM_HOSTS=$1 FLEET_ARGS=--free-leases hack/up.sh >/dev/null
}
used() { echo $(($(cpu_ms "$(process_pid apiserver)") + $(cpu_ms "$(process_pid etcd)"))); }
renewals() {
  kubectl_admin get --raw /metrics | awk '/^apiserver_request_total.*resource="leases".*verb="PATCH"/ { n += $NF } END { print n + 0 }'
}
measure() { # WORD HOSTS
  local cpu writes seconds=60
  sleep 60 # until each has renewed once
  writes=$(renewals) cpu=$(used)
  sleep "$seconds"
  awk -v word="$1" -v hosts="$2" -v ms=$(($(used) - cpu)) -v writes=$(($(renewals) - writes)) -v s="$seconds" 'BEGIN {
    printf "%d %s hosts: %.1f %% of a core; a host a minute: %.2f writes, %.2f ms\n",
      hosts, word, ms / s / 10, writes / hosts, ms / hosts }'
}

start "${FREE:-10000}"
measure free "${FREE:-10000}"
start "${CLAIMED:-1000}"
kubectl_admin apply -f manifests/samples/cluster.yaml -f - >/dev/null <<YAML
{apiVersion: endstate.dev/v1alpha1, kind: MachinePackageVersion, metadata: {name: kubelet}, spec: {packageName: kubelet, version: 1.34.4}}
---
{apiVersion: endstate.dev/v1alpha1, kind: MachineSet, metadata: {name: pool}, spec: {clusterName: hz-a, replicas: ${CLAIMED:-1000},
  selector: {matchLabels: {pool: pool}}, template: {metadata: {labels: {pool: pool}},
  spec: {packages: [{name: kubelet, versionRef: {name: kubelet}}]}}}}
YAML
kubectl_admin wait machineset/pool --for "jsonpath={.status.readyReplicas}=${CLAIMED:-1000}" --timeout 30m >/dev/null
measure claimed "${CLAIMED:-1000}"
