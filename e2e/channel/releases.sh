# shellcheck shell=bash
# Stories: releases of the channel `stable` through the Clusters `test` and `prod`, with a gate for two people before the second one. Each
# story begins where the one before has ended. To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

# look: remembers the channel as a person sees it now. Decisions are about what was seen last.
look() { kubectl_admin get releasechannel stable -o json >"$work/seen.json"; }
# decides WHO NAME [JQ]: creates an Approval of the gate with kubectl. JQ changes its spec.
decides() {
  jq --arg who "$1" --arg name "$2" '{apiVersion, kind: "Approval", metadata: {$name}, spec: ({channel: (.metadata | {name, uid}),
    releaseHash: .status.releaseHash, wave: "prod", gate: "Before", decision: "Approve", approvedBy: $who} | '"${3:-.}"')}' \
    "$work/seen.json" | kubectl_as "$1" create -f - "${@:4}"
}
could_decide() { decides "$1" dry-run . --dry-run=server; }
# is_refused TEXT WHO [JQ]: the policy sees a channel some milliseconds after the operator has written it, so this waits for the text.
is_refused() { within 10 gives 1 "$1" decides "$2" dry-run "${3:-.}" --dry-run=server; }
gate_has() { # APPROVER...: the release waits at the gate, and counts exactly these people
  local people
  people=$(jq -cn '$ARGS.positional' --args "$@")
  channel_has stable ".status.wave == \"prod\" and (.status.waves[1] | .phase == \"WaitingForApproval\" and .approvedBy // [] == $people)"
}
needs_people() {
  kubectl_as gina patch releasechannel stable --type=json -p '[{"op": "add", "path": "/spec/waves/1/approval/count", "value": '"$1}]"
}
comes_to_gate() { within 30 gate_has && look; }
ends() { within 30 channel_has stable ".status.phase == \"$1\""; }
both_run() { runs test "$@" && runs prod "$@"; }
no_approvals() { is_absent kubectl_admin get approvals; }

story_subscribing() {
  local before name
  before=$(generations)
  channel "name: stable" "$(release one gina 1.34.3)" | kubectl_as gina create -f - >/dev/null
  for name in test prod; do subscribe "$name" stable && follow "$name" runtime kubelet; done >/dev/null
  check "the first release waits at the gate, although the Clusters run it" comes_to_gate
  check "the policy knows the channel" within 45 could_decide bob # an API server may need 30 s to know the kind of a parameter
  check "one person approves with the plugin" endstate_as bob release approve stable --comment "runs here already"
  check "another one with kubectl" decides carol carol-one
  check "release status follows it to its end" endstate_as bob release status stable --timeout 30s
  check "the sets follow the channel" within 15 says machineset/prod Subscribed=True Subscribed
  check "changing versionRef to fromChannel has touched no machine" answers "$before" generations
}

story_approvals() {
  releases alice stable two 1.34.4 >/dev/null
  check "the next release goes through the first wave, and waits" within 30 gate_has
  check "the first wave has it" runs test 1.34.4
  check "refused: an approval for an older release" is_refused "spec.releaseHash is not the status.releaseHash" bob
  look
  check "release status says what it waits for, with exit code 3" \
    gives 3 "0 of 2 approvals by the group sre" endstate_as carol release status stable --watch=false
  check "refused: by the author" is_refused "alice is the author of release two" alice
  refuses "also with the plugin" "is the author of release two" endstate_as alice release approve stable
  check "refused: from the wrong group" is_refused "only members of the group sre" dave
  refuses "also with the plugin" "group sre" endstate_as dave release approve stable
  check "refused: a Reject from the wrong group" is_refused "only members of the group sre" dave '.decision = "Reject"'
  check "refused: in another's name" is_refused 'set spec.approvedBy to "bob"' bob '.approvedBy = "carol"'
  check "refused: for a wave that doesn't exist" is_refused "name one of test, prod" bob '.wave = "production"'
  check "refused: for a wave without gates" is_refused "has no gate Before" bob '.wave = "test"'
  check "refused: for a gate that the wave lacks" is_refused "has no gate After" bob '.gate = "After"'
  check "an approval for a channel that doesn't exist is stored" decides dave orphan '.channel.name = "none"'
  check "the operator deletes it, and those of the first release" within 15 no_approvals

  check "one person approves twice" eval 'decides bob bob-1 && decides bob bob-2'
  check "which counts once" within 15 gate_has bob
  refuses "the author can't delete the decision of another" "this is the decision of bob" kubectl_as alice delete approval bob-1
  check "he deletes one himself" kubectl_as bob delete approval bob-1
  check "a governor deletes the other" kubectl_as gina delete approval bob-2
  check "which takes the approval back" within 15 gate_has

  check "he approves again" decides bob bob-3
  check "which counts" within 15 gate_has bob
  check "a governor edits the gate" needs_people 3
  check "refused: an approval of the gate as it was" is_refused "spec.releaseHash is not the status.releaseHash" carol
  check "his approval is deleted" within 15 no_approvals
  check "she takes the edit back" needs_people 2
  check "which doesn't bring his approval back" comes_to_gate

  kubectl_admin delete validatingadmissionpolicybinding approvals.endstate.dev >/dev/null
  check "without the binding, the API server takes an approval from the wrong group" within 10 decides dave dave-unchecked
  check "and one by the author, and a right one" eval 'decides alice alice-unchecked && decides bob bob-unchecked'
  check "the channel says that none counts" within 30 says releasechannel/stable Stalled=True ApprovalsNotEnforced approvals.endstate.dev
  sleep 1 # times of creation have whole seconds
  kubectl_admin apply --server-side --field-manager=endstate-install -f manifests/policies/releases.yaml >/dev/null
  check "the binding is back" is_refused "only members of the group sre" dave
  sleep 2 # the operator can't know in which second it came into force
  check "a new approval is accepted" within 10 decides carol carol-two
  check "and counts, but those from the time without the binding don't" within 30 gate_has carol
  check "the second wave has had nothing so far" runs prod 1.34.3
  kubectl_as bob delete approval bob-unchecked --ignore-not-found >/dev/null
  check "a second person approves" endstate_as bob release approve stable --wave prod --gate Before
  check "the release completes" ends Complete
  check "both waves have it" both_run 1.34.4
  check "the history says who has approved it" \
    channel_has stable '.status.history[-1].approvals | map(.approvedBy) | sort == ["bob", "carol"]'
}

