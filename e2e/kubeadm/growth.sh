# shellcheck shell=bash
# A story of life.sh, after `workload`: the meta cluster and the Hosted etcd grow from one member to three, while both take writes.
# shellcheck disable=SC2154 # variables of lib.sh

start_meta_writer() {
  # shellcheck disable=SC2016 # the inner shell expands them
  start_process prober bash -c 'while sleep 1; do now=$EPOCHREALTIME; "$@" "write-$now" >/dev/null 2>&1 && echo "$now"; done' prober \
    "$(kubectl_binary)" --kubeconfig "$RUN_DIR/kubeconfig" --request-timeout 5s create configmap
}
lost_meta_writes() {
  kubectl_admin get configmaps -o name | sed -n 's,^configmap/write-,,p' >"$RUN_DIR/written"
  head -n -1 "$RUN_DIR/prober.log" | { grep -vxFf "$RUN_DIR/written" || true; } # the last line is the time of the end
}
hosted_etcd_gets() { merge clusters.endstate.dev/prod "{spec: {controlPlane: {etcd: {replicas: $1}}}}"; }
has_grown() {
  prod_has '(.controlPlane.etcd | .replicas == 3 and .joining == null) and
    any(.conditions[]; .type == "Reconciling" and .status == "False")' && is_settled prod
}
hosted_voters() {
  local pki=/etc/kubernetes/pki
  kubectl_admin exec prod-etcd-0 -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert="$pki/ca.crt" --cert="$pki/peer-client.crt" \
    --key="$pki/peer-client.key" member list --write-out=json | jq '[.members[] | select(.isLearner | not)] | length'
}

story_growth() {
  local name
  check "the Hosted etcd is given three members" hosted_etcd_gets 3
  check "and says that they find no nodes" patiently 300 prod_has '.blockedBy.message // "" | test("anti-affinity")'
  check "which an edit takes back" hosted_etcd_gets 1
  check "with their pods" patiently 120 is_absent kubectl_admin get pod prod-etcd-1

  for name in h3 h4; do
    install_server "$name" && boot_server "$name"
    printf '%s,%s,dc1,rack-%s\n' "$name" "$(host_address "$name")" "${name#h}" >>"$RUN_DIR/hosts.csv"
  done
  refuses "the meta cluster gets no other address" "h2 is a member of a cluster at $shared_address:6443, not at $net.202:6443" \
    plugin "${bootstrap[@]}" --meta h2,h3,h4 --address "$net.202"
  start_meta_writer
  timed "it grows to three members" plugin "${bootstrap[@]}" --meta h2,h3,h4 --address "$shared_address"
  check "which all vote" voters_are h2,h3,h4
  check "it has taken writes meanwhile" gap_is_below 90
  say "$(<"$RUN_DIR/gap")"
  check "and has lost none" answers '' lost_meta_writes

  merge clusters.endstate.dev/prod '{spec: {controlPlane: {replicas: 3, etcd: {replicas: 3}}}}'
  timed "the Hosted etcd grows" patiently 900 has_grown
  check "to three voters" answers 3 hosted_voters
  refuses "it doesn't shrink" "etcd can only grow" hosted_etcd_gets 1
  check "every record that was written is there" patiently 60 has_all_records
  say "$(records_summary)"
}
