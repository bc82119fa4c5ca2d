# shellcheck shell=bash
# A chapter of life.sh: Kubernetes is upgraded under the workload, its volumes and its load balancer. No version after the README's exists,
# so a cluster with an older one takes the place of prod.
# shellcheck disable=SC2034,SC2153,SC2154 # variables of lib.sh and of the other chapters

addons_in_force() { # without the catalog's, which come with the version of Kubernetes
  kubectl_admin get clusters.endstate.dev aged -o json |
    jq -c '[.status.controlPlane.addons[].versionRef.name // empty | select(startswith("catalog.") | not)]'
}
first_starts() { in_shop exec writer-0 -- head -n 1 /data/starts && in_shop exec writer-1 -- head -n 1 /data/starts; }
kubelets() { kubectl_prod get nodes -o 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}'; }
is_upgraded_to() { answers "$1 $1" kubelets && is_settled aged; }

# A Host that a slip has deleted stays for as long as it is in use.
deleted_hosts() { kubectl_admin get hosts -o json | jq -r '.items[].metadata | select(.deletionTimestamp) | .name'; }
enrol_again() {
  grep -E "^(name|$1)," "$RUN_DIR/hosts.csv" >"$RUN_DIR/again.csv"
  plugin hosts import "$RUN_DIR/again.csv" && plugin enrol "$1" --ssh "${by_ssh[@]}" --mirror "$mirror" --skip-check identity
}

story_kubernetes_upgrade() {
  local from to name url addons starts deleted
  from=$(version_in "$(kube_bin_dir)/previous") to=$(version_in "$(kube_bin_dir)")
  publish "$(kube_bin_dir)/previous" && publish "$(kube_bin_dir)"
  deleted=$(deleted_hosts)
  check "prod is deleted" delete_clusters
  for name in $deleted; do
    check "the deleted Host $name goes when its machine has gone" patiently 60 is_absent kubectl_admin get host "$name"
    check "and is imported and enrolled again" enrol_again "$name"
  done
  for name in h6 h7; do check "$name is free" patiently 60 is_freed "$name"; done
  workload_cluster=aged
  timed "they get Kubernetes $from, volumes and a load balancer" plugin create cluster aged --kubernetes "$from" --workers 2 \
    "${from_this_site[@]}" "${create_flags[@]}"
  plugin kubeconfig cluster/aged --output "$RUN_DIR/aged.kubeconfig"
  check "the StatefulSet writes there" start_writers
  check "and is called from outside" expose_writers
  url=$(balancer_url) addons=$(addons_in_force) starts=$(first_starts)
  check "its records can be read" patiently 60 has_all_records
  plugin export cluster aged >"$RUN_DIR/aged.yaml"
  start_prober -fs --noproxy '*' "$url"
  check "one line of its manifest gets $to" apply_edit kubectl_admin "$RUN_DIR/aged.yaml" "/kubernetesVersion/s/$from/$to/"
  timed "the cluster is upgraded, with its kubelets" patiently 900 is_upgraded_to "$to"
  check "the address has answered meanwhile" gap_is_below 30
  say "$(<"$RUN_DIR/gap")"
  check "and is the same" answers "$url" balancer_url
  check "as are the add-ons' versions" answers "$addons" addons_in_force
  check "the volumes have their files" patiently 120 answers "$starts" first_starts
  check "no record is missing" patiently 60 has_all_records
  check "kubectl endstate verify passes" plugin verify aged
}
