# shellcheck shell=bash
# The stories of adopt.sh in which the member gets settings from its Cluster, and the catalog's runtime.
# shellcheck disable=SC2154 # variables of lib.sh and adopt.sh

edit_plane() { kubectl_admin patch clusters.endstate.dev prod --type merge -p "{\"spec\": {\"controlPlane\": $1}}"; }
member_runs() { in_host h2 pgrep -f -- "^$1 .*$2"; } # PROGRAM FLAG
prod_has() { kubectl_admin get clusters.endstate.dev prod -o json | jq -e ".status.observedGeneration == .metadata.generation and ($1)"; }
is_settled() { prod_has '.status.resolved | .progress == null and .problem == null' && all_are_ready; }
stalls_with() { prod_has "any(.status.conditions[]; .type == \"Stalled\" and .status == \"True\" and (.message | contains(\"$1\")))"; }
is_audited() {
  kubectl_prod get configmap "$1" --ignore-not-found && grep -qr "Event.*configmaps/$1" "$hosts"/h2/var/log/pods/*kube-apiserver*
}

story_own_settings() {
  kubectl_admin create configmap sign-on --from-literal config='{apiVersion: apiserver.config.k8s.io/v1beta1,
    kind: AuthenticationConfiguration, jwt: [{issuer: {url: "https://127.0.0.1:1", audiences: [kubernetes]},
    claimMappings: {username: {claim: sub, prefix: "oidc:"}}}]}'
  edit_plane '{"audit": {}, "authentication": {"configRef": {"name": "sign-on"}},
    "components": {"etcd": {"args": ["--quota-backend-bytes=3221225472"]}, "kubeScheduler": {"args": ["--v=2"]}}}'
  timed "the Cluster's settings reach its member" patiently 420 is_settled
  check "whose etcd has the quota" grep '^etcd_server_quota_backend_bytes 3.22' <(in_host h2 curl -s http://127.0.0.1:2381/metrics)
  check "whose API server has the issuer" member_runs kube-apiserver --authentication-config=/etc/kubernetes/endstate/
  check "and keeps an audit log" is_audited first
  check "the controller manager's manifest is as it was" \
    test -z "$(grep args: "$hosts/h2/etc/kubernetes/manifests/kube-controller-manager.yaml")"
  cp "$hosts/h2/etc/kubernetes/manifests/kube-apiserver.yaml" "$RUN_DIR/good.yaml"
  kubectl_admin create secret generic sink --from-literal value='{current-context: c, clusters: [{name: c,
    cluster: {server: "https://127.0.0.1:1"}}], contexts: [{name: c, context: {cluster: c}}]}'
  edit_plane '{"audit": {"webhookSecretRef": {"name": "sink"}}, "components": {"kubeAPIServer": {"args": ["--no-such-flag=1"]}}}'
  check "a Secret that isn't for hosts is refused" patiently 30 stalls_with "needs the label endstate.dev/for-hosts"
  kubectl_admin label secret sink endstate.dev/for-hosts=true
  timed "a flag that stops the only API server is rejected, with its words" patiently 420 stalls_with "unknown flag: --no-such-flag"
  check "the member has its former manifest" cmp "$RUN_DIR/good.yaml" "$hosts/h2/etc/kubernetes/manifests/kube-apiserver.yaml"
  edit_plane '{"audit": {"webhookSecretRef": null}, "components": {"kubeAPIServer": null}}'
  timed "the edit is taken back" patiently 300 is_settled
  check "and its Secret is deleted" patiently 30 answers "" kubectl_admin get secrets -l endstate.dev/component=settings -o name
}

story_runtime() {
  local name slots
  processes h2 | grep -v 'containerd$' >"$RUN_DIR/processes"
  slots=$(for name in runc containerd; do
    kubectl_admin get machinepackageversions -l "endstate.dev/catalog=$(version_in "$older")" -o json |
      jq -c --arg name "$name" '.items[] | select(.spec.packageName == $name) | {$name, versionRef: {name: .metadata.name}}'
  done | jq -sc .)
  kubectl_admin get machineset prod-control-plane -o json |
    jq --argjson slots "$slots" '{spec: {template: {spec: {packages: ($slots + .spec.template.spec.packages[1:])}}}}' |
    kubectl_admin patch machineset prod-control-plane --type merge --patch-file /dev/stdin
  timed "the member gets the catalog's runtime" plugin rollout status machineset/prod-control-plane --timeout 300s
  # shellcheck disable=SC2016 # for the host's shell
  check "which runs" grep /var/lib/endstate/ <(in_host h2 sh -c 'readlink "/proc/$(pgrep -x containerd)/exe"')
  check "its containers have the same PIDs" diff "$RUN_DIR/processes" <(processes h2 | grep -v 'containerd$')
}

# After the story `upgrade`.
story_own_settings_end() {
  check "the upgrade has kept the settings" member_runs kube-scheduler --v=2
  check "and the audit log" is_audited second
  edit_plane '{"audit": null, "authentication": null, "components": null}'
  timed "the settings are taken away" patiently 420 is_settled
  check "no manifest has them" test -z "$(grep -r endstate "$hosts/h2/etc/kubernetes/manifests")"
  check "their files are gone" test -z "$(ls "$hosts/h2/etc/kubernetes/endstate")"
}
