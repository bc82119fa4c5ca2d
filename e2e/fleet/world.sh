# shellcheck shell=bash
# The world of `make fleet`: its clusters, their channel, and the people. To be sourced after e2e/trouble/lib.sh and e2e/kubernetes/pki.sh.
#
# A cluster is named <wave>-<number>. Those of the second wave are *measured*: each has a namespace and a simulator of its own, which
# Prometheus scrapes as the job of that name. All others share the namespace default and its simulator.
# shellcheck disable=SC2034 # the stories' variables

# A wave is "NAME CLUSTERS MAX_CONCURRENT SOAK_SECONDS APPROVALS_BEFORE APPROVALS_AFTER". An update ends when the kubelet has renewed its
# Lease, and each new operator waits for that again, so `deadline` is a multiple of `lease`.
if [[ -n ${FLEET_SHORT:-} ]]; then
  waves=("test 1 1 3 0 1" "canary 2 2 3 0 0" "early 3 1 3 1 0" "prod 4 50% 0 2 0")
  machines=4 kills=${FLEET_KILLS:-5} lease=5 deadline=25 gate_seconds=1
else
  waves=("test 2 2 8 0 1" "canary 4 2 8 0 0" "early 6 1 8 1 0" "prod 28 25% 0 2 0")
  machines=50 kills=${FLEET_KILLS:-30} lease=60 deadline=120 gate_seconds=5
fi
readonly channel=stable far=early-1 joiner=early-2 leaver=prod-1 relay_port=$((PORT_BASE + 600))
readonly batch=$((machines / 4)) # how many machines of $far and $leaver change at once; in the other clusters twice as many

clusters=() measured=()
for row in "${waves[@]}"; do
  read -r name size _ <<<"$row"
  for ((i = 1; i <= size; i++)); do
    clusters+=("$name-$i")
    [[ $name != canary ]] || measured+=("$name-$i")
  done
done
readonly victim=${measured[-1]} # the bad version breaks its machines, and no others

namespace_of() { if [[ $1 == canary-* ]]; then echo "$1"; else echo default; fi; }

# It doesn't subscribe yet.
cluster_with_set() {
  local connection='' at_once=$((2 * batch))
  [[ $1 != "$far" ]] || connection=", kubeconfigSecret: {name: $1}"
  [[ $1 != "$far" && $1 != "$leaver" ]] || at_once=$batch
  cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: $1, namespace: $(namespace_of "$1"), labels: {tier: ${1%-*}}}
spec: {controlPlane: {type: External$connection}}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: $1, namespace: $(namespace_of "$1"), annotations: {endstate.dev/skip-preflight: ArtifactsReachable}}
spec:
  clusterName: $1
  replicas: $machines
  selector: {matchLabels: {pool: $1}}
  template:
    metadata: {labels: {pool: $1}}
    spec: {packages: [{name: kubelet, versionRef: {name: kubelet-a}}]}
  rollout:
    maxUnavailable: $at_once
    steps: [{name: canary, updated: 1}, {name: all, updated: 100%}]
YAML
}

# subscribe CLUSTER
subscribe() {
  local namespace packages='[{"name": "kubelet", "fromChannel": true}]'
  namespace=$(namespace_of "$1")
  kubectl patch clusters.endstate.dev "$1" -n "$namespace" --type merge -p "{\"spec\": {\"channelRef\": {\"name\": \"$channel\"}}}" &&
    kubectl patch machineset "$1" -n "$namespace" --type merge -p "{\"spec\": {\"template\": {\"spec\": {\"packages\": $packages}}}}"
} >/dev/null

# channel_yaml AUTHOR [guarded]: with the version that the clusters begin with. Guarded, its waves have gates, soak times and checks.
channel_yaml() {
  local row name limit soak before after
  # shellcheck disable=SC2016 # $(cluster) is endstate's
  local requests='endstate_fleet_requests_total{job="$(cluster)"'
  cat <<YAML
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: $channel}
spec:
  namespaces: ["*"]
  release: {id: first, author: $1, packages: [{name: kubelet, versionRef: {name: kubelet-a}}]}
  waves:
YAML
  for row in "${waves[@]}"; do
    read -r name _ limit soak before after <<<"$row"
    printf '  - name: %s\n    clusterSelector: {matchLabels: {tier: %s}}\n    maxConcurrent: %s\n' "$name" "$name" "$limit"
    [[ -n ${2:-} ]] || continue
    echo "    soakSeconds: $soak"
    ((before == 0)) || echo "    approval: {before: true, count: $before, group: sre}"
    ((after == 0)) || echo "    approval: {after: true, count: $after, group: sre}"
    [[ $name != "${far%-*}" ]] || echo "    progressDeadlineSeconds: $deadline"
    [[ $name != canary ]] || cat <<YAML
    checks:
    - name: errors
      sourceRef: {name: prometheus}
      query: 'sum(rate($requests,result="error"}[5s])) / sum(rate($requests}[5s]))'
      operator: LessOrEqual
      threshold: "0.05"
      intervalSeconds: 5
      count: 2
      inconclusiveLimit: 20
YAML
  done
}

# Each person has a certificate of the cluster's CA. alice releases, and is in the group that approves, so only being the author stops her.
make_people() {
  local person
  for person in alice:/O=releasers/O=sre bob:/O=sre carol:/O=sre dave:/O=support; do
    (umask 077 && make_certificate "${person%:*}" ca "${person#*:}/CN=${person%:*}")
    write_kubeconfig "$RUN_DIR/${person%:*}.kubeconfig" "${person%:*}" "https://127.0.0.1:$((PORT_BASE + 443))"
  done
  kubectl create clusterrolebinding releasers --clusterrole endstate-releaser --group releasers
  kubectl create clusterrolebinding approvers --clusterrole endstate-release-approver --group sre --group support
} >/dev/null
# plugin_as PERSON ARGS...: the plugin.
plugin_as() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/$1.kubeconfig" "${@:2}"; }

all_ready() {
  local ready wanted=$((${#clusters[@]} * machines))
  ready=$(kubectl get machinesets -A -o json | jq '[.items[].status.readyReplicas // 0] | add // 0') || return 1
  line="$ready of $wanted machines are ready"
  ((ready == wanted))
}

world_up() {
  local name port=$((PORT_BASE + 700)) targets=''
  COMPONENTS="etcd apiserver controller-manager" SIM_HOSTS=$(((${#clusters[@]} - ${#measured[@]}) * machines)) FLEET_DELAY_SCALE=0 \
    FLEET_ARGS="--lease-seconds $lease" hack/up.sh >/dev/null # there is nothing to schedule
  allow_deletions kubectl_admin >/dev/null # some sets are of the type Recreate
  start_watching
  for name in "${measured[@]}"; do
    kubectl create namespace "$name" >/dev/null
    fleet_up "$name" "$name" "$machines" $((++port))
    targets+=" $name=127.0.0.1:$port"
  done
  relay_up far "$relay_port"
  far_secret default "$far" "$relay_port"
  {
    package kubelet-a 1.34.1
    package kubelet-good 1.34.2
    package kubelet-bad 1.34.3
    package kubelet-next 1.34.4
    package kubelet-night 1.34.5
    for name in "${clusters[@]}"; do cluster_with_set "$name"; done
    cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: prometheus, namespace: endstate-system}
spec: {prometheus: {address: "http://127.0.0.1:$((PORT_BASE + 90))", timeoutSeconds: 5}}
YAML
  } | kubectl apply -f - >/dev/null
  PROMETHEUS_RULES='' PROMETHEUS_TARGETS=$targets e2e/kubernetes/prometheus.sh up >/dev/null
  make_people
  message="see 'kubectl get machinesets -A'"
  await 900 all_ready || fail "the machines did not come up"
  # Each Machine's uid and cluster. No machine comes or goes before the bad night.
  kubectl get machines.endstate.dev -A -o json | jq -r '.items[] | [.metadata.uid, .spec.clusterName] | @tsv' >"$RUN_DIR/members.tsv"
}

# fault CLUSTER FAULT: of all its hosts; an empty one ends it.
fault() {
  kubectl annotate hosts.endstate.dev -n "$(namespace_of "$1")" --selector "endstate.dev/cluster-name=$1" --overwrite \
    "fleet.endstate.dev/fault=$2" >/dev/null
}
