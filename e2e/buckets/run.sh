#!/usr/bin/env bash
# run.sh (`make e2e-buckets`, as root): backups in the kinds of buckets that people have, and `restore --from` out of them. A snapshot of
# etcd is only a file here; `make e2e-restore` has real ones.
set -euo pipefail
# shellcheck source=e2e/buckets/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

old() { in_meta old kubectl "$@"; }
new() { in_meta new kubectl "$@"; }
count=0
# back_up old|new SUBJECT [FLAG...]: sets `name`.
back_up() {
  printf -v name '20260101-00%02d00' $((++count))
  step "$1" upload --target "${target:-default}" --subject "$2" --backup "$name" "${@:3}"
}
# The snapshot needs several parts. The second backup deletes the one before the proven one.
works() {
  local first
  old delete backuptargets --all && old -n endstate-system delete secret endstate-backup-default-drill --ignore-not-found &&
    set_up old "$@" && old patch backuptarget default --type merge -p '{"spec": {"keep": {"latest": 1, "daily": 0, "weekly": 0}}}' &&
    back_up old default/prod && first=$name && back_up old default/prod && back_up old default/prod --proven "$name" &&
    step old drill --target default --subject default/prod --backup "$name" && cmp "$RUN_DIR"/{etcd.db,image/work/etcd.db} &&
    lacks "$first" plugin old backup list && back_up old state && step old drill --target default --subject state --backup "$name"
}

# A Hosted Cluster that has run, with its keys.
add_cluster() {
  local suffix
  old apply -f manifests/samples/hosted/package.yaml -f - >/dev/null <<<"{apiVersion: endstate.dev/v1alpha1, kind: Cluster,
    metadata: {name: $1}, spec: {packageVersion: {name: v1.34.4-r1}, controlPlane: {type: Hosted, replicas: 1, etcd: {replicas: 1}}}}"
  for suffix in ca etcd proxy sa; do
    old create secret generic "$1-$suffix" --from-literal={ca.crt,tls.crt,tls.key}="of $1" >/dev/null
  done
  old patch cluster.endstate.dev "$1" --subresource status --type merge >/dev/null \
    -p '{"status": {"controlPlane": {"packageVersion": "v1.34.4-r1", "version": "v1.34.4", "certificates": [{"name": "ca"}]}}}'
}

story_kinds() {
  mc mb s3/kms s3/versions && mc mb --with-lock s3/locked
  mc encrypt set sse-kms key s3/kms && mc version enable s3/versions && mc retention set --default COMPLIANCE 1d s3/locked
  check "a bucket that encrypts with SSE-KMS" works s3://kms/site
  check "a bucket with versions" works s3://versions/site
  check "a bucket with object lock" works s3://locked/site
  mc mb s3/options
  check "rclone's options" works s3://options/site --option server_side_encryption=aws:kms --option sse_kms_key_id=key
  check "have their effect" grep -c SSE-KMS <(mc stat "s3/options/site/state/$name.tar.age")
  refuses "a mistyped one is named" "unknown flag: --s3-no-such" plugin old backup setup s3://options/site --key "$key" --option no_such=1
}

story_policy() {
  mc mb s3/least && mc version enable s3/least
  # shellcheck disable=SC2016 # the fence of Markdown
  sed -n '/^```json/,/^```$/{/```/d;s/BUCKET/least/;s/PREFIX/site/;p}' docs/buckets.md >"$RUN_DIR/policy.json"
  mc admin policy create s3 least "$RUN_DIR/policy.json" && mc admin user add s3 least only-what-it-needs
  mc admin policy attach s3 least --user least
  AWS_ACCESS_KEY_ID=least AWS_SECRET_ACCESS_KEY=only-what-it-needs check "the manual's policy is enough" works s3://least/site
}

