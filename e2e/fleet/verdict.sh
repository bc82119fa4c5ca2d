# shellcheck shell=bash
# The record of a run, and the claims that judge.awk decides by it. To be sourced after world.sh.
# shellcheck disable=SC2154 # variables of world.sh

readonly watched=(hostassignments approvals releasechannels clusters) record=$RUN_DIR/record.tsv

watch_resource() {
  rm -f "$RUN_DIR/$1.tsv"
  start_process "watch-$1" e2e/fleet/watch.sh "$1"
  disown "$(<"$RUN_DIR/watch-$1.pid")"
  await_process "watch-$1" 30 test -e "$RUN_DIR/$1.tsv"
}
start_watching() {
  local resource
  : >"$RUN_DIR/sight.tsv"
  for resource in "${watched[@]}"; do watch_resource "$resource"; done
}
stop_watching() {
  local resource pid
  for resource in "${watched[@]}" machines; do
    ! pid=$(process_pid "watch-$resource") || kill -- "-$pid" # with its kubectl and jq
  done
}
# note_sight CLUSTER lost|back
note_sight() {
  kubectl get --raw '/api/v1/namespaces?limit=1' |
    jq -r --arg cluster "$1" --arg what "$2" '[.metadata.resourceVersion, now, "Sight", $cluster, $what] | @tsv' >>"$RUN_DIR/sight.tsv"
}
# given PACKAGE [CLUSTER]: prints the number of machines that have been told to run it so far.
given() {
  awk -F '\t' -v package="$1" -v cluster="${2:-}" '
    NR == FNR { if (cluster == "" || $2 == cluster) ours[$1]; next }
    $5 == package && ($4 in ours) && !seen[$4]++ { count++ }
    END { print count + 0 }' "$RUN_DIR/members.tsv" "$RUN_DIR/hostassignments.tsv"
}

record_is_whole() {
  local resource newest
  for resource in "${watched[@]}"; do
    is_running "watch-$resource" || { cat "$RUN_DIR/watch-$resource.log" && return 1; }
    newest=$(kubectl get "$resource.endstate.dev" -A -o json | jq '[.items[].metadata.resourceVersion | tonumber] | max // 0') &&
      (($(awk 'END { print $1 + 0 }' "$RUN_DIR/$resource.tsv") >= newest)) || return 1
  done
}
write_record() {
  local name
  {
    printf '%s\n' "${waves[@]}" | awk -v OFS='\t' '{ print 0, 0, "Wave", $1, $3, $4, $5, $6 }'
    for name in "${clusters[@]}"; do printf '0\t0\tMember\t%s\t%s\t%s\t%s\n' "$name" "${name%-*}" "$machines" "$batch"; done
    awk -F '\t' -v OFS='\t' 'NR == FNR { cluster[$1] = $2; next } { $8 = $7; $7 = cluster[$4]; print }' \
      "$RUN_DIR"/{members,hostassignments}.tsv
    cat "$RUN_DIR"/{approvals,releasechannels,clusters,sight}.tsv
  } | sort --stable --numeric-sort --key 1,1 >"$record"
}

declare -A number_of=([good]=2 [bad]=3 [rough]=4 [revert]=5) kind_of=([good]=forward [bad]=failing [rough]=forward [revert]=revert)
declare -A claim_text=(
  [gates]="no wave has changed before its gates were approved"
  [order]="no wave has changed before the earlier ones had the release"
  [soak]="no wave has changed before the earlier ones had soaked"
  [canary]="each set has waited for its own canary"
  [concurrent]="no wave's maxConcurrent was passed"
  [complete]="every machine of every subscriber ends with the right version"
  [once]="no machine was given a version twice, or one of another release"
  [outsiders]="clusters that don't subscribe were left alone"
  [writes]="a Cluster's status was written at most twice for a turn"
  [contained]="it came to the second wave, and touched no cluster of a later one"
  [alone]="no person had to act"
  [troubled]="one cluster joined, one left, and one was out of sight in the middle of it"
)
judge() { awk -f e2e/fleet/judge.awk -v release="${number_of[$1]}" -v kind="${kind_of[$1]}" "${2:-$record}"; }
figure() { judge "$1" | sed -n "s/^figure $2 //p"; }
# claims RELEASE CLAIM...: in addition to those that hold for every release.
claims() {
  local claim
  for claim in "${@:2}" concurrent complete once outsiders writes; do
    check "$1: ${claim_text[$claim]}" lacks "^broken $claim:" judge "$1"
  done
}

