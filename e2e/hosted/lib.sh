# shellcheck shell=bash
# What the stories of e2e/hosted/run.sh wait for, and the client that writes and reads meanwhile. To be sourced after hack/lib.sh.
# shellcheck source=e2e/lib.sh
source "$ROOT/e2e/lib.sh"
business= # the cluster that a story is about
kubectl_meta() { kubectl_admin --namespace prod "$@"; }
kubectl_hosted() { "$(kubectl_binary)" --kubeconfig "$RUN_DIR/$business.kubeconfig" "$@"; }
# patch_cluster NAME SPEC-JSON
patch_cluster() { kubectl_meta patch clusters.endstate.dev "$1" --type merge -p "{\"spec\":$2}" >/dev/null; }
kill_pod() { kubectl_meta delete pod "$1" --grace-period=0 --force >/dev/null 2>&1; }
report_ok() { printf 'ok - %s\n' "$*"; } # a line a case: .ci/run counts them
now_ms() { printf '%s' "$((${EPOCHREALTIME/./} / 1000))"; }

# await SECONDS WHAT COMMAND...: polls; prints how long it took.
await() {
  local bound=$(($1 * ${E2E_PATIENCE:-1})) what=$2 began
  shift 2
  began=$(now_ms)
  if ! within "$bound" "$@"; then
    kubectl_meta get clusters.endstate.dev,pods -o wide >&2 || true
    kubectl_meta get clusters.endstate.dev,machinesets.endstate.dev,machines.endstate.dev -o json | jq -c '
      .items[] | [.metadata.name, .status.phase, .status.blockedBy,
        (.status.conditions[]? | select(.status != "True") | [.type, .reason, .message])]' >&2 || true
    fail "not within $bound s: $what"
  fi
  took=$(($(now_ms) - began))
  report_ok "$(printf '%-78s %6d.%d s' "$what" "$((took / 1000))" "$((took / 100 % 10))")"
}
status() { kubectl_meta get clusters.endstate.dev "$business" -o json | jq -er "$1"; }
# volume_of CLAIM: its folder on this machine.
volume_of() {
  printf '%s/volumes/%s' "$RUN_DIR" \
    "$(kubectl_meta get persistentvolumeclaim "$1" -o jsonpath='{.spec.volumeName}' | sed 's/^volume-//')"
}
ready() {
  status '.metadata.generation == .status.observedGeneration and any(.status.conditions[]; .type == "Ready" and .status == "True")'
}
released() { [[ $(status '.status.controlPlane.packageVersion') == "$1" ]] && ready; }
rolled_back() {
  [[ $(status '.status.controlPlane.rejectedPackageVersion // ""') == "$1" ]] &&
    [[ $(status '.status.history[-1].result') == RolledBack ]] && ready
}
stalled() { [[ $(status '.status.conditions[] | select(.type == "Stalled") | select(.status == "True") | .reason') == "$1" ]]; }
not_stalled() { status 'any(.status.conditions[]; .type == "Stalled" and .status == "False")'; }
gone() {
  local kinds=clusters.endstate.dev,deployments,statefulsets,services,poddisruptionbudgets,networkpolicies,secrets
  kinds+=,persistentvolumeclaims,jobs
  is_absent kubectl_meta get "$kinds" -l "endstate.dev/cluster-name=$1" && is_absent kubectl_meta get "clusters.endstate.dev/$1"
}
issuer() { openssl x509 -noout -issuer -in <(kubectl_meta get secret "$business-etcd-server" -o jsonpath='{.data.tls\.crt}' | base64 -d); }

take_kubeconfig() {
  (umask 077 &&
    kubectl_meta get secret "$business-kubeconfig" -o jsonpath='{.data.value}' | base64 -d >"$RUN_DIR/$business.kubeconfig")
}

# --- the client ---
start_prober() {
  : >"$RUN_DIR/probe.txt"
  start_process prober "$ROOT/e2e/hosted/prober.sh" "$RUN_DIR/$business.kubeconfig" "$RUN_DIR/probe.txt"
}
# judge WHAT SECONDS: no request took longer, and every written object is there.
judge() {
  local bound=$(($2 * ${E2E_PATIENCE:-1})) worst count lost there
  await 60 "  the client has written enough" enough
  stop_processes 10 prober
  count=$(wc -l <"$RUN_DIR/probe.txt")
  worst=$(sort -k2 -n "$RUN_DIR/probe.txt" | tail -n 1 | cut -d ' ' -f 2)
  there=$(kubectl_hosted get configmaps -n default -o name)
  lost=$(comm -23 <(cut -d ' ' -f 3 "$RUN_DIR/probe.txt" | sort) <(sort <<<"${there//configmap\//}") | wc -l)
  say "$1: $count objects written and read, the slowest took $worst s, $lost lost"
  ((lost == 0)) || fail "$1: objects were lost"
  awk -v worst="$worst" -v bound="$bound" 'BEGIN { exit !(worst <= bound) }' || fail "$1: a request took longer than $bound s"
  report_ok "$1: nothing lost, no request longer than $bound s"
  kubectl_hosted delete --raw /api/v1/namespaces/default/configmaps >/dev/null
}
enough() { (($(wc -l <"$RUN_DIR/probe.txt") > 50)); }
