#!/usr/bin/env bash
# Only one of two operators can write: the one that the Fence names (e2e/fence). The stories test each right of its roles, changes of the
# leader, writes that arrive late, and a damaged fence. At the end the API server's audit log must show no write of a former leader.
#
#   E2E_STORIES     of "hand_overs rights accounts frozen killed unfenced deleted restarted crowd cost" (default: all but the last two)
#   FENCE_LONG      not empty: all of them, with 30 hand-overs, 1,000 writes after each, and 5 freezes (`make trouble`). This takes more
#                   than ten minutes. The last line says how many of the goals for times and costs were held; a missed one is no failure
set -euo pipefail
export RUN_DIR=.run/test-fence PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=4 FLEET_DELAY_SCALE=0 HOSTED_CONTROL_PLANES=1
unset WITHOUT_FLEET KEEP_DATA OPERATOR_ARGS
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/trouble/lib.sh
source "$ROOT/e2e/trouble/lib.sh"
# shellcheck source=e2e/fence/lib.sh
source "$ROOT/e2e/fence/lib.sh"
# shellcheck source=e2e/fence/audit.sh
source "$ROOT/e2e/fence/audit.sh"
# shellcheck source=e2e/fence/operators.sh
source "$ROOT/e2e/fence/operators.sh"
# shellcheck source=e2e/fence/rights.sh
source "$ROOT/e2e/fence/rights.sh"
# shellcheck source=e2e/fence/take_overs.sh
source "$ROOT/e2e/fence/take_overs.sh"
# shellcheck source=e2e/fence/damage.sh
source "$ROOT/e2e/fence/damage.sh"
# shellcheck source=e2e/fence/cost.sh
source "$ROOT/e2e/fence/cost.sh"
cd "$ROOT"
# shellcheck disable=SC2034 # the stories'
hand_overs=3 writes_at_once=100 freezes=1 cost_rounds=1 cost_writes=2000 cost_seconds=12 crowd=100
stories=${E2E_STORIES:-hand_overs rights accounts frozen killed unfenced deleted restarted}
if [[ -n ${FENCE_LONG:-} ]]; then
  # shellcheck disable=SC2034
  hand_overs=30 writes_at_once=1000 freezes=5 cost_rounds=4
  stories=${E2E_STORIES:-$stories crowd cost}
fi

down() {
  rm -f "$RUN_DIR/asking"
  operators_down
  hack/down.sh
}
down >/dev/null 2>&1
trap 'down >/dev/null' EXIT

explain() {
  printf 'the Fence: %s\n' "$(kubectl get fences.endstate.dev -o json | jq -c '[.items[].spec]')"
  tail -n 4 "$RUN_DIR/operator.log" "$RUN_DIR/operator-b.log"
}
world_is_complete() {
  [[ $(kubectl get machineset workers -o jsonpath='{.status.readyReplicas}') == 2 ]] && kubectl get guardledger hz-a -o name
}

COMPONENTS="etcd apiserver controller-manager" hack/up.sh >/dev/null # there is nothing to schedule
find_fence
kubectl apply -f manifests/samples/packages.yaml -f manifests/samples/cluster.yaml -f manifests/samples/change_budget.yaml \
  -f e2e/fence/objects.yaml -f e2e/fence/objects-meta.yaml >/dev/null
certificate_request | kubectl create -f - >/dev/null
second_operator
check "two machines are Ready" within 90 world_is_complete
check "the first operator leads, the second stands by" leads operator
for story in $stories; do
  require_stories "$story"
  began=$SECONDS
  "story_$story"
  say "$story: $((SECONDS - began)) s"
done
check "the audit log has no write that was stored while another operator had the Fence" no_stale_write
check "the fence has refused no write of the operator that had it" no_leader_refused
check "the audit log has the generation of each write" has_generations
[[ -z ${FENCE_LONG:-} ]] || printf 'goals: %s of %s held\n' "$goals_held" "$goals"
finish
