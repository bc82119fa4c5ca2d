# shellcheck shell=bash
# Story: who may change which part of a channel (the policy releases.endstate.dev, and the roles). To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

creates() { channel "$2" "$(release one "$3" 1.34.3)" | kubectl_as "$1" create -f - "${@:4}"; } # WHO METADATA AUTHOR [FLAGS]
applies() { # WHO AUTHOR [WAVES]
  channel "name: rules" "$(release two "$2" 1.34.4)" "${3:-}" | kubectl_as "$1" apply --server-side --force-conflicts -f -
}
patches() { kubectl_as "$1" patch releasechannel rules --type=json -p "[$2]" "${@:3}"; }

story_rights() {
  local govern="you need the verb govern" author="set spec.release.author to" patch
  # Tom may do everything that RBAC usually grants, but has the special verbs only for another channel.
  kubectl_admin apply -f - >/dev/null <<'YAML'
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: usual-verbs}
rules:
- {apiGroups: [endstate.dev], resources: ["*"], verbs: [get, list, create, update, patch, delete, deletecollection]}
- {apiGroups: [endstate.dev], resources: [releasechannels], resourceNames: [toms], verbs: [govern, author-for-others]}
YAML
  kubectl_admin create clusterrolebinding usual-verbs --clusterrole=usual-verbs --user=tom >/dev/null

  check "a governor creates a channel" creates gina "name: rules" gina
  refuses "not in the name of another author" "$author \"gina\"" creates gina "name: other" alice
  check "the verbs can be granted for one channel" within 10 creates tom "name: toms" alice --dry-run=server
  refuses "creating another one needs govern" "$govern" creates tom "name: other" tom
  refuses "also with a generated name" "$govern" creates tom "generateName: toms" tom
  refuses "deleting one needs govern" "$govern" kubectl_as tom delete releasechannel rules
  refuses "also as a collection" "$govern" kubectl_as tom delete --raw /apis/endstate.dev/v1alpha1/releasechannels
  refuses "writing its status needs govern" "only endstate may write the status" \
    patches tom '{"op": "add", "path": "/status/releaseHash", "value": "forged"}' --subresource=status

  refuses "a releaser can't leave the last author's name on a release" "$author \"alice\"" edit alice rules '{"release": {"id": "two"}}'
  refuses "nor name another, by server-side apply" "$author \"alice\"" applies alice bob
  check "she releases in her own name" applies alice alice
  refuses "and can't pass it on later, to approve it" "$author \"alice\"" edit alice rules '{"release": {"author": "bob"}}'
  check "a GitOps account names the author" applies flux bob
  check "a releaser pauses the release of another" edit alice rules '{"paused": true}'
  refuses "an approver can't edit a channel" "cannot patch" edit bob rules '{"paused": false}'

  local -A patch_that=(
    ["removes a gate"]='{"op": "remove", "path": "/spec/waves/1/approval"}'
    ["reorders the waves"]='{"op": "move", "from": "/spec/waves/0", "path": "/spec/waves/1"}'
    ["changes onFailure"]='{"op": "add", "path": "/spec/onFailure", "value": {"maxClusters": "100%"}}'
    ["admits all namespaces"]='{"op": "add", "path": "/spec/namespaces", "value": ["*"]}')
  for patch in "${!patch_that[@]}"; do
    refuses "no releaser $patch" "$govern" patches alice "${patch_that[$patch]}"
    check "a governor $patch" patches gina "${patch_that[$patch]}" --dry-run=server
  done
  refuses "a GitOps account can't weaken a gate" "$govern" applies flux bob "${gated_waves/count: 2/count: 1}"
  kubectl_admin delete clusterrolebinding usual-verbs >/dev/null
  # The channel stays, so that the policy for Approvals has several to choose from.
}
