# shellcheck shell=bash
# The meta cluster is destroyed with all its volumes, and one command rebuilds it. To be sourced by run.sh, after rewind.sh.
# shellcheck disable=SC2154 # variables of lib.sh and backups.sh
# shellcheck source=e2e/cluster/meta.sh
source e2e/cluster/meta.sh

set_has() { kubectl_admin get machinesets.endstate.dev prod-workers -o json | jq -er "$1"; }
set_is_at_rest() {
  set_has '.status.observedGeneration == .metadata.generation and .status.currentRevision == .status.updateRevision and
    .status.readyReplicas == .spec.replicas and .status.rollout.phase == "Complete"'
}
hosts_have() { # FILE TEXT
  local name
  for name in "${servers[@]}"; do in_host "$name" grep -qx "$2" "$1" || return 1; done
}
roll_out_file() {
  echo "$1" >"$site/motd"
  plugin settings file machineset/prod-workers /etc/motd.endstate --from "$site/motd"
}
logins() {
  local name
  for name in "${servers[@]}"; do in_host "$name" journalctl -q -u ssh.service | grep -c Accepted; done
}
restore_meta() {
  plugin restore --from "$bucket" "${at_bucket[@]}" --key "$backup_key" --host-server "$meta_server" --timeout 10m "$@"
}
install_chart() {
  KUBECONFIG=$RUN_DIR/kubeconfig helm upgrade --install endstate charts/endstate --namespace endstate-system --create-namespace --wait \
    --set image.repository=endstate-operator --set hostedControlPlanes.enabled=true >/dev/null
}
# A control plane without pods, beside the meta cluster. It has the chart's objects.
beside() { RUN_DIR=$RUN_DIR/beside PORT_BASE=$((PORT_BASE + 1000)) "$@"; }
restore_beside() {
  local status=0
  beside e2e/kubernetes/up.sh >/dev/null &&
    KUBECONFIG=$RUN_DIR/beside/kubeconfig shown helm install endstate charts/endstate --namespace endstate-system --create-namespace \
      --set hostedControlPlanes.enabled=true >/dev/null &&
    restore_meta --kubeconfig "$RUN_DIR/beside/kubeconfig" --old-meta-is-off || status=$?
  beside e2e/kubernetes/down.sh >/dev/null
  return "$status"
}

reject_a_revision() {
  local before
  before=$(pool_packages)
  canary_pauses '{type: "Promotion"}'
  roll_out_file rejected
  within 200 one_host_has rejected || return 1
  rejected_packages=$(pool_packages) rejected=$(set_has .status.updateRevision)
  plugin rollout abort machineset/prod-workers || return 1
  put_packages "$before"
  shorten_canary_pause
  within 200 machines_are_at_rest
}
one_host_has() { in_host "${servers[0]}" grep -x "$1" /etc/motd.endstate || in_host "${servers[1]}" grep -x "$1" /etc/motd.endstate; }
pool_packages() { cluster_has '.spec.workers[0].packages // []'; }
put_packages() { edit_pool ".packages = $1"; }
machines_are_at_rest() {
  set_is_at_rest && kubectl_admin get machines.endstate.dev -o json |
    jq -e --arg revision "$(set_has .status.currentRevision)" 'all(.items[].status; .operation == null and .revision == $revision)'
}
stays_rejected() {
  local machines
  machines=$(machines_state)
  put_packages "$rejected_packages"
  within 30 set_has ".status.updateRevision == \"$rejected\" and any(.status.conditions[]; .type == \"Stalled\" and .status == \"True\")" &&
    sleep 10 && answers "$machines" machines_state
}

# What else a team has: a channel, a budget, a metric source with its Secret, and an External Cluster, whose API server is that of prod.
add_other_kinds() {
  prepare_channel "$(version_in "$(kubernetes_folder)")"
  kubectl_admin create namespace team
  kubectl_admin -n team create secret generic outside --from-file "value=$RUN_DIR/prod.kubeconfig"
  kubectl_admin apply -f - <<YAML
{apiVersion: endstate.dev/v1alpha1, kind: ChangeBudget, metadata: {name: all}, spec: {clusterSelector: {}, maxUnavailable: 1}}
---
{apiVersion: endstate.dev/v1alpha1, kind: MetricSource, metadata: {name: metrics, namespace: team},
 spec: {prometheus: {address: "$mirror/none", secretRef: {name: outside}}}}
---
{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: outside, namespace: team},
 spec: {controlPlane: {type: External, kubeconfigSecret: {name: outside}}}}
