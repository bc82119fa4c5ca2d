# shellcheck shell=bash
# Runs the commands of a page of the manual as they stand there. `helm` and `kubectl` add what differs on this site, and print the whole
# command. To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh
# shellcheck source=e2e/manual.sh
source "$ROOT/e2e/manual.sh"
# shellcheck source=e2e/cluster/pools.sh
source "$ROOT/e2e/cluster/pools.sh"

kubernetes_folder() { printf '%s%s' "$(kube_bin_dir)" "${CLUSTER_KUBERNETES:+/$CLUSTER_KUBERNETES}"; }
from_this_site=(--mirror "$mirror" --registry "$registry" --ca-file "$site/trust/ca.crt")
# The operator reads versions from the site's file server, which redirects to its next port, and from its registry.
egress_ports=(--set "networkPolicy.egressPorts={443,6443,$((PORT_BASE + 443)),$((PORT_BASE + 1)),$((PORT_BASE + 2)),$((PORT_BASE + 3))}")

shown() {
  local began=$SECONDS
  printf '\n$ %s\n' "$*" >&2
  on_site env PATH="$BUILD_BIN:$(kube_bin_dir):$PATH" "$@" && printf '(%s s)\n' "$((SECONDS - began))" >&2
}
helm() {
  shown helm "${@/#image.repository=*/image.repository=$registry/endstate-operator}" \
    "${egress_ports[@]}" --set "backups.etcdutlRepository=$registry/etcd-development/etcd"
}
# `create cluster` gives each member of etcd a node, and takes a Cluster that exists as it is. The version is stored first, or the operator
# would ask the publishers for it.
apply_with_shared_node() { # ARGUMENT...
  shown kubectl endstate catalog add "$(version_in "$(kubernetes_folder)")" "${from_this_site[@]}" &&
    shown kubectl "$@" -o yaml | kubectl_admin create --dry-run=client -o json -f - |
    jq 'if .kind == "Cluster" then .spec.controlPlane.placement.etcdAntiAffinity = "Preferred" else . end' | kubectl_admin apply -f -
}
kubectl() {
  local -a more=()
  case "$* " in
    'endstate enrol '*)
      more=(--server "$meta_server" --mirror "$mirror" --ssh-option "IdentityFile=$site/ssh-key"
        --ssh-option "UserKnownHostsFile=$site/known-hosts")
      ;;
    'endstate create cluster '*)
      # One machine of two cores runs all of it, and its servers can't change the kernel's connection table.
      read -ra more <<<"--control-plane-replicas ${CLUSTER_API_SERVERS:-1} --etcd-replicas ${CLUSTER_ETCD_MEMBERS:-1} ${CLUSTER_FLAGS:-}"
      more+=(--set kube-proxy.conntrackMaxPerCore=0 "${from_this_site[@]}")
      [[ -z ${CLUSTER_NODE_PORT:-} ]] || set -- "${@/LoadBalancer/NodePort}"
      set -- "${@/#v1.*/$(version_in "$(kubernetes_folder)")}"
      ((${CLUSTER_ETCD_MEMBERS:-1} == 1)) || apply_with_shared_node "$@" "${more[@]}"
      ;;
    'endstate catalog '*) more=("${from_this_site[@]}") ;;
    'endstate upgrade cluster '*)
      set -- "${@/#v1.*/$upgrade_version}"
      more=("${from_this_site[@]}" --timeout 900s)
      ;;
  esac
  shown kubectl "$@" "${more[@]}"
}

# run_commands PAGE [HEADING]: in the folder with hosts.csv.
run_commands() {
  ln -sfn "$ROOT/charts" "$RUN_DIR/charts"
  (cd "$RUN_DIR" && export KUBECONFIG=$RUN_DIR/kubeconfig && run_from_page "$@")
}
