# shellcheck shell=bash
# What goes wrong around a hosted cluster, for e2e/hosted/run.sh: each has an end that is seen, and loses nothing. To be sourced after
# world.sh.

# Edited, deleted and killed by hand, all at once.
put_back() {
  start_prober
  killed=$(kubectl_meta get pod three-etcd-1 -o jsonpath='{.metadata.uid}')
  kill_pod three-etcd-1
  kubectl_meta delete networkpolicy three-etcd >/dev/null
  kubectl_meta delete secret three-scheduler >/dev/null
  kubectl_meta set image deployment/three-scheduler kube-scheduler=example.invalid/other >/dev/null
  await 120 "a member killed, a policy and a leaf deleted, an image edited: as it was" is_restored
  judge "while it was put right" 5
}
is_restored() {
  kubectl_meta get networkpolicy three-etcd && kubectl_meta get secret three-scheduler &&
    [[ $(kubectl_meta get deployment three-scheduler -o jsonpath='{.spec.template.spec.containers[0].image}') == endstate.local/* ]] &&
    [[ $(kubectl_meta get pod three-etcd-1 -o json |
      jq -r '[.metadata.uid, (.status.conditions[] | select(.type == "Ready") | .status)] | join(" ")') == *" True" ]] &&
    answers_other "$killed" kubectl_meta get pod three-etcd-1 -o jsonpath='{.metadata.uid}' && ready
}

# A key that can't be replaced without cutting off every client.
lost_ca() {
  kubectl_meta get secret three-etcd -o json | jq '
    del(.metadata.uid, .metadata.resourceVersion, .metadata.creationTimestamp, .metadata.managedFields)' >"$RUN_DIR/ca.json"
  kubectl_meta annotate secret three-etcd endstate.dev/confirm-delete=true >/dev/null
  kubectl_meta delete secret three-etcd >/dev/null
  await 30 "etcd's CA deleted: refused loudly" stalled KeyLost
  sleep 5
  is_absent kubectl_meta get secret three-etcd || fail "a CA was made anew"
  kubectl_meta apply -f "$RUN_DIR/ca.json" >/dev/null 2>&1
  rm -f "$RUN_DIR/ca.json"
  await 30 "the CA put back" ready
}

missing_image() {
  start_prober
  release nowhere
  await 300 "a release whose image doesn't exist: rolled back by itself" rolled_back nowhere
  judge "while the image was looked for" 2
  release good
  await 30 "edited back: not stalled any more" not_stalled
}

# The disk under one member of three: it stays down and says so, the others serve, and it comes back by itself when there is room.
full_disk() {
  local folder
  folder=$(volume_of data-three-etcd-2)
  start_prober
  dd if=/dev/zero of="$folder/filled" bs=1M 2>/dev/null || true
  kill_pod three-etcd-2
  await 60 "the disk under a member is full: the cluster says that a member is down" not_ready "etcd 2 of 3"
  judge "while a member's disk was full" 5
  rm "$folder/filled"
  await 120 "there is room again: the member is back, with its data" ready
}
not_ready() {
  [[ $(status '.status.conditions[] | select(.type == "ControlPlaneReady") | select(.status == "False") | .message') == *"$1"* ]]
}

# The leader's pod is killed without a word: the standby goes on.
kill_operator() {
  leader=$(operator_pod)
  kubectl_admin delete pod "$leader" -n endstate-system --grace-period=0 --force >/dev/null 2>&1
}
other_leads() { answers_other "$leader" operator_pod; }
operator_killed() {
  kill_operator
  await 60 "the leading operator pod is killed: another leads" other_leads
  kubectl_meta delete secret three-scheduler >/dev/null
  await 30 "and puts right what is deleted" kubectl_meta get secret three-scheduler
}

# The fence of a hosted cluster. `leader` is the operator pod that was killed last: its credentials must have no effect there.
fence_names() { [[ $(kubectl_hosted get fences.endstate.dev -o jsonpath='{.items[*].spec.holder}') == "$1" ]]; }
only_the_leader_writes() {
  local now
  now=$(operator_pod)
  [[ $now != "$leader" ]] || fail "the operator pod that was killed leads"
  await 60 "the hosted cluster knows which operator pod leads" fence_names "$now"
  # shellcheck disable=SC2154 # lib.sh's
  say "each right of the operator in $business, with the credentials of the leader and of the killed operator pod:"
  try_rights_there "$now" "$leader"
}

# take_keys POD...: writes the keys of the hosted cluster's administrator to the folder `keys`, and a client certificate with the name of
# each operator pod. The cluster's CA signs it, as for a replica. Its group has all rights, so that only the fence can refuse a request.
take_keys() {
  local name kubeconfig=$RUN_DIR/$business.kubeconfig ca=$keys/issuer
  mkdir -p "$keys"
  jq -r '.clusters[0].cluster["certificate-authority-data"] | @base64d' "$kubeconfig" >"$keys/ca.crt"
  jq -r '.users[0].user["client-certificate-data"] | @base64d' "$kubeconfig" >"$keys/admin.crt"
  jq -r '.users[0].user["client-key-data"] | @base64d' "$kubeconfig" >"$keys/admin.key"
  kubectl_meta get secret "$business-ca" -o jsonpath='{.data.tls\.crt}' | base64 -d >"$ca.crt"
  kubectl_meta get secret "$business-ca" -o jsonpath='{.data.tls\.key}' | base64 -d >"$ca.key"
  for name in "$@"; do
    openssl req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout "$keys/$name.key" -out "$keys/$name.csr" \
      -subj "/O=system:masters/CN=endstate:operator:$name" 2>/dev/null
    openssl x509 -req -in "$keys/$name.csr" -CA "$ca.crt" -CAkey "$ca.key" -set_serial "0x$(openssl rand -hex 8)" -days 1 \
      -extfile <(echo extendedKeyUsage=clientAuth) -out "$keys/$name.crt" 2>/dev/null
  done
}

# try_rights_there LEADING IDLE: in a subshell, because the names of e2e/fence are for this function only. The operator may do everything
# in a hosted cluster. It uses the rights of its roles, as far as the cluster has these kinds, and those that add-ons need.
# shellcheck disable=SC2030,SC2031,SC2034 # the variables of e2e/fence
try_rights_there() (
  umask 077
  # shellcheck source=e2e/scenarios/cases.sh
  source "$ROOT/e2e/scenarios/cases.sh"
  # shellcheck source=e2e/fence/lib.sh
  source "$ROOT/e2e/fence/lib.sh"
  # shellcheck source=e2e/fence/rights.sh
  source "$ROOT/e2e/fence/rights.sh"
  kubectl() { kubectl_admin "$@"; } # the roles are in the meta cluster
  leading=$1 idle=$2 keys=$RUN_DIR/replicas server=$(jq -r '.clusters[0].cluster.server' "$RUN_DIR/$business.kubeconfig")
  objects=(-f e2e/fence/objects.yaml -f e2e/fence/objects-hosted.yaml)
  trap 'rm -rf "$keys" "$RUN_DIR"/answer-*' EXIT
  take_keys "$leading" "$idle"
  kubectl_hosted apply "${objects[@]}" >/dev/null
  certificate_request | kubectl_hosted apply -f - >/dev/null
  try_rights '
    (.items[].rules[]? | select(.apiGroups == ["endstate.dev"]) | .resources) |= map(select(. == "hostassignments"))
    | .items += [{rules: [
        {apiGroups: [""], resources: ["namespaces", "configmaps"], verbs: ["create", "patch", "delete"]},
        {apiGroups: ["apiextensions.k8s.io"], resources: ["customresourcedefinitions"], verbs: ["create", "patch"]}]}]'
  kubectl_hosted delete --ignore-not-found --wait=false "${objects[@]}" >/dev/null
  kubectl_hosted delete --ignore-not-found certificatesigningrequest fence >/dev/null
  finish
)
