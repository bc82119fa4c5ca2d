# shellcheck shell=bash
# The world of a soak: two pools of simulated hosts, their clusters, and what is repaired in them. To be sourced after e2e/rollouts/lib.sh.
#
#   default/main      the open pool. Single machines, racks and revisions break. Each set trial-N has a revision of its own
#   limited/limited   the pool in which limits are watched: 3 machines may be unavailable, and 2 of the set `narrow` be repaired at once
#
# The times of the rules and workflows are also in schedule.hpp, the limits in judge.hpp.
# shellcheck disable=SC2034 # await's variables

if [[ -n ${SOAK_SHORT:-} ]]; then
  open_hosts=150 open_racks=15 pool=110 trials=1 trial_size=30 limited_hosts=50 limited_racks=5 unavailable=3
  for_seconds=15 restart_timeout=10 reboot_timeout=20 verify=3 active=20%
  lease=5 delay=0.1 limited_delay=0.5
  export NODE_MONITOR_GRACE=20s
else
  open_hosts=1700 open_racks=85 pool=1440 trials=4 trial_size=60 limited_hosts=300 limited_racks=15 unavailable=1%
  for_seconds=60 restart_timeout=60 reboot_timeout=90 verify=10 active=5%
  lease=40 delay=1 limited_delay=1
  export NODE_MONITOR_GRACE=125s # three renewals
fi

# cluster NAMESPACE NAME
cluster() {
  cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: $2, namespace: $1, labels: {soak: $2}}
spec: {controlPlane: {type: External}}
YAML
}
# machines NAMESPACE CLUSTER SET REPLICAS
machines() {
  cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: $3, namespace: $1, annotations: {endstate.dev/skip-preflight: all}}
spec:
  clusterName: $2
  replicas: $4
  selector: {matchLabels: {pool: $3}}
  template:
    metadata: {labels: {pool: $3}}
    spec: {packages: [{name: kubelet, versionRef: {name: kubelet-a}}]}
YAML
}
# repairs NAMESPACE NAME ACTIVE [SET]: how the machines of that set, or of all, are repaired.
repairs() {
  cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: $2, namespace: $1}
spec:
  mode: Act
  selector: {matchLabels: {${4:+pool: $4}}}
  maxUnhealthy: 50%
  limits: {active: $3}
  rules:
  - name: node
    when: [{type: NodeReady, forSeconds: $for_seconds}]
    workflow:
    - {step: RestartService, slot: kubelet, timeoutSeconds: $restart_timeout, verifySeconds: $verify}
    - {step: Reboot, timeoutSeconds: $reboot_timeout, verifySeconds: $verify}
    - {step: Escalate}
  - name: kernel
    when: [{type: KernelDeadlock, status: "True", forSeconds: $for_seconds}]
    workflow:
    - {step: Reboot, timeoutSeconds: $reboot_timeout, verifySeconds: $verify}
    - {step: Escalate}
  - name: hardware
    when: [{type: HardwareFailed, status: "True", forSeconds: 0}]
    workflow: [{step: HardwareRepair}]
YAML
}
objects() {
  local i
  package kubelet-a 1.34.4
  cluster default main
  machines default main pool "$pool"
  for ((i = 1; i <= trials; i++)); do machines default main "trial-$i" "$trial_size"; done
  repairs default soak "$active"
  cluster limited limited
  machines limited limited narrow $((limited_hosts / 2))
  machines limited limited wide $((limited_hosts / 2))
  # A machine that is watched after its repair holds its place, but the judge counts only those at work. So that time is short here.
  verify=3 repairs limited narrow 2 narrow
  repairs limited wide "$active" wide
  cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: limited}
spec:
  clusterSelector: {matchLabels: {soak: limited}}
  maxUnavailable: $unavailable
YAML
}

all_ready() {
  local ready wanted=$((pool + trials * trial_size + limited_hosts))
  ready=$(kubectl get machinesets -A -o json | jq '[.items[].status.readyReplicas // 0] | add // 0')
  line="$ready of $wanted machines are ready"
  ((ready == wanted))
}
world_up() {
  COMPONENTS="etcd apiserver controller-manager" SIM_HOSTS=$open_hosts FLEET_DELAY_SCALE=$delay \
    FLEET_ARGS="--racks $open_racks --lease-seconds $lease" hack/up.sh >/dev/null # there is nothing to schedule
  kubectl create namespace limited >/dev/null
  start_process fleet-limited "$BUILD_BIN/endstate-fleet" --kubeconfig "$RUN_DIR/fleet.kubeconfig" --hosts "$limited_hosts" \
    --namespace limited --host-prefix limited- --racks "$limited_racks" --seed 2 --lease-seconds "$lease" \
    --delay-scale "$limited_delay" --http-address "127.0.0.1:$((PORT_BASE + 84))"
  await_process fleet-limited 120 curl -sf --max-time 2 "http://127.0.0.1:$((PORT_BASE + 84))/readyz" ||
    fail "the second fleet did not start"
  objects | kubectl apply -f - >/dev/null
  message="see 'kubectl get machinesets -A'"
  await 900 all_ready || fail "the machines did not come up"
}

# What the outside recorder of all limits (e2e/chaos) has found. More machines are unavailable than a set's rollout may make so: the faults
# did that.
limits_held() {
  stop_recorder >"$RUN_DIR/limits.txt" || true
  awk -F '\t' '
    $1 == "limit" { limits++ }
    $1 == "limit" && $5 > 0 && $2 !~ /^MachineSet .*: unavailable$/ { print; exceeded = 1 }
    END { exit exceeded || !limits }' "$RUN_DIR/recorder-last.tsv"
}

# Prints what repairs have left behind, one thing a line.
remains() {
  kubectl get repairs -A -o json | jq -r '.items[] | select(.status.phase | IN("Recovered", "Replaced", "Cancelled") | not) |
    "Repair \(.metadata.name) is \(.status.phase): \(.status.blockedBy.message // "without a reason")"' &&
    kubectl get machines.endstate.dev -A -o json | jq -r '.items[] | select(.status.operation != null or .status.phase != "Running") |
      "Machine \(.metadata.name) is \(.status.phase): \(.status.blockedBy.message // "without a reason")"' &&
    kubectl get nodes -o json | jq -r '.items[] | select(any(.spec.taints[]?; .key | startswith("endstate.dev/"))) |
      "Node \(.metadata.name) still has a taint of endstate"' &&
    kubectl get hosts.endstate.dev -A -o json | jq -r '.items[] |
      select(.metadata.annotations["endstate.dev/hardware-repair"] != null or any(.status.conditions[]?; .type == "Quarantined")) |
      "Host \(.metadata.name) is still marked for a person"' &&
    kubectl get guardledgers -A -o json | jq -r '.items[] | select(.status.grants // [] | length > 0) |
      "GuardLedger \(.metadata.name) still has grants"' || return 1
  [[ -z ${SOAK_SHORT:-} ]] || return 0 # a suspicion ends 5 minutes after its cause
  kubectl get clusters.endstate.dev -A -o json | jq -r '.items[] | select(.status.suspects // [] | length > 0) |
    "Cluster \(.metadata.name) still suspects \(.status.suspects | map(.scope) | join(", "))"'
}
nothing_remains() {
  local deadline=$((SECONDS + 600)) found
  [[ -z ${SOAK_SHORT:-} ]] || deadline=$((SECONDS + 150)) # a Repair that has called a person ends after 60 s without signs
  until found=$(remains) && [[ -z $found ]]; do
    if ((SECONDS >= deadline)); then
      head -n 20 <<<"$found"
      return 1
    fi
    sleep 5
  done
}
