#!/usr/bin/env bash
# demo.sh: shows the main features on a real API server with a simulated fleet (`make demo`). It starts everything itself, and checks each
# result.
#
#   SIM_HOSTS       number of simulated hosts (default 200)
#   DEMO_SHORT      not empty: 20 machines instead of 100, and 40 hosts; for CI
#   DEMO_PATIENCE   factor for all deadlines, for slow machines (default 1)
#   DEMO_NO_BUILD   not empty: uses the existing programs without building them
#   ENDSTATE_KUBECONFIG, RUN_DIR, PORT_BASE, FLEET_DELAY_SCALE: see hack/up.sh
#
# Each step has a deadline. If a step misses it, the demo prints what is missing, and exits with an error. All processes keep running at the
# end, and the console shows a fleet on port PORT_BASE+82.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"
export FLEET_DELAY_SCALE=${FLEET_DELAY_SCALE:-0.05} # hosts install and wipe 20 times as fast as real ones
if [[ -n ${DEMO_SHORT:-} ]]; then
  export SIM_HOSTS=${SIM_HOSTS:-40}
  start=20 more=30 fewer=24 each=1
else
  export SIM_HOSTS=${SIM_HOSTS:-200}
  start=100 more=150 fewer=120 each=3
fi
readonly set=machineset.endstate.dev/workers good=kubelet-1.34.4 bad=kubelet-1.34.5-bad
kubectl() { kubectl_admin --namespace default "$@"; }
# shellcheck source=e2e/demo/releases.sh
source e2e/demo/releases.sh
# shellcheck source=e2e/demo/showcase.sh
source e2e/demo/showcase.sh

# --- steps --------------------------------------------------------------------------------------------------------------------------------
# A step is begin ..., any number of await ..., end. The table is made from these.
table=()
line='' # what await shows: set by the condition, also when it isn't met yet

now() { date -u +%FT%T.%6NZ; }
begin() {
  step_name=$1 step_began=$SECONDS step_since=$(now)
  printf '\n== %s\n' "$1"
}

# await SECONDS CONDITION: polls the condition (a function that sets `line`) until it holds.
await() {
  local bound deadline shown=$SECONDS
  bound=$(awk -v s="$1" -v f="${DEMO_PATIENCE:-1}" 'BEGIN { printf "%d", s * f }')
  deadline=$((SECONDS + bound))
  until "$2"; do
    if ((SECONDS >= deadline)); then
      [[ ! -t 1 ]] || printf '\n'
      not_reached "$bound"
    fi
    if [[ -t 1 ]]; then
      printf '\r\033[K   %4d s  %s' "$((SECONDS - step_began))" "$line"
    elif ((SECONDS - shown >= 5)); then
      shown=$SECONDS
      printf '   %4d s  %s\n' "$((SECONDS - step_began))" "$line"
    fi
    sleep 0.5
  done
  [[ ! -t 1 ]] || printf '\r\033[K'
  printf '   %4d s  %s\n' "$((SECONDS - step_began))" "$line"
}

not_reached() {
  {
    printf '\nerror: "%s" was not reached within %s s. Where it stands: %s\n\n' "$step_name" "$1" "$line"
    kubectl get cluster.endstate.dev,machineset.endstate.dev -o wide || true
    printf '\nMachines that are not Running:\n'
    kubectl get machine.endstate.dev --no-headers | awk '$4 != "Running"' | head -n 10 || true
    for name in operator fleet; do
      if is_running "$name"; then printf '\n'; else printf '\n%s does not run. ' "$name"; fi
      printf 'The end of %s:\n' "$RUN_DIR/$name.log"
      tail -n 8 "$RUN_DIR/$name.log" || true
    done
  } >&2
  print_table >&2
  exit 1
}