YAML
}
what_users_wrote() {
  # Not by their category: kubectl may remember the time when the new meta cluster had none of these kinds.
  kubectl_admin get "$(kubectl_admin api-resources --api-group endstate.dev -o name | paste -sd,)" --all-namespaces -o json |
    jq -c '.items[] | select(.kind | IN("Fence", "GuardLedger", "ClusterRestore") | not) | [.kind, .metadata.name, .spec]'
}
lose_meta_cluster() {
  stop_meta_cluster
  start_meta_cluster
  install_chart
}
interrupt_restore() {
  restore_meta --old-meta-is-off >/dev/null &
  local command=$!
  within 60 kubectl_admin get secret prod-ca || return 1
  pkill -KILL -P "$command"
  ! wait "$command"
}

interrupt_exercise() {
  local command
  restore_meta --exercise &
  command=$!
  within 60 kubectl_admin get backuptarget exercise || return 1
  pkill -KILL -P "$command"
  ! wait "$command"
}

story_meta_lost() {
  local pids count machines began packages rejected rejected_packages specs files
  add_other_kinds
  check "a revision is rolled out to one machine, and rejected" reject_a_revision
  kubectl_probes create secret generic last --from-literal a=last-word
  check "all is backed up" plugin backup now
  refuses "a restore is refused while the old meta cluster is alive" "the old meta cluster is alive: its" restore_beside
  pids=$(workload_pids) count=$(logins) machines=$(machines_state) specs=$(what_users_wrote)

  lose_meta_cluster
  refuses "a wrong key is named" "wrong key" restore_meta --old-meta-is-off --key "$site/other.key"
  files=$(s3 lsl :s3:backups)
  check "an exercise is killed" interrupt_exercise
  timed "the restore is practised" restore_meta --exercise
  check "which writes to no bucket" answers "$files" s3 lsl :s3:backups
  check "and leaves nothing" within 30 answers '' kubectl_admin get backuptargets,clusters.endstate.dev,hosts,jobs -A -o name
  check "not even a namespace" answers '' kubectl_admin get namespace team --ignore-not-found
  refuses "a person must say that the old one is off" "add --old-meta-is-off" restore_meta
  began=$SECONDS
  check "the command is killed while it creates objects" interrupt_restore
  restore_meta --old-meta-is-off 2>&1 | tee "$RUN_DIR/restore.log" || true
  check "run again, it restores everything in the empty meta cluster" grep -x restored "$RUN_DIR/restore.log"
  check "each object has its spec" answers "$specs" what_users_wrote
  check "the channel knows its release" plugin release status prod --timeout 60s
  check "the cluster has what was written before the backup" kubectl_probes get secret last
  check "kubectl endstate verify passes" plugin verify prod
  say "from the command to a verified cluster: $((SECONDS - began)) s"
  check "within 10 minutes" test $((SECONDS - began)) -le 600
  check "no process of the workload was restarted" still_run "$pids"
  check "nobody has logged in to a host" answers "$count" logins
  check "no machine was changed" answers "$machines" machines_state
  check "the command can be run again" restore_meta

  packages=$(pool_packages)
  check "the revision is still rejected" stays_rejected
  put_packages "$packages"
  roll_out_file welcome
  timed "a rollout works" patiently 300 hosts_have /etc/motd.endstate welcome
  check "and ends" patiently 200 machines_are_at_rest
  edit_pool '.replicas = 1'
  check "a host is given back" within 180 free_host
  edit_pool '.replicas = 2'
  check "and joins again" within 300 workers_are 2
  check "the new meta cluster takes and proves backups in the same bucket" plugin backup now --drill
  check "and nobody has logged in for any of that" answers "$count" logins
}

# Once more, with a host that is free, and from a replica with versions in which all was deleted.
story_lost_again() {
  edit_pool '.replicas = 1'
  check "a host is given back" within 180 free_host
  check "all is backed up" plugin backup now
  lose_meta_cluster
  s3 mkdir :s3:replica && s3 backend versioning :s3:replica Enabled
  s3 copy --ignore-checksum :s3:backups :s3:replica && s3 delete :s3:replica && s3 purge :s3:backups
  bucket=s3://replica/site
  restore_meta --old-meta-is-off 2>&1 | tee "$RUN_DIR/restore.log" || true
  check "a meta cluster that was restored is restored again" grep -x restored "$RUN_DIR/restore.log"
  check "the free host is left to a person" grep 'left to you: 1 free host' "$RUN_DIR/restore.log"
  KUBECONFIG=$RUN_DIR/kubeconfig check "it enrols by the command that is named" kubectl endstate enrol --all --ssh
  edit_pool '.replicas = 2'
  check "and joins" within 300 workers_are 2
}
