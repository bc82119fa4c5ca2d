#!/usr/bin/env bash
# addons.sh: how long the operator needs to apply an add-on of manifests, and its memory, beside `kubectl apply --server-side` of the same
# objects. The Clusters share one API server, where each has ConfigMaps of 30 kB with names of its own.
set -euo pipefail
export RUN_DIR=.run/bench-addons PORT_BASE=${PORT_BASE:-19000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"

meta() { kubectl_admin -n endstate-system "$@"; }
milliseconds() { # COMMAND...
  local began=${EPOCHREALTIME/./}
  "$@" >/dev/null
  echo $(((${EPOCHREALTIME/./} - began) / 1000))
}
maps() { # PREFIX COUNT
  jq -nr --arg prefix "$1" --argjson count "$2" 'range($count) | "---", ({apiVersion: "v1", kind: "ConfigMap",
    metadata: {name: "\($prefix)-\(.)", namespace: "default"}, data: ([range(600) | {"key-\(.)": ("value " * 6)}] | add)} | tojson)'
}
by_kubectl() { for cluster in $(seq "$1"); do kubectl_admin apply --server-side -f "$RUN_DIR/plain-$cluster.yaml"; done; }
by_endstate() {
  local cluster
  for cluster in $(seq "$1"); do
    echo "---
{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: c$cluster}, spec: {controlPlane: {type: External},
  addons: [{name: maps, versionRef: {name: maps}, values: {own: c$cluster}}]}}"
  done | meta create -f -
  meta wait clusters.endstate.dev --all --for condition=AddonsReady --timeout 300s
}

trap 'hack/down.sh >/dev/null' EXIT
echo "| manifest | clusters | endstate | kubectl | the operator's peak memory |"
for count in 10 100; do
  for clusters in 1 10; do
    hack/down.sh >/dev/null
    COMPONENTS="etcd apiserver controller-manager" hack/up.sh >/dev/null
    "$BUILD_BIN/kubectl-endstate" addon rights | meta apply --server-side --force-conflicts -f - >/dev/null
    # shellcheck disable=SC2016 # the variable is endstate's
    maps '${endstate.values.own}' "$count" | gzip | base64 -w 0 | jq -R '{apiVersion: "endstate.dev/v1alpha1", kind: "AddonVersion",
      metadata: {name: "maps"}, spec: {addonName: "maps", templated: true, values: [{name: "own"}], compressedManifest: .}}' |
      meta create -f - >/dev/null
    for cluster in $(seq "$clusters"); do maps "plain$cluster" "$count" >"$RUN_DIR/plain-$cluster.yaml"; done
    echo "| $((count * 30)) kB | $clusters | $(milliseconds by_endstate "$clusters") ms | $(milliseconds by_kubectl "$clusters") ms |" \
      "$(awk '/VmHWM/ { print int($2 / 1024) }' "/proc/$(process_pid operator)/status") MiB |"
  done
done
