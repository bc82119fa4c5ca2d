#!/usr/bin/env bash
# run.sh [screenshots | bench] (`make e2e-console`): tests the console in Chromium, on a real API server with the operator and simulated
# hosts. `screenshots` writes the pictures of docs/console.md instead, and `bench` measures it.
#
#   E2E_STORIES     files of this folder, without _test.js (default: all)
#   CONSOLE_REUSE   not empty: uses the fleet that a run with KEEP has left
#   KEEP            not empty: leaves it running (RUN_DIR=.run/console make down ends it, but for the fleet of the namespace shop)
#
# Prints "ok - CLAIM" or "not ok - CLAIM"; exit code 1 if one did not hold. RUN_DIR/failed-*.png show the pages of those.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/console} PORT_BASE=${PORT_BASE:-29000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"
# shellcheck source=e2e/rollouts/lib.sh
source e2e/rollouts/lib.sh
each=3 message='see the Clusters and MachineSets'
# shellcheck source=e2e/demo/releases.sh
source e2e/demo/releases.sh
# shellcheck source=e2e/demo/showcase.sh
source e2e/demo/showcase.sh
mode=${1:-tests}
[[ $mode =~ ^(tests|screenshots|bench)$ ]] || fail "run.sh [screenshots | bench], not '$mode'"

hack/setup.sh
hack/setup.sh --packages e2e/console/packages.txt
src/console/web/install.sh
unset ENDSTATE_KUBECONFIG # no cluster but its own
export BUILD_BIN KUBECTL HELM
KUBECTL=$(kubectl_binary) HELM=$(helm_binary)

stop_all() {
  stop_processes 20 fleet-shop
  hack/down.sh >/dev/null
}
world_up() {
  if [[ $mode == bench ]]; then # the benchmark writes the objects itself
    COMPONENTS="etcd apiserver" e2e/kubernetes/up.sh >/dev/null
    kubectl apply --server-side -f manifests/rbac/namespace.yaml -f manifests/crds -f manifests/rbac/users.yaml >/dev/null
    kubectl wait --for condition=Established crd --all --timeout 60s >/dev/null
    return
  fi
  local workers=50
  [[ $mode != screenshots ]] || workers=300
  SIM_HOSTS=$((workers + 20)) FLEET_DELAY_SCALE=0.02 FLEET_ARGS="--racks $((workers > 100 ? 24 : 10))" hack/up.sh >/dev/null
  kubectl create namespace shop >/dev/null
  start_process fleet-shop "$BUILD_BIN/endstate-fleet" --kubeconfig "$RUN_DIR/fleet.kubeconfig" --hosts 10 --namespace shop \
    --host-prefix shop- --seed 2 --delay-scale 0.02 --http-address "127.0.0.1:$((PORT_BASE + 84))"
  write_subscribers
  [[ $mode != screenshots ]] || start_console console "$RUN_DIR/kubeconfig" --port 0 # before the checks, whose values it draws
  build_showcase "$workers"
}

[[ -n ${KEEP:-} ]] || trap stop_all EXIT
if [[ -z ${CONSOLE_REUSE:-} ]]; then
  stop_all
  mkdir -p "$RUN_DIR"
  rm -f "$RUN_DIR"/failed-*.png
  world_up
fi
node "e2e/console/$mode.js"
