#!/usr/bin/env bash
# adopt.sh (`make e2e-adopt`, as root): a cluster of the real kubeadm is taken over by the commands of the manual, upgraded by a minor
# version, and given back.
set -euo pipefail
# shellcheck source=e2e/kubeadm/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/kubeadm/theirs.sh
source e2e/kubeadm/theirs.sh
# shellcheck source=e2e/slips/play.sh
source e2e/slips/play.sh
# shellcheck source=e2e/kubeadm/new_server.sh
source e2e/kubeadm/new_server.sh
# shellcheck source=e2e/kubeadm/own_settings.sh
source e2e/kubeadm/own_settings.sh
servers=(h2 h3 h4)

# The operator runs beside the meta cluster, because that one's pods reach no host.
set_up() {
  start_world
  publish_programs "$newer"
  publish_images "$older"
  catalog_image agnhost e2e-test-images/agnhost:2.56 ''
  SERVING_NAMES=IP:$net.1 WITHOUT_FLEET=1 hack/up.sh
  start_process api-forward socat "TCP-LISTEN:$((PORT_BASE + 443)),bind=$net.1,fork,reuseaddr" "TCP:127.0.0.1:$((PORT_BASE + 443))"
  start_servers
  make_their_cluster
}
explain() {
  kubectl_admin get clusters.endstate.dev,machinesets.endstate.dev,machines.endstate.dev -o wide
  kubectl_prod get nodes,pods --all-namespaces -o wide --request-timeout 10s || true
}

on_this_site=(--meta-server "https://$net.1:$((PORT_BASE + 443))" --mirror "$mirror" "${by_ssh[@]}" "${nested[@]}")
adopt=(adopt prod --from-kubeconfig "$their_config" "${on_this_site[@]}")
kubectl() {
  case "$* " in
    'endstate adopt '*--undo*) shown kubectl "${@/#worker-7/h4}" ;;
    'endstate adopt '*) shown kubectl "${@/#admin.conf/$their_config}" "${on_this_site[@]}" ;;
    'endstate upgrade '*) shown kubectl "${@/#v1.*/$(version_in "$newer")}" --ca-file "$site/trust/ca.crt" --timeout 900s ;;
    'endstate enrol '*) shown kubectl "$@" --server "https://$net.1:$((PORT_BASE + 443))" --mirror "$mirror" "${by_ssh[@]}" ;;
    'patch '*) shown kubectl "${@/v1.34.3/$(version_in "$older")}" ;;
    *) shown kubectl "$@" ;;
  esac
}
manual() { run_commands docs/tasks/adopt.md "$1"; }

files() {
  local name
  for name in "${servers[@]}"; do
    (cd "$hosts/$name" && find etc usr/local usr/bin opt var/lib -maxdepth 3 \( -path var/lib/kubelet -o -path var/lib/containerd \
      -o -path var/lib/etcd -o -path var/lib/cni -o -path var/lib/systemd \) -prune -o -printf "$name %p %T@\n" | sort)
  done
}
objects() { kubectl_admin get endstate --all-namespaces -o name && kubectl_prod get namespaces,clusterroles,crds -o name; }
node_has() { kubectl_prod get node "$1" -o json | jq -e "$2"; }
node_runs() { node_has "$1" ".status.nodeInfo.kubeletVersion == \"$(version_in "$2")\" and (.status.conditions | any(.type == \"Ready\"
  and .status == \"True\")) and (.spec.unschedulable | not)"; }
is_unmarked() { ! kubectl_prod get node "$1" -o json | grep endstate; }
server_is() { [[ $(kubectl_prod get --raw /version | jq -r .gitVersion) == "$(version_in "$1")" ]]; }