run_etcd() { # FOLDER
  start_process data "$(kube_bin_dir)/etcd" --data-dir "$1" --listen-peer-urls "http://127.0.0.1:$((PORT_BASE + 7))" \
    --{listen,advertise}-client-urls="$ETCDCTL_ENDPOINTS"
  await_process data 30 "$(kube_bin_dir)/etcdctl" endpoint health
}
# Not among the usual stories: FORMER_PLUGIN is the program of commit 5bbda60c.
story_former() {
  local -x ETCDCTL_ENDPOINTS=http://127.0.0.1:$((PORT_BASE + 6))
  local snapshot=$RUN_DIR/image/work/etcd.db
  run_etcd "$RUN_DIR/written" && in_meta old etcdctl put record kept && in_meta old etcdctl snapshot save "$snapshot" 2>/dev/null
  stop_processes 10 data
  mc mb s3/former && old delete backuptargets --all
  plugin_program=${FORMER_PLUGIN:?} make_image
  plugin_program=$FORMER_PLUGIN set_up old s3://former/site
  check "an earlier release writes a backup of etcd" back_up old default/prod
  make_image && rm "$snapshot"
  old create secret generic prod-etcd-server --from-literal={tls.crt,tls.key}="of prod"
  check "a restore fetches it" step old fetch --target default --subject default/prod --backup "$name"
  in_meta old etcdutl snapshot restore "$snapshot" --data-dir "$RUN_DIR/restored" 2>/dev/null && run_etcd "$RUN_DIR/restored"
  check "and etcd starts with its data" answers kept in_meta old etcdctl get record --print-value-only
  stop_processes 10 data
  cp "$RUN_DIR/etcd.db" "$snapshot"
}

# Only the proxy knows where s3.test is.
story_proxy() {
  local port=$((PORT_BASE + 2)) proxy
  proxy=http://127.0.0.1:$port
  printf '%s\n' defaults 'mode http' 'timeout client 1m' 'timeout server 1m' 'timeout connect 5s' 'listen proxy' "bind 127.0.0.1:$port" \
    'http-request deny unless { hdr_beg(host) named.s3.test }' "server minio ${minio#http://}" >"$RUN_DIR/haproxy.cfg"
  start_process proxy haproxy -db -f "$RUN_DIR/haproxy.cfg"
  mc mb s3/named
  plugin() { HTTP_PROXY=$proxy http_proxy=$proxy in_meta "$1" "$BUILD_BIN/kubectl-endstate" "${@:2}"; }
  endpoint=http://s3.test check "a proxy, and the bucket in the host name" \
    works s3://named/site --proxy "$proxy" --option force_path_style=false
  plugin() { in_meta "$1" "$BUILD_BIN/kubectl-endstate" "${@:2}"; }
}

story_seaweed() {
  local base=$((PORT_BASE + 100)) endpoint=http://127.0.0.1:$((PORT_BASE + 103))
  mkdir -p "$RUN_DIR/seaweed"
  start_process seaweed "$servers/bin/weed" server -dir "$RUN_DIR/seaweed" -ip 127.0.0.1 -ip.bind 127.0.0.1 -master.telemetry=false \
    -master.volumeSizeLimitMB 64 -volume.max 64 -master.port "$base" -volume.port $((base + 1)) -filer.port $((base + 2)) \
    -s3 -s3.port $((base + 3)) -s3.port.iceberg 0 -master.port.grpc $((base + 4)) -volume.port.grpc $((base + 5)) \
    -filer.port.grpc $((base + 6)) -s3.port.grpc $((base + 7)) # their defaults are among the kernel's ephemeral ports
  await_process seaweed 90 env -u AWS_CA_BUNDLE \
    rclone -q --config= --s3-provider Other --s3-env-auth --s3-endpoint "$endpoint" mkdir :s3:backups
  check "SeaweedFS" works s3://backups/site
  stop_processes 2 seaweed
}

story_retention() {
  local theirs
  mc mb s3/shared
  check "a target has a folder" works s3://shared/site
  theirs=$name
  refuses "a second one can't have it, too" "default writes to the same folder" \
    plugin old backup setup s3://shared/site --endpoint "$minio" --key "$key" --target second
  old delete backuptarget default
  set_up old s3://shared/site --target second
  old patch backuptarget second --type merge -p '{"spec": {"keep": {"latest": 1, "daily": 0, "weekly": 0}}}'
  target=second back_up old state && target=second back_up old state --proven "$name"
  check "its successor deletes none of its backups" mc stat "s3/shared/site/state/$theirs.json"
}

