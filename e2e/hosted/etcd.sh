# shellcheck shell=bash
# Stories of e2e/hosted/run.sh about etcd: snapshots, a member that loses its data, a restore. To be sourced after world.sh.

# etcd_metrics ADDRESS: read with the Secrets that docs/hosted.md gives to Prometheus; a client without a certificate gets no answer.
etcd_metrics() {
  local key server=three-etcd-0.three-etcd.prod.svc url
  url=https://$server:2382/metrics
  for key in ca.crt:three-etcd tls.crt:three-etcd-metrics tls.key:three-etcd-metrics; do
    kubectl_meta get secret "${key#*:}" -o json | jq -r --arg key "${key%:*}" '.data[$key] | @base64d' >"$RUN_DIR/metrics-${key%:*}"
  done
  local -a request=(curl -sf --max-time 5 --resolve "$server:2382:$1" --cacert "$RUN_DIR/metrics-ca.crt")
  ! "${request[@]}" "$url" >/dev/null || return 1
  "${request[@]}" --cert "$RUN_DIR/metrics-tls.crt" --key "$RUN_DIR/metrics-tls.key" "$url" |
    grep '^etcd_mvcc_db_total_size_in_bytes' >/dev/null
}

# snapshot_was_before VERSION: one was taken for its release, and checked.
snapshot_was_before() {
  local snapshots=.status.controlPlane.etcd.snapshots
  status "any(${snapshots}[]; .before == \"$1\" and .revision > 0 and .bytes > 0)" >/dev/null ||
    fail "no snapshot before the release of $1"
  status '.status.conditions[] | select(.type == "EtcdBackedUp") | .status == "True"' >/dev/null || fail "EtcdBackedUp isn't True"
  report_ok "a snapshot of etcd was taken before the release of $1: $(
    status "[${snapshots}[] | select(.before == \"$1\")][-1] | \"revision \\(.revision), \\(.bytes) bytes\""
  )"
}

