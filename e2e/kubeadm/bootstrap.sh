#!/usr/bin/env bash
# bootstrap.sh (`make e2e-bootstrap`, as root): from bare servers to a verified cluster by the README's two commands. Then the meta cluster
# upgrades itself, loses a member, and loses all power, while its Hosted cluster is called.
#
#   META_MEMBERS  3 (default) or 1; with one, it has no spare and loses none
set -euo pipefail
# shellcheck source=e2e/kubeadm/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/cluster/bucket.sh
source e2e/cluster/bucket.sh
# shellcheck source=e2e/kubeadm/two_commands.sh
source e2e/kubeadm/two_commands.sh
# shellcheck source=e2e/kubeadm/reset.sh
source e2e/kubeadm/reset.sh

# Sets `call` to curl's arguments for the Hosted cluster. The last one is the URL of the namespace default.
prepare_call() {
  local part
  for part in client-certificate client-key; do
    kubectl_prod config view --raw -o "jsonpath={.users[0].user.$part-data}" | base64 -d
  done >"$site/prod.pem"
  call=(--cert "$site/prod.pem" "$(kubectl_prod config view -o 'jsonpath={.clusters[0].cluster.server}')/api/v1/namespaces/default")
}
# The Hosted cluster's API server must read from its etcd for each call.
start_calls() {
  prepare_call
  start_prober -fsk "${call[@]}"
}
story_upgrade() {
  start_calls
  check "a commit in Git gives the meta cluster another number" kubectl_admin -n endstate-system patch clusters.endstate.dev meta \
    --type merge -p "{\"spec\": {\"kubernetesVersion\": \"$(version_in "$newer")\"}}"
  check "whose members wait, since there is no backup" kubectl_admin -n endstate-system wait clusters.endstate.dev/meta --timeout 120s \
    --for 'jsonpath={.status.blockedBy.reason}=NoBackupTarget'
  kubectl_admin -n endstate-system annotate clusters.endstate.dev meta endstate.dev/no-backups=true
  upgrade_version=$(version_in "$newer") \
    timed "the meta cluster upgrades itself" run_commands docs/tasks/bootstrap.md "Upgrade the meta cluster"
  check "each API server and kubelet has the new version" all_run kubectl_admin "$newer"
  check "the Hosted cluster has answered meanwhile" gap_is_below 60
  say "$(<"$RUN_DIR/gap")"
  check "and has all its replicas" patiently 300 hosted_is_whole
}

holder() {
  local name
  for name in "${servers[@]}"; do ! grep -q . <(in_host "$name" ip address show to "$shared_address") || echo "$name"; done
}
# Its Host is claimed again, because the spare is in maintenance. A Hosted etcd would lose a member with that Node, so none runs yet.
story_member_leaves() {
  local machine in_system=(--namespace endstate-system)
  [[ -n $spare ]] || return 0
  check "the meta cluster is made" plugin "${bootstrap[@]}" "${as_here[@]}"
  machine=$(kubectl_admin "${in_system[@]}" get hosts.endstate.dev h4 -o 'jsonpath={.spec.consumerRef.name}')
  check "a member is drained for its maintenance" plugin maintenance start h4 "$spare" --reason test "${in_system[@]}" --timeout 300s
  refuses "a second one isn't" "is in maintenance" plugin maintenance start h3 --reason test "${in_system[@]}" --timeout 15s
  plugin maintenance end h3 "${in_system[@]}"
  timed "the first is deleted" kubectl_admin "${in_system[@]}" delete machines.endstate.dev "$machine" --timeout 280s
  check "it has left etcd" voters_are h2,h3
  check "and keeps neither data nor keys" answers '' find "$hosts/h4"/{etc,var/lib} -xdev -path '*/member/snap/db' -o -name ca.key
  plugin maintenance end h4 "${in_system[@]}" --wait=false
  check "its host joins again" patiently 600 voters_are h2,h3,h4
  check "and the set is Ready" patiently 300 meta_set_is_ready
  plugin maintenance end "$spare" "${in_system[@]}"
}