story_readiness() {
  local drill=(step old drill --target default --subject default/prod --image registry.test/endstate:1 --pull-secret pull)
  local pull=(create secret docker-registry pull --docker-server registry.test --docker-username a --docker-password b)
  mc mb s3/ready
  works s3://ready/site >/dev/null 2>&1 && back_up old default/prod
  drill+=(--backup "$name")
  old -n endstate-system "${pull[@]}"
  refuses "a drill fails if a restore couldn't pull its image" "copy the Secret pull" "${drill[@]}"
  old "${pull[@]}"
  check "and passes with the Secret" "${drill[@]}"
  old create -f - <<<'{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-prod-etcd-0},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 280Mi}}}}'
  old patch pvc data-prod-etcd-0 --subresource status --type merge -p '{"status": {"capacity": {"storage": "280Mi"}}}'
  refuses "it fails if a restore wouldn't fit" "data-prod-etcd-0 has 280" "${drill[@]}"
  old patch pvc data-prod-etcd-0 --subresource status --type merge -p '{"status": {"capacity": {"storage": "1Gi"}}}'
  old -n endstate-system delete secret endstate-backup-default-drill
  set_up old s3://ready/site
  check "a lost key of the drills comes back with backup setup" "${drill[@]}"
}

# The old API server is stopped meanwhile. No operator runs, so the restore of a cluster doesn't end.
restore_from() {
  local status=0
  kill -STOP "$(in_meta old process_pid apiserver)"
  plugin new restore --from "$1" --endpoint "$minio" --key "$key" --old-meta-is-off --host-server https://meta.test --timeout 1s ||
    status=$?
  kill -CONT "$(in_meta old process_pid apiserver)"
  return "$status"
}
files_in() { mc ls --recursive --versions "s3/$1"; }

story_replica() {
  local snapshot before
  mc mb s3/original s3/second && mc mb --with-lock s3/replica && mc retention set --default COMPLIANCE 1d s3/replica
  add_cluster dev
  works s3://original/site >/dev/null 2>&1 && set_up old s3://second/site --target second
  back_up old default/prod && snapshot=$name && back_up old state
  mc mirror s3/original s3/replica >/dev/null
  echo ransom | mc pipe "s3/replica/site/clusters/default/prod/$snapshot.tar.age"
  mc rm --recursive --force s3/replica >/dev/null
  mc admin user add s3 newcomer with-new-credentials && mc admin policy attach s3 readwrite --user newcomer
  before=$(files_in original && files_in second)

  empty_meta new
  set_up new s3://replica/elsewhere
  refuses "a new meta cluster that has a BackupTarget is refused" "kubectl delete backuptarget default" restore_from s3://replica/site
  new delete backuptarget default
  AWS_ACCESS_KEY_ID=newcomer AWS_SECRET_ACCESS_KEY=with-new-credentials \
    refuses "a locked replica in which all was deleted is enough" "prod gets the backup $snapshot" restore_from s3://replica/site
  check "the Jobs get the new credentials" grep -c "$(printf newcomer | base64)" \
    <(new -n endstate-system get secret endstate-backup-default -o yaml)
  new create secret generic prod-etcd-server --from-literal={tls.crt,tls.key}="as the operator would"
  check "and read the first version of an archive" step new fetch --target default --subject default/prod --backup "$snapshot"
  check "the new meta cluster backs up there" back_up new state
  check "its other target is paused" new wait backuptarget second --for 'jsonpath={.metadata.annotations.endstate\.dev/paused}' --timeout 1s
  check "the original buckets are untouched" test "$before" = "$(files_in original && files_in second)"
  check "and the old meta cluster goes on" back_up old state
  refuses "a Cluster without a backup is named" "dev: this bucket has no backup" restore_from s3://replica/site
  new delete cluster.endstate.dev dev
  refuses "without it, the others go on" "prod: its restore isn't over yet" restore_from s3://replica/site
}

# shellcheck disable=SC2086 # a list
require_stories ${E2E_STORIES:-}
start_lane
head -c 12M /dev/urandom | tee "$RUN_DIR/etcd.db" >"$RUN_DIR/image/work/etcd.db"
empty_meta old
add_cluster prod
for story in ${E2E_STORIES:-kinds policy proxy seaweed retention readiness replica}; do "story_$story"; done
finish