story_rejection() {
  releases alice stable three 1.34.4 1.7.27 >/dev/null
  check "a third release waits at the gate" comes_to_gate
  check "the first wave has it" runs test 1.34.4 1.7.27
  check "the author could reject it" within 10 decides alice dry-run '.decision = "Reject"' --dry-run=server
  check "one person rejects it" endstate_as bob release reject stable --comment "leaks memory"
  check "it is rolled back" ends RolledBack
  check "the channel says why" says releasechannel/stable Stalled=True ReleaseRejected bob
  check "both waves have the release before" both_run 1.34.4
  check "release status says so, with exit code 1" gives 1 "leaks memory" endstate_as bob release status stable --watch=false
  check "release history names the decisions" gives 0 "carol" endstate_as bob release history stable
}

as_the_manual_says() (
  # shellcheck disable=SC2317 # the page's commands call it
  kubectl() { endstate_as alice "${@:2}"; }
  run_from_page docs/tasks/take-back.md "In all clusters of a channel"
)
story_way_back() {
  refuses "an approver can't undo a release" "cannot patch" endstate_as bob release undo stable
  check "a releaser undoes the rejected one, by the commands of 'Roll back a change'" as_the_manual_says
  check "the channel names the last complete versions" has '.spec.release.packages | map(.versionRef.name) | sort ==
    ["containerd-1.7.20", "kubelet-1.34.4"]' releasechannel stable
  check "which is complete" ends Complete
  check "she pauses the channel" endstate_as alice release pause stable
  check "the channel says so" within 15 says releasechannel/stable Paused=True Paused
  check "she goes back to the first ones" releases alice stable one 1.34.3
  check "the channel has seen it" within 15 channel_has stable '.status.phase == "Paused"'
  check "nothing changes during the pause" holds 1 both_run 1.34.4
  check "she resumes the channel" endstate_as alice release resume stable
  check "the way back needs no approval" ends Complete
  check "both waves are back" both_run 1.34.3
  check "release status as JSON" prints '.status | .phase == "Complete" and .history[-1].wayBack and .updated == 2' \
    endstate_as carol release status stable --watch=false -o json
}

story_fleet() {
  local version
  version=$(kubectl_admin get --raw /version | jq -r .gitVersion)
  table() { endstate_as bob fleet "$@" | tr -s ' '; }
  check "fleet shows what runs where" gives 0 "default prod $version stable prod one Complete 2/2 kubelet-1.34.3, containerd-1.7.20" table
  check "and which Cluster has lost its channel" gives 0 "ChannelNotFound 2/2 kubelet-1.34.4" table
  check "it selects by labels" prints '[.clusters[].name] == ["test"]' endstate_as bob fleet -l tier=test -o json
  check "as JSON" prints '[.clusters[] | [.name, (.packages[] | select(.slot == "kubelet") | .version, .machines)]] ==
    [["lab", "kubelet-1.34.4", 2], ["prod", "kubelet-1.34.3", 2], ["test", "kubelet-1.34.3", 2]]' endstate_as bob fleet -o json
  check "as CSV" answers "namespace,cluster,kubernetes,controlPlane,channel,wave,release,state,slot,version,machines
default,prod,$version,,stable,prod,one,Complete,kubelet,kubelet-1.34.3,2
default,prod,$version,,stable,prod,one,Complete,runtime,containerd-1.7.20,2" endstate_as bob fleet -l tier=prod -o csv
}

story_made_again() {
  local waves
  releases gina stable four 1.34.3 1.7.27 >/dev/null
  check "a fourth release waits at the gate" comes_to_gate
  check "one person approves" within 10 decides bob bob-four
  check "which counts" within 15 gate_has bob
  waves=$(jq -c .spec.waves "$work/seen.json")
  kubectl_as gina delete releasechannel stable >/dev/null
  channel "name: stable" "$(release four gina 1.34.3 1.7.27)" "$waves" | kubectl_as gina create -f - >/dev/null
  check "the channel is deleted and made again: his approval is void" within 30 gate_has
  check "refused: an approval for the channel that was deleted" is_refused "deleted and made again" carol
  check "the second wave has had nothing" runs prod 1.34.3
}
