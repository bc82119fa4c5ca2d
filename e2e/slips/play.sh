# shellcheck shell=bash
# Makes the slips of table.sh, takes their ways back, and judges them. To be sourced after e2e/kubeadm/lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

# shellcheck source=e2e/slips/table.sh
source "$ROOT/e2e/slips/table.sh"

# These functions work on the row in act, kind, space, name and detail.
is_inside() { [[ $space == prod:* ]]; }
on_object() {
  local kubectl=kubectl_admin namespace=${space#prod:}
  ! is_inside || kubectl=kubectl_prod
  "$kubectl" "$1" "$kind" "$name" --namespace "${namespace/#-/default}" "${@:2}"
}
set_spec() { on_object patch --type json -p "$(jq -c '[{op: "replace", path: "/spec", value: .spec}]')"; }
remove_field() { on_object patch --type json -p "[{\"op\": \"remove\", \"path\": \"$1\"}]"; }
pool_path() { echo "/spec/workers/$(jq "[.spec.workers[].name] | index(\"$detail\")" <<<"$saved")"; }
empty_pool() { on_object patch --type json -p "[{\"op\": \"add\", \"path\": \"$(pool_path)/replicas\", \"value\": 0}]"; }
slip() {
  case $act in
    remove) remove_field "$detail" ;;
    unslot) remove_field "/spec/template/spec/packages/$(jq "[.spec.template.spec.packages[].name] | index(\"$detail\")" <<<"$saved")" ;;
    scale) if [[ $kind == Cluster ]]; then empty_pool; else on_object scale --replicas 0; fi ;;
    unpool) remove_field "$(pool_path)" ;;
    apply) jq -s ".[$detail]" "$site/manifests" | set_spec ;;
    delete) on_object delete --wait=false ;;
    unlabel) on_object label "$detail-" ;;
  esac
}

