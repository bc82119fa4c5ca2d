#!/usr/bin/env bash
# adopt_three.sh (`make e2e-adopt`, as root): the usual cluster of kubeadm, whose three members have joined with a certificate key and
# stand behind HAProxy, is adopted, upgraded by a channel, and loses a member while a client writes to it. Then it loses all.
set -euo pipefail
# shellcheck source=e2e/kubeadm/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
META_MEMBERS=1
# shellcheck source=e2e/kubeadm/two_commands.sh
source e2e/kubeadm/two_commands.sh
# shellcheck source=e2e/kubeadm/theirs.sh
source e2e/kubeadm/theirs.sh
# shellcheck source=e2e/cluster/bucket.sh
source e2e/cluster/bucket.sh
# shellcheck source=e2e/kubeadm/encryption.sh
source e2e/kubeadm/encryption.sh
members=(h3 h4 h5) spare=h7 # h2 is the meta cluster, whose pods take the backups
servers=(h2 "${members[@]}" "$worker" "$spare")
balancer=$net.1:16443
agnhost=$registry/e2e-test-images/agnhost:2.56
adopt=(adopt prod --from-kubeconfig "$their_config" --control-plane --mirror "$mirror" "${by_ssh[@]}" "${nested[@]}")

start_balancer() {
  local name
  {
    printf '%s\n' global 'maxconn 500' 'listen api' "bind $balancer" 'timeout connect 3s' 'timeout client 1h' 'timeout server 1h' \
      'timeout check 10s' 'option redispatch' 'option httpchk GET /readyz' \
      'default-server check check-ssl verify none on-marked-down shutdown-sessions'
    for name in "${members[@]}" "$spare"; do echo "server $name $(host_address "$name"):6443"; done
  } >"$site/haproxy.cfg"
  start_process balancer haproxy -db -f "$site/haproxy.cfg"
}

# Each member also has a static pod that mounts admin.conf, as that of kube-vip does.
set_up_both() {
  local name join key
  set_up
  sed -i '/^h[3-9],/d' "$RUN_DIR/hosts.csv"
  plugin "${bootstrap[@]}" "${as_here[@]}"
  start_balancer
  debs_of "$older"
  for name in "${servers[@]:1}"; do prepare_node "$name"; done
  their_init h3 "$balancer" --upload-certs
  key=$(grep -m 1 -xE '[0-9a-f]{64}' "$RUN_DIR/kubeadm-init.log")
  for name in h4 h5; do in_host "$name" "${join[@]}" --control-plane --certificate-key "$key" "${nested[@]}"; done >"$site/join.log" 2>&1
  in_host "$worker" "${join[@]}" "${nested[@]}" >>"$site/join.log" 2>&1
  for name in "${members[@]}"; do
    jq -n --arg image "$agnhost" '{apiVersion: "v1", kind: "Pod", metadata: {name: "vip", namespace: "kube-system"}, spec: {
      hostNetwork: true, containers: [{name: "vip", $image, command: ["/agnhost", "pause"], volumeMounts: [{name: "c", mountPath: "/c"}]}],
      volumes: [{name: "c", hostPath: {path: "/etc/kubernetes/admin.conf"}}]}}' >"$hosts/$name/etc/kubernetes/manifests/vip.yaml"
  done
  kubectl_prod wait --for condition=Ready nodes --all --timeout 180s
  patiently 120 kubectl_prod -n kube-system get pods vip-h{3,4,5}
  kubectl_prod -n kube-system wait --for condition=Ready pods --all --timeout 180s
}

# Its log has the name of each ConfigMap whose creation was acknowledged.
start_writer() {
  sed -n 's/.*client-.*-data: //p' "$their_config" | base64 -d >"$site/prod.pem"
  # shellcheck disable=SC2016 # the inner shell expands them
  start_process prober bash -c 'for ((n = 1; ; n++)); do
    curl -fsk --max-time 5 -o /dev/null --json "{\"metadata\": {\"name\": \"w$n\"}}" "$@" && echo "configmap/w$n"; sleep 1; done' prober \
    --cert "$site/prod.pem" "https://$balancer/api/v1/namespaces/default/configmaps"
}