api_servers_are_spread() {
  hosted_is_whole &&
    kubectl_admin get pods -l endstate.dev/component=apiserver -o json | jq -e '[.items[].spec.nodeName] | unique | length == 3'
}
# etcd keeps only the last 5,000 entries of its log. A new member then needs a snapshot, which the leader sends over a connection that it
# opens itself.
has_long_log() { (($(kubectl_prod get --raw /api/v1/namespaces | jq -r .metadata.resourceVersion) > 6000)); }
fill_log() {
  prepare_call
  has_long_log || curl -fsk --parallel --parallel-max 20 -H 'Content-Type: application/json' -d '{"metadata": {"generateName": "f-"}}' \
    "${call[@]::2}" "${call[2]}/configmaps?fieldManager=[1-1000]" >/dev/null
  has_long_log
}
# kube-router's lists of nodes are older than the last member. A packet that it masquerades doesn't pass etcd's NetworkPolicy.
peers_reach_each_other() {
  local pod
  for pod in prod-etcd-{0,1,2}; do lacks 'dial tcp' kubectl_admin logs "$pod" --since 20s || return 1; done
}
# It can be repeated.
story_member_lost() {
  local lost machine left began
  [[ -n $spare ]] || return 0
  check "the Hosted etcd has dropped old entries, as one in use has" patiently 400 fill_log
  check "all members are Ready" patiently 300 meta_set_is_ready
  lost=$(holder)
  machine=$(kubectl_admin -n endstate-system get hosts.endstate.dev "$lost" -o 'jsonpath={.spec.consumerRef.name}')
  left=$(printf '%s\n' "${members[@]}" "$spare" | grep -vx "$lost" | paste -sd ,)
  start_calls
  began=$SECONDS
  host_off "$lost" && rm -rf "${hosts:?}/$lost"
  check "the address moves to another member" patiently 60 kubectl_admin get --raw /readyz --request-timeout 5s
  # As docs/kubeadm.md says.
  kubectl_admin -n endstate-system annotate machines.endstate.dev "$machine" endstate.dev/force-delete="the server is gone"
  kubectl_admin -n endstate-system delete machines.endstate.dev "$machine" --wait=false
  check "the spare takes its place in etcd" patiently 900 voters_are "$left"
  check "and in the set" patiently 300 meta_set_is_ready
  check "the Hosted cluster gets its third etcd member back" patiently 600 hosted_is_whole
  say "that took $((SECONDS - began)) s"
  check "and has answered meanwhile" gap_is_below 120
  say "$(<"$RUN_DIR/gap")"
  check "each of its etcd members reaches the others" patiently 60 peers_reach_each_other
  check "its API servers spread over the hosts again" patiently 300 api_servers_are_spread
  check "no volume is left on the lost host" patiently 120 lacks "\"$lost\"" kubectl_admin get pvc -o json
  check "it has a snapshot" kubectl_admin wait clusters.endstate.dev prod --for condition=EtcdBackedUp --timeout 180s
  kubectl_admin -n endstate-system delete hosts.endstate.dev "$lost"
  ssh-keygen -q -f "$site/known-hosts" -R "$(host_address "$lost")" >/dev/null
  install_server "$lost" && boot_server "$lost"
  check "the lost server is reinstalled, and becomes the spare" plugin "${bootstrap[@]}" "${as_here[@]}"
  check "that run renews the kubeconfig of the first one" grep -F "kubectl reads its kubeconfig from" <<<"$(<"$cases_output")"
}

story_power() {
  local name began off=()
  for name in "${members[@]}" ${spare:+"$spare"}; do ! is_running "$name" || off+=("$name"); done
  for name in "${off[@]}"; do kill -KILL "$(leader "$name")"; done
  for name in "${off[@]}"; do host_off "$name"; done
  began=$SECONDS
  for name in "${off[@]}"; do boot_server "$name"; done
  check "after all members were off at once, the Hosted cluster answers again" patiently 600 kubectl_prod get nodes --request-timeout 5s
  say "that took $((SECONDS - began)) s"
  check "with all its replicas" patiently 600 hosted_is_whole
  check "the members are Ready" patiently 600 meta_set_is_ready
  check "the operator works" plugin rollout pause machineset/prod-general
  plugin rollout resume machineset/prod-general
  check "kubectl endstate verify passes" patiently 300 plugin verify prod
}