create_again() {
  jq 'del(.status, .metadata["uid", "resourceVersion", "creationTimestamp", "finalizers"])' <<<"$saved" | kubectl_admin create -f - ||
    on_object get
}
has_let_go() { lacks orphan on_object get -o 'jsonpath={.metadata.finalizers}'; }
has_own_ledger() {
  local uid
  uid=$(on_object get -o 'jsonpath={.metadata.uid}') && kind=GuardLedger answers "$uid" on_object get -o 'jsonpath={.spec.clusterUID}'
}
# As docs/protection.md says.
way_back() {
  result=undone
  if declare -F own_way_back >/dev/null && needs_own_way_back; then
    own_way_back
    return
  fi
  if is_inside; then
    way_back_inside
    return
  fi
  case $act/$kind in
    delete/MachineSet) on_object delete --cascade=orphan --ignore-not-found --timeout 120s && create_again ;;
    delete/Cluster)
      on_object delete --cascade=orphan --wait=false && within 60 has_let_go && remove_field /metadata/finalizers && create_again &&
        patiently 60 has_own_ledger
      ;;
    delete/Machine | delete/Host | delete/*Version | delete/Lease | delete/GuardLedger | delete/HostAssignment | delete/Approval)
      result=harmless
      ;;
    delete/*) if within 5 on_object get; then result=harmless; else create_again; fi ;;
    unlabel/*) on_object label "$detail=$(jq -r --arg key "$detail" '.metadata.labels[$key]' <<<"$saved")" ;;
    *) within 60 set_spec_back ;;
  esac
}
machine_uids() { kubectl_admin get machines -A -o 'jsonpath={.items[*].metadata.uid}'; }
is_back() { answers '' on_object get -o 'jsonpath={.metadata.deletionTimestamp}'; }
is_back_or_gone() { is_back || ! on_object get; }
# endstate makes its objects in a Hosted cluster again. A lane's `reopen` does that for an adopted one. No machine may be replaced.
way_back_inside() {
  local before limit=180
  before=$(machine_uids)
  if [[ $kind == Node ]]; then
    in_host "${name%%.*}" systemctl restart kubelet && patiently 60 is_back || return 1
    jq -r '.metadata.annotations | to_entries[] | select(.key | endswith("/cri-socket")) | "\(.key)=\(.value)"' <<<"$saved" |
      while read -r socket; do on_object annotate "$socket"; done
  elif declare -F reopen >/dev/null && ! within 15 is_back; then
    patiently 120 is_back_or_gone && reopen || return 1
  else
    result=harmless
    case $kind/$name in
      */hostassignments.*) ;;
      Namespace/*) limit=240 ;; # a silent agent is noticed after 3 minutes
      *) limit=660 ;;           # machines stay Ready without it, so it takes ten minutes (docs/protection.md)
    esac
  fi
  patiently "$limit" is_back && patiently 240 machines_are_ready && answers "$before" machine_uids
}
machines_are_ready() { kubectl_admin wait machines --all --all-namespaces --for condition=Ready --timeout 1s; }
set_spec_back() { set_spec <<<"$saved"; }

# If every machine of a set is being deleted and holds a last pod, none of these pods has a place to go.
let_one_go() {
  kubectl_admin get machines -o json | jq -r '.items | map(select(.status.hostRef)) |
    select(length > 1 and all(.metadata.deletionTimestamp and
    any(.status.conditions[]; .reason == "DrainHeld")))[0].metadata.name' |
    while read -r held; do kubectl_admin annotate machine "$held" endstate.dev/exclude-node-draining=true; done
}
has_recovered() { is_unharmed || { let_one_go && false; }; }

# A pod that is being deleted may still answer.
is_unharmed() {
  diff "$RUN_DIR/ground" <(ground) && answers '' kubectl_admin get pods -A -o 'jsonpath={.items[*].metadata.deletionTimestamp}' && is_whole
}
# An earlier slip may have replaced the object by another of its kind.
find_object() {
  on_object get ||
    name=$({ inner_deletions && deletions; } | awk -v row="delete $kind $space ${name::12}" 'index($0, row) == 1 { print $4; exit }')
  saved=$(on_object get -o json)
}
play_slip() {
  local act=$1 kind=$2 space=$3 name=$4 detail=${5:-} saved answer
  find_object || return 1
  if ! answer=$(slip 2>&1); then
    result=refused
    [[ $answer != *"Policy 'live-"* && $answer != *"Policy 'pool-sets"* ]] || result=protected
    echo "$answer" && grep -qiE 'forbidden|invalid' <<<"$answer"
    return
  fi
  sleep 4 # the operator and the agents act within a second
  way_back && sleep 1 && patiently 420 has_recovered
}

# In a Hosted cluster, each of these objects is missing for up to ten minutes. So they are deleted together, and the lane waits once.
repaired_slowly='^delete ((ClusterRole|ValidatingAdmissionPolicy)(Binding)? prod:|CustomResourceDefinition prod:- fences)'
on_row() {
  local act kind space name
  read -r act kind space name <<<"$1"
  "${@:2}"
}
play_together() { # ROW...
  local row before
  before=$(machine_uids)
  for row in "$@"; do on_row "$row" slip || return 1; done
  sleep 4
  for row in "$@"; do patiently 660 on_row "$row" is_back || return 1; done
  patiently 240 machines_are_ready && answers "$before" machine_uids && patiently 420 has_recovered
}

# play_slips REGEX: it ends at the first harm, after which nothing could be judged.
play_slips() {
  local rows slow=() row result before=$cases_failed record=${SLIPS_RECORD:-$site/slips.tsv}
  ground >"$RUN_DIR/ground"
  mapfile -t rows < <(all_slips | grep -E -- "${SLIPS:-$1}")
  check "there are slips to make" test "${#rows[@]}" -gt 0
  touch "$record"
  mapfile -t rows < <(printf '%s\n' "${rows[@]}" | grep -vxFf <(cut -f 2 "$record"))
  declare -F reopen >/dev/null || mapfile -t slow < <(printf '%s\n' "${rows[@]}" | grep -E "$repaired_slowly")
  for row in "${rows[@]}"; do
    if [[ $row == "${slow[0]:-}" ]]; then
      check "at once: $(printf '%s; ' "${slow[@]}")all come back" play_together "${slow[@]}"
      ((cases_failed == before)) || return 0
      printf 'harmless\t%s\n' "${slow[@]}" >>"$record"
    elif ! grep -qxF -- "$row" <(cut -f 2 "$record"); then
      # shellcheck disable=SC2086 # its words
      check "$row" play_slip $row
      ((cases_failed == before)) || return 0
      printf '%s\t%s\n' "$result" "$row" >>"$record"
    fi
  done
  cut -f 1 "$record" | sort | uniq -c
}

# What both lanes ask of all Clusters and sets.
all_are_ready() {
  kubectl_admin get clusters.endstate.dev,machinesets.endstate.dev -A -o json --request-timeout 10s | jq -e '.items | length > 1 and
    all(.status.observedGeneration == .metadata.generation and any(.status.conditions[]; .type == "Ready" and .status == "True") and
      all(.status.conditions[]; .type != "AddonsReady" or .status == "True"))'
}
member_ground() { sha256sum "$hosts/h2"/etc/kubernetes/pki/{ca,sa,etcd/ca}.key && stat -c %i "$hosts/h2/var/lib/etcd/member"; }
