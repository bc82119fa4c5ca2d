# shellcheck shell=bash
# A namespace is deleted by mistake, and restores bring it back. To be sourced by run.sh, after backups.sh.
# shellcheck disable=SC2154 # variables of lib.sh

# What must not change on hosts: the processes of containers, and what was installed.
workload_pids() {
  local name
  for name in "${servers[@]}"; do
    in_host "$name" pgrep -lx 'agnhost|containerd|coredns|kube-proxy|kube-router|metrics-server|proxy-agent' | sed "s/^/$name /"
  done
}
still_run() { [[ $1 == *agnhost* ]] && ! grep -vxFf <(workload_pids) <<<"$1"; } # PROCESSES
machines_state() {
  kubectl_admin get machines.endstate.dev -o json | jq -c '[.items[] | [.metadata.name, .status.revision, .status.lastOperation.id]]'
}
shop_has() { [[ $(kubectl_prod -n shop get secret till -o jsonpath='{.data.a}' | base64 -d) == "$1" ]]; }
shop_is_gone() { answers '' kubectl_prod get namespace shop --ignore-not-found -o name; }
close_shop() { kubectl_prod delete namespace shop --timeout 120s; }
restore_has() { kubectl_admin get clusterrestores.endstate.dev "$1" -o json | jq -er "$2"; }
begin_restore() { # NAME SOURCE-YAML
  kubectl_admin create -f - <<<"{apiVersion: endstate.dev/v1alpha1, kind: ClusterRestore, metadata: {name: $1},
    spec: {clusterName: prod, $2}}"
}
prod_revision() { kubectl_prod get --raw '/api/v1/namespaces?limit=1' | jq -r .metadata.resourceVersion; }

# Kills the operator once in each phase that it sees, and fails if a pod ever mounts two claims.
restore_under_kills() {
  local phase seen='' end=$((SECONDS + 600))
  while ((SECONDS < end)); do
    phase=$(restore_has "$1" '.status.phase // ""')
    kubectl_admin get pods -A -o json |
      jq -e 'all(.items[]; [.spec.volumes[]? | .persistentVolumeClaim // empty] | length < 2)' >/dev/null ||
      return 1
    [[ $phase != Succeeded && $phase != Failed ]] || break
    if [[ -n $phase && $seen != *" $phase"* ]]; then
      seen+=" $phase"
      kubectl_admin delete pods -n endstate-system -l app.kubernetes.io/name=endstate-operator --force 2>/dev/null
    fi
    sleep 0.5
  done
  echo "killed in$seen; it is $phase: $(restore_has "$1" '.status.message // ""')"
  [[ $phase == Succeeded && $seen == ' Checking Filling Stopping Swapping Starting AwaitingNodes'* ]]
}
restores_files() { find "$RUN_DIR"/volumes -maxdepth 2 \( -name 'data-*' -o -name 'restore-*' \) | wc -l; }

# kubectl waits with an informer of client-go.
watch_witness() { kubectl_probes wait configmap/witness --for "jsonpath={.data.a}=$1" --timeout 20m; }
new_pod_runs() {
  kubectl_probes run "$1" --image "$(kubectl_probes get deployment web -o 'jsonpath={..image}')" --restart Never \
    --overrides "{\"spec\": {\"nodeName\": \"${servers[0]}\"}}" --command -- /agnhost --version &&
    kubectl_probes wait "pod/$1" --for 'jsonpath={.status.phase}=Succeeded' --timeout 120s
}
# One kubelet stands still, so the restore waits for it while the other clients see the restored data.
take_back() {
  local informer revision
  watch_witness undone >"$RUN_DIR/informer.log" 2>&1 &
  informer=$!
  in_host "${servers[1]}" systemctl kill --kill-whom main --signal STOP kubelet
  begin_restore undone "backup: $1"
  check "a second restore serves one node" within 300 restore_has undone '.status.message // "" | startswith("1 of 2 nodes")'
  sleep 20
  revision=$(prod_revision)
  timed "and is deleted" kubectl_admin delete clusterrestores.endstate.dev undone --timeout 400s
  in_host "${servers[1]}" systemctl kill --kill-whom main --signal CONT kubelet
  check "the cluster has its own data again" within 120 shop_is_gone
  check "with a revision above the restored one" test "$(prod_revision)" -gt "$revision"
  kubectl_probes patch configmap witness -p '{"data": {"a": "undone"}}'
  check "an informer that has run throughout sees a change" within 150 grep 'condition met' "$RUN_DIR/informer.log"
  check "and so does the kubelet" new_pod_runs after-undone
  pkill -P "$informer" || true
}

story_rewind() {
  local backup key pids machines revision members
  members=$(kubectl_admin get statefulset prod-etcd -o jsonpath='{.spec.replicas}')
  edit_control_plane '{"rollout":{"soakSeconds":0}}'
  kubectl_prod create namespace shop
  kubectl_prod -n shop create secret generic till --from-literal a=takings
  kubectl_probes create configmap witness --from-literal a=before
  check "a backup is taken on demand" plugin backup now prod
  backup=$(newest_backup) key=$(newest_key)
  kubectl_admin annotate clusters.endstate.dev prod endstate.dev/rotate-ca=encryption
  timed "the encryption key is replaced" patiently 600 is_encrypted ".key != \"$key\""
  check "with a backup on the way" test "$(newest_backup)" != "$backup"
  pids=$(workload_pids) machines=$(machines_state)

  close_shop
  revision=$(prod_revision)
  begin_restore killed "backup: $backup"
  timed "$members members are restored from before that key, while the operator is killed in each phase" restore_under_kills killed
  check "the namespace is back, and its Secret opens" within 30 shop_has takings
  check "etcd's revision is above all that clients have seen" test "$(prod_revision)" -gt "$revision"
  check "each member keeps the data that it had" answers "$members" restores_files
  check "the cluster is at rest" patiently 200 is_at_rest

  close_shop
  take_back "$backup"
  check "and is at rest" patiently 200 is_at_rest

  revision=$(prod_revision)
  timed "one command restores the same backup again" plugin restore cluster prod --backup "$backup" --yes --timeout 10m
  check "the namespace is back" within 30 shop_has takings
  check "with revisions that are new again" test "$(prod_revision)" -gt "$revision"
  check "the cluster is at rest" patiently 200 is_at_rest
  check "no process of the workload was restarted" still_run "$pids"
  check "no machine was touched" answers "$machines" machines_state
  kubectl_admin delete clusterrestores.endstate.dev --all --timeout 120s
  check "with the restores, the data that they replaced is gone" answers 0 restores_files
}

# A snapshot is on a volume of its own.
story_snapshot() {
  local since snapshot
  since=$(date -u +%FT%TZ)
  kubectl_prod create namespace shop --dry-run=client -o yaml | kubectl_prod apply -f -
  kubectl_prod -n shop create secret generic till --from-literal a=takings --dry-run=client -o yaml | kubectl_prod apply -f -
  edit_control_plane '{"etcd":{"snapshots":{"intervalSeconds":60}}}'
  check "a snapshot is taken" patiently 200 cluster_has "any(.status.controlPlane.etcd.snapshots[]; .time > \"$since\")"
  edit_control_plane '{"etcd":{"snapshots":{"intervalSeconds":3600}}}'
  snapshot=$(cluster_has '.status.controlPlane.etcd.snapshots | max_by(.time).name' | tr -d '"')
  close_shop
  timed "one command restores it" plugin restore cluster prod --snapshot "$snapshot" --yes --timeout 10m
  check "the namespace is back" within 30 shop_has takings
  check "the cluster is at rest" patiently 200 is_at_rest
}
