# shellcheck shell=bash
# Stories: one operator takes over from the other, which was stopped normally, killed, or frozen while it was sending writes. To be sourced
# after operators.sh.
# shellcheck disable=SC2154 # variables of lib.sh, operators.sh and fence_test.sh

story_hand_overs() {
  local i accepted good=0 worst=0
  for ((i = 1; i <= hand_overs; i++)); do
    if ! take_over TERM; then
      worst=$took
      break
    fi
    accepted=$(many "$new" "$writes_at_once" PATCH "$knock" '{}')
    if ((accepted == writes_at_once)); then
      good=$((good + 1))
    else
      say "hand-over $i: $accepted of $writes_at_once accepted; the last answer: $(head -c 400 "$RUN_DIR/answer-$new")"
    fi
    ((took <= worst)) || worst=$took
    start_again "$old" || break
  done
  check "$hand_overs clean hand-overs: right after each, $writes_at_once of $writes_at_once writes of the new leader are accepted" \
    test "$good" = "$hand_overs"
  check "the next leader acts within 10 s after SIGTERM" test "$worst" -le 10000
  measured "from SIGTERM to the next leader's first write, at most" "$worst" 1000 ms
}

# kill_leader CLUSTERS: kills the leader of that many clusters. The goal is the duration of the Lease, a second to take it, and the
# lock-delay of a second.
kill_leader() {
  local goal
  goal=$(kubectl get lease endstate-operator -n endstate-system -o jsonpath='{.spec.leaseDurationSeconds}')
  goal=$(((goal + 2) * 1000))
  check "the leader of $1 is killed: the other acts" take_over KILL
  check "the leader of $1 is killed: the other acts within $((2 * goal / 1000)) s" test "$took" -le $((2 * goal))
  measured "from SIGKILL of the leader of $1 to the next leader's first write" "$took" "$goal" ms
  check "the killed one comes back, and stands by" start_again "$old"
}
story_killed() { kill_leader "one cluster"; }

# The leader is killed while it manages as many clusters as an on-call team has, one of which accepts connections and never answers. All of
# them are this API server: to an operator they are different.
crowd_is_connected() {
  (($(kubectl get clusters.endstate.dev -l e2e=crowd -o json | jq '[.items[]
    | select(any(.status.conditions[]?; .type == "Ready" and .status == "True"))] | length') == crowd - 1))
}
story_crowd() {
  local i hanging=$((PORT_BASE + 84))
  relay_up hanging "$hanging"
  relay_signal hanging STOP
  far_secret default crowd $((PORT_BASE + 443))
  far_secret default crowd-hanging "$hanging"
  for ((i = 1; i <= crowd; i++)); do
    printf '{"apiVersion": "endstate.dev/v1alpha1", "kind": "Cluster", "metadata": {"name": "crowd-%d", "namespace": "default",
      "labels": {"e2e": "crowd"}}, "spec": {"controlPlane": {"type": "External", "kubeconfigSecret": {"name": "%s"}}}}\n' \
      "$i" "$( ((i == 1)) && echo crowd-hanging || echo crowd)"
  done | kubectl create -f - >/dev/null
  check "$((crowd - 1)) of $crowd clusters are Ready, one hangs" within 120 crowd_is_connected
  kill_leader "$crowd clusters"
  kubectl delete clusters.endstate.dev -l e2e=crowd --wait=false >/dev/null
  relay_signal hanging CONT
  relay_down hanging
}

# Prints the number of bytes that operator-b has sent and the relay hasn't read.
stuck_bytes() { ss -Htn "sport = :$relay_port" | awk '{ sum += $2 } END { print sum + 0 }'; }
# Makes a change for which the leader must create many machines, while its relay runs only for moments, until writes are stuck there. Then
# the leader is stopped, too, and the change is undone. So its writes reach the API server when the other operator is the leader, and nobody
# wants these machines any more. Without the fence they would be created: the other operator has not created them, so their names are free.
freeze_with_writes() {
  local deadline=$((SECONDS + 60)) replicas=100 created
  relay_signal fence STOP
  kubectl scale machineset wave --replicas "$replicas"
  # Only creations are sure to reach the fence: a write to a machine that has changed or is gone is refused before that.
  until sleep 0.2 && created=$(kubectl get machines -l pool=wave -o name | wc -l) &&
    ((created > 0 && created <= replicas - 20 && $(stuck_bytes) > 5000)); do
    ((SECONDS < deadline)) || return 1
    if ((created > replicas - 20)); then # on a busy machine a moment can be so long that all writes get through
      replicas=$((replicas + 100))
      kubectl scale machineset wave --replicas "$replicas"
    fi
    relay_signal fence CONT
    sleep 0.01
    relay_signal fence STOP
  done
  kill -STOP "$(process_pid operator-b)"
  kubectl scale machineset wave --replicas 0
  stuck_bytes
}
story_frozen() {
  local i byte
  for ((i = 1; i <= freezes; i++)); do
    check "frozen $i: operator-b leads" make_leader operator-b
    check "frozen $i: it is stopped while its writes are in the relay" freeze_with_writes
    check "frozen $i: the other takes the Fence" within 60 leads operator
    check "frozen $i: the API server knows that" within 10 keeps_out operator-b
    byte=$(audit_size)
    relay_signal fence CONT
    check "frozen $i: the writes arrive now, and the fence refuses them" within 20 fenced_since "$byte"
    sleep 1 # the rest of them
    check "frozen $i: none of them has changed anything" changed_nothing operator-b "$byte"
    kill -CONT "$(process_pid operator-b)"
    check "frozen $i: when it runs again, it stands by" within 30 stands_by operator-b
  done
}
