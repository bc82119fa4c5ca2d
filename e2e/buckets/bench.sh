#!/usr/bin/env bash
# bench.sh [OTHER-PLUGIN] (as root): how fast `restore --from` creates BENCH_MACHINES (default 10000) Machines and their Hosts in an empty
# meta cluster, and when the first control plane's restore exists. The other plugin, of an earlier release, writes the backup, and is
# measured first. The processor times are those of the whole restore.
set -euo pipefail
# shellcheck source=e2e/buckets/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
machines=${BENCH_MACHINES:-10000} name=20260101-000000
old() { in_meta old kubectl "$@"; }

# The state of a meta cluster with one Cluster, and copies of one Machine and its Host, which have what the operator writes.
write_state() {
  local work=$RUN_DIR/state stored=s3/backups/site/state/$name
  old apply -f manifests/samples/hosted/package.yaml -f - >/dev/null <<<"{apiVersion: endstate.dev/v1alpha1, kind: Cluster,
    metadata: {name: prod}, spec: {packageVersion: {name: v1.34.4-r1}, controlPlane: {type: Hosted}}}"
  old patch cluster.endstate.dev prod --subresource status --type merge -p '{"status": {"controlPlane": {"packageVersion": "v1.34.4-r1"}}}'
  mc mb s3/backups && set_up old s3://backups/site && : >"$RUN_DIR/image/work/etcd.db"
  step old upload --target default --subject default/prod --backup "$name"
  step old upload --target default --subject state --backup "$name"
  mkdir "$work"
  mc cat "$stored.tar.age" | age -d -i "$key" | tar -x -C "$work"
  [[ ! -f $work/objects.jsonl.gz ]] || gzip -d "$work/objects.jsonl.gz"
  awk -v n="$machines" '{ for (i = 1; i <= n; i++) { line = $0; gsub(/NUMBER/, sprintf("%06d", i), line); print line } }' \
    e2e/buckets/machine.jsonl >>"$work/objects.jsonl"
  jq -c ".objects += 2 * $machines" "$work/manifest.json" >"$work/next" && mv "$work/next" "$work/manifest.json"
  say "the state has $(($(wc -c <"$work/objects.jsonl") >> 20)) MiB; compressed $(($(gzip <"$work/objects.jsonl" | wc -c) >> 10)) KiB"
  tar -c -C "$work" manifest.json objects.jsonl | age -e -i "$key" >"$work/archive"
  mc cat "$stored.json" | jq -c --arg sum "$(sha256sum <"$work/archive" | cut -c -64)" \
    ".bytes = $(stat -c %s "$work/archive") | .sha256 = \$sum" >"$work/index"
  mc cp "$work/archive" "$stored.tar.age" && mc cp "$work/index" "$stored.json"
}

seconds_of() { awk '{ print int(($14 + $15) / 100) }' "/proc/$(in_meta new process_pid "$1")/stat"; }
# measure PLUGIN
measure() {
  local began first server etcd TIMEFORMAT='%0R %0U %0S' real user system
  empty_meta new
  began=$EPOCHSECONDS server=$(seconds_of apiserver) etcd=$(seconds_of etcd)
  # Without an operator, the command ends at its --timeout.
  { time plugin_program=$1 plugin new restore --from s3://backups/site --endpoint "$minio" --key "$key" --old-meta-is-off \
    --host-server https://meta.test --timeout 1s &>"$RUN_DIR/restore.log"; } 2>"$RUN_DIR/times" || true
  read -r real user system <"$RUN_DIR/times"
  first=$(in_meta new kubectl get clusterrestores -o json | jq -e '.items[0].metadata.creationTimestamp | fromdate') ||
    fail "$(<"$RUN_DIR/restore.log")"
  [[ $(in_meta new kubectl get hosts -o name | wc -l) == "$machines" ]] || fail "$(<"$RUN_DIR/restore.log")"
  printf '%s: control plane after %d s, all after %d s; processor: API server %d s, etcd %d s, plugin %d s\n' "$1" $((first - began)) \
    "$real" $(($(seconds_of apiserver) - server)) $(($(seconds_of etcd) - etcd)) $((user + system))
}

plugin_program=${1:-} start_lane
empty_meta old
plugin_program=${1:-} write_state
in_meta old e2e/kubernetes/down.sh >/dev/null
for program in "$@" "$BUILD_BIN/kubectl-endstate"; do measure "$program"; done
