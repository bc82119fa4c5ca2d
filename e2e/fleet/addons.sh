# shellcheck shell=bash
# A bad add-on in a second fleet with the same waves. To be sourced after stories.sh.
#
# Its clusters have no machines, and share an API server without nodes. Each has a Deployment of its own there, whose generation says how
# often it was changed. A version with a replica never works.
# shellcheck disable=SC2154 # variables of world.sh

for_edge() { RUN_DIR=$RUN_DIR/edge PORT_BASE=$((PORT_BASE + 1000)) "$@"; }
edge_down() { [[ ! -d $RUN_DIR/edge ]] || for_edge e2e/kubernetes/down.sh >/dev/null; }

probe_version() { # NAME REPLICAS
  # shellcheck disable=SC2016 # the variable is endstate's
  jq -n --arg name "$1" --argjson replicas "$2" '"${endstate.values.cluster}" as $own | {apiVersion: "endstate.dev/v1alpha1",
    kind: "AddonVersion", metadata: {$name}, spec: {addonName: "probe", version: $name, namespace: "default", templated: true,
      values: [{name: "cluster"}], manifest: {apiVersion: "apps/v1", kind: "Deployment", metadata: {name: $own},
        spec: {$replicas, selector: {matchLabels: {app: $own}},
          template: {metadata: {labels: {app: $own}}, spec: {containers: [{name: "probe", image: $name}]}}}} | tojson}}'
}
release_probe() { # VERSION
  channel_yaml endstate-admin |
    sed "s/{name: $channel}/{name: addons}/; s/id: first/id: $1/; s/packages: .*/addons: [{name: probe, versionRef: {name: $1}}]}/" |
    kubectl apply -f - >/dev/null
}
probes() {
  for_edge kubectl_admin get deployments -o json |
    jq -r '.items[] | "\(.metadata.name) \(.metadata.generation) \(.spec.template.spec.containers[0].image)"'
}
addons_end_as() { kubectl get releasechannel addons -o json | jq -e --arg result "$1" '.status.history[-1].result == $result'; }

story_addons() {
  local name
  COMPONENTS="etcd apiserver controller-manager" for_edge e2e/kubernetes/up.sh >/dev/null
  for_edge hack/install.sh >/dev/null
  {
    kubectl create namespace edge
    kubectl -n edge create secret generic edge --from-file value=<(for_edge kubectl_admin config view --raw --flatten)
    { probe_version good 0 && probe_version bad 1; } | kubectl apply -f -
    release_probe good
    for name in "${clusters[@]}"; do
      jq -n --arg name "$name" '{apiVersion: "endstate.dev/v1alpha1", kind: "Cluster",
        metadata: {$name, namespace: "edge", labels: {tier: ($name | split("-")[0])}},
        spec: {controlPlane: {type: "External", kubeconfigSecret: {name: "edge"}}, channelRef: {name: "addons"},
          addons: [{name: "probe", fromChannel: true, progressDeadlineSeconds: 10, values: {cluster: $name}}]}}'
    done | kubectl apply -f -
  } >/dev/null
  check "a good add-on reaches each cluster" within 300 answers "${#clusters[@]}" eval 'probes | grep -c " 1 good$"'
  check "and its release is complete" plugin_as alice release status addons --timeout 120s
  release_probe bad
  check "a bad one is rolled back" within 180 addons_end_as RolledBack
  check "it was tried in the first wave" grep -x 'test-1 3 good' <(probes)
  check "and got no further" answers '' eval 'probes | grep -vE "^test-[0-9]+ 3 good$| 1 good$" || true'
}
