# shellcheck shell=bash
# A chapter of life.sh: edits of the README's manifest reach the kubelets, and pods are spread over the Hosts' data centres.
# shellcheck disable=SC2154 # variables of lib.sh

edit_prod() { apply_edit kubectl_admin "$RUN_DIR/prod.yaml" "$1" && within 60 pools_are_written >/dev/null; } # SCRIPT-OF-SED

kubelets_take() { # PODS
  kubectl_prod get nodes -l node.endstate.dev/pool=general -o json | jq -e --arg pods "$1" '.items | length == 2 and
    all(.status | .allocatable.pods == $pods and .allocatable.cpu == "\((.capacity.cpu | tonumber) * 1000 - 200)m")'
}
places_of_nodes() {
  kubectl_prod get nodes -o json |
    jq -r '[.items[].metadata.labels | .["topology.kubernetes.io/zone"] + "/" + .["topology.endstate.dev/rack"]] | join(" ")'
}
runs_spread() {
  kubectl_prod get pods -l app=spread -o json |
    jq -e '[.items[] | select(.status.phase == "Running").spec.nodeName] | sort == ["h6", "h6", "h7", "h7"]'
}

edit_pools() {
  local settings='rollout: {steps: [{name: canary, updated: 1}]}, deletion: {nodeDrainTimeoutSeconds: 20}'
  refuses "a misspelt setting of the kubelet is refused" "kubelet.maxPod" edit_prod '/name: general/s/[}]$/, kubelet: {maxPod: 60}}/'
  refuses "and so is the loss of a pool that has machines" "can't be removed" edit_prod '/name: general/d'
  refuses "or of their Cluster" "its pools have machines" kubectl_admin delete -f "$RUN_DIR/prod.yaml" --dry-run=server
  check "one line gives the kubelets a setting" edit_prod "/name: general/s/[}]\$/, kubelet: {maxPods: 60}, $settings}/"
  timed "it is rolled out" rolled_out
  check "the Nodes have it, and reserve resources" patiently 60 kubelets_take 60
}

spread_pods() {
  local rule='{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule,'
  rule+=' labelSelector: {matchLabels: {app: spread}}}'
  check "the Nodes have their Hosts' zones and racks" answers "dc1/rack-6 dc2/rack-7" places_of_nodes
  cat >"$RUN_DIR/spread.yaml" <<YAML
apiVersion: apps/v1
kind: Deployment
metadata: {name: spread}
spec:
  replicas: 0
  selector: {matchLabels: {app: spread}}
  template:
    metadata: {labels: {app: spread}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: pause, image: "$registry/e2e-test-images/agnhost:2.56", command: [/agnhost, pause]}]
YAML
  kubectl_prod apply -f "$RUN_DIR/spread.yaml"
  # The pods begin only with the rule, or the Deployment might start some without it.
  check "an edit spreads pods over the zones" apply_edit kubectl_prod "$RUN_DIR/spread.yaml" \
    "s|^      containers:|      topologySpreadConstraints: [$rule]\n&|"
  kubectl_prod rollout status deployment/spread --timeout 30s
  kubectl_prod scale deployment/spread --replicas 4
  check "each zone runs two of four" patiently 90 runs_spread
  kubectl_prod delete deployment spread --wait=false
}
