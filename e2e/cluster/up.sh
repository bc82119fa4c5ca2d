#!/usr/bin/env bash
# up.sh: a real cluster on this one machine, as root (`make cluster`). It makes what a team has before it meets endstate: a meta cluster,
# two bare servers, and a mirror of the publishers. Then it runs the README's commands, and leaves all of it running; down.sh stops it.
#
#   CLUSTER_KUBERNETES   previous: the minor version before; newest or before-newest, after `e2e/kubernetes/build.sh newest`
#   CLUSTER_API_SERVERS  how many (default 1)
#   CLUSTER_ETCD_MEMBERS how many (default 1)
#   CLUSTER_NODE_PORT    exposes the API servers as a NodePort; CLUSTER_FLAGS must have an --endpoint with this port
#   CLUSTER_FLAGS        more flags for `kubectl endstate create cluster`
#   RUN_DIR, PORT_BASE   see hack/lib.sh (default .run/cluster and 20000)
set -euo pipefail
# shellcheck source=e2e/cluster/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/cluster/site.sh
source e2e/cluster/site.sh
# shellcheck source=e2e/cluster/meta.sh
source e2e/cluster/meta.sh
# shellcheck source=e2e/cluster/servers.sh
source e2e/cluster/servers.sh
# shellcheck source=e2e/cluster/commands.sh
source e2e/cluster/commands.sh

e2e/cluster/build.sh
e2e/cluster/down.sh
[[ ! -e /sys/class/net/$bridge && ! -e /sys/class/net/endstate0 ]] ||
  fail "another run has this machine's test networks ($bridge, endstate0): wait for its end, or stop it"
mkdir -p "$RUN_DIR"
start_site
say "publishing Kubernetes $(version_in "$(kubernetes_folder)") and endstate on $mirror and $registry"
publish "$(kubernetes_folder)"
publish_endstate "$BUILD_BIN/endstate-operator" "$("$BUILD_BIN/endstate-operator" --version)"
start_meta_cluster
start_servers
say "the servers ${servers[*]} are up, with nothing but systemd and sshd"

run_commands README.md "With a cluster that you have" ||
  fail "a command has failed. All is left running: the logs are in $RUN_DIR, and 'make down' stops it"
"$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" kubeconfig cluster/prod --admin --output "$RUN_DIR/prod.kubeconfig"
cat <<TEXT

The cluster is running. 'make down' stops all of it.

  export PATH=$BUILD_BIN:$(kube_bin_dir):\$PATH
  kubectl --kubeconfig $RUN_DIR/prod.kubeconfig get nodes,pods -A     # the new cluster
  kubectl --kubeconfig $RUN_DIR/kubeconfig get endstate               # the meta cluster
  ssh -i $site/ssh-key -o UserKnownHostsFile=$site/known-hosts root@$(host_address "${servers[0]}")

Its nodes pull images only from $registry, for example $registry/e2e-test-images/agnhost:2.56.
TEXT