# What the operator wrote since the step began, from the API server's audit log: writes, events, leases, machines.
operator_writes() {
  if [[ -e $RUN_DIR/audit.log ]]; then
    e2e/kubernetes/audit_writes.sh "$step_since" "$(now)" | awk -F '\t' '
      $1 == "endstate-system:endstate-operator" { print $2, $3, $4, $5; found = 1 }
      END { if (!found) print 0, 0, 0, 0 }'
  else
    echo - - - -
  fi
}
end() {
  local took=$((SECONDS - step_began)) writes events leases machines
  read -r writes events leases machines < <(operator_writes)
  step_machines=$machines
  table+=("$(printf '%s\t%s s\t%s\t%s\t%s\t%s' "$step_name" "$took" "$writes" "$events" "$leases" "$machines")")
}
print_table() {
  printf '\n'
  {
    printf 'STEP\tTIME\tAPI WRITES\tEVENTS\tLEASES\tMACHINES TOUCHED\n'
    ((${#table[@]} == 0)) || printf '%s\n' "${table[@]}"
  } | awk -F '\t' '
    { for (i = 1; i <= NF; i++) { cell[NR, i] = $i; if (length($i) > width[i]) width[i] = length($i) } }
    END {
      for (r = 1; r <= NR; r++) {
        text = sprintf("%-" width[1] "s", cell[r, 1])
        for (i = 2; i <= 6; i++) text = text sprintf("  %" width[i] "s", cell[r, i])
        print text
      }
    }'
  printf '(API writes are those of the operator; its events and leases are counted apart. '
  printf 'Machines touched: hosts whose assignment it wrote.)\n'
}

# --- conditions ---------------------------------------------------------------------------------------------------------------------------
# look: one read of the set, taken apart into globals.
look() {
  local fields
  fields=$(kubectl get "$set" -o json | jq -r '
    .spec.replicas as $want | .status as $s | ($s.rollout // {}) as $r
    | [.metadata.generation == $s.observedGeneration, $want, $s.replicas // 0, $s.readyReplicas // 0, $s.upToDateReplicas // 0,
       $r.phase // "-", $r.step // "-", $r.updated // 0, $r.target // 0, $s.currentRevision // "-", $s.updateRevision // "-",
       ([$s.rejectedRevisions[]? | select(.revision == $s.updateRevision) | .message // .reason] | last) // "-",
       (($r.blockedBy // {}) | if .reason then "\(.kind // "") \(.name // "") \(.reason)" else "-" end)]
    | map(tostring) | join("\u0001")') || return 1
  IFS=$'\001' read -r seen want replicas ready updated phase step step_updated target current update rejected blocked <<<"$fields"
  line="ready $ready/$want"
  ((replicas == want)) || line+=", $replicas machines"
  if [[ $current != "$update" || ($phase != Complete && $phase != -) ]]; then
    line+=", updated $updated/$want, rollout $phase at step $step ($step_updated/$target)"
  fi
  [[ $blocked == - ]] || line+=", waits for $blocked"
}
settled() { look && [[ $seen == true ]] && ((ready == want && replicas == want)); }
upgraded() { settled && ((updated == want)) && [[ $phase == Complete && $current == "$update" ]]; }
# As upgraded, but the last rollout may be the one that was rolled back.
back_at_current() { settled && ((updated == want)) && [[ $current == "$update" ]]; }
rolled_back() {
  look || return 1
  [[ $rejected == - ]] || line+=", rejected: $rejected"
  [[ $seen == true && $phase == RolledBack && $rejected != - ]] && ((ready == want))
}
in_the_middle() { look && [[ $phase == Progressing ]] && ((updated >= want / 5 && updated < want * 4 / 5)); }

# None of these may be left in the end; hosts stay, and are free.
left_behind() {
  {
    kubectl get clusters.endstate.dev,machinesets.endstate.dev,machines.endstate.dev,guardledgers.endstate.dev,nodes -o name &&
      kubectl get hostassignments.endstate.dev,machinepackageversions.endstate.dev,changebudgets.endstate.dev -o name &&
      kubectl get releasechannels.endstate.dev,approvals.endstate.dev,controllerrevisions.apps -o name &&
      kubectl get leases -n endstate-system -o name | sed -n '\|/host-|p' &&
      kubectl get hosts.endstate.dev -o json | jq -r '.items[] | select(.spec.consumerRef) | "claimed host/\(.metadata.name)"'
  } | sed -e 's|/.*||' | sort | uniq -c | awk '{ count = $1; $1 = ""; printf "%s%s%s", separator, count, $0; separator = ", " }'
}
nothing_left() {
  local left
  left=$(left_behind) || return 1
  line=${left:-nothing left, all hosts free}
  [[ -z $left ]] || line="left: $line"
  [[ -z $left ]]
}

# --- set-up -------------------------------------------------------------------------------------------------------------------------------
# The Kubernetes binaries and endstate's own are made at once: each has times in which it uses one core, or waits for the network. The agent
# isn't compiled, since simulated hosts have none.
make_programs() {
  local building log=build/demo-build.log
  local -a programs=(endstate-operator endstate-fleet kubectl-endstate)
  mkdir -p build
  NINJA_FLAGS=${NINJA_FLAGS:--j$(nproc)} hack/build.sh release "${programs[@]}" >"$log" 2>&1 &
  building=$!
  e2e/kubernetes/build.sh etcd kubernetes
  ! kill -0 "$building" 2>/dev/null ||
    with_progress "compiling endstate (build/demo-build.log)" build/demo-wait.log tail --pid="$building" -f /dev/null
  wait "$building" || { tail -n 40 "$log" >&2 && fail "endstate could not be compiled"; }
}
[[ -n ${DEMO_NO_BUILD:-} ]] || make_programs
hack/up.sh
hosts() { kubectl get hosts.endstate.dev -o name | wc -l; }
fleet_size=$(hosts)
((fleet_size >= more)) || fail "the fleet has $fleet_size hosts, the demo needs $more: 'make down' and start again"
others=$(kubectl get machines.endstate.dev --all-namespaces -o json |
  jq '[.items[] | select(.metadata.labels | .["endstate.dev/set-name"] != "workers" and .demo == null)] | length')
((others == 0)) ||
  fail "this cluster has $others machines that are not the demo's: 'make down' first, or give another RUN_DIR and PORT_BASE"
# The API server accepts the deletion of a budget when the operator has seen that all its Clusters may go.
delete_everything() { # kubectl's flags
  local -a files=("$@")
  kubectl annotate --overwrite clusters.endstate.dev --all endstate.dev/delete-protection=Cascading >/dev/null
  await 60 is_deletion_accepted
  await 600 nothing_left
}
is_deletion_accepted() { kubectl delete "${files[@]}" --wait=false >/dev/null 2>&1; }

write_subscribers
earlier=(-f manifests/samples -f "$subscribers_file" -f e2e/demo/showcase.yaml --ignore-not-found)
if [[ -n $(kubectl get "${earlier[@]}" -o name) ]]; then
  begin "Clear away what an earlier demo left"
  heal_hosts
  delete_everything "${earlier[@]}"
fi

set_package() { # set_package SLOT VERSION: what a user would do by editing the set
  local index
  index=$(kubectl get "$set" -o json | jq -r --arg slot "$1" '.spec.template.spec.packages | map(.name) | index($slot)')
  kubectl patch "$set" --type json \
    -p "[{\"op\": \"replace\", \"path\": \"/spec/template/spec/packages/$index/versionRef/name\", \"value\": \"$2\"}]" >/dev/null
}
# How many Nodes say that they run this kubelet.
kubelets() {
  kubectl get nodes -o json |
    jq --arg version "${1#kubelet-}" '[.items[] | select(.status.nodeInfo.kubeletVersion | ltrimstr("v") == $version)] | length'
}
ready_nodes() {
  kubectl get nodes -o json | jq '[.items[] | select(any(.status.conditions[]; .type == "Ready" and .status == "True"))] | length'
}
expect() { [[ $1 == "$2" ]] || fail "$step_name: expected $3 to be $2, but it is $1"; }

# --- the story ----------------------------------------------------------------------------------------------------------------------------
begin "Create: a Cluster and $start machines"
sed -E "/^kind: MachineSet$/,/^---$/ s/^(  replicas:) .*/\1 $start/" manifests/samples/*.yaml >"$RUN_DIR/demo.yaml"
kubectl apply -f "$RUN_DIR/demo.yaml" >/dev/null
await 300 settled
expect "$(ready_nodes)" "$start" "the number of Ready Nodes"
end

begin "Scale up to $more"
kubectl scale "$set" --replicas "$more" >/dev/null
await 240 settled
end

begin "Scale down to $fewer"
kubectl scale "$set" --replicas "$fewer" >/dev/null
await 240 settled
end

begin "Upgrade in place by canary steps, the operator killed in the middle: $good"
set_package kubelet "$good"
await 600 in_the_middle
killed=$(process_pid operator) || fail "the operator doesn't run"
kill -KILL "$killed"
say "   operator (PID $killed) killed with SIGKILL at $updated of $want; starting it again"
while is_running operator; do sleep 0.05; done
hack/up.sh >"$RUN_DIR/demo-restart.log" 2>&1 || {
  tail -n 20 "$RUN_DIR/demo-restart.log" >&2
  fail "the operator could not be started again"
}
await 900 upgraded
expect "$(kubelets "$good")" "$fewer" "the number of Nodes with $good"
end

begin "A bad version: stopped and rolled back by itself"
before=$update
set_package kubelet "$bad"
await 600 rolled_back
[[ $rejected == *"$bad"* ]] || fail "$step_name: the status doesn't name $bad: $rejected"
expect "$current" "$before" "the current revision"
expect "$(kubelets "$good")" "$fewer" "the number of Nodes with $good"
end
# The canary step is one machine, and it is the only one that may have been touched.
[[ $step_machines == - ]] || expect "$step_machines" 1 "the number of machines touched"
set_package kubelet "$good" # the spec is the user's: the operator never edits it back
begin "The user takes the bad version out again"
await 120 back_at_current
end

chapter_releases

begin "Delete everything"
delete_everything -f "$RUN_DIR/demo.yaml" -f "$subscribers_file" --ignore-not-found
expect "$(hosts)" "$fleet_size" "the number of Hosts"
end

begin "A fleet to look at: a rollout and a release that wait, a dead rack, a repair"
stop_processes 10 console
start_console console "$RUN_DIR/kubeconfig" --port $((PORT_BASE + 82))
build_showcase "$more"
end

print_table
printf '\nThat was the whole story. endstate still runs: try it yourself (README), or stop it with "make down".\n'
printf 'The next address works once; the last line of %s has the one after it.\n\n' "${RUN_DIR#"$ROOT"/}/console.log"
head -n 1 "$RUN_DIR/console.log"