story_adoption() {
  start_writer
  processes "${members[@]}" "$worker" >"$RUN_DIR/processes"
  echo "maxPods: 77" >>"$hosts/h5/var/lib/kubelet/config.yaml"
  refuses "a member that differs" "node h5: the kubelet's own configuration is {\"maxPods\":77}" plugin "${adopt[@]}"
  sed -i '$d' "$hosts/h5/var/lib/kubelet/config.yaml"
  mkdir -p "$hosts/h4/etc/endstate/kubeadm/steps.sh"
  refuses "a step fails on one member" "steps.sh is a folder" plugin "${adopt[@]}"
  rmdir "$hosts/h4/etc/endstate/kubeadm/steps.sh"
  timed "the same command tries it again, and adopts all three" plugin "${adopt[@]}"
  check "every PID is the same" diff "$RUN_DIR/processes" <(processes "${members[@]}" "$worker")
  check "kubectl endstate verify passes" plugin verify prod --image "$agnhost"
}

token_claims() {
  plugin kubeconfig cluster/prod --admin |
    jq -ce '.users[0].user.token | split(".")[1] | gsub("-"; "+") | gsub("_"; "/") | @base64d | fromjson'
}
token_is_after() { token_claims | jq -e ".iat > $1"; }
story_token() {
  local issued
  issued=$(token_claims | jq .iat)
  check "the operator's token lasts 90 days" jq -e '.exp - .iat == 90 * 86400' <(token_claims)
  kubectl_admin annotate secret prod-kubeconfig --overwrite endstate.dev/renew-time=2020-01-01T00:00:00Z
  check "it is renewed when that is due" patiently 150 token_is_after "$issued"
}

story_backups() {
  start_bucket
  check "backups are set up" plugin backup setup "$bucket" "${at_bucket[@]}" --key "$site/backup.key" --timeout 10m
}

story_channel() {
  local slots
  slots=$(kubectl_admin get machineset prod-workers -o json | jq -c '.spec.template.spec.packages[-2:]')
  release "id: \"found\", packages: $slots"
  merge clusters.endstate.dev/prod '{spec: {channelRef: {name: "stable"}}}'
  kubectl_admin get machinesets -o json | jq '.items[].spec |= (.rollout.steps = [{name: "canary", updated: 1}] |
    .template.spec.packages[-2:][] |= {name, fromChannel: true})' | kubectl_admin replace -f -
  check "the cluster subscribes to a channel with what it has" patiently 120 is_released found
  slots=$(plugin catalog add "$(version_in "$newer")" --layout kubeadm --mirror "$mirror" --ca-file "$site/trust/ca.crt" -o yaml |
    kubectl_admin apply -f - -o json | jq -c '[.items[] | {name: .spec.packageName, versionRef: {name: .metadata.name}}]')
  kubectl_admin annotate backuptargets --all endstate.dev/paused=true
  release "id: \"next\", oneWay: true, packages: $slots"
  check "without a backup, the next minor version waits" patiently 120 prod_has '.blockedBy.reason == "BackupFailed"'
  check "and no member is touched" holds 10 prod_has '.controlPlane.memberVersions | length == 1'
  kubectl_admin annotate backuptargets --all endstate.dev/paused-
  check "with one, it begins" patiently 480 prod_has '.controlPlane | .upgradePlan[0].state == "Done" and (.memberVersions | length == 2)'
  check "after its rehearsal" prod_has '.controlPlane.rehearsal | .result == "Passed" and (.message | test("objects, calls of removed"))'
  refuses "an abort comes too late" "can't go back" plugin rollout abort cluster/prod
  timed "the channel's release is complete" patiently 1500 is_released next
  check "each API server and kubelet has the new version" all_run kubectl_prod "$newer"
  check "the worker began after the members" jq -e '.items | group_by(.metadata.labels.pool) | map(map(.status.lastOperation)) |
    (.[0] | map(.endTime) | max) <= .[1][0].startTime' <(kubectl_admin get machines -o json)
}

