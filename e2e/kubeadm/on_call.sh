# shellcheck shell=bash
# A story of life.sh, after `workload`: seven things break, and the first line of `status` and of the overview in Chromium names each.
# shellcheck disable=SC2154 # variables of lib.sh

first_lines() { head -qn 1 <(plugin status) "$RUN_DIR/first-line"; }
both_begin_with() { first_lines | tee /dev/stderr | grep -ciE -- "$1" | grep -qx 2; } # PATTERN
is_named() { timed "$1" within "${3:-180}" both_begin_with "$2"; }                    # CLAIM PATTERN [SECONDS]
nothing_is_wrong() { plugin status && [[ -z $(<"$RUN_DIR/first-line") ]]; }
problem_has_ended() { timed "and then nothing is wrong" patiently 420 nothing_is_wrong; }

watch_overview() {
  hack/setup.sh --packages e2e/console/packages.txt
  src/console/web/install.sh
  stop_processes 10 overview console
  echo "not drawn yet" >"$RUN_DIR/first-line"
  start_process console "$BUILD_BIN/kubectl-endstate" console --kubeconfig "$RUN_DIR/kubeconfig" --port 0
  await_process console 30 grep -q '^The console is at' "$RUN_DIR/console.log" || fail "the console did not start"
  RUN_DIR=$RUN_DIR start_process overview node e2e/console/first_line.js "$(awk 'NR == 1 { print $NF }' "$RUN_DIR/console.log")"
}

pull_plug() {
  host_off h6
  is_named "a server without power" "server doesn't answer.*h6"
  check "get hosts says it" grep -E 'AgentSilent|NodeUnhealthy' <(kubectl_admin get host h6)
  refuses "logs gives up" "host/h6" plugin logs h6 --timeout 3s
  boot_server h6
  problem_has_ended
}
# On the member of the meta cluster.
fill_disk() {
  local device
  truncate --size 32M "$RUN_DIR/disk" && mkfs.ext4 -qF "$RUN_DIR/disk"
  device=$(losetup --find --show "$RUN_DIR/disk")
  in_host h2 sh -c "mknod /dev/scratch b 7 ${device#/dev/loop} && mount /dev/scratch /mnt && ! cp /dev/zero /mnt/zeros 2>/dev/null"
  losetup --detach "$device" # when it is unmounted
  is_named "a full disk" "disk is almost full.*h2.*/mnt"
  in_host h2 sh -c 'umount /mnt && rm /dev/scratch'
  problem_has_ended
}
break_runtime() {
  local file=/etc/containerd/conf.d/slip.toml
  in_host h7 sh -c "echo '<b>no settings</b>' >$file && systemctl restart containerd" 2>/dev/null || true
  is_named "a broken containerd" "h7.*(containerd|container runtime)"
  timed "logs shows its last words" grep -F slip.toml <(plugin logs h7 --unit containerd)
  in_host h7 sh -c "rm $file && systemctl reset-failed containerd && systemctl start containerd"
  problem_has_ended
}
break_image() {
  kubectl_admin apply -f - <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: AddonVersion
metadata: {name: cache-1}
spec:
  addonName: cache
  version: "1"
  manifest: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: cache, namespace: kube-system}
    spec:
      selector: {matchLabels: {app: cache}}
      template:
        metadata: {labels: {app: cache}}
        spec: {containers: [{name: cache, image: "localhost/cache:mistyped"}]}
YAML
  kubectl_admin patch clusters.endstate.dev prod --type json \
    -p '[{"op": "add", "path": "/spec/addons/-", "value": {"name": "cache", "versionRef": {"name": "cache-1"}}}]'
  is_named "an add-on with a mistyped image" "add-on.*cache:mistyped"
  plugin addon remove cache --cluster prod --yes
  problem_has_ended
}
fail_backup() {
  on_buckets_disk sh -c "! cp /dev/zero $site/bucket/zeros" 2>/dev/null
  plugin backup now prod --timeout 1s >/dev/null 2>&1 || true
  is_named "a backup that fails" "backups.* fail"
  on_buckets_disk rm -f "$site/bucket/zeros"
  check "the next one works" patiently 300 plugin backup now --timeout 200s
  problem_has_ended
}
hold_drain() {
  writers_needed 2
  plugin maintenance start h6 --reason "new fan" --wait=false
  is_named "a drain that a budget holds" "drain is held.*h6.*writers"
  plugin maintenance end h6
  writers_needed 1
  problem_has_ended
}
operator_replicas() { kubectl_admin -n endstate-system scale deployment endstate-operator --replicas "$1"; }
stop_operator() {
  local replicas
  replicas=$(kubectl_admin -n endstate-system get deployment endstate-operator -o 'jsonpath={.spec.replicas}')
  operator_replicas 0
  is_named "an operator that is stopped" "no operator leads"
  operator_replicas "$replicas"
  problem_has_ended
}

read_logs() {
  local machine
  machine=$(kubectl_admin get host h6 -o 'jsonpath={.spec.consumerRef.name}')
  in_host h6 systemd-run --quiet --wait --unit loud printf '\033]0;title\007red\n'
  timed "logs takes the name of a Machine" grep -F red <(plugin logs "$machine" --unit loud | tee "$RUN_DIR/logs")
  check "and no line controls the terminal" test -z "$(tr -d '\n[:print:]' <"$RUN_DIR/logs")"
  check "a member's logs" grep -c kubelet <(plugin logs h2 -n endstate-system --unit kubelet --tail 5)
  kubectl_admin create role on-call --verb get,list,patch --resource hosts.endstate.dev,machines.endstate.dev
  kubectl_admin create rolebinding on-call --role on-call --user on-call
  refuses "they need a right of their own" "endstate-log-reader" plugin logs h6 --as on-call
  kubectl_admin create rolebinding on-call-logs --clusterrole endstate-log-reader --user on-call
  check "which a role gives" patiently 30 plugin logs h6 --as on-call
  kubectl_admin delete role/on-call rolebinding/on-call{,-logs}
}

# systemd-nspawn ends when its host reboots, so each is started again.
boots=''
boot_next() {
  local name
  for name in h6 h7; do is_running "$name" || { boots+=" $name" && host_off "$name" && boot_server "$name"; }; done
  ! is_running reboot
}
reboot_pool() {
  check "the pool's drains get their usual time" edit_prod 's/nodeDrainTimeoutSeconds: 20/nodeDrainTimeoutSeconds: 600/'
  export -f on_site
  site=$site start_process reboot bash -c 'on_site "$@"' reboot "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" \
    reboot --pool prod/general
  timed "a pool is rebooted" within 900 boot_next
  check "each of its servers once" answers 2 wc -w <<<"$boots"
  check "and the command says so" answers 2 grep -c 'has rebooted' "$RUN_DIR/reboot.log"
  problem_has_ended
}

story_on_call() {
  local fault
  start_bucket
  check "backups are set up" plugin backup setup "$bucket" "${at_bucket[@]}" --key "$site/backup.key" --timeout 10m
  watch_overview
  problem_has_ended
  read_logs
  reboot_pool
  for fault in pull_plug fill_disk break_runtime break_image hold_drain stop_operator fail_backup; do "$fault"; done
  stop_processes 10 overview console
}
