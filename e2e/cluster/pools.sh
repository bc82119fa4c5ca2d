# shellcheck shell=bash
# Edits a Cluster, and waits for what the operator makes of that. To be sourced after lib.sh.

# cluster_is NAME FILTER: the status is that of the present spec, and passes the filter of jq.
cluster_is() {
  kubectl_admin get clusters.endstate.dev "$1" -o json --request-timeout 10s |
    jq -e "[.status.observedGeneration, .status.resolved.observedGeneration] - [.metadata.generation] == [] and (.status | $2)"
}
is_settled() { # CLUSTER
  cluster_is "$1" '[.conditions[] | select(.status == "True").type] |
    any(. == "Ready") and any(. == "AddonsAvailable") and all(. != "Reconciling" and . != "Stalled")'
}
pools_are_written() { cluster_is prod '.resolved.progress // "" | test("being written") | not'; }
workers_are() { # NUMBER: in all pools of prod, and all of them ready
  kubectl_admin get machinesets.endstate.dev -o json --request-timeout 10s | jq -e --argjson wanted "$1" '
    [.items[] | select(.spec.clusterName == "prod").status] |
    (map(.replicas // 0) | add) == $wanted and (map(.readyReplicas // 0) | add) == $wanted'
}

# edit_pool FILTER: the filter of jq changes the first pool of prod.
edit_pool() {
  local patch
  patch=$(kubectl_admin get clusters.endstate.dev prod -o json | jq -c "{spec: {workers: (.spec.workers | .[0] |= ($1))}}") &&
    kubectl_admin patch clusters.endstate.dev prod --type merge -p "$patch" && within 60 pools_are_written >/dev/null
}

# apply_edit KUBECTL FILE SCRIPT: applies the file as the script of sed changes it, which may be in three lines at most.
apply_edit() {
  local lines
  sed -E "$3" "$2" >"$2.edited" || return
  lines=$(wc -l < <(diff --side-by-side --suppress-common-lines "$2" "$2.edited"))
  ((lines >= 1 && lines <= 3)) || { echo "the edit has $lines lines" && return 1; }
  "$1" apply -f "$2.edited" && mv "$2.edited" "$2"
}
