# shellcheck shell=bash
# The demo's chapter about a ReleaseChannel. To be sourced by demo.sh.
# shellcheck disable=SC2154,SC2034 # variables of demo.sh

readonly subscribers=(test canary prod-a prod-b) subscribers_file=$RUN_DIR/demo-releases.yaml

write_subscribers() {
  local name
  cat e2e/demo/channel.yaml
  for name in "${subscribers[@]}"; do
    cat <<YAML
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: $name, labels: {tier: ${name%-*}}}
spec: {controlPlane: {type: External}, channelRef: {name: demo}}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: $name-workers}
spec:
  clusterName: $name
  replicas: $each
  selector: {matchLabels: {demo: $name}}
  template:
    metadata: {labels: {demo: $name}}
    spec:
      packages: [{name: runtime, versionRef: {name: containerd-1.7.20}}, {name: kubelet, fromChannel: true}]
  rollout: {steps: [{name: canary, updated: 1, maxFailed: 0}, {name: all, updated: 100%}]}
YAML
  done
} >"$subscribers_file"

# typed COMMAND: shows it as a user would type it, and runs it.
typed() {
  printf '\n   $ %s\n' "$1"
  KUBECONFIG=$RUN_DIR/kubeconfig PATH=$BUILD_BIN:$(dirname "$(kubectl_binary)"):$PATH bash -c "$1" 2>&1 | sed 's/^/   /'
}
release() { # ID PACKAGE
  typed "kubectl patch releasechannel demo --as demo:alice --type merge -p \\
       'spec: {release: {id: $1, packages: [{name: kubelet, versionRef: {name: $2}}]}}'"
  echo
}

channel_is() { # JQ
  local fields holds
  fields=$(kubectl get releasechannel demo -o json | jq -r '.metadata.generation as $generation | .status
    | "\(.observedGeneration == $generation and ('"$1"')) \(.phase)\(if .wave then " in wave " + .wave else "" end), " +
      "\(.updated // 0) of \(.subscribers // 0) clusters have the release"') || return 1
  read -r holds line <<<"$fields"
  [[ $holds == true ]]
}
waits_for_approval() { channel_is 'any(.waves[]?; .phase == "WaitingForApproval")'; }
released() { channel_is ".phase == \"Complete\" and .updated == ${#subscribers[@]}"; }
taken_back() { channel_is '.phase == "RolledBack"'; }
# versions_are VERSION...: of the kubelets of each subscriber, as their Nodes report them.
versions_are() {
  expect "$(kubectl get nodes -o json | jq -r '[$ARGS.positional[] as $cluster | [.items[]
    | select(.metadata.labels["endstate.dev/cluster-name"] == $cluster) | .status.nodeInfo.kubeletVersion | ltrimstr("v")]
    | unique | join("+")] | join(" ")' --args "${subscribers[@]}")" "$*" "the kubelets of ${subscribers[*]}"
}
heal_hosts() {
  kubectl get hosts.endstate.dev -o json | jq -r '.items[] |
    select(.metadata.annotations["fleet.endstate.dev/fault"]) | .metadata.name' |
    while read -r host; do kubectl annotate hosts.endstate.dev "$host" fleet.endstate.dev/fault- >/dev/null; done
}

chapter_releases() {
  begin "Create: a ReleaseChannel, and ${#subscribers[@]} clusters that follow it"
  kubectl apply -f "$subscribers_file" >/dev/null
  await 120 waits_for_approval
  "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" release approve demo --as demo:bob >/dev/null
  await 120 released
  versions_are 1.34.3 1.34.3 1.34.3 1.34.3
  end

  begin "One edit releases $good to all of them, in waves and with an approval"
  release second "$good"
  await 180 waits_for_approval
  versions_are 1.34.4 1.34.4 1.34.3 1.34.3
  typed 'kubectl endstate release status demo --watch=false' || (($? == 3)) # it waits for a person
  typed "kubectl endstate release approve demo --as demo:bob --comment 'the canary looks good'"
  echo
  await 180 released
  versions_are 1.34.4 1.34.4 1.34.4 1.34.4
  end

  begin "A release that fails in the second wave: all clusters are rolled back"
  kubectl annotate hosts.endstate.dev --selector endstate.dev/cluster-name=canary --overwrite \
    fleet.endstate.dev/fault=InstallFails,package=kubelet-1.34.6 >/dev/null
  release third kubelet-1.34.6
  await 300 taken_back
  versions_are 1.34.4 1.34.4 1.34.4 1.34.4
  typed 'kubectl endstate release history demo'
  typed 'kubectl endstate fleet --namespace default'
  end
  [[ $step_machines == - ]] || expect "$step_machines" $((each + 1)) "the number of machines touched" # the first wave, and one canary
  heal_hosts
}