story_refusals() {
  local manifest=$hosts/h2/etc/kubernetes/manifests/kube-scheduler.yaml
  { files && objects; } >"$RUN_DIR/before"
  check "a dry run shows the sets, and a node's own setting" grep -F '"maxPods":77' <(manual "Look first")
  check "and has changed nothing, in the clusters or on a node" diff "$RUN_DIR/before" <(files && objects)
  plugin "${adopt[@]}" --control-plane -o yaml >"$site/adoption.yaml"
  check "-o yaml prints all kinds that it would make" answers "ChangeBudget Cluster Host MachinePackageVersion MachineSet RepairPolicy" \
    xargs -a <(sed -n 's/^kind: //p' "$site/adoption.yaml" | sort -u)
  check "which the API server would take" kubectl_admin create --dry-run=server -f "$site/adoption.yaml"
  cp "$manifest" "$RUN_DIR/scheduler.yaml"
  sed 's/^    - kube-scheduler$/&\n    - --v=3/' "$RUN_DIR/scheduler.yaml" >"$manifest"
  refuses "a manifest that was edited by hand" "kube-scheduler.yaml > - --v=3" plugin "${adopt[@]}" --control-plane
  cat "$RUN_DIR/scheduler.yaml" >"$manifest"
  in_host h4 mv /usr/bin/kubeadm /root/
  refuses "a node without kubeadm" "node h4: there is no program kubeadm" plugin "${adopt[@]}"
  in_host h4 mv /root/kubeadm /usr/bin/
  check "neither has made an object" diff <(grep -v '^h[0-9] ' "$RUN_DIR/before") <(objects)
}

# Not among the usual stories, because it leaves an agent on the control plane.
story_interrupted() {
  local write
  processes "${servers[@]}" >"$RUN_DIR/processes"
  for write in "CREATE "{secrets,changebudgets,clusters,repairpolicies,machinepackageversions,hosts} "UPDATE hosts" \
    "CREATE machinesets/prod-"{workers,workers-2,control-plane} "UPDATE "{clusters,machinesets}; do
    # shellcheck disable=SC2086 # two words
    check "adopt is interrupted at $write" stopped_at $write plugin "${adopt[@]}" --control-plane
    check "what it made is deleted" kubectl_admin delete clusters.endstate.dev,machinesets,repairpolicies --all --timeout 180s
    check "and then its budget" within 30 kubectl_admin delete changebudgets --all
    check "every PID is the same" diff "$RUN_DIR/processes" <(processes "${servers[@]}")
  done
}

story_workers() {
  processes h3 h4 >"$RUN_DIR/processes"
  check "adopt is killed while it enrols" killed_at ": enrolled" \
    "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "${adopt[@]}"
  timed "run again, it adopts the workers" manual "Adopt the workers"
  check "each of their containers, the runtime and the kubelet has the same PID" diff "$RUN_DIR/processes" <(processes h3 h4)
  check "the Node with dots in its name is its Machine's" node_has "$dotted" '.metadata.annotations["endstate.dev/machine"]'
  check "the control plane has got no agent" test ! -e "$hosts/h2/var/lib/endstate"
}

story_control_plane() {
  processes "${servers[@]}" >"$RUN_DIR/processes"
  remember_manifests
  timed "the control plane is adopted" manual "Adopt the control plane"
  check "every PID is the same" diff "$RUN_DIR/processes" <(processes "${servers[@]}")
  kubectl_admin get machines.endstate.dev,hosts.endstate.dev,machinesets.endstate.dev -o json | jq -c '.items[].spec' >"$RUN_DIR/specs"
  check "another run" plugin "${adopt[@]}" --control-plane
  check "changes nothing" diff "$RUN_DIR/specs" \
    <(kubectl_admin get machines.endstate.dev,hosts.endstate.dev,machinesets.endstate.dev -o json | jq -c '.items[].spec')
}