story_member_lost() {
  local machine
  kubectl_admin create -f - <<<"apiVersion: endstate.dev/v1alpha1
kind: Host
metadata: {name: $spare, labels: {endstate.dev/reserved: prod-control-plane}}
spec: {address: $(host_address "$spare")}"
  check "a spare is enrolled" plugin enrol "$spare" --ssh "${by_ssh[@]}" --mirror "$mirror" --skip-check ports,cgroups
  machine=$(kubectl_admin get hosts.endstate.dev h3 -o 'jsonpath={.spec.consumerRef.name}')
  host_off h3 && rm -rf "${hosts:?}/h3"
  kubectl_admin annotate machines.endstate.dev "$machine" endstate.dev/force-delete="the server is gone"
  kubectl_admin delete machines.endstate.dev "$machine" --wait=false
  timed "it takes the place of a destroyed member" patiently 900 voters_are h4,h5,h7
  check "with their static pod" patiently 180 kubectl_prod -n kube-system wait pod "vip-$spare" --for condition=Ready
  check "and their keys" in_host "$spare" pgrep -f -- '^kube-apiserver .*--encryption-provider-config=/etc/kubernetes/endstate/'
  check "the set is Ready" kubectl_admin wait machineset prod-control-plane --for condition=Ready --timeout 280s
}

story_writes() {
  stop_processes 10 prober
  check "the client has written" test "$(wc -l <"$RUN_DIR/prober.log")" -gt 100
  check "every write that was acknowledged is there" \
    answers '' comm -23 <(sort "$RUN_DIR/prober.log") <(kubectl_prod get configmaps -o name | sort)
  say "acknowledged writes: $(wc -l <"$RUN_DIR/prober.log"), the last one $(tail -n 1 "$RUN_DIR/prober.log")"
}

newest_backup() { plugin backup list prod -o json | jq -er '.items[-1].name'; }
prod_revision() { kubectl_prod get --raw '/api/v1/namespaces?limit=1' | jq -r .metadata.resourceVersion; }
# reinstall HOST: with the runtime, kubeadm and the kubelet, as a spare has them.
reinstall() {
  ssh-keygen -q -f "$site/known-hosts" -R "$(host_address "$1")" >/dev/null
  install_server "$1" && boot_server "$1" && prepare_node "$1"
}
# h4 is used again under its name.
story_all_lost() {
  local name backup revision informer restore=(restore cluster prod --yes --ssh "${by_ssh[@]}")
  local onto=(--onto "$(host_address h4)" --mirror "$mirror" --timeout 10m)
  kubectl_prod create configmap witness --from-literal a=before
  check "the cluster is backed up" plugin backup now prod
  backup=$(newest_backup)
  processes "$worker" | grep -v kubelet >"$RUN_DIR/processes"
  revision=$(prod_revision)
  kubectl_prod wait configmap/witness --for 'jsonpath={.data.a}=after' --timeout 30m >"$RUN_DIR/informer.log" 2>&1 &
  informer=$!
  if prod_has '.controlPlane.version == "'"$(version_in "$newer")"'"' >/dev/null; then debs_of "$newer"; fi
  host_off h4 && rm -rf "${hosts:?}/h4" && reinstall h4
  refuses "no second control plane is made beside a living one" "still answers" plugin "${restore[@]}" --backup "$backup" "${onto[@]}"
  for name in h3 h5 "$spare"; do ! is_running "$name" || host_off "$name"; done
  check "all members are lost, and the restore onto an empty server is killed" killed_at "deleted" \
    "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "${restore[@]}" --backup "$backup" "${onto[@]}"
  kubectl_prod create configmap meanwhile
  timed "run again, it ends" plugin "${restore[@]}" --backup "$backup" "${onto[@]}"
  check "and hasn't taken the data back a second time" kubectl_prod get configmap meanwhile
  check "etcd has that one member" voters_are h4
  check "which can read the Secrets" reads_early_secret kubectl_prod
  check "and a higher revision" test "$(prod_revision)" -gt "$revision"
  check "the worker is Ready" kubectl_prod wait "node/$worker" --for condition=Ready --timeout 120s
  check "and has kept its pods" answers '' comm -13 <(processes "$worker" | sort) <(grep pause "$RUN_DIR/processes" | sort)
  check "backups go on" patiently 300 plugin backup now prod
  revision=$(prod_revision)
  timed "a newer backup is restored on that member" plugin "${restore[@]}" --backup "$(newest_backup)"
  check "whose revision rises, too" patiently 60 test "$(patiently 60 prod_revision >/dev/null && prod_revision)" -gt "$revision"
  patiently 60 kubectl_prod patch configmap witness -p '{"data": {"a": "after"}}'
  check "an informer that has run throughout sees a change" within 150 grep 'condition met' "$RUN_DIR/informer.log"
  pkill -P "$informer" || true
}

play set_up_both adoption token backups encryption channel member_lost writes full all_lost meta_key