# The disk under one member is emptied while a client writes.
member_lost() {
  local folder before
  before=$(member_ids) folder=$(volume_of data-three-etcd-1)
  start_prober
  rm -rf "${folder:?}"/*
  kill_pod three-etcd-1
  await 300 "a member's data is killed: removed, added as a learner, promoted" member_replaced "$before"
  judge "while the member was made anew" 5
  answers '' kubectl_meta get pods -l endstate.dev/component=etcd \
    -o jsonpath='{range .items[*]}{.metadata.annotations.endstate\.dev/initial-cluster}{end}' ||
    fail "a member may still begin without data"
}
# As a Job printed them.
member_ids() {
  local pki=/etc/kubernetes/pki
  kubectl_meta exec three-etcd-0 -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert="$pki/ca.crt" --cert="$pki/peer-client.crt" \
    --key="$pki/peer-client.key" member list --write-out=json | jq -c '[.members[] | select(.isLearner | not) | .ID] | sort'
}
member_replaced() {
  [[ $(kubectl_meta get job three-etcd-promote -o jsonpath='{.status.succeeded}') == 1 ]] &&
    [[ $(kubectl_meta get statefulset three-etcd -o jsonpath='{.status.readyReplicas}') == 3 ]] && ready &&
    answers_other "$1" member_ids && [[ $(member_ids | jq length) == 3 ]]
}

# The commands of docs/restore-etcd.md, as they stand there.
restore() {
  local since snapshot
  kubectl_hosted create configmap kept -n default >/dev/null
  since=$(date -u +%Y-%m-%dT%H:%M:%SZ)
  patch_cluster three '{"controlPlane":{"etcd":{"snapshots":{"intervalSeconds":60}}}}'
  await 180 "a snapshot on schedule" newer_snapshot "$since"
  snapshot=$(status '.status.controlPlane.etcd.snapshots | max_by(.time) | .name')
  patch_cluster three '{"controlPlane":{"etcd":{"snapshots":{"intervalSeconds":3600}}}}'
  kubectl_hosted delete configmap kept -n default >/dev/null
  kubectl_hosted create configmap later -n default >/dev/null
  (
    kubectl() { kubectl_admin "$@"; }
    eval "$(awk '/^```sh$/ { on = 1; next } /^```$/ { on = 0 } on' docs/restore-etcd.md |
      sed "s#^namespace=.*#namespace=prod cluster=three snapshot=$snapshot tools=endstate.local/shell:1#")"
  ) >"$RUN_DIR/restore.log" 2>&1 || fail "docs/restore-etcd.md: $(<"$RUN_DIR/restore.log")"
  await 240 "etcd restored by the commands of docs/restore-etcd.md: Ready again" ready
  await 30 "what was deleted after the snapshot is there again" kubectl_hosted get configmap kept -n default
  is_absent kubectl_hosted get configmap later -n default || fail "what was created after the snapshot is still there"
  report_ok "what was created after the snapshot is gone"
}
newer_snapshot() { status ".status.controlPlane.etcd.snapshots | any(.time > \"$1\" and .revision > 0)"; }

# No room for the snapshot before a release: it waits, and says how to go on without; then it goes on.
skip_snapshot() {
  local folder
  folder=$(volume_of three-etcd-snapshots)
  dd if=/dev/zero of="$folder/filled" bs=1M 2>/dev/null || true
  release again
  await 120 "no room for the snapshot before a release: it waits, and says so" stalled SnapshotFailed
  [[ $(status '.status.controlPlane.packageVersion') == good ]] || fail "it was released without a snapshot"
  kubectl_meta annotate clusters.endstate.dev three endstate.dev/skip-snapshot=again >/dev/null
  await 180 "released without one, since a person said so" released again
  rm "$folder/filled"
}

# A database that was large and is mostly empty is given back, member by member.
defragment() {
  # shellcheck disable=SC2034 # read by kubectl_hosted and status
  local i business=one
  head -c 700000 /dev/urandom | base64 -w 0 >"$RUN_DIR/large"
  for ((i = 0; i < 130; i++)); do kubectl_hosted create configmap "large-$i" -n default --from-file="$RUN_DIR/large" >/dev/null; done
  rm "$RUN_DIR/large"
  kubectl_hosted delete configmaps -n default --all --wait=false >/dev/null
  patch_cluster one '{"controlPlane":{"etcd":{"snapshots":{"intervalSeconds":60,"keep":2}}}}'
  await 180 "its size is known: more than 100 MiB" status 'any(.status.controlPlane.etcd.members[]; .databaseBytes > 104857600)'
  await 240 "emptied, it is defragmented" status '[.status.controlPlane.etcd.members[].databaseBytes < 52428800] | all'
  kubectl_hosted get --raw /readyz >/dev/null || fail "the API server isn't well after it"
  patch_cluster one '{"controlPlane":{"etcd":{"snapshots":{"intervalSeconds":3600}}}}'
}

# Its quota is filled by the history of one object: etcd refuses every write until its alarm is disarmed.
etcd_full() {
  # shellcheck disable=SC2034 # read by kubectl_hosted and status
  local i business=one object=/api/v1/namespaces/default/configmaps
  release small
  await 240 "released with a quota of 96 MiB" released small
  for i in 0 1; do
    printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"full"},"data":{"x":"%s"}}' \
      "$(head -c 700000 /dev/urandom | base64 -w 0)" >"$RUN_DIR/full-$i.json"
  done
  kubectl_hosted create --raw "$object" -f "$RUN_DIR/full-0.json" >/dev/null
  for ((i = 1; i < 300; i++)); do
    kubectl_hosted replace --raw "$object/full" -f "$RUN_DIR/full-$((i % 2)).json" >/dev/null 2>&1 || break
  done
  [[ $(kubectl_hosted create configmap refused -n default 2>&1) == *"database space exceeded"* ]] || fail "etcd isn't full after $i writes"
  rm "$RUN_DIR"/full-?.json
  await 180 "etcd is full after $i writes: it is said" status 'any(.status.conditions[]; .type == "EtcdSpaceLow" and .reason == "EtcdFull")'
  await 300 "and healed: it takes writes again" kubectl_hosted create configmap after -n default
  kubectl_hosted get configmap full -n default >/dev/null || fail "an object was lost"
  await 120 "the cluster is Ready" ready
}
