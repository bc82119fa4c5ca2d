# shellcheck shell=bash
# The stories of adopt_three.sh about the encryption and the space of control planes on machines.
# shellcheck disable=SC2154 # variables of lib.sh and adopt_three.sh

ask_etcd() { # HOST PATH BODY
  local pki=/etc/kubernetes/pki/etcd
  in_host "$1" curl -sf --max-time 10 --cacert "$pki/ca.crt" --cert "$pki/healthcheck-client.crt" --key "$pki/healthcheck-client.key" \
    "https://127.0.0.1:2379/v3/$2" -d "$3"
}
stored_secret() { # HOST NAME
  ask_etcd "$1" kv/range "{\"key\": \"$(printf %s "/registry/secrets/default/$2" | base64 -w 0)\"}" | jq -r '.kvs[0].value' | base64 -d
}
has_own_key() { stored_secret "$@" | grep -qa '^k8s:enc:secretbox:v1:key-'; }
cluster_says() { # NAMESPACE NAME CONDITION FIELD VALUE
  kubectl_admin -n "$1" get clusters.endstate.dev "$2" -o json --request-timeout 10s |
    jq -e "any(.status.conditions[]; .type == \"$3\" and (.$4 | contains(\"$5\")))"
}
reads_early_secret() { [[ $("$1" get secret early -o 'jsonpath={.data.a}' | base64 -d) == sesame-4711 ]]; } # KUBECTL

story_encryption() {
  local name
  check "etcd's space is known" patiently 240 cluster_says default prod EtcdSpaceLow message "of a quota of 2048 MiB"
  kubectl_prod create secret generic early --from-literal a=sesame-4711
  check "a Secret is stored in clear" patiently 30 grep -qa sesame-4711 "$hosts/h3/var/lib/etcd/member/snap/db"
  merge clusters.endstate.dev/prod '{spec: {controlPlane: {encryption: {}, audit: {}}}}'
  timed "the members encrypt, and the operator asks for the right to rewrite" \
    patiently 1200 cluster_says default prod Stalled message "addon rights"
  plugin addon rights | kubectl_prod apply --server-side --force-conflicts -f -
  timed "with that, the cluster is encrypted" patiently 600 cluster_says default prod Encrypted reason Ready
  check "the earlier Secret has the key" has_own_key h3 early
  check "and can be read" reads_early_secret kubectl_prod
  for name in "${members[@]}"; do
    check "the database of $name has no plain text" test -z "$(grep -la sesame-4711 "$hosts/$name/var/lib/etcd/member/snap/db")"
  done
}

story_full() {
  local id
  id=$(ask_etcd h4 maintenance/status '{}' | jq -r .header.member_id)
  ask_etcd h4 maintenance/alarm "{\"action\": \"ACTIVATE\", \"memberID\": \"$id\", \"alarm\": \"NOSPACE\"}"
  refuses "a full etcd takes no writes" "space exceeded" kubectl_prod create configmap room
  check "the Cluster says so" patiently 300 cluster_says default prod EtcdSpaceLow reason EtcdFull
  timed "and makes room" patiently 400 kubectl_prod create configmap room
  check "its members are Ready again" kubectl_admin wait machineset prod-control-plane --for condition=Ready --timeout 280s
}

story_meta_key() {
  local backup in_system=(--namespace endstate-system)
  kubectl_admin create secret generic early --from-literal a=sesame-4711
  backup=$(plugin backup list meta "${in_system[@]}" -o json | jq -er '.items[-1].name')
  plugin addon rights | kubectl_admin apply --server-side --force-conflicts -f -
  kubectl_admin "${in_system[@]}" patch clusters.endstate.dev meta --type merge -p '{"spec": {"controlPlane": {"encryption": {}}}}'
  timed "the meta cluster replaces the key of bootstrap" patiently 1200 cluster_says endstate-system meta Encrypted reason Ready
  check "its earlier Secret has the new one" has_own_key h2 early
  check "and can be read" reads_early_secret kubectl_admin
  refuses "it isn't taken back to before that key" "after this backup" \
    plugin restore cluster meta "${in_system[@]}" --backup "$backup" --take-back-changes --yes --ssh "${by_ssh[@]}"
}
