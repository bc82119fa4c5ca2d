# shellcheck shell=bash
# Names and addresses that the scripts of this folder share. To be sourced instead of hack/lib.sh.
# shellcheck disable=SC2034 # the other scripts use them
export RUN_DIR=${RUN_DIR:-.run/cluster} PORT_BASE=${PORT_BASE:-20000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/hosts/lib.sh
source "$ROOT/e2e/hosts/lib.sh"
cd "$ROOT" || exit
((EUID == 0)) || fail "this runs pods and boots hosts, and needs root"

cache=$ROOT/.cache/cluster
tools=$cache/tools
published=$cache/published # what the file server and the registry hold; it outlasts a run
site=$RUN_DIR/site         # keys and configuration of the site's servers

servers=(h2 h3)
balancer_address=$net.200
api_name=api.prod.test # the site's name server resolves it to the balancer's address
api_port=${CLUSTER_NODE_PORT:-6443}
mirror=https://$net.1:$((PORT_BASE + 1))
registry=$net.1:$((PORT_BASE + 3))
meta_gateway=10.244.77.1 # e2e/hosted/node.sh
meta_server=https://$meta_gateway:$((PORT_BASE + 443))

# on_site COMMAND...: with the site's name server instead of this machine's.
# shellcheck disable=SC2016 # the inner shell expands them
on_site() { unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$site/resolv.conf" "$@"; }
kubectl_prod() { on_site "$(kubectl_binary)" --kubeconfig "$RUN_DIR/${workload_cluster:-prod}.kubeconfig" "$@"; }
version_in() { "$1/kubelet" --version | cut -d ' ' -f 2; } # KUBERNETES-FOLDER
# timed DESCRIPTION COMMAND...: `check`, and how long it took.
timed() {
  local began=$SECONDS
  check "$@"
  say "that took $((SECONDS - began)) s"
}
