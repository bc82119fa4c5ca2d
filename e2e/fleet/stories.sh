# shellcheck shell=bash
# What people and accidents do to the fleet, one release after the other. To be sourced after verdict.sh.
#
# The stories read the channel's status to know when to act, as a person would. What has happened to the machines is judged by the record.
# shellcheck disable=SC2154,SC2034 # variables of world.sh, and those of `await`

readonly change_log=$RUN_DIR/changes.jsonl

# channel_is JQ: the status is of the present spec, and the expression is true of it.
channel_is() {
  local fields holds
  fields=$(kubectl get releasechannel "$channel" -o json | jq -r '.metadata.generation as $generation | .status
    | [.observedGeneration == $generation and ('"$1"'), "\(.phase) in wave \(.wave // "-"), \(.updated // 0) of \(.subscribers) clusters",
       (.conditions[]? | select(.type == "Ready") | "\(.reason): \(.message)")] | map(tostring) | join("\u0001")') || return 1
  IFS=$'\001' read -r holds line message <<<"$fields"
  [[ $holds == true ]]
}
explain() { plugin_as alice release status "$channel" --watch=false || true; }

# reach CONDITION...: waits for it, or ends the run. $meanwhile is called before each look.
meanwhile=:
is_reached() { "$meanwhile" && "${wanted[@]}"; }
reach() {
  local -a wanted=("$@")
  await $((60 + ${#clusters[@]} * machines / 3)) is_reached && return
  explain
  fail "not reached: $*"
}
is_released() { channel_is '.phase == "Complete" and .updated == .subscribers'; }
waits_at() { channel_is "any(.waves[]; .name == \"$1\" and .phase == \"WaitingForApproval\")"; }

# release ID PACKAGE: alice's one edit.
release() {
  "$(kubectl_binary)" --kubeconfig "$RUN_DIR/alice.kubeconfig" patch releasechannel "$channel" --type merge \
    -p "$(jq -n --arg id "$1" --arg package "$2" '
      {spec: {release: {id: $id, author: "alice", packages: [{name: "kubelet", versionRef: {name: $package}}]}}}')" >/dev/null
  within 30 channel_is true || fail "the channel doesn't report on the release $1"
}
# approve PERSON WAVE GATE. The API server's policy may see the channel's new status a moment after we do.
approve() { within 10 plugin_as "$1" release approve "$channel" --wave "$2" --gate "$3" || fail "$1 can't approve $2"; }
# The first gate is opened last. From then on, only the order, the soak times and the checks hold a wave back.
approve_ahead() {
  approve bob early Before
  approve bob prod Before
  approve carol prod Before
  approve bob test After
}

generations() { kubectl get hostassignments -o json | jq -r '.items[] | "\(.metadata.uid) \(.metadata.generation)"'; }
story_subscribe() {
  local name
  generations >"$RUN_DIR/generations.txt"
  channel_yaml endstate-admin | kubectl apply -f - >/dev/null
  for name in "${clusters[@]}"; do [[ $name == "$joiner" ]] || subscribe "$name"; done
  reach channel_is ".phase == \"Complete\" and .updated == $((${#clusters[@]} - 1))"
  channel_yaml endstate-admin guarded | kubectl apply -f - >/dev/null
  reach is_released
  check "subscribing has changed no HostAssignment" diff "$RUN_DIR/generations.txt" <(generations)
}

# loop_writes RESOURCE RESULT: of the channel's loop since the operator began. Unlike the record, this has the writes that changed nothing.
loop_writes() {
  curl -fsS "http://127.0.0.1:$((PORT_BASE + 80))/metrics" |
    awk -v series="endstate_writes_total{loop=\"channel\",resource=\"$1\",result=\"$2\"" 'index($0, series) { n += $2 } END { print n + 0 }'
}
# Each gate is left closed for a while, so that a wave that doesn't wait has the time to show it.
story_good() {
  local turns refused own subscribers=$((${#clusters[@]} - 1))
  turns=$(loop_writes clusters "done") refused=$(loop_writes clusters conflict) own=$(loop_writes releasechannels "done")
  release good kubelet-good
  reach waits_at test
  refuses "good: the author can't approve" author plugin_as alice release approve "$channel"
  refuses "good: nor can somebody of another group" sre plugin_as dave release approve "$channel"
  sleep "$gate_seconds"
  plugin_as bob release approve "$channel"
  reach waits_at early
  sleep "$gate_seconds"
  plugin_as bob release approve "$channel"
  reach waits_at prod
  plugin_as bob release approve "$channel"
  sleep "$gate_seconds"
  plugin_as carol release approve "$channel"
  reach is_released
  turns=$(($(loop_writes clusters "done") - turns)) refused=$(($(loop_writes clusters conflict) - refused))
  own=$(($(loop_writes releasechannels "done") - own))
  say "the channel's loop has written $turns times to $subscribers Clusters, with $refused conflicts, and $own times to the channel"
  check "good: the channel's loop has written at most twice for each Cluster" test "$turns" -gt 0 -a "$turns" -le $((2 * subscribers))
  # The cluster's loop writes the same status, so some writes lose the race and are sent again.
  check "good: it had fewer conflicts than Clusters" test "$refused" -lt "$subscribers"
}

story_bad() {
  fault "$victim" WorkFails,package=kubelet-bad
  release bad kubelet-bad
  approve_ahead
  reach channel_is '.phase == "RolledBack"'
  check "bad: the channel names the cluster and the check" \
    channel_is ".history[-1] | .failedWave == \"canary\" and (.message | contains(\"$victim\") and contains(\"errors\"))"
}

# The kills are spread over the work: each is due when another share of the machines has been given the release. The next operator has
# the same identity, so it doesn't wait for the Lease to expire.
killed=0
kill_now() {
  sleep "0.$((RANDOM % 10))"
  kill_operator
  start_operator
  say "kill $((++killed)) of $kills"
}
kill_if_due() { ((killed >= kills || $(given kubelet-next) * (kills + 3) < (killed + 1) * ${#clusters[@]} * machines)) || kill_now; }
is_given_more() { # CLUSTER PACKAGE THAN
  line="waiting for $1 to go on"
  (($(given "$2" "$1") > $3))
}
story_rough() {
  local had lost
  fault "$far" Slow # so that their turns last long enough for something to happen in the middle
  fault "$leaver" Slow
  release rough kubelet-next
  approve_ahead
  meanwhile=kill_if_due
  reach is_given_more "$far" kubelet-next 0
  relay_down far
  note_sight "$far" lost
  say "$far is out of sight"
  lost=$SECONDS
  ((killed >= kills)) || kill_now # the next operator has never seen it

  reach is_given_more "$leaver" kubelet-next 0
  kubectl patch clusters.endstate.dev "$leaver" --type merge -p '{"spec": {"channelRef": null}}' >/dev/null
  say "$leaver has left"

  while ((SECONDS - lost <= deadline)); do sleep 1; done # time out of sight must not count

  # Both want the only place of their wave.
  had=$(given kubelet-next "$far")
  note_sight "$far" back
  relay_up far "$relay_port"
  reach is_given_more "$far" kubelet-next "$had"
  subscribe "$joiner"
  say "$far is back, and $joiner has joined"
  fault "$far" ''
  reach channel_is ".phase == \"Complete\" and .updated == $((${#clusters[@]} - 1))"
  meanwhile=:
  check "rough: the operator was killed $kills times on the way" test "$killed" = "$kills"
}

# As `git revert` would: the release has the id and the versions that it had before.
story_revert() {
  release good kubelet-good
  reach is_released
}
