#!/usr/bin/env bash
# mutation.sh [--scenario | --check] [NAME...]: removes each check of a namespace from a copy of the source, one at a time, and requires
# that the tests of that check fail. Data of a tenant, or of a business cluster, must not select objects outside the tenant's namespace
# (docs/security.md). If no test fails without a check, nobody would notice its loss. A mutation also fails if the source no longer has
# its text: when a check or a test case is renamed, edit the list below.
#
#   NAME        of the mutations below; default: all of them
#   --check     compiles nothing: verifies for all mutations that each text is in its file exactly once, and that the test case exists.
#               Takes a second; `hack/lint.sh seams` runs it
#   --scenario  plays e2e/scenarios/tenancy_test.sh with real identities on two real API servers against the mutated source instead of
#               the unit tests, and requires that it fails in the named case. Only of those mutations that have such a case, about two
#               minutes each:
#                 hack/mutation.sh --scenario host-uid claim join-meta
#               Ports: MUTATION_PORT_BASE (default 28000), and 100 below.
#
# The copy is in build/mutation, and is brought up to date by content. Most of what is compiled comes from ccache.
# Prints "ok - CASE" or "not ok - CASE"; exit code 1 if one did not hold. `make trouble` calls it.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=hack/source_copy.sh
source "$ROOT/hack/source_copy.sh" mutation
cd "$ROOT"
play=tests
[[ ${1:-} != --@(scenario|check) ]] || { play=${1#--} && shift; }
chosen=("$@")

# --- the mutations ---
# mutation NAME PROGRAM CASE FILE TEXT INSTEAD [FILE TEXT INSTEAD]...: PROGRAM's test CASE fails without the TEXT. PROGRAM `scenario`: CASE
# is one of tenancy_test.sh.
all_mutations() {
  local may_speak="may_speak_of(connection, host->metadata.name_space)"
  local crossing="two namespaces: no claim, hand-over or quarantine crosses them"
  local never="a Host of another namespace is never written to, whatever the caches say"
  local wakes="what a business cluster says wakes nobody outside the namespace of its Cluster"
  local wakes_host="what a business cluster says wakes no Host outside the namespace of its Cluster"
  local indexes=controllers/common/indexes.cpp machine=controllers/machine/loop/loop.cpp enrolment=controllers/enrolment/loop/loop.cpp
  local -a claim=("$indexes" "consumer && consumer->name_space == h.metadata.name_space ?" "consumer ?")
  local -a lookup=("$machine" "hosts_named(s.view, name_space, former)" "hosts_named(s.view, {}, former)")
  local -a write=(controllers/machine/pass.cpp ": host.metadata.name_space == own.name_space;" ": !own.name_space.empty();")
  local -a speak=("$indexes" "connection.substr(0, connection.find('/')) == name_space" "!name_space.empty()")

  # A free Host is found by a uid that a business cluster names; the lookup, the write, and both.
  mutation host-uid-lookup loop_tests "$crossing" "${lookup[@]}"
  mutation host-uid-write plan_tests "$never" "${write[@]}"
  mutation host-uid loop_tests "$crossing" "${lookup[@]}" "${write[@]}"
  mutation host-uid scenario "b's cluster doesn't claim a's host by a forged assignment" "${lookup[@]}" "${write[@]}"
  # A claim is believed.
  mutation claim loop_tests "$crossing" "${claim[@]}"
  mutation claim loop_tests "a claim by a Machine of another namespace leads nowhere" "${claim[@]}"
  mutation claim scenario "but a claim across namespaces leads nowhere" "${claim[@]}"
  mutation claim-write plan_tests "$never" $indexes "claim && claim->name_space == m.metadata.name_space &&" "claim &&"
  # A rule of the API server, which no unit test sees.
  mutation join-meta scenario "the admin of a namespace doesn't take the meta cluster as his" manifests/policies/tenants.yaml \
    "authorizer.group('endstate.dev').resource('clusters').check('join-meta').allowed()" "true"

  # Quarantine that a released assignment lifts.
  mutation quarantine loop_tests "$crossing" $machine \
    "hosts_named(s.view, key.name_space, a->metadata.name)" "hosts_named(s.view, {}, a->metadata.name)"
  # What is woken: the rules, and where they are asked.
  mutation speaks loop_tests "$wakes" "${speak[@]}"
  mutation speaks loop_tests "$wakes_host" "${speak[@]}"
  mutation wake-node loop_tests "$wakes" $machine "if ($may_speak) enqueue_consumer" "enqueue_consumer"
  mutation wake-named loop_tests "$wakes" $machine "&& may_speak_of(connection, key.name_space)" ""
  mutation wake-kubelet loop_tests "$wakes_host" $enrolment "hosts_by_name, node))
          if (is_managed(*host) && $may_speak)" "hosts_by_name, node))
          if (is_managed(*host))"
  mutation wake-host loop_tests "$wakes_host" $enrolment "hosts_by_name, (after ? after : before)->metadata.name))
    if (is_managed(*host) && $may_speak)" "hosts_by_name, (after ? after : before)->metadata.name))
    if (is_managed(*host))"
  # What a set owns, adopts, asks.
  mutation owner loop_tests "what stands in another namespace is no part of a set, whatever owner it names" $indexes \
    "return path(name_space, set_uid)" "return path(name_space.substr(0, 0), set_uid)"
  mutation owner loop_tests "another namespace's revision or MetricSource wakes no set" $indexes \
    "return path(name_space, set_uid)" "return path(name_space.substr(0, 0), set_uid)"
  mutation adoption plan_tests "a machine is adopted only if it has no owner and all that the set selects" \
    controllers/machine_set/adoption.cpp "machine.metadata.name_space == set.metadata.name_space && " ""
  mutation metric-source loop_tests "another namespace's revision or MetricSource wakes no set" controllers/machine_set/loop/loop.cpp \
    "set->metadata.name_space == meta.name_space && asks" "asks"
  # Whose account counts a business cluster's word, and who is named as an endpoint's holder.
  mutation account loop_tests "a business cluster's word counts in its own Cluster's account, whatever it names" \
    controllers/guard/loop/ledger_guard_fleets.cpp \
    "const auto slash = connection.find('/'); slash != std::string_view::npos" "const auto slash = connection.find('/'); slash == 0"
  mutation endpoint plan_tests "only a running Hosted Cluster holds an endpoint; one of another namespace isn't named" \
    controllers/cluster/hosted/children/site.cpp \
    "other->metadata.name_space == cluster.metadata.name_space ?" "!other->metadata.name_space.empty() ?"
  # The right to take roles away without a permit ends at endstate-system.
  mutation roles loop_tests \
    "enrolment needs no permit for its tokens, its hosts' roles and approvals, but for all other objects of these kinds" \
    controllers/guard/loop/disruptive.cpp \
    "a.get<write::Delete>() && a.name_space == api::system_namespace" "a.get<write::Delete>()"
}