ground() { member_ground && kubectl_prod get deployment/web node/h2 -o 'jsonpath={.items[*].metadata.uid}'; }
is_whole() { all_are_ready && node_runs h2 "$older"; }
# An adopted worker whose Machine is deleted is drained and reset. It joins with kubeadm, and is adopted again.
needs_own_way_back() { [[ "$act $kind $name" =~ ^(scale|delete)\ Machine(Set)?\ prod-workers ]]; }
own_way_back() {
  local host node join
  kubectl_admin delete machineset "$(jq -r '.metadata | .labels["endstate.dev/set-name"] // .name' <<<"$saved")" \
    --ignore-not-found --timeout 300s
  read -ra join < <(in_host h2 env KUBECONFIG=/etc/kubernetes/admin.conf kubeadm token create --print-join-command)
  for node in "$dotted" h4; do
    host=${node%%.*}
    [[ ! -f $hosts/$host/etc/kubernetes/kubelet.conf ]] || continue
    in_host "$host" systemctl start containerd && in_host "$host" "${join[@]}" --node-name "$node" "${nested[@]}" || return 1
    [[ $host != h3 ]] || in_host h3 sh -c 'echo "maxPods: 77" >>/var/lib/kubelet/config.yaml && systemctl restart kubelet'
    patiently 120 node_runs "$node" "$older"
  done
  plugin "${adopt[@]}"
}
reopen() { plugin "${adopt[@]}" --control-plane; }
story_slips() {
  refuses "the kubelet is no setting" "is no setting" plugin settings remove machineset/prod-control-plane kubelet
  allow_deletions kubectl_admin
  play_slips '^(unslot|scale|delete) Machine.*control-plane|^apply Cluster|^delete Secret default prod-k|^delete Namespace prod:'
}

story_one_back() {
  processes h4 >"$RUN_DIR/processes"
  timed "a node is given back" manual "Give nodes back"
  check "with the same PIDs" diff "$RUN_DIR/processes" <(processes h4)
  check "and without endstate's marks" is_unmarked h4
}

# In the place of the story `upgrade`.
story_released() {
  publish_images "$newer" && publish "$newer"
  plugin catalog add "$(version_in "$newer")" "${from_this_site[@]}"
  release "id: \"next\", oneWay: true, kubernetesVersion: \"$(version_in "$newer")\""
  kubectl_admin patch clusters.endstate.dev prod --type merge \
    -p '{"metadata": {"annotations": {"endstate.dev/no-backups": "true"}}, "spec": {"channelRef": {"name": "stable"}}}'
  timed "a release's number upgrades the cluster" patiently 600 is_released next
  check "its API server" server_is "$newer"
  check "the member's kubelet" node_runs h2 "$newer"
  check "and the worker's" node_runs "$dotted" "$newer"
}

story_upgrade() {
  local image
  image=$published/registry/docker/registry/v2/repositories/kube-apiserver/_manifests/tags/$(version_in "$newer")
  publish_images "$newer"
  mv "$image" "$RUN_DIR/hidden-image"
  refuses "without a backup, the next minor version waits" "no BackupTarget selects" manual Upgrade
  kubectl_admin annotate clusters.endstate.dev prod endstate.dev/no-backups=true
  check "until the cluster is declared to need none" kubectl_admin wait clusters.endstate.dev/prod --for condition=Stalled=False
  refuses "an upgrade whose image is missing fails" "kube-apiserver:$(version_in "$newer")" manual Upgrade
  mv "$RUN_DIR/hidden-image" "$image"
  check "the API server has its version" server_is "$older"
  check "and so have the member's kubelet" patiently 120 node_runs h2 "$older"
  check "and the worker's" node_runs "$dotted" "$older"
  plugin rollout retry machineset/prod-control-plane
  timed "with the image, the cluster is upgraded" manual Upgrade
  check "its API server" server_is "$newer"
  check "the member's kubelet" node_runs h2 "$newer"
  check "and the worker's, which keeps its own setting" node_has "$dotted" \
    ".status.nodeInfo.kubeletVersion == \"$(version_in "$newer")\" and .status.capacity.pods == \"77\""
  check "whose packages are held" grep -x kubelet <(in_host h3 apt-mark showhold)
  check "the node that was given back has kept its version" node_runs h4 "$older"
  debs_of "$newer" && install_deb h4 kubeadm
  check "kubeadm upgrade node works on it" in_host h4 kubeadm upgrade node "${nested[@]}"
  install_deb h4 kubelet && in_host h4 sh -c 'systemctl daemon-reload && systemctl restart kubelet'
  check "and it runs the new kubelet" patiently 90 node_runs h4 "$newer"
  check "the workload has all its pods" kubectl_prod rollout status deployment/web --timeout 180s
}

