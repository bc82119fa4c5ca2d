# shellcheck shell=bash
# The business cluster of e2e/hosts, the operator, and what a person does there. To be sourced after lib.sh.
# shellcheck disable=SC2034,SC2154 # variables of run.sh and of the other parts

# Its token is bound to a Pod object that never runs, as in hack/up.sh, because the fence identifies an operator by its pod.
start_operator() {
  local token
  kubectl_admin apply -f - >/dev/null <<'YAML'
apiVersion: v1
kind: Pod
metadata: {name: e2e-hosts, namespace: endstate-system}
spec:
  schedulerName: none
  serviceAccountName: endstate-operator
  automountServiceAccountToken: false
  containers: [{name: operator, image: endstate.invalid/operator}]
YAML
  token=$(kubectl_admin create token endstate-operator -n endstate-system --duration=4h \
    --bound-object-kind Pod --bound-object-name e2e-hosts)
  (umask 077 && kubectl_admin config view --raw --flatten --minify -o json | jq --arg token "$token" '
    .users = [{name: "operator", user: {token: $token}}] | .contexts[0].context.user = "operator"' >"$RUN_DIR/operator.kubeconfig")
  start_process operator "$BUILD_BIN/endstate-operator" --kubeconfig "$RUN_DIR/operator.kubeconfig" --identity e2e-hosts \
    --namespace endstate-system --http-address "127.0.0.1:$((PORT_BASE + 80))" --bmc-ranges 127.0.0.1/32
  await_process operator 60 curl -sf --max-time 2 "http://127.0.0.1:$((PORT_BASE + 80))/readyz"
}

# --- hosts --------------------------------------------------------------------------------------------------------------------------------
# machine_set NAME CONTAINERD KUBELET [MORE-PACKAGES]: as many machines as there are hosts.
machine_set() {
  kubectl_admin apply -f - >/dev/null <<YAML
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: $1, namespace: default}
spec:
  clusterName: real
  replicas: $count
  selector: {matchLabels: {pool: $1}}
  template:
    metadata: {labels: {pool: $1}}
    spec:
      packages:
      - {name: runtime, versionRef: {name: $2}}
      - {name: network, versionRef: {name: cni-1.1.1}}
      - {name: kubelet, versionRef: {name: $3}}
${4:-}
      readinessGates: [{conditionType: RuntimeReady}, {conditionType: NetworkReady}]
  rollout: {type: InPlace, maxUnavailable: 1, machineTimeoutSeconds: 300, steps: [{name: all, updated: 100%}]}
YAML
}

# machine NAME CLUSTER HOST CONTAINERD KUBELET [READINESS-GATES]: one by itself.
machine() {
  kubectl_admin apply -f - >/dev/null <<YAML
apiVersion: endstate.dev/v1alpha1
kind: Machine
metadata: {name: $1, namespace: ${namespace:-default}}
spec:
  clusterName: $2
  hostName: $3
  packages:
  - {name: runtime, versionRef: {name: $4}}
  - {name: network, versionRef: {name: cni-1.1.1}}
  - {name: kubelet, versionRef: {name: $5}}
  readinessGates: [${6:-}]
YAML
}

# --- what can be seen ---------------------------------------------------------------------------------------------------------------------
machines_are() { # PHASE COUNT
  [[ $(kubectl_admin get machines.endstate.dev -o json |
    jq --arg phase "$1" '[.items[] | select(.status.phase == $phase)] | length') == "$2" ]]
}
running_machines() { machines_are Running "$1"; }
reported() { # SLOT VERSION: of all hosts
  [[ $(kubectl_admin get hostassignments -o json | jq --arg slot "$1" --arg version "$2" \
    '[.items[].status.packages[]? | select(.name == $slot and .state == "Ready" and .actual.name == $version)] | length') == "$count" ]]
}
says() { # SLOT REASON: one host at least
  kubectl_admin get hostassignments -o json | jq -e --arg slot "$1" --arg reason "$2" \
    'any(.items[].status.packages[]?; .name == $slot and .reason == $reason)' >/dev/null
}
rollout_is() { # of what was asked for last
  kubectl_admin get machineset workers -o json | jq -e --arg phase "$1" '
    .status.observedGeneration == .metadata.generation and .status.rollout.phase == $phase' >/dev/null
}
pods_run() { [[ $(kubectl_admin get pods -n default -l app=counter --field-selector status.phase=Running -o name | wc -l) == "$count" ]]; }
hosts_free() {
  [[ $(kubectl_admin get hosts -o json |
    jq '[.items[] | select(.spec.consumerRef == null and .status.phase == "Ready")] | length') == "$count" ]]
}
# Why a machine isn't what it should be: first what its status says, then what its host says.
explain() {
  local name
  kubectl_admin get machines.endstate.dev -A -o json | jq -r '.items[] | select(.status.phase != "Running") |
    "Machine \(.metadata.name): \(.status.phase)", (.status.blockedBy // empty | "  blocked by \(.reason): \(.message)"),
    (.status.conditions[]? | select(.status != "True" and .type != "Stalled" and .type != "Reconciling") |
      "  \(.type)=\(.status) \(.reason): \(.message)"),
    (.status.packages[]? | select(.state != "Ready") | "  package \(.name): \(.state) \(.reason // ""): \(.message // "")")'
  kubectl_admin get repairs -A -o json | jq -r '.items[] | select(.status.endTime == null) |
    "Repair \(.metadata.name): \(.status.phase) \(.status.step // "")",
    (.status.blockedBy // empty | "  blocked by \(.reason): \(.message)"),
    (.status.history[]? | "  \(.step) \(.result // ""): \(.message // "")")'
  for name in $(all_hosts); do
    printf 'Host %s:\n' "$name"
    in_host "$name" sh -c 'systemctl --failed --no-legend --plain --no-pager
      journalctl -b --no-pager -o cat -n 5 -u endstate-agent
      journalctl -b --no-pager -o cat -u kubelet | grep -E "^E|rror" | tail -n 5' | sed 's/^/  /'
  done
}
# The counters' processes, by host: their PIDs there. -o: the oldest, since a shell forks for each command that it runs.
counter_pids_of() { in_host "$1" pgrep -o -f 'e2e-counter' | tr '\n' ' '; }
counter_pids() { for name in $(all_hosts); do counter_pids_of "$name"; done; }
counts() { for name in $(all_hosts); do in_host "$name" cat /var/lib/e2e/count; done; }
unit_pids() { for name in $(all_hosts); do in_host "$name" systemctl show -p MainPID --value "$1"; done; }