# --- the copy ---
put_back() { # FILE TEXT INSTEAD...: with a time of its own, so that it is compiled again
  while (($# > 0)); do
    cp "$ROOT/$1" "$tree/$1"
    shift 3
  done
}

# --- what is looked at ---
run_case() { "$tree/build/release/$1" -w NoTests --durations no "${2//,/\\,}"; } # a comma parts two names
case_fails() { # PROGRAM CASE: it ran, and an assertion of it did not hold
  local output
  if output=$(run_case "$@" 2>&1); then
    echo "it passes without the check" && return 1
  fi
  tail -n 3 <<<"$output"
  grep -q '^test cases:.* failed' <<<"$output"
}
scenario_fails() { # CASE
  local output
  if output=$(cd "$tree" && RUN_DIR='' BUILD_BIN='' TEST_PORT_BASE=${MUTATION_PORT_BASE:-28000} e2e/scenarios/tenancy_test.sh 2>&1); then
    echo "it passes without the check" && return 1
  fi
  grep -F 'not ok - ' <<<"$output"
  grep -qxF "not ok - $1" <<<"$output"
}

wanted() { # NAME PROGRAM
  [[ ${2/*_tests/tests} == "$play" ]] || return 1
  ((${#chosen[@]} == 0)) || [[ " ${chosen[*]} " == *" $1 "* ]]
}
survives() { # PROGRAM CASE EDITS...: fails unless the case falls
  local program=$1 case_=$2
  shift 2
  while (($# > 0)); do
    take_out "$1" "$2" "$3" || return 1
    shift 3
  done
  if [[ $program == scenario ]]; then build programs && scenario_fails "$case_"; else build "$program" && case_fails "$program" "$case_"; fi
}
played=0
mutation() {
  local name=$1 program=$2 case_=$3
  wanted "$name" "$program" || return 0
  played=$((played + 1))
  check "$name: without it fails: $case_" survives "$program" "$case_" "${@:4}"
  put_back "${@:4}"
}
with_the_checks() { # each case passes as long as nothing is taken out
  local failed=0
  mutation() { ! wanted "$1" "$2" || run_case "$2" "$3" || failed=1; }
  all_mutations
  return "$failed"
}

# --- without compiling ---
# Prints the names of all test cases, one a line. A name may be several literals on several lines, so each file is read as one line (-z).
unit_cases() {
  local literal='"([^"\\]|\\.)*+"'
  git grep -lz --untracked TEST_CASE -- '*_test.cpp' |
    xargs -0 grep -hozP "(?m)^\w*TEST_CASE\w*\(([\w:]+,)?\s*\K$literal(\s*$literal)*+" |
    sed -zE 's/"\s+"//g; s/^"|"$//g; s/\\(.)/\1/g' | tr '\0' '\n'
}
scenario_cases() { grep -oP '\b(check|refuses) "\K[^"]+' e2e/scenarios/tenancy_test.sh; }
names_exist() (
  status=0 unit=$(unit_cases) scenario=$(scenario_cases)
  mutation() { # as above, but it only looks for the names
    local name=$1 cases=$unit case_=$3
    [[ $2 != scenario ]] || cases=$scenario
    grep -qxF -- "$case_" <<<"$cases" || { echo "$name: there is no test case of this name: $case_" && status=1; }
    shift 3
    while (($# > 0)); do
      has_once . "$1" "$2" || status=1
      shift 3
    done
  }
  all_mutations
  exit "$status"
)

if [[ $play == check ]]; then
  check "each mutation's text is in its file once, and its test case exists" names_exist
  finish
fi
copy_source
if [[ $play == tests ]]; then
  build loop_tests plan_tests || fail "the copy of the source doesn't compile"
  passes() (with_the_checks) # apart: what it calls a mutation is another thing
  check "with the checks every case passes" passes
fi
all_mutations
((played > 0)) || fail "no such mutation: ${chosen[*]}"
finish