has_maps() { [[ $(kubectl_admin get configmaps -l story=restore -o 'jsonpath={.items[*].metadata.name}') == "$1" ]]; }
add_map() { kubectl_admin create configmap "$1" && kubectl_admin label configmap "$1" story=restore; }
schedulers_have_flag() {
  kubectl_admin -n kube-system get pods -l component=kube-scheduler -o json |
    jq -e '.items | length > 0 and all(.spec.containers[0].args == ["--v=2"])' && meta_set_is_ready
}
story_restore() {
  local backup
  start_bucket
  add_map before
  kubectl_admin -n endstate-system patch clusters.endstate.dev meta --type merge \
    -p '{"spec": {"controlPlane": {"components": {"kubeScheduler": {"args": ["--v=2"]}}}}}'
  check "the meta cluster gets a flag" patiently 600 schedulers_have_flag
  check "the chart gets a value" plugin "${bootstrap[@]}" "${as_here[@]}" --set logLevel=warning
  timed "all is backed up and proven, also the control plane on machines" plugin backup setup "$bucket" "${at_bucket[@]}" \
    --key "$site/backup.key" --timeout 15m
  backup=$(plugin backup list meta -n endstate-system -o json | jq -er '.items[-1].name')
  add_map after && kubectl_admin delete configmap before
  refuses "a restore that can't reach the members changes nothing" "nothing was changed" \
    plugin restore cluster meta -n endstate-system --backup "$backup" --yes --ssh "${by_ssh[@]}" --ssh-option Port=2
  check "as it says" has_maps after
  timed "the control plane is restored" plugin restore cluster meta -n endstate-system --backup "$backup" --yes --ssh "${by_ssh[@]}"
  check "to the time of the backup" patiently 60 has_maps before
  check "its members are Ready" patiently 300 meta_set_is_ready
  check "the Hosted cluster has all its replicas" patiently 300 hosted_is_whole
  check "backups go on, after the Jobs that the snapshot has have failed" patiently 300 plugin backup now
}

workload_processes() { in_host "$worker" ps -eo pid,lstart,comm | grep -E 'pause|coredns|kube-(proxy|router)'; }
# Not among the usual stories, because it takes as long as the commands.
story_all_lost() {
  local name began
  workload_processes >"$RUN_DIR/processes"
  for name in "${members[@]}" ${spare:+"$spare"}; do
    host_off "$name" && rm -rf "${hosts:?}/$name"
    ssh-keygen -q -f "$site/known-hosts" -R "$(host_address "$name")" >/dev/null
    install_server "$name" && boot_server "$name"
  done
  grep -v "^$worker," "$RUN_DIR/hosts.csv" >"$RUN_DIR/meta-hosts.csv"
  rm "$RUN_DIR/kubeconfig"
  began=$SECONDS
  check "all meta hosts are reinstalled, and get a new meta cluster" plugin "${bootstrap[@]/%hosts.csv/meta-hosts.csv}" "${as_here[@]}"
  check "which takes the backups" plugin restore --from "$bucket" "${at_bucket[@]}" --key "$site/backup.key" --old-meta-is-off
  check "with the chart's values" grep -F -e --log-level=warning <(kubectl_admin -n endstate-system get deployments -o json)
  check "kubectl endstate verify passes" patiently 300 plugin verify prod
  say "that took $((SECONDS - began)) s"
  check "the new meta cluster gets the old one's flag" patiently 600 schedulers_have_flag
  check "no container of the workload cluster was restarted" \
    test -z "$(grep -vxFf <(workload_processes) <(grep pause "$RUN_DIR/processes"))"
}

play set_up refusals interrupted member_leaves commands upgrade member_lost power restore
