# shellcheck shell=bash
# The people and objects of channel_test.sh. To be sourced after cases.sh and e2e/kubernetes/pki.sh.

work=$RUN_DIR/work

# --- people ---
# person NAME GROUP ROLE...: a client certificate, and these ClusterRoles of endstate.
person() {
  local role
  make_certificate "$1" ca "/O=$2/CN=$1"
  write_kubeconfig "$work/$1.kubeconfig" "$1" "https://127.0.0.1:$((PORT_BASE + 443))"
  for role in "${@:3}"; do kubectl_admin create clusterrolebinding "$1-$role" --clusterrole="endstate-$role" --user="$1"; done
}
kubectl_as() { "$(kubectl_binary)" --kubeconfig "$work/$1.kubeconfig" "${@:2}"; }
endstate_as() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$work/$1.kubeconfig" "${@:2}"; }
# gives CODE TEXT COMMAND...: that exit code, and output that has the text.
gives() {
  local status=0 output
  output=$("${@:3}" 2>&1) || status=$?
  printf '%s\n(exit code %s)\n' "$output" "$status"
  ((status == $1)) && [[ $output == *"$2"* ]]
}
# prints JQ-CONDITION COMMAND...: the command succeeds, and its JSON fulfils the condition.
prints() {
  local output
  output=$("${@:2}") && printf '%s\n' "$output" && jq -e "$1" <<<"$output"
}

# --- objects ---
object() { printf -- '---\napiVersion: endstate.dev/v1alpha1\nkind: %s\nmetadata: {%s}\nspec: {%s}\n' "$@"; } # KIND METADATA SPEC
release() { # ID AUTHOR KUBELET [RUNTIME]
  jq -cn '$ARGS.positional as [$id, $author, $kubelet, $runtime] | {$id, $author, packages: [
    {name: "runtime", versionRef: {name: ("containerd-" + $runtime)}}, {name: "kubelet", versionRef: {name: ("kubelet-" + $kubelet)}}]}' \
    --args "$1" "$2" "$3" "${4:-1.7.20}"
}
gated_waves='[{name: test, clusterSelector: {matchLabels: {tier: test}}},
  {name: prod, clusterSelector: {}, approval: {before: true, count: 2, group: sre}}]'
channel() { object ReleaseChannel "$1" "release: $2, waves: ${3:-$gated_waves}"; } # METADATA RELEASE [WAVES]
kubelet_package() { # VERSION
  object MachinePackageVersion "name: kubelet-$1" "packageName: kubelet, version: $1, disruption: RestartService, install: {method: Archive,
    artifacts: [{arch: amd64, url: 'https://packages.example.com/kubelet-$1.tar.gz', sha256: $(printf 'a%.0s' {1..64})}]}"
}
cluster_with_set() { # NAME
  object Cluster "name: $1, labels: {tier: $1}" "controlPlane: {type: External}"
  object MachineSet "name: $1" "clusterName: $1, replicas: 2, selector: {matchLabels: {pool: $1}},
    rollout: {maxUnavailable: 2, steps: [{name: all, updated: 100%}]},
    template: {metadata: {labels: {pool: $1}}, spec: {packages: [
      {name: runtime, versionRef: {name: containerd-1.7.20}}, {name: kubelet, versionRef: {name: kubelet-1.34.3}}]}}"
}
make_world() {
  mkdir -p "$work"
  { cat manifests/samples/packages.yaml && for name in test prod lab; do cluster_with_set "$name"; done; } | kubectl_admin apply -f -
  person alice sre releaser release-approver # she writes the releases
  person bob sre release-approver view
  person carol sre release-approver
  person dave developers release-approver
  person gina platform release-governor
  person flux robots release-gitops
  person tom tenants
  kubectl_admin wait machinesets --all --for=condition=Ready --timeout=90s
}

# --- what people do ---
edit() { kubectl_as "$1" patch releasechannel "$2" --type=merge -p "{\"spec\": $3}" "${@:4}"; } # WHO CHANNEL SPEC [FLAGS]
releases() { edit "$1" "$2" "{\"release\": $(release "$3" "$1" "${@:4}")}"; }                   # WHO CHANNEL ID KUBELET [RUNTIME]
subscribe() { kubectl_admin patch cluster.endstate.dev "$1" --type=merge -p "{\"spec\": {\"channelRef\": {\"name\": \"$2\"}}}"; }
follow() { # SET SLOT...: its template has these slots, all from the channel
  kubectl_admin patch machineset "$1" --type=merge \
    -p "$(jq -cn '{spec: {template: {spec: {packages: [$ARGS.positional[] | {name: ., fromChannel: true}]}}}}' --args "${@:2}")"
}

# --- what is seen ---
has() { kubectl_admin get "${@:2}" -o json | jq -e "$1"; } # JQ-CONDITION KIND NAME [FLAGS]
observed='.status.observedGeneration == .metadata.generation'
# says KIND/NAME TYPE=STATUS REASON [TEXT [FLAGS]]: the condition of the present generation, with this text in its message.
says() {
  kubectl_admin get "${1%/*}.endstate.dev" "${1#*/}" "${@:5}" -o json | jq -e --arg condition "$2" --arg reason "$3" --arg text "${4:-}" "
    $observed"' and any(.status.conditions[]?; .type + "=" + .status == $condition and .reason == $reason
      and (.message // "" | contains($text)))'
}
channel_has() { has "$observed and ($2)" releasechannel "$1"; }
# runs SET KUBELET [RUNTIME]: both machines are meant to have these versions, and have them.
runs() {
  has ".items | length == 2 and all([.spec.packages[].versionRef.name] == [\"containerd-${3:-1.7.20}\", \"kubelet-$2\"] and $observed
    and any(.status.conditions[]; .type == \"Ready\" and .status == \"True\"))" machines -l "pool=$1"
}
# Any change of what a host should run raises a generation, even if it is taken back.
generations() { kubectl_admin get machines,hostassignments -o jsonpath='{range .items[*]}{.metadata.uid} {.metadata.generation} {end}'; }

explain() {
  kubectl_admin get releasechannels,approvals -o wide
  kubectl_admin get releasechannels,clusters.endstate.dev,machinesets -A -o json | jq -r '.items[] | "\(.kind) \(.metadata.name)" as $name
    | .status.conditions[]? | select(.type | IN("Ready", "Stalled", "Subscribed")) | "\($name): \(.type)=\(.status) \(.reason) \(.message)"'
  tail -n 2 "$RUN_DIR/operator.log"
}
