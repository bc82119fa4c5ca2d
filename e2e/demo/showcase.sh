# shellcheck shell=bash
# A fleet with something to see, for the end of the demo and for e2e/console. To be sourced after releases.sh, by a script that has `await`.
# shellcheck disable=SC2034 # `line` is await's

# start_console NAME KUBECONFIG FLAG...: its address is in the first line of its log.
start_console() {
  start_process "$1" "$BUILD_BIN/kubectl-endstate" console --kubeconfig "${@:2}"
  await_process "$1" 30 grep -q '^The console is at' "$RUN_DIR/$1.log" || fail "the console did not start"
}

workers_are() { # JQ
  local fields holds
  fields=$(kubectl get machineset.endstate.dev/workers -o json | jq -r '.spec.replicas as $wanted | .status // {}
    | "\('"$1"') \(.readyReplicas // 0) of \($wanted) workers are ready\(if .rollout then ", rollout " + .rollout.phase else "" end)"') ||
    return 1
  read -r holds line <<<"$fields"
  [[ $holds == true ]]
}
# shellcheck disable=SC2016 # jq's variable
workers_ready() { workers_are '.readyReplicas == $wanted'; }
waits_for_promotion() { workers_are 'any(.conditions[]?; .reason == "WaitingForPromotion")'; }
troubles_are_seen() {
  line=$(kubectl get clusters.endstate.dev,repairs.endstate.dev -o json | jq -r '
    "suspected racks: \([.items[].status.suspects[]?] | length), repairs: \([.items[] | select(.kind == "Repair")] | length)"') &&
    [[ $line != *': 0'* ]]
}

# The canary is checked by a real Prometheus, and the next step waits for a person.
start_watched_rollout() {
  # shellcheck disable=SC2016 # $(revision) is endstate's
  kubectl patch machineset.endstate.dev/workers --type merge -p '
spec:
  template:
    spec:
      packages: [{name: runtime, versionRef: {name: containerd-1.7.27}}, {name: kubelet, versionRef: {name: kubelet-1.34.3}}]
  rollout:
    steps:
    - name: canary
      updated: 2
      analysis:
        checks:
        - name: served-requests
          sourceRef: {name: prometheus}
          query: sum(rate(endstate_fleet_requests_total{revision="$(revision)",result="ok"}[5s])) or vector(0)
          operator: GreaterOrEqual
          threshold: "1"
          intervalSeconds: 5
          count: 4
          failureLimit: 30
    - {name: pilot, updated: 4, pause: {type: Promotion}}
    - {name: half, updated: 50%, pause: {type: Duration, seconds: 10}}
    - {name: all, updated: 100%}' >/dev/null
}

# The workers of the largest rack without an updated one die, and the kernel of one in another rack hangs.
break_hosts() {
  local rack host
  local -a hosts
  mapfile -t hosts < <(kubectl get machines.endstate.dev -l pool=workers -o json | jq -r '
    .items | group_by(.status.failureDomain) | map(select(all(.[].spec.packages[]; .versionRef.name != "containerd-1.7.27")))
    | sort_by(length) | .[0][0].status.hostRef.name, .[-1][].status.hostRef.name')
  host=${hosts[0]} rack=("${hosts[@]:1}")
  kubectl annotate --overwrite hosts.endstate.dev "$host" fleet.endstate.dev/fault=KernelDeadlock,heals=Reboot >/dev/null
  kubectl annotate --overwrite hosts.endstate.dev "${rack[@]}" fleet.endstate.dev/fault=NodeNotReady >/dev/null
}

# build_showcase WORKERS
# shellcheck disable=SC2154 # of releases.sh
build_showcase() {
  local -a samples=(manifests/samples/{change_budget,cluster,machine_set,packages}.yaml)
  e2e/kubernetes/prometheus.sh up >/dev/null
  sed -s -E -e '1 i ---' -e "s/^  replicas: 100$/  replicas: $1/; s/:16090/:$((PORT_BASE + 90))/" \
    "${samples[@]}" e2e/demo/showcase.yaml "$subscribers_file" | kubectl apply -f - >/dev/null
  await 300 workers_ready
  start_watched_rollout
  await 120 waits_for_approval
  "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" release approve demo --as demo:bob \
    -m 'test and canary are fine' >/dev/null
  await 120 released
  kubectl patch releasechannel demo --as demo:alice --type merge \
    -p 'spec: {release: {id: second, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.4}}]}}' >/dev/null
  await 180 waits_for_approval
  await 180 waits_for_promotion
  break_hosts
  await 180 troubles_are_seen
}
