# shellcheck shell=bash
# The last chapter of life.sh: the installation is removed, and the same servers get another one. And a story of bootstrap.sh.
# shellcheck disable=SC2154 # variables of lib.sh

reset=(reset "$RUN_DIR/hosts.csv" "${by_ssh[@]}")
has_leftovers() { # HOST
  in_host "$1" sh -c 'ls -d /var/lib/endstate* /etc/endstate /usr/local/bin/* /var/lib/etcd /srv/etcd/member /etc/kubernetes/pki \
      /opt/cni/bin/* 2>/dev/null
    ps -eo comm | grep -E "kube|etcd|containerd|endstate|pause|keepalived"; ip -o address | grep -E "kube-bridge|/32"' | grep .
}
is_bare() { ! has_leftovers "$1"; }
is_freed() { answers '' kubectl_admin get host "$1" -o 'jsonpath={.spec.consumerRef}'; }
# The workload goes first, because a Host that still has a local volume is kept from other clusters.
delete_clusters() {
  kubectl_prod delete namespace shop --ignore-not-found --timeout 180s && patiently 120 is_absent kubectl_prod get pv || return 1
  kubectl_admin delete backuptargets --all && plugin delete cluster "${workload_cluster:-prod}" --yes &&
    patiently 400 is_absent kubectl_admin get clusters.endstate.dev,machinesets.endstate.dev
}

story_reset() {
  local name
  refuses "reset spares the meta cluster of a live cluster" "Cluster default/${workload_cluster:-prod} depends" \
    plugin "${reset[@]}" --yes --force
  refuses "and a worker" "runs on it" plugin "${reset[@]}" "$worker" --yes --force
  check "the cluster is deleted" delete_clusters
  check "a dry run shows what would be lost" grep -F "etcd and keys; the volumes" <(plugin "${reset[@]}" --dry-run)
  refuses "it must be confirmed" "nothing was changed" plugin "${reset[@]}" </dev/null
  check "a worker is free" patiently 60 is_freed "$worker"
  check "and is reset by itself" plugin "${reset[@]}" "$worker" --yes
  check "its Host is gone" is_absent kubectl_admin get host "$worker"
  check "a reset of all is interrupted" killed_at "] remove: " "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" \
    "${reset[@]}" --yes
  timed "and run again" plugin "${reset[@]}" --yes
  for name in "${servers[@]}"; do check "nothing is left on $name" is_bare "$name"; done
  check "nor is the kubeconfig" test ! -e "$RUN_DIR/kubeconfig"
  timed "the servers are bootstrapped with another address" plugin "${bootstrap[@]}" "${as_here[@]::2}" --address "$net.202"
  check "at which the meta cluster answers" grep -F "$net.202:6443" <(kubectl_admin cluster-info)
}

# In the place of the story `commands`, with three members.
story_reset_members() {
  local name own=(--kubeadm-config "$RUN_DIR/own-folder.yaml")
  sed 's,^  local:$,&\n    dataDir: /srv/etcd,' "$RUN_DIR/kubeadm.yaml" >"${own[1]}"
  check "a meta cluster has etcd in a folder of its own" plugin "${bootstrap[@]/#*kubeadm.yaml/${own[1]}}" "${as_here[@]}"
  in_host h2 sh -ec 'test -d /srv/etcd/member; mkdir -p /srv/theirs /var/lib/endstate-volumes/lent; touch /srv/theirs/file /srv/etcd/file
    mount --bind /srv/theirs /var/lib/endstate-volumes/lent'
  refuses "one member isn't reset" "its node h3 would stay" plugin "${reset[@]}" h2 --yes --force
  for name in "${members[@]}"; do in_host "$name" mv /etc/kubernetes/manifests/kube-apiserver.yaml /root/; done
  for name in "${members[@]}"; do check "the API server of $name stops" patiently 120 lacks kube-apiserver in_host "$name" ps -eo comm; done
  refuses "nor is it then" "its node h3 would stay" plugin "${reset[@]}" h2 --yes --force
  refuses "and all need --force" "add --force" plugin "${reset[@]}" --yes
  timed "with which they are reset" plugin "${reset[@]}" --yes --force
  for name in "${servers[@]}"; do check "nothing is left on $name" is_bare "$name"; done
  check "others' files stay" in_host h2 ls /srv/theirs/file /srv/etcd/file
}