served_serial() { openssl s_client -connect "$(host_address h2):$1" </dev/null 2>/dev/null | openssl x509 -noout -serial; }
serves_file() { [[ $(served_serial "$1") == "$(openssl x509 -noout -serial -in "$hosts/h2/etc/kubernetes/pki/$2")" ]]; } # PORT FILE
story_certificates() {
  local before
  before=$(served_serial 6443)
  in_host h2 sh /etc/endstate/kubeadm/steps.sh renew
  check "certificates that are young are left alone" \
    test "$before" = "$(openssl x509 -noout -serial -in "$hosts/h2/etc/kubernetes/pki/apiserver.crt")"
  processes h2 | grep -E 'etcd|kube-apiserver' >"$RUN_DIR/processes"
  check "those that are due are renewed" in_host h2 sh /etc/endstate/kubeadm/steps.sh renew 400
  check "the API server serves the new one" patiently 90 serves_file 6443 apiserver.crt
  check "which is another" test "$before" != "$(served_serial 6443)"
  check "so does etcd" serves_file 2379 etcd/server.crt
  check "neither was restarted" diff "$RUN_DIR/processes" <(processes h2 | grep -E 'etcd|kube-apiserver')
  kubectl_prod scale deployment/web --replicas 5
  check "the controller manager and the scheduler work again" kubectl_prod rollout status deployment/web --timeout 180s
}

member_waits() {
  kubectl_admin get machines.endstate.dev -l endstate.dev/set-name=prod-control-plane -o json | jq -e ".items[0].status | $1"
}
story_all_back() {
  processes "${servers[@]}" >"$RUN_DIR/processes"
  kubectl_admin annotate machines.endstate.dev -l endstate.dev/set-name=prod-control-plane endstate.dev/confirm-delete=true
  kubectl_admin delete machines.endstate.dev -l endstate.dev/set-name=prod-control-plane --wait=false
  check "the only member isn't deleted" within 60 member_waits '.blockedBy.reason == "QuorumAtRisk"'
  edit_plane '{"encryption": {"enabled": false}}'
  timed "all nodes are given back" plugin adopt prod --undo
  check "with the same PIDs" diff "$RUN_DIR/processes" <(processes "${servers[@]}")
  sleep 40 # then an agent forgets its cluster
  in_host h3 sh -c 'systemctl disable --now endstate-agent && rm -r /var/lib/endstate /etc/endstate && systemctl restart kubelet'
  check "the upgraded kubelet starts without the agent and its files" patiently 60 in_host h3 curl -fsS http://127.0.0.1:10248/healthz
  check "and runs its node" node_runs "$dotted" "$newer"
}

# As an operator could order that knows nothing of members, with a hook that asks nobody.
story_last_defence() {
  local order='{state: "Active", machineUID: "m", nodeName: "h2", grantID: "first", packages: [{name: "reset", version: {name: "reset-1"},
    spec: {packageName: "reset", version: "1", hooks: [{name: "reset", point: "PreUninstall",
      command: ["/bin/rm", "-r", "/var/lib/etcd/member", "/etc/kubernetes/pki"]}]}}]}'
  member_ground >"$RUN_DIR/ground"
  refuses "the host doesn't reset the last member" "keeps its data and keys" in_host h2 sh /etc/endstate/kubeadm/steps.sh leave
  check "as it says" diff "$RUN_DIR/ground" <(member_ground)
  cp "$hosts/h2/etc/kubernetes/pki/ca.key" "$site/ca.key"
  in_host h2 sh -c 'systemctl stop endstate-agent && rm -r /var/lib/endstate'
  for order in "$order" "$order + {grantID: \"second\", packages: []}"; do
    jq -n "$order" >"$hosts/h2/root/order.json"
    in_host h2 endstate-agent --seed /root/order.json
  done
  check "a hook has deleted etcd's data" test ! -e "$hosts/h2/var/lib/etcd/member"
  check "the agent has put them aside" grep -lac /registry/deployments/default/web "$hosts"/h2/var/lib/endstate-kept/*/member/snap/db
  check "and the key of the CA" cmp "$site/ca.key" "$hosts"/h2/var/lib/endstate-kept/*/pki/ca.key
}

play set_up refusals workers control_plane slips new_server own_settings runtime one_back upgrade own_settings_end \
  new_server_leaves certificates all_back last_defence
