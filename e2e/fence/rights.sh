# shellcheck shell=bash
# Stories: for each verb and kind in the operator's roles, one request by the leader and one by the other operator; and who may write the
# Fence itself. To be sourced after operators.sh. (e2e/hosted/trouble.sh needs only lib.sh before it, and calls try_rights.)
# shellcheck disable=SC2154 # variables of lib.sh and operators.sh

served() { # in two parts, because the core group has its own path
  local path accept='Accept: application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList'
  for path in /api /apis; do
    curl -sf --max-time 30 --cacert "$keys/ca.crt" --cert "$keys/admin.crt" --key "$keys/admin.key" -H "$accept" "$server$path" || return 1
  done | jq -c -f e2e/fence/served.jq
}
# find_rights [FILTER]: writes RUN_DIR/rights.tsv. FILTER is a jq program that changes the list of the operator's roles before.
find_rights() {
  served >"$RUN_DIR/served.json" &&
    kubectl get -f manifests/rbac/operator.yaml -f manifests/rbac/operator-hosted.yaml -o json | jq "${1:-.}" |
    jq -r --slurpfile served "$RUN_DIR/served.json" -f e2e/fence/rights.jq >"$RUN_DIR/rights.tsv" &&
    (($(wc -l <"$RUN_DIR/rights.tsv") > 50)) # a short list would prove nothing
}
# certificate_request: prints an object that objects.yaml can't have, because its content must be a valid request.
certificate_request() {
  local request
  request=$(openssl req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout /dev/null -subj /CN=fence 2>/dev/null)
  cat <<YAML
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: fence, labels: {e2e: fence}}
spec:
  request: $(base64 -w 0 <<<"$request")
  signerName: kubernetes.io/kube-apiserver-client
  usages: [client auth]
YAML
}
# approve: creates another one, which must have the uid and the hash of its channel.
approve() {
  kubectl get releasechannel fence -o json | jq '{apiVersion, kind: "Approval", metadata: {name: "fence", labels: {e2e: "fence"}},
    spec: {channel: (.metadata | {name, uid}), releaseHash: .status.releaseHash, wave: "all", gate: "After", decision: "Approve",
      approvedBy: "endstate-admin"}}' | kubectl apply -f -
}

# only_the_leader VERB RESOURCE FOLDER NAMESPACE APIVERSION KIND
only_the_leader() {
  local list=$3 try request fenced accepted
  local -a line
  [[ $4 == - ]] || list+=/namespaces/$4
  for try in 1 2 3 4 5; do # an object may change between the read and the write
    ask admin GET "$list/${2%%/*}" >/dev/null
    request=$(jq -r --arg verb "$1" --arg resource "$2" --arg folder "$3" --arg apiVersion "$5" --arg kind "$6" -f e2e/fence/request.jq \
      "$RUN_DIR/answer-admin") || return 1
    mapfile -t line <<<"$request"
    fenced=$(ask "$idle" "${line[0]%% *}" "${line[0]#* }" "${line[1]}")
    accepted=$(ask "$leading" "${line[0]%% *}" "${line[0]#* }" "${line[1]}")
    [[ $1 == update && $fenced$accepted == *409* ]] || break
  done
  printf 'try %s: %s\nthe leader: %s %s\nthe other: %s %s\n' "$try" "${line[0]}" \
    "$accepted" "$(head -c 600 "$RUN_DIR/answer-$leading")" "$fenced" "$(head -c 600 "$RUN_DIR/answer-$idle")"
  [[ $accepted == 20? || $1$accepted == create409 ]] && was_fenced "$idle" "$fenced"
}

# try_rights FILTER: tries each right with the credentials of `leading` and `idle`, which the caller sets. FILTER: see find_rights.
try_rights() {
  local right where
  local -a rights fields
  : >"$RUN_DIR/rights.tsv"
  check "the operator's rights are found, and what the API server serves for them" find_rights "$@"
  mapfile -t rights <"$RUN_DIR/rights.tsv"
  for right in ${rights[@]+"${rights[@]}"}; do
    IFS=$'\t' read -ra fields <<<"$right"
    where=
    [[ ${fields[3]} == - ]] || where=" in ${fields[3]}"
    check "the leader alone may ${fields[0]} ${fields[1]}$where" only_the_leader "${fields[@]}"
  done
}
story_rights() {
  local leading idle
  leading=$(leader) idle=$(other "$leading")
  check "there is an Approval to ask with" within 45 approve # an API server may need 30 s to know the kind of a parameter
  try_rights .
}

# --- the Fence itself ---
# names_in_fence WHO POD: writes that pod's name into the Fence, as a dry run.
names_in_fence() {
  local path=/apis/endstate.dev/v1alpha1/fences/$fence body answered
  ask admin GET "$path" >/dev/null
  body=$(jq -c --arg pod "$2" '.spec.holder = $pod | .spec.generation += 1 | del(.metadata.managedFields)' "$RUN_DIR/answer-admin")
  answered=$(ask "$1" PATCH "$path?dryRun=All" "$body")
  printf '%s %s\n' "$answered" "$(head -c 600 "$RUN_DIR/answer-$1")"
  [[ $answered == 200 ]]
}
# The policy must refuse it. A missing right or a conflict would prove nothing.
may_not_name() { ! names_in_fence "$@" && grep -qF fence-holder.endstate.dev "$RUN_DIR/answer-$1"; }
grant_hold() { # to "editor"
  kubectl patch clusterrole fence-editor --type json -p '[{"op": "add", "path": "/rules/0/verbs/-", "value": "hold"}]'
}

story_accounts() {
  local leading idle
  leading=$(leader) idle=$(other "$leading")
  check "the operator's account without a pod is refused" keeps_out no-pod
  check "the leader writes its own name into the Fence" names_in_fence "$leading" "${pod[$leading]}"
  check "it can't write another name" may_not_name "$leading" "${pod[$idle]}"
  check "the other operator can't write the leader's name" may_not_name "$idle" "${pod[$leading]}"
  check "the account without a pod can't write any name" may_not_name no-pod "${pod[$idle]}"
  (umask 077 && kubectl create token fence-editor -n default >"$RUN_DIR/editor.token")
  check "nor can a user who may edit fences, but hasn't the verb hold" within 10 may_not_name editor anyone
  check "this user gets the verb hold" grant_hold
  check "and can write any name" within 10 names_in_fence editor anyone
  prints_it() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" leader | tee /dev/stderr | grep -F "${pod[$leading]}"; }
  check "kubectl endstate leader prints its name" prints_it
}
