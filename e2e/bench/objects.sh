# shellcheck shell=bash
# The objects of `make bench`, in the size that they have in a real cluster. Each function prints them. To be sourced after hack/lib.sh.

# made_up_lock VERSION: the catalog's files and images with checksums of zeros. Simulated hosts fetch nothing.
made_up_lock() {
  "$ROOT/build/bin/kubectl-endstate" catalog sources "v$1" | jq -Rn --arg version "$1" '[inputs | split(" ")] | ("0" * 64) as $sum | {
    kind: "CatalogLock", kubernetes: "v\($version)",
    files: [.[] | select(.[0] == "file") | {key: .[1], arch: .[2], url: .[3], checksumURL: .[4], sha256: $sum,
      version: (.[3] | capture("/v(?<is>[0-9.]+)/").is)}],
    images: [.[] | select(.[0] == "image") | {key: .[1], reference: .[2], digest: "sha256:\($sum)"}]}'
}

# catalog_packages VERSION: as a JSON list, without what format 2 lacks: some fields, the method File, and variables of the cluster.
catalog_packages() {
  made_up_lock "$1" >"$RUN_DIR/lock"
  "$ROOT/build/bin/kubectl-endstate" catalog add "v$1" --lock "$RUN_DIR/lock" --check=false -o yaml |
    kubectl_admin label --local -f - made-by=bench -o json | jq '{apiVersion: "v1", kind: "List", items: [
      .metadata.annotations["endstate.dev/bundled-packages"] | fromjson[] | del(.spec.minorChangeDisruption, (.. | objects | .keepEdits))
      | if .spec.install.method == "File" then .spec.install |= (.method = "Archive" | del(.path)) else . end
      | (.. | strings) |= gsub("\\$\\{endstate\\.(?<name>clusterDNS|clusterDomain|resolvConf|nodeIP)}"; .name)]}'
}

# slots_of < packages: spec.packages of a machine.
slots_of() { jq -c '[.items[] | {name: .spec.packageName, versionRef: {name: .metadata.name}}]'; }

# gate_pods FROM TO: the pods that a DaemonSet for the network would have on these hosts. They run once their Nodes exist.
gate_pods() {
  jq -cn --argjson from "$1" --argjson to "$2" '{apiVersion: "v1", kind: "List", items: [range($from; $to + 1)
    | "host-\(tostring | "0" * (4 - length) + .)" as $node | {apiVersion: "v1", kind: "Pod",
      metadata: {name: "network-\($node)", namespace: "kube-system", labels: {app: "network", "endstate.dev/readiness-gate": "PodNetwork"},
        ownerReferences: [{apiVersion: "apps/v1", kind: "DaemonSet", name: "network", uid: "network", controller: true}]},
      spec: {nodeName: $node, hostNetwork: true, tolerations: [{operator: "Exists"}], priorityClassName: "system-node-critical",
        containers: [{name: "network", image: "images.example.com/network:v2", args: ["--run-router=true", "--run-firewall=true"],
          env: [{name: "NODE_NAME", valueFrom: {fieldRef: {fieldPath: "spec.nodeName"}}}],
          resources: {requests: {cpu: "250m", memory: "250Mi"}}, readinessProbe: {httpGet: {path: "/healthz", port: 20244}},
          volumeMounts: [{name: "cni", mountPath: "/etc/cni/net.d"}]}],
        volumes: [{name: "cni", hostPath: {path: "/etc/cni/net.d"}}]}}]}'
}

cluster_and_budget() {
  cat <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bench, namespace: default}
spec: {controlPlane: {type: External, kubeconfigSecret: {name: bench}}}
---
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: bench}
spec:
  clusterSelector: {}
  maxUnavailable: 10%
  limits:
  - name: all
    operations: [MachineCreate, MachineUpdate, MachineRollback]
    windows: [{durationSeconds: 60, max: 100000}]
    maxConcurrent: 10%
  - {name: rack, scope: FailureDomain, operations: [MachineUpdate], windows: [{durationSeconds: 3600, max: 100000}]}
YAML
}

# machine_set MACHINES SLOTS
machine_set() {
  cat <<YAML
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: bench, namespace: default, annotations: {endstate.dev/skip-preflight: all}}
spec:
  clusterName: bench
  replicas: $1
  selector: {matchLabels: {pool: bench}}
  template:
    metadata: {labels: {pool: bench}}
    spec: {packages: $2, readinessGates: [{conditionType: PodNetwork}]}
  rollout: {steps: [{name: all, updated: 100%}]} # no pause is measured
YAML
}
