#!/usr/bin/env bash
# run.sh: tests an upgrade of endstate while a simulated fleet is running (`make upgrade`). An earlier release creates the machines, from
# its image and chart. Then the present chart and operator replace it.
#
#   idle      until a user changes something, the new operator must give no grant and write no spec
#   rollout   in the middle of a rollout: the used windows of its budget go on after the upgrade, and after a rollback
#
# Users upgrade from the previous release, and roll back only to it. The earlier formats are played to show that their stored data opens.
#
#   UPGRADE_FROM      the folder of a release (written by `make release`), or a git reference, from which a release is built first
#                     (default: all released formats, one after the other)
#   UPGRADE_FORMATS   the git references that this default means
#   E2E_STORIES       which of the two (default: both)
#   UPGRADE_HOSTS     number of machines (default 200, at least 20)
#   UPGRADE_WATCH     for how many seconds the new operator is watched in `idle` (default 60)
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/upgrade} PORT_BASE=${PORT_BASE:-28000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
hosts=${UPGRADE_HOSTS:-200}
present=$BUILD_BIN

if [[ -z ${UPGRADE_FROM:-} ]]; then
  for format in ${UPGRADE_FORMATS:-7ba4c7f 4189df8 e6e33655 5bbda60c 26ec9261}; do
    UPGRADE_FROM=$format e2e/upgrade/run.sh || cases_failed=1
  done
  finish
fi

# --- the release before ---
# shellcheck source=e2e/upgrade/image.sh
source e2e/upgrade/image.sh
from=$(e2e/upgrade/release.sh "$UPGRADE_FROM")
chart=$(find "$from" -name 'endstate-[0-9]*.tgz') image=$(find "$from" -name 'endstate-operator-*.oci.tar')
[[ -f $chart && (-f $image || -x $from/endstate-operator) ]] || fail "$from holds no chart and operator of one release"
earlier=$RUN_DIR/bin
[[ -f $image ]] || earlier=$(realpath "$from")

# The chart's own pods find no node here: the operator runs beside the cluster, as its ServiceAccount.
helm() { "$(helm_binary)" --kubeconfig "$RUN_DIR/kubeconfig" --namespace endstate-system "$@"; }
install_chart() { helm "$1" endstate "$2" --create-namespace --set nodeSelector.nowhere=here --timeout 120s; }
start_operator() { BUILD_BIN=$1 WITHOUT_INSTALL=1 hack/up.sh; } # FOLDER
ready_are() { answers "$1" kubectl_admin get machineset workers -n default -o jsonpath='{.status.readyReplicas}'; }
export SIM_HOSTS=$hosts FLEET_DELAY_SCALE=0

start_fleet() {
  local samples=(manifests/samples/{change_budget,cluster,machine_set,packages,runtimes}.yaml) # earlier releases lack only one field
  hack/down.sh
  rm -rf "$RUN_DIR"
  mkdir -p "$RUN_DIR"
  if [[ -f $image ]]; then
    unpack_image "$image" "$RUN_DIR/image"
    programs_of "$earlier" "$RUN_DIR/image"
  fi
  e2e/kubernetes/up.sh
  check "the chart of $UPGRADE_FROM is installed" install_chart install "$chart"
  kubectl_admin apply --server-side -f manifests/rbac/fleet.yaml >/dev/null
  check "its operator runs" start_operator "$earlier"
  sed -E -e "/^kind: MachineSet$/,/^---$/ s/^(  replicas:) .*/\1 $hosts/" "${samples[@]}" |
    kubectl_admin apply -f - >/dev/null
  check "$hosts machines are ready" within 300 ready_are "$hosts"
}

# --- idle ---
# What stands for the fleet's desired state: specs, labels and annotations, but no status.
desired() {
  kubectl_admin get machinesets,machines,hosts,hostassignments,controllerrevisions,changebudgets,nodes --all-namespaces -o json |
    jq -S '[.items[] | {kind, name: .metadata.name, uid: .metadata.uid, generation: .metadata.generation, spec, data, revision,
      notes: (if .kind == "ControllerRevision" then .metadata.annotations // {} | del(.["endstate.dev/completion"]) else null end),
      labels: .metadata.labels, taints: .spec.taints}]'
}
metric() {
  curl -sf "http://127.0.0.1:$((PORT_BASE + 80))/metrics" |
    awk -v name="$1" 'index($1, name) == 1 { sum += $2 } END { print sum + 0 }'
}
# Writes of the operator to anything but a status, an event or a lease. Dry runs write nothing. A patch of a ControllerRevision records
# which one is current; `desired` shows if it does more.
spec_writes() {
  jq -r --arg since "$since" 'select(.stageTimestamp >= $since)
    | select((.user.username | endswith(":endstate-operator")) and .objectRef.subresource == null)
    | select(.requestURI | contains("dryRun=All") | not)
    | select(.verb != "patch" or .objectRef.resource != "controllerrevisions")
    | select(.objectRef.resource | IN("machinesets", "machines", "hosts", "hostassignments", "controllerrevisions", "nodes", "pods"))
    | "\(.verb) \(.objectRef.resource)/\(.objectRef.name) \(.responseStatus.code)"' "$RUN_DIR"/audit*.log
}
nothing_moved() { desired >"$RUN_DIR/after.json" && diff "$RUN_DIR/before.json" "$RUN_DIR/after.json"; }