# unlogged LOG: prints what has happened by the record, and is missing in this change log.
unlogged() {
  jq -nrR --slurpfile log "$1" '[inputs | split("\t")] as $record
    | [["Release", "good", "Complete", ["bob", "carol"]], ["Release", "bad", "RolledBack", ["bob"]],
       ["Release", "rough", "Complete", ["bob", "carol"]], ["Release", "good", "Complete", []],
       ($record[] | select(.[2] == "Cluster" and (.[5] | fromjson | .startTime)) | ["Turn", .[3], (.[5] | fromjson | del(.message))]),
       ($record[] | select(.[2] == "HostAssignment" and .[4] != "kubelet-a") | ["Rollout", .[6], .[7]])]
    | unique - [$log[] | [.type] + if .type == "Release" then [.record.release.id, .event, ([.record.approvals[]?.approvedBy] | unique)]
        elif .type == "Turn" then [.name, (.record | del(.message))] else [.name, .record.revision] end]
    | .[] | tojson' "$record"
}

# finds RELEASE CLAIM AWK: the judge says that the claim is broken in a record that this program has falsified. It sees the lines of the
# release, and `began`, the resourceVersion of its edit.
finds() {
  awk -F '\t' -v OFS='\t' -v release="${number_of[$1]}" '
    $3 == "ReleaseChannel" { releases += $4 != id; id = $4; inside = releases == release; if (inside && !began) began = $1 }
    !inside { print; next }
    '"$3"'
    { print }' "$record" | sort --stable --numeric-sort --key 1,1 >"$RUN_DIR/falsified.tsv" &&
    judge "$1" "$RUN_DIR/falsified.tsv" | grep "^broken $2:"
}
# hurried PATTERN: a falsification in which the first change of each of these clusters comes right after the edit.
hurried() { printf '%s' "\$3 == \"HostAssignment\" && \$7 ~ /$1/ && \$5 != \$6 && !seen[\$7]++ { \$1 = began }"; }
# shellcheck disable=SC2016 # awk's columns
judge_can_fail() {
  local assignment='$3 == "HostAssignment"'
  check "falsified: an approval is missing" finds good gates '$3 == "Approval" && $7 == "carol" { next }'
  check "falsified: the author has approved" finds good gates '$3 == "Approval" && $7 == "carol" { $7 = "alice" }'
  check "falsified: a cluster goes ahead of its wave" finds rough order "$(hurried '^canary-1$')"
  check "falsified: no time passes" finds rough soak '{ $2 = 0 }'
  check "falsified: a canary doesn't report" finds good canary "$assignment"' && $7 == "prod-2" { $6 = "-" }'
  check "falsified: a whole wave changes at once" finds good concurrent "$(hurried ^prod-)"
  check "falsified: a cluster is forgotten" finds rough complete "$assignment && \$7 == \"$far\" { next }"
  check "falsified: a machine goes to and fro" finds good once "$assignment"' && !seen++ { print; $5 = "kubelet-a" }'
  check "falsified: a cluster had left before" finds rough outsiders '$4 == "'"$leaver"'" { $5 = "-"; $1 = began }'
  check "falsified: a third write" finds good writes '$3 == "Cluster" && $4 == "prod-2" && !seen++ { print; $6 = "{}" }'
  check "falsified: the bad version in the last wave" finds bad contained "$assignment"' && !seen++ { print; $4 = "other"; $7 = "prod-2" }'
  check "falsified: a person helps" finds bad alone '$3 == "ReleaseChannel" && seen++ { $7++ }'
  check "falsified: nobody is out of sight" finds rough troubled '$3 == "Sight" { next }'
  grep -v "\"$far\"" "$change_log" >"$RUN_DIR/falsified.jsonl"
  check "falsified: the change log lacks a cluster" answers_other '' unlogged "$RUN_DIR/falsified.jsonl"
}
