# shellcheck shell=bash
# The chapters of life.sh that run a copy of a cluster: an opened backup, and rehearsals. To be sourced by it.
# shellcheck disable=SC2154 # variables of lib.sh

in_copy() { "$(kubectl_binary)" --kubeconfig "$RUN_DIR/copy.kubeconfig" --namespace shop --request-timeout 10s "$@"; }
open_backup() { PATH=$(kube_bin_dir):$PATH plugin backup open prod --output "$RUN_DIR/copy.kubeconfig" "$@"; }
copy_back() { in_copy get "$1" -o json | jq 'del(.status, .metadata.uid, .metadata.resourceVersion)' | in_shop create -f -; }
has_ended() { ! in_copy get namespaces && answers '' kubectl_admin -n endstate-system get jobs,pods -l endstate.dev/opened -o name; }

story_opened_backup() {
  local at
  in_shop create deployment till --image "$registry/e2e-test-images/agnhost:2.56" -- /agnhost pause
  plugin backup now prod
  at=$(date +%T)
  in_shop delete deployment till
  plugin backup now prod
  kubectl_admin create rolebinding onlooker --clusterrole endstate-view --user onlooker
  refuses "who may not read a cluster's keys can't open its backup" "only those who may read" open_backup --as onlooker
  kubectl_admin delete rolebinding onlooker
  timed "a backup from before a deletion is opened" open_backup --at "$at" --for 30s
  check "the Deployment comes back from it" copy_back deployment/till
  refuses "a write to the backup is refused" Forbidden in_copy delete deployment till
  check "the Deployment runs" kubectl_prod -n shop rollout status deployment/till --timeout 90s
  in_shop delete deployment till
  check "the copy ends by itself" patiently 150 has_ended
}

old_has() { kubectl_admin get clusters.endstate.dev old -o json | jq -e ".status.observedGeneration == .metadata.generation and ($1)"; }
old_is_at_rest() { old_has '.status | .phase == "Running" and any(.conditions[]; .type == "Reconciling" and .status == "False")'; }
pods_of_old() {
  kubectl_admin get pods -l 'endstate.dev/cluster-name=old,endstate.dev/component in (etcd,apiserver,controller-manager,scheduler)' \
    -o json |
    jq -c '[.items[] | select(.metadata.deletionTimestamp == null) | [.metadata.uid, .status.containerStatuses[].restartCount]]'
}
scheduler_of_old_gets() { merge clusters.endstate.dev/old "{spec: {controlPlane: {components: {kubeScheduler: {args: $1}}}}}"; }

# No Kubernetes after the README's is built, so a second cluster goes from an earlier minor version to the next.
story_rehearsal() {
  local from to pods began gate=PodDisruptionConditions
  from=$(kube_bin_dir)/previous to=$(kube_bin_dir)
  local upgrade=(upgrade cluster old --kubernetes "$(version_in "$to")" "${from_this_site[@]}" --timeout 600s)
  publish "$from" && publish "$to"
  plugin create cluster old --kubernetes "$(version_in "$from")" --workers 0 "${from_this_site[@]}" -o yaml |
    kubectl_admin create --dry-run=client -o json -f - | jq --arg flag "--feature-gates=$gate=true" 'if .kind != "Cluster" then . else
      {resources: {requests: {cpu: "10m"}}} as $small | .spec.controlPlane += {rollout: {soakSeconds: 0}, components: {etcd: $small,
      kubeAPIServer: $small, kubeControllerManager: $small, kubeScheduler: ($small + {args: [$flag]})}} end' |
    tee "$RUN_DIR/old.json" | kubectl_admin apply -f -
  check "a cluster runs with a feature gate that the next minor version has removed" patiently 240 old_is_at_rest
  pods=$(pods_of_old) began=$SECONDS
  plugin "${upgrade[@]}" --no-wait
  check "its upgrade stops in the rehearsal" patiently 300 \
    old_has ".status.blockedBy | .reason == \"RehearsalFailed\" and (.message | test(\"kube-scheduler .*$gate\"))"
  say "that took $((SECONDS - began)) s, with a snapshot and a backup"
  check "no pod of its control plane was restarted" answers "$pods" pods_of_old
  scheduler_of_old_gets null
  timed "without the gate, the upgrade goes on" plugin "${upgrade[@]}"
  check "after a rehearsal on its backup" \
    old_has '.status.controlPlane.rehearsal | .backup != null and (.message | test("objects, .* add-ons, calls of removed APIs"))'
  timed "a version is rehearsed alone" plugin upgrade cluster prod --kubernetes "$(version_in "$newer")" "${from_this_site[@]}" --rehearse
  say "$(prod_has .controlPlane.rehearsal.message)"
  kubectl_admin delete -f "$RUN_DIR/old.json" --timeout 120s
  kubectl_admin delete secrets,pvc -l endstate.dev/cluster-name=old
}