# Package versions are immutable, so a sample that has changed needs a new name.
earlier_samples_apply() {
  kubectl_admin apply -f manifests/samples/hosted/package.yaml &&
    git archive "$UPGRADE_FROM" manifests/samples | tar -x -C "$RUN_DIR" &&
    kubectl_admin apply --dry-run=server --validate=strict -R -f "$RUN_DIR/manifests/samples"
}

story_idle() {
  sleep 15 # what is only reported late is written, too
  desired >"$RUN_DIR/before.json"
  since=$(date -u +%FT%T.%6NZ)
  check "the present chart is installed over it" install_chart upgrade charts/endstate
  stop_processes 20 operator
  check "the present operator runs" start_operator "$present"
  say "watching it for ${UPGRADE_WATCH:-60} s"
  sleep "${UPGRADE_WATCH:-60}"
  check "it leads" answers 1 metric endstate_leader
  check "it gave no grant" answers 0 metric endstate_guard_grants_total
  check "it wrote no spec" answers '' spec_writes
  check "the fleet's desired state is what it was" nothing_moved
  check "all machines are ready" ready_are "$hosts"
  allow_deletions kubectl_admin >/dev/null
  kubectl_admin scale machineset workers -n default --replicas $((hosts - 5)) >/dev/null
  check "a set is scaled by it" within 120 ready_are $((hosts - 5))
  if git merge-base --is-ancestor 5bbda60c "$UPGRADE_FROM" 2>/dev/null; then # manifests keep working from format 4 on
    check "the samples of the earlier release apply over the present ones" earlier_samples_apply
  fi
}

# --- rollout ---
allow_updates() { # NUMBER in an hour
  kubectl_admin patch changebudget default --type json \
    -p '[{"op": "replace", "path": "/spec/limits/0/windows", "value": [{"durationSeconds": 3600, "max": '"$1"'}]}]' >/dev/null
}
updated() {
  kubectl_admin get machines -n default -o json | jq '[.items[].status.packages[]? | select(.actual.name == "kubelet-1.34.4")] | length'
}
stops_at() { within 120 answers "$1" updated && holds 5 answers "$1" updated; }
of_ledger() { kubectl_admin get guardledger hz-a -n default -o jsonpath="{.status.$1}"; }
is_before() { [[ ! -d $UPGRADE_FROM ]] && ! git merge-base --is-ancestor "$1" "$UPGRADE_FROM"; } # COMMIT
explain() { kubectl_admin get guardledgers,machinesets -n default -o json | jq -c '.items[].status'; }

story_rollout() {
  allow_updates 4
  kubectl_admin patch machineset workers -n default --type json \
    -p '[{"op": "replace", "path": "/spec/template/spec/packages/1/versionRef/name", "value": "kubelet-1.34.4"}]' >/dev/null
  check "a rollout uses up a window of 4" stops_at 4
  within 60 answers '' of_ledger grants || true # those of the first four
  allow_updates 6
  check "two more updates are granted" within 60 answers_other '' of_ledger grants
  stop_processes 20 operator
  check "the present chart is installed in the middle of it" install_chart upgrade charts/endstate
  check "the present operator runs" start_operator "$present"
  check "it finishes what was granted, and knows that the window is full" stops_at 6
  allow_updates 8
  check "it goes on when the limit is raised" stops_at 8
  check "it trusts the ledger" answers '' of_ledger distrusted
  if is_before 26ec9261; then return; fi

  stop_processes 20 operator
  check "the chart is rolled back" helm rollback endstate --timeout 120s
  check "the earlier operator runs" start_operator "$earlier"
  check "it lets no more go" holds 10 answers 8 updated
  allow_updates 10
  check "it goes on when the limit is raised" stops_at 10
  check "it trusts the ledger" answers '' of_ledger distrusted
}

usual='idle rollout'
if is_before 4189df8; then usual=idle; fi # format 1 has a fleet of its own, whose agents are too old for an update
trap hack/down.sh EXIT
for story in ${E2E_STORIES:-$usual}; do
  require_stories "$story"
  say "--- $story, from $UPGRADE_FROM"
  start_fleet
  "story_$story"
done
finish
