# shellcheck shell=bash
# Releases that name a ClusterClass, in a fleet of Hosted clusters with the same waves. To be sourced after addons.sh.
#
# It has an API server and an operator of its own. e2e/bench/hosted_player.sh plays the pods, and none with --no-such-flag starts. The judge
# is the Deployment of each API server, whose generation says how often it was changed.
# shellcheck disable=SC2154 # variables of world.sh

for_hosted() { RUN_DIR=$RUN_DIR/hosted PORT_BASE=$((PORT_BASE + 1000)) "$@"; }
hosted_down() {
  [[ -d $RUN_DIR/hosted ]] || return 0
  for_hosted stop_processes 10 player
  for_hosted hack/down.sh
} >/dev/null
hosted_plugin() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/hosted/kubeconfig" "$@"; }

class_with_flag() { # NAME FLAG
  jq -n --arg name "$1" --arg flag "$2" '{apiVersion: "endstate.dev/v1alpha1", kind: "ClusterClass",
    metadata: {$name, annotations: {"endstate.dev/is-default-class": ($name == "first" | tostring)}},
    spec: {controlPlane: {replicas: 1, etcd: {snapshots: {enabled: false}}, rollout: {soakSeconds: 0, progressDeadlineSeconds: 30},
      components: {kubeAPIServer: {args: [$flag]}}}}}'
}
hosted_version() {
  jq -n --arg number "$number" '{apiVersion: "endstate.dev/v1alpha1", kind: "ClusterPackageVersion", metadata: {name: "played"},
    spec: {kubernetesVersion: $number, components: ({etcd: {image: "endstate.invalid/etcd:3.6.4"}} +
      (["kubeAPIServer", "kubeControllerManager", "kubeScheduler"] | map({(.): {image: "endstate.invalid/kubernetes:v1"}}) | add))}}'
}
release_class() { # ID [CLASS]
  channel_yaml endstate-admin |
    sed "s/{name: $channel}/{name: classes}/; s/id: first/id: $1/; s/packages: .*/kubernetesVersion: $number${2:+, class: {name: $2\}}}/" |
    for_hosted kubectl apply -f - >/dev/null
}

# Without an exposure, the operator reaches each control plane at its endpoint. With this source, it asks no publisher for a version.
hosted_up() {
  local name port=$((PORT_BASE + 500)) nowhere=127.0.0.1:$((PORT_BASE + 498))
  COMPONENTS="etcd apiserver" HOSTED_CONTROL_PLANES=1 WITHOUT_FLEET=1 OPERATOR_ARGS="--control-plane-exposure-types None" hack/up.sh
  (umask 077 && cat "$RUN_DIR"/pki/admin.{crt,key} >"$RUN_DIR/admin.pem")
  start_process player e2e/bench/hosted_player.sh "$RUN_DIR/admin.pem" "${#clusters[@]}"
  kubectl_admin -n endstate-system create configmap endstate-catalog --from-literal "mirror=https://$nowhere" \
    --from-literal "registry=$nowhere"
  number=$(kubectl version -o json | jq -r .serverVersion.gitVersion)
  {
    hosted_version
    class_with_flag first --event-ttl=1h
    class_with_flag bad --no-such-flag=1
    class_with_flag good --event-ttl=2h
    for name in "${clusters[@]}"; do
      jq -n --arg name "$name" --argjson port $((port++)) '{apiVersion: "endstate.dev/v1alpha1", kind: "Cluster",
        metadata: {$name, labels: {tier: ($name | split("-")[0])}},
        spec: {channelRef: {name: "classes"}, controlPlane: {endpoint: {host: "127.0.0.1", $port}}}}'
    done
  } | kubectl apply -f -
} >/dev/null

# Prints "CLUSTER GENERATION FLAG HASH-OF-THE-PODS", for the API server that was changed last at the end.
servers() {
  local name rest pods
  for_hosted kubectl get deployments -o json | jq -r '.items | sort_by(.metadata.resourceVersion | tonumber)[]
    | select(.metadata.name | endswith("-apiserver")) | .spec.template as $pods
    | [.metadata.labels["endstate.dev/cluster-name"], "\(.metadata.generation) \($pods.spec.containers[0].args
       | map(select(test("^--(event-ttl|no-such-flag)="))) | join(","))", ($pods | tojson)] | @tsv' |
    while IFS=$'\t' read -r name rest pods; do echo "$name $rest $(sha256sum <<<"$pods" | cut -c 1-12)"; done
}
# all_have CLASS FLAG: each Cluster is Ready with that class, and its API server has that flag.
all_have() {
  answers "${#clusters[@]} $1 True False" eval 'for_hosted kubectl get clusters.endstate.dev -o json |
    jq -r ".items[].status | [.resolved.class, (.conditions | INDEX(.type) | .Ready.status, .Stalled.status)] | join(\" \")" |
    sort | uniq -c | xargs' && answers "${#clusters[@]} $2" eval 'servers | cut -d " " -f 3 | sort | uniq -c | xargs'
}
classes_channel_is() {
  for_hosted kubectl get releasechannel classes -o json |
    jq -e '.metadata.generation as $generation | .status | .observedGeneration == $generation and ('"$1"')'
}
has_former_pods() { diff <(sort "$RUN_DIR/hosted/servers.txt" | cut -d ' ' -f 1,4) <(servers | sort | cut -d ' ' -f 1,4); }
# The waves of the API servers that have changed since servers.txt, in the order of their last changes.
changed_waves() { servers | grep -vxFf "$RUN_DIR/hosted/servers.txt" | cut -d - -f 1 | uniq | xargs; }

story_classes() {
  local number bound=$((60 + 6 * ${#clusters[@]}))
  explain() { hosted_plugin release status classes --watch=false || true; }
  for_hosted hosted_up
  release_class first
  check "classes: the first release has only a number" hosted_plugin release status classes --timeout "${bound}s"
  check "classes: each Cluster has the default class" within "$bound" all_have first --event-ttl=1h
  servers >"$RUN_DIR/hosted/servers.txt"

  release_class bad bad
  check "classes: one with a bad flag is rolled back" within "$bound" classes_channel_is '.phase == "RolledBack"'
  check "classes: the channel names the wave and the class" \
    classes_channel_is '.history[-1] | .failedWave == "test" and (.message | contains("ClusterClass bad"))'
  check "classes: each Cluster has its former class" within 60 all_have first --event-ttl=1h
  check "classes: and its former pods" has_former_pods
  check "classes: it was tried in the first wave, and got no further" answers test changed_waves

  release_class good good
  check "classes: a good one is released" hosted_plugin release status classes --timeout "${bound}s"
  check "classes: then each Cluster has it" all_have good --event-ttl=2h
  check "classes: it went through the waves in their order" answers "test canary early prod" changed_waves

  check "classes: it is undone" hosted_plugin release undo classes
  check "classes: each Cluster has the first class again" within "$bound" all_have first --event-ttl=1h
  check "classes: and its first pods" has_former_pods
  check "classes: the channel comes to rest" within 60 classes_channel_is '.phase == "Complete" and .updated == .subscribers'
}
