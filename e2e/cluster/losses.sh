# shellcheck shell=bash
# A Secret with keys is lost, and a Cluster is deleted. To be sourced by run.sh, after meta_lost.sh.
# shellcheck disable=SC2154 # variables of lib.sh

key_data() { kubectl_admin get secrets prod-{ca,encryption} -o 'jsonpath={.items[*].data}'; }
story_lost_keys() {
  local keys
  keys=$(key_data)
  check "all is backed up" plugin backup now prod
  kubectl_admin annotate secrets prod-{ca,encryption} endstate.dev/confirm-delete=true
  kubectl_admin delete secrets prod-{ca,encryption}
  check "the Cluster says that its keys are lost" within 60 condition_is CertificatesReady False
  timed "one command brings them back" plugin restore keys prod
  check "as they were" answers "$keys" key_data
  check "the cluster is at rest" patiently 200 is_at_rest
}

story_deleted() {
  local backup
  kubectl_probes create secret generic kept --from-literal a=takings
  check "all is backed up" plugin backup now
  backup=$(newest_backup)
  kubectl_admin delete clusterrestores.endstate.dev --all --timeout 120s
  allow_deletions kubectl_admin
  edit_pool '.deletion.nodeDrainTimeoutSeconds = 10'
  kubectl_admin annotate clusters.endstate.dev prod --overwrite endstate.dev/delete-protection=Cascading
  timed "the Cluster is deleted" kubectl_admin delete clusters.endstate.dev prod --timeout 600s
  kubectl_admin delete secrets,pvc -l endstate.dev/cluster-name=prod
  check "with its keys" answers '' kubectl_admin get secret prod-ca --ignore-not-found
  timed "one command brings it back" plugin restore cluster prod --backup "$backup" --yes --timeout 10m
  check "the old kubeconfig reads its Secrets" kubectl_probes get secret kept
  check "its pool is made again, and its hosts join" patiently 400 workers_are 2
  check "kubectl endstate verify passes" patiently 300 plugin verify prod
}
