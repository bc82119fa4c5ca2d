#!/usr/bin/env bash
# installation.sh: tests an upgrade of endstate on real hosts (as root). An earlier release bootstraps a meta cluster, creates a Hosted
# cluster, adopts one of kubeadm, and backs all of them up. The present `bootstrap` must then restart no control plane, and change no
# machine of the two workload clusters.
#
#   UPGRADE_FROM    see release.sh
#   UPGRADE_WATCH   for how many seconds the new operator is watched (default 60)
set -euo pipefail
# shellcheck source=e2e/kubeadm/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../kubeadm/lib.sh"
META_MEMBERS=1
# shellcheck source=e2e/kubeadm/two_commands.sh
source e2e/kubeadm/two_commands.sh
# shellcheck source=e2e/kubeadm/theirs.sh
source e2e/kubeadm/theirs.sh
# shellcheck source=e2e/cluster/bucket.sh
source e2e/cluster/bucket.sh
servers+=(h3 h4) their_config=$RUN_DIR/theirs.kubeconfig
earlier_files=$(e2e/upgrade/release.sh "${UPGRADE_FROM:-}")
adopt=(adopt theirs --from-kubeconfig "$their_config" --control-plane --mirror "$mirror" "${by_ssh[@]}" "${nested[@]}")
agnhost=$registry/e2e-test-images/agnhost:2.56

earlier() { BUILD_BIN=$site/earlier/usr/bin plugin "$@"; }
kubectl_theirs() { "$(kubectl_binary)" --kubeconfig "$their_config" "$@"; }
deployed_revision() {
  "$(helm_binary)" status endstate -n endstate-system --kubeconfig "$RUN_DIR/kubeconfig" -o json |
    jq -e 'select(.info.status == "deployed") | .version'
}

set_up_all() {
  local join
  set_up
  dpkg-deb --extract "$earlier_files"/kubectl-endstate_*_"$(dpkg --print-architecture)".deb "$site/earlier"
  sed -i '/^h[34],/d' "$RUN_DIR/hosts.csv"
  debs_of "$older"
  prepare_node h3 && prepare_node h4
  their_init h3 "$(host_address h3):6443"
  in_host h4 "${join[@]}" "${nested[@]}" >"$RUN_DIR/kubeadm-join.log" 2>&1
  kubectl_theirs create deployment web --image "$agnhost" -- /agnhost netexec
  start_bucket
}

story_earlier() {
  local image=("$earlier_files"/endstate-operator-*-"$(dpkg --print-architecture)".oci.tar)
  timed "an earlier release makes the meta cluster" earlier "${bootstrap[@]/#*endstate-operator.tar/${image[0]}}" "${as_here[@]}"
  check "as a Helm release" deployed_revision
  timed "and a Hosted cluster" earlier create cluster prod --kubernetes "$(version_in "$older")" --workers 1 "${from_this_site[@]}" \
    --set kube-proxy.conntrackMaxPerCore=0 --set coredns.replicas=1
  earlier kubeconfig cluster/prod --output "$RUN_DIR/prod.kubeconfig"
  kubectl_theirs wait --for condition=Ready pods --all --all-namespaces --timeout 180s >/dev/null
  timed "it adopts a cluster of kubeadm" earlier "${adopt[@]}"
  timed "and backs all of them up" earlier backup setup "$bucket" "${at_bucket[@]}" --key "$site/backup.key" --timeout 15m
  date -u +%FT%TZ >"$RUN_DIR/backed-up"
}

# The processes of all three control planes, and all that runs on the other hosts or is assigned to them. A drill's etcd has a Job.
running_state() {
  kubectl_admin get pods --all-namespaces -o json | jq -c '.items[] | select(.metadata.ownerReferences[0].kind != "Job") |
    select(.metadata.labels | .tier == "control-plane" or has("endstate.dev/cluster-name")) |
    [.metadata.name, .status.containerStatuses[].containerID]'
  processes "$worker" h3 h4
  { kubectl_prod get hostassignments -o json && kubectl_theirs get hostassignments -o json; } | jq -c '.items[] | [.metadata.uid, .spec]'
}
all_are_ready() { kubectl_admin wait clusters.endstate.dev,machinesets.endstate.dev --all -A --for condition=Ready --timeout 180s; }
operator_is_present() {
  kubectl_admin -n endstate-system exec deployment/endstate-operator -- endstate-operator --version |
    grep -Fx "$("$BUILD_BIN/endstate-operator" --version)"
}
story_upgrade() {
  local revision
  revision=$(deployed_revision)
  running_state >"$RUN_DIR/before"
  check "both control planes on the meta host are watched" answers 2 grep -cE '^."(kube-apiserver-h2|prod-etcd-0)"' "$RUN_DIR/before"
  timed "the present bootstrap upgrades endstate" plugin "${bootstrap[@]}" "${as_here[@]}"
  check "by a new revision of its Helm release" test "$(deployed_revision)" -gt "$revision"
  check "whose operator runs" operator_is_present
  sleep "${UPGRADE_WATCH:-60}"
  check "all clusters and sets are Ready" all_are_ready
  check "no control plane was restarted, and no other host has changed" diff "$RUN_DIR/before" <(running_state)
}

has_pool() { kubectl_admin get machineset prod-workers -o json | jq -e '.metadata.labels | has("endstate.dev/pool")'; }
export_prod() { plugin export cluster prod >"$RUN_DIR/prod.yaml" && grep kubernetesVersion "$RUN_DIR/prod.yaml"; }
story_short_form() {
  check "the Hosted cluster is exported" export_prod
  check "and applied" kubectl_admin apply -f "$RUN_DIR/prod.yaml"
  check "its set becomes a pool" patiently 60 has_pool
  sleep 30
  check "it is at rest" patiently 60 is_settled prod
  check "no host and no pod of its control plane was touched" diff "$RUN_DIR/before" <(running_state)
}

operator_lists_volumes() { kubectl_theirs get persistentvolumes --as system:serviceaccount:endstate-system:endstate-operator; }
reads_earlier_backup() {
  PATH=$(kube_bin_dir):$PATH plugin backup open prod --at "$(<"$RUN_DIR/backed-up")" --for 30s --output "$RUN_DIR/copy.kubeconfig" &&
    "$(kubectl_binary)" --kubeconfig "$RUN_DIR/copy.kubeconfig" get node "$worker"
}
gets_file() { # SET HOST
  plugin settings file "machineset/$1" /etc/inventory --from "$RUN_DIR/hosts.csv" &&
    plugin rollout status "machineset/$1" --timeout 300s && in_host "$2" grep h2 /etc/inventory
}
# The agents are still those of the earlier release.
story_afterwards() {
  local cluster
  timed "adopt is run again, as the manual says" plugin "${adopt[@]}"
  check "the operator may now list PersistentVolumes there" operator_lists_volumes
  check "and nothing was restarted for that" diff "$RUN_DIR/before" <(running_state)
  timed "the earlier release's backup can be read" reads_earlier_backup
  timed "new backups are taken and proven" plugin backup now --drill --timeout 15m
  check "a change reaches the Hosted cluster's worker" gets_file prod-workers "$worker"
  check "and the adopted one" gets_file theirs-workers h4
  for cluster in prod theirs; do check "kubectl endstate verify passes on $cluster" plugin verify "$cluster" --image "$agnhost"; done
}

play set_up_all earlier upgrade short_form afterwards
