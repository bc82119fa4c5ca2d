# shellcheck shell=bash
# An undo on a bad night: a tenth of the Nodes isn't Ready, one cluster is paused, one is out of sight, one has a set of the type Recreate,
# and a GitOps tool applies the undone release again and again. To be sourced after stories.sh.
# shellcheck disable=SC2154,SC2034 # variables of world.sh, and those of `await`

readonly night_record=$RUN_DIR/night.tsv paused=early-3 recreated=early-2 git_seconds=10

# The hosts of every tenth machine. Recreate would give theirs to new machines, so its cluster has none of them.
break_nodes() {
  local namespace
  kubectl get machines.endstate.dev -A -o json | jq -r --arg spared "$recreated" '.items | (length / 10 | round) as $count
    | map(select(.spec.clusterName != $spared)) | sort_by(.spec.clusterName) | . as $all
    | range($count) | $all[. * ($all | length) / $count | floor] | [.metadata.namespace, .status.hostRef.name, .metadata.uid] | @tsv' \
    >"$RUN_DIR/broken.tsv"
  local -a hosts
  cut -f 1 "$RUN_DIR/broken.tsv" | sort -u | while read -r namespace; do
    mapfile -t hosts < <(awk -v namespace="$namespace" '$1 == namespace { print $2 }' "$RUN_DIR/broken.tsv")
    kubectl annotate hosts.endstate.dev -n "$namespace" --overwrite "${hosts[@]}" fleet.endstate.dev/fault=NodeNotReady >/dev/null
  done
}
are_broken() {
  local count
  count=$(kubectl get nodes -o json | jq '[.items[].status.conditions[] | select(.type == "Ready" and .status == "False")] | length') ||
    return 1
  line="$count Nodes aren't Ready"
  ((count >= $(wc -l <"$RUN_DIR/broken.tsv")))
}

applied_at=0
apply_from_git() {
  ((SECONDS - applied_at >= git_seconds)) || return 0
  applied_at=$SECONDS
  release night kubelet-night
}

write_night_record() {
  {
    awk -v OFS='\t' '{ print 0, 0, "Broken", $3 }' "$RUN_DIR/broken.tsv"
    awk -v OFS='\t' '{ print 0, 0, "Machine", $1, $2, "-", "ADDED" }' "$RUN_DIR/members.tsv"
    printf '0\t0\tHeld\t%s\n' "$paused" "$far"
    printf '0\t0\tSize\t%s\n' "$((${#clusters[@]} * machines))"
    cat "$RUN_DIR"/{machines,hostassignments,releasechannels}.tsv
  } | sort --stable --numeric-sort --key 1,1 >"$night_record"
}
night_verdict() { awk -f e2e/fleet/night.awk "${1:-$night_record}"; }
night_figure() { night_verdict | sed -n "s/^figure $1 //p"; }
are_back() { # FIGURE
  write_night_record
  line="$(night_figure "$1") machines are still to come back"
  [[ $line == '0 '* ]]
}

story_night() {
  local name
  subscribe "$leaver"
  fault "$leaver" ''
  for name in "$leaver" "$far"; do # like the others, so that their broken Nodes don't use all of it up
    kubectl patch machineset "$name" --type merge -p "{\"spec\": {\"rollout\": {\"maxUnavailable\": $((2 * batch))}}}" >/dev/null
  done
  kubectl patch machineset "$recreated" --type merge -p '{"spec": {"rollout": {"type": "Recreate"}}}' >/dev/null
  reach channel_is ".phase == \"Complete\" and .updated == ${#clusters[@]}"
  watch_resource machines
  fault prod-4 Slow # so that the undo meets a rollout

  meanwhile=apply_from_git
  apply_from_git
  approve_ahead
  reach is_given_more prod-4 kubelet-night 0
  break_nodes # not before: each set would wait for its broken machines, and the release would be an easy time to beat
  kubectl annotate clusters.endstate.dev "$paused" endstate.dev/paused=true >/dev/null
  reach are_broken
  relay_down far
  check "night: the undo is accepted" plugin_as alice release undo "$channel"
  fault prod-4 ''
  reach are_back healthy_left
  reach channel_is '.history[-1].release.id == "night"'
  check "night: the channel says that what Git applies was undone" \
    channel_is '.history[-1].undone and any(.conditions[]; .type == "Ready" and (.message | contains("were rolled back before")))'
  check "night: it names the paused cluster, and how to resume it" \
    within 30 channel_is "any(.clusters[]; .name == \"$paused\" and (.message | contains(\"kubectl\")))"

  kubectl annotate clusters.endstate.dev "$paused" endstate.dev/paused- >/dev/null
  relay_up far "$relay_port"
  reach are_back left
  meanwhile=:
}

# night_finds CLAIM AWK: the claim is broken in a record that this program has falsified.
night_finds() {
  awk -F '\t' -v OFS='\t' -v CONVFMT=%.3f "$2 { print }" "$night_record" >"$RUN_DIR/falsified.tsv" &&
    night_verdict "$RUN_DIR/falsified.tsv" | grep "^broken $1:"
}
# shellcheck disable=SC2016 # awk's columns
judge_night() {
  local undone='$3 == "ReleaseChannel" { seen += $4 == "night"; if (seen && $4 != "night") undone = 1 }'
  check "night: after the undo no further machine got the version" lacks '^broken spread:' night_verdict
  check "night: the healthy machines were back in no more time than the release had taken" lacks '^broken time:' night_verdict
  check "night: the paused and the unseen cluster had the version, and Git applied it again" lacks '^broken troubled:' night_verdict
  check "falsified: a machine gets the version again" night_finds spread \
    "$undone"' undone && $3 == "HostAssignment" && $5 == "kubelet-good" { print; $2 += 60; $4 = "other"; $5 = "kubelet-night" }'
  check "falsified: the way back is slow" night_finds time "$undone"' undone && $3 == "HostAssignment" { $2 += 3600 }'
}
night_summary() {
  say "night: the release took $(night_figure there) s to reach $(night_figure reached) machines; the healthy ones were back after" \
    "$(night_figure back) s; $(night_figure late) got it after the undo"
}
