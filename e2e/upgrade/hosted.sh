#!/usr/bin/env bash
# hosted.sh: tests an upgrade of endstate under a Hosted cluster with real pods and a real host (as root). An earlier release makes both,
# with its own operator and agent. The present operator must then restart no pod, and change nothing on the host.
#
#   UPGRADE_FROM    see release.sh
#   UPGRADE_WATCH   for how many seconds the new operator is watched (default 60)
#   E2E_NO_BUILD    not empty: uses the existing programs without building them
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/upgrade-hosted} PORT_BASE=${PORT_BASE:-29000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/hosted/lib.sh
source "$ROOT/e2e/hosted/lib.sh"
# shellcheck source=e2e/hosted/world.sh
source "$ROOT/e2e/hosted/world.sh"
# shellcheck source=e2e/hosted/machine.sh
source "$ROOT/e2e/hosted/machine.sh"
cd "$ROOT"
((EUID == 0)) || fail "this runs pods and boots a host, and needs root"

install_earlier() {
  local image
  image=$(find "$release" -name 'endstate-operator-*.oci.tar')
  containers images import "$image" >/dev/null
  image=$(containers images list --quiet | grep '^endstate/endstate-operator:')
  containers images tag "$image" "docker.io/$image" endstate.local/operator:earlier >/dev/null # the kubelet asks for the first name in full
  install_endstate "$(find "$release" -name 'endstate-[0-9]*.tgz')" earlier
  mkdir -p "$RUN_DIR/shop"
  cp "$release"/endstate-agent-*.tar.gz "$RUN_DIR/shop/agent.tar.gz"
}

# What would differ if a pod had been restarted, or the host had been told something.
running_state() {
  kubectl_meta get pods -o json | jq -c '.items[] | select(.metadata.ownerReferences[0].kind != "Job") |
    [.metadata.name, .metadata.uid, .status.containerStatuses[].containerID]'
  kubectl_meta get deployments,statefulsets -o json | jq -c '.items[] | [.metadata.name, .spec.template]'
  kubectl_hosted get hostassignments -o json | jq -c '.items[] | [.metadata.uid, .spec]'
  on_hosts in_host h1 systemctl show --property MainPID endstate-agent containerd kubelet
}
leader_runs() { kubectl_admin get pod -n endstate-system "$(operator_pod)" -o jsonpath='{.spec.containers[0].image}' | grep -x ".*:$1"; }
has_endpoint() { kubectl_hosted get endpointslice kubernetes -o json | jq -e '.endpoints[0].addresses[0]'; }

release=$(e2e/upgrade/release.sh "${UPGRADE_FROM:-}")
e2e/hosted/build.sh
[[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release programs
trap stop_world EXIT
start_world install_earlier

business=three
cluster three 3 Delete
await 120 "the earlier release makes a cluster of three masters" ready
take_kubeconfig
real_machine
await 30 "the earlier operator leads" leader_runs earlier
running_state >"$RUN_DIR/before.txt"

install_endstate
await 60 "the present operator leads" leader_runs "$endstate"
sleep "${UPGRADE_WATCH:-60}"
await 30 "the cluster is Ready" ready
running_state | diff "$RUN_DIR/before.txt" - || fail "the upgrade has restarted or changed something"
report_ok "no pod of the control plane and no service of the host was restarted, and the host's assignment is the same"
machine_kept

patch_cluster three '{"packageVersion":{"name":"good"},"controlPlane":{"rehearseUpgrades":false}}' # this image can't rehearse
await 240 "the present operator releases the next version" released good
await 30 "and keeps the endpoint of the Service kubernetes" has_endpoint
machine_kept
