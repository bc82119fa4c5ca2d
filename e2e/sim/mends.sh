#!/usr/bin/env bash
# mends.sh [--check] [NAME...]: puts faults that endstate once had back into a copy of the source, one at a time, and requires that the
# simulation's judge finds each of them. If it doesn't, the judge lacks a check, or the stories lack a move.
#
#   NAME         of the faults below; default: all of them
#   --check      compiles nothing: verifies for all faults that each text is in its file exactly once
#   MENDS_SEEDS  how many seeds are played at most, besides those of failed_seeds.txt (default 1000)
#   MENDS_FIRST  the first one (default 1)
#
# The copy is in build/mends, and is compiled once: each text becomes a call that computes the value with and without the mend, and returns
# the second if the environment variable TAKEN_OUT names the fault. So a fault's story is told by
#   TAKEN_OUT=NAME build/mends/tree/build/release/whole_sim --first SEED
#
# Each seed is first played with all mends, and must pass. That also shows for which faults the two values ever differ. Only those are
# played with this seed, since the others would repeat the same story. Prints "ok - NAME: ..." or "not ok - NAME: ..."; exit code 1 if a
# fault isn't found.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=hack/source_copy.sh
source "$ROOT/hack/source_copy.sh" mends
cd "$ROOT"

# --- the faults ---
# fault NAME FILE TEXT INSTEAD [FILE TEXT INSTEAD]...: the fault is back if the expression TEXT has the value of INSTEAD. Both are always
# computed, so they must have no side effects, and their type needs ==. If the expression is in its file more than once, TEXT has some of
# its surroundings, and the expression stands between two @.
# breach INVARIANT NAME ...: the same, but the fault is only found if it breaks this invariant.
repair_faults() {
  local holds=controllers/repair/holds.cpp workflow=controllers/repair/workflow.cpp rules=controllers/model/rules.cpp
  local facts=controllers/machine_set/facts.cpp orders=controllers/machine/repair/orders.cpp
  fault deadlock-is-rolled-out $facts "!is_new" true
  fault request-takes-first-rule $rules "fits_request(rule, machine)" true
  fault second-fault-stops-repair $holds "unhealthy_for(repair, *policy, count.unhealthy) > limit" "count.unhealthy > limit"
  fault isolated-machine-rejects-revision $facts "if (@was_never_well(f)@)" false
  fault replace-begins-in-freeze $holds "deletions_->refusal(machine)" std::nullopt \
    controllers/machine_set/consent/deletions.cpp "!names.contains(name.view())" true
  fault healed-machine-is-drained $orders "has_recovered(p)" false
  fault dead-rack-stops-other-repairs $holds "!is_in_group(member_of(*m, host), suspects)" true \
    $holds "!explained.by_person(*m, host, faults)" true
  fault dead-rack-makes-cluster-suspected controllers/repair/diagnosis/diagnosis.cpp "!is_in_group(m, before_)" true
  fault recovered-but-not-ready $workflow "needs_gates && has_failing_gate(*c_.machine, c_.machine->status.signs)" \
    "signs.empty() && has_failing_gate(*c_.machine, c_.machine->status.signs)"
  fault old-acknowledgement-silences-call controllers/repair/writes/case_writes.cpp \
    "!repair.metadata.annotations.get(api::annotation::acknowledge).empty()" false
  fault open-repair-hides-worse-fault controllers/repair/plan.cpp "!later.takes_over && later.untold.empty()" true
  fault isolation-is-only-reported $workflow "reconcile::is_true(machine.conditions, api::condition::isolated)" true
  fault broken-host-is-claimed-again $orders "p.in.repair->status.suspects_host.value_or(false)" false
  fault rollout-and-repair-wait-for-ever $holds \
    "s_.since(std::max({rollout.last_progress_time, rollout.step_start_time, began})) >= api::progress_deadline(set->spec.rollout)" false
  fault deleted-repair-reboots-again $holds "std::none_of(s.repairs.begin(), s.repairs.end(), is_it)" false
  # These two were faults of the sample policy.
  fault restart-delays-reboot $workflow "order.timeout = @timeout_of(c, step)@" \
    "step.step == RepairStepType::restart_service ? std::chrono::seconds(600) : timeout_of(c, step)"
  fault silent-agent-has-no-rule $rules "longest.count() > 0" 'longest.count() > 0 || rule.name == "agent" || rule.name == "other"'
  fault planned-reboot-is-repaired $holds "!is_planned_downtime(machine, since, s.now)" true
}
people_faults() {
  local set=controllers/machine_set
  fault lost-revisions-stay-lost $set/revisions.cpp "|| @use.machines == 0@ ||" true
  fault lost-status-skips-canary $set/revisions.cpp "has_machines && is_past_unknown(s_) ? recorded_current(s_) : nullptr" nullptr \
    $set/revisions.cpp "others.empty()" true
  fault pause-lets-waiting-machines-go controllers/model/consent.cpp "!is_asked_for_in_pause(set, machine, operation, revision)" false
  fault abort-waits-for-end-of-pause $set/plan.cpp "is_aborted_in_pause(s, revisions)" false
  fault omitted-replicas-mean-one $set/settings/size.cpp "!set.status.desired_replicas" true \
    $set/settings/size.cpp "api::replicas(*s.set)" "api::replicas(s.set->spec)"
  fault longer-drain-comes-too-late $set/settings/in_place.cpp "return @timeouts_edited_@" "timeouts_edited_ && !m.metadata.deleting()"
  fault drain-does-not-cordon controllers/machine/outside/cordon.cpp "!recorded || refused" true
  fault new-machine-is-never-repaired controllers/model/rules.cpp "|| @has_failed_creation(machine)@" false
  fault failed-operation-leaves-host-off controllers/bmc/plan.cpp "else if (@is_on_due(p.host)@)" false
  fault scale-down-empties-racks $set/rollout/delete_order.cpp "racks_[rack.first]" 0 \
    $set/rollout/delete_order.cpp "centers_[center_of(rack.first)]" 0
  fault host-of-lost-machine-stays-claimed controllers/host/plan.cpp "!s_.missing" true
}
availability_faults() {
  local guard=controllers/guard
  breach limits waiting-machine-passes-set-limit $guard/plan.cpp "limit->unavailable <= limit->allowed" true
  breach limits recreate-costs-no-availability $guard/outage.cpp "emptied_by(*m->machine, 1) > 0" false
  breach limits lost-assignment-costs-no-availability controllers/model/verdict.cpp "ready.reason == why::packages_pending" false
  breach permit old-report-is-assigned-again controllers/machine/outside/restore.cpp "|| @may_have_gone_on(p)@" false
  breach limits lost-status-counts-as-available controllers/model/verdict.cpp \
    "(has_installed_host || machine.metadata.generation > 1)" false
}
# Those of stories of releases.
release_faults() {
  local turns=controllers/channel/turns.cpp
  breach way-back git-brings-undone-release-back controllers/model/history.cpp "is_condemned(*before)" "has_failed(*before)"
  breach way-back undo-does-not-stop-rollouts controllers/model/history.cpp "if (@record == nullptr@ ||" true \
    controllers/model/history.cpp "return @record != nullptr@;" false \
    controllers/model/consent.cpp "!channel::goes_back(cluster)" true $turns "if (@rollback@) return true;" false \
    $turns "if (@!is_condemned(*record)@ ||" "!has_failed(*record)" controllers/channel/waves.cpp "!all_ended && @p.is_on_trial()@" true \
    controllers/model/turn.cpp "!same_versions(content_of(channel->spec.release), turn.release)" false
  breach way-back way-back-waits-for-places $turns "!is_rollback(p, *c, debt)" true $turns "&& @!c->is_on_way_back()@" true
  breach way-back lost-status-forgets-undo controllers/channel/record.cpp "history.empty() || is_older" false
  breach status recreate-ends-without-successors controllers/machine_set/rollout/forward.cpp "r.facts.live_count() < r.replicas" false
  breach gate soak-passes-with-unwell-nodes controllers/channel/endings.cpp "!c.run.unwell.empty()" false
}
# For the invariants that no blindfold breaks (blindfold.hpp).
invented_faults() {
  breach permit update-takes-no-lock controllers/machine/plan_update.cpp "!p.in_service" true
  breach leader former-leader-goes-on reconcile/run/lease.cpp "if (@led@) changed(false)" false \
    reconcile/run/sender.cpp "lease->time_to_act(env_.now().mono)" "lease->generation() < 0 ? 0s : 10s" \
    reconcile/sim/sim_fence.cpp "fence.holder != asking_" "probe && fence.holder != asking_"
  breach owners drain-takes-over-cordon controllers/machine/outside/cordon.cpp \
    "is_unschedulable(*p.in.node)" "cordoned_by_us(*p.in.node)"
}

names=() edits=() # edits: NAME FILE TEXT INSTEAD...
declare -A must_break=() stories_of=() # by name
stories=machines
fault() {
  local name=$1
  names+=("$name")
  stories_of[$name]=$stories
  shift
  while (($# > 0)); do
    edits+=("$name" "$1" "$2" "$3")
    shift 3
  done
}
breach() {
  must_break[$2]=$1
  fault "${@:2}"
}
each_edit() { # COMMAND: calls it with NAME FILE TEXT INSTEAD, and fails at the end if a call has failed
  local i status=0
  for ((i = 0; i < ${#edits[@]}; i += 4)); do "$1" "${edits[@]:i:4}" || status=1; done
  return "$status"
}

# --- the copy ---
write_switch() {
  cat >"$tree/mend.hpp" <<'END'
#pragma once
#include <cstdio>
#include <cstdlib>
#include <set>
#include <string_view>
#include <type_traits>

template <class T>
T mend(const char* fault, T with, std::type_identity_t<T> without) {
  if (with == without) return with;
  static std::set<std::string_view> told;
  if (told.insert(fault).second) std::fprintf(stderr, "differs %s\n", fault);
  static const char* const taken_out = std::getenv("TAKEN_OUT");
  return taken_out != nullptr && std::string_view(taken_out) == fault ? without : with;
}
END
}
is_there() { has_once . "$2" "${3//@/}"; }
make_switchable() {
  local before='' expression=$3 after=''
  [[ $3 != *@* ]] || IFS=@ read -r before expression after <<<"$3"
  take_out "$2" "${3//@/}" "$before::mend(\"$1\", ($expression), ($4))$after" || return 1
  grep -qxF '#include "mend.hpp"' "$tree/$2" || sed -i '1i #include "mend.hpp"' "$tree/$2"
}

# --- playing ---
play() ( # SEED [NAME], of the kind in $stories
  ulimit -t 300 # seconds of CPU time: with a fault, a loop may never come to rest
  TAKEN_OUT=${2:-} "$tree/build/release/whole_sim" --first "$1" --stories 0 --kind "$stories" 2>&1
)
status=0
declare -A tries=() # by name, of the faults that aren't found yet: the seeds that were played with it
try_fault() {       # SEED NAME
  local output pattern="not ok - (seed $1 [a-z ]*breaks '([a-z-]+)'[^"$'\n'"]*)"
  tries[$2]=$((tries[$2] + 1))
  if output=$(play "$@"); then return 0; fi
  if [[ ! $output =~ $pattern ]]; then
    warn "$2: seed $1 ends without a verdict: ${output##*$'\n'}"
  elif [[ ${must_break[$2]:-${BASH_REMATCH[2]}} == "${BASH_REMATCH[2]}" ]]; then
    echo "ok - $2: ${BASH_REMATCH[1]}"
    unset "tries[$2]"
  fi
}
try_seed() {
  local mended name open=()
  for name in "${!tries[@]}"; do [[ ${stories_of[$name]} != "$stories" ]] || open+=("$name"); done
  ((${#open[@]} > 0)) || return 0
  if ! mended=$(play "$1"); then
    echo "not ok - seed $1 fails with all mends, and is left out"
    status=1
    return 0
  fi
  for name in "${open[@]}"; do
    if grep -qxF "differs $name" <<<"$mended"; then try_fault "$1" "$name"; fi
  done
}

# Prints "STORIES SEED". Those that once failed and those with a plot (plots.hpp) come first, since they find the rare faults.
seeds_in_order() {
  grep -v '^#' e2e/sim/failed_seeds.txt
  seq "$first" $((first + count - 1)) | awk '{ print !/2$/, $0 }' | sort -sk1,1 | awk '{ print "machines", $2; print "releases", $2 }'
}

repair_faults
people_faults
availability_faults
invented_faults
stories=releases release_faults
if [[ ${1:-} == --check ]]; then
  each_edit is_there || fail "edit the list of faults in e2e/sim/mends.sh"
  echo "ok - each mend's text is in its file once"
  exit 0
fi
first=${MENDS_FIRST:-1} count=${MENDS_SEEDS:-1000} chosen=("$@")
[[ $first =~ ^[1-9][0-9]{0,17}$ ]] || fail "MENDS_FIRST must be a number from 1, not '$first'"
[[ $count =~ ^[1-9][0-9]{0,8}$ ]] || fail "MENDS_SEEDS must be a number from 1, not '$count'"
(($# > 0)) || chosen=("${names[@]}")
for name in "${chosen[@]}"; do
  [[ " ${names[*]} " == *" $name "* ]] || fail "no such fault: $name"
  tries[$name]=0
done

copy_source
write_switch
each_edit make_switchable || fail "edit the list of faults in e2e/sim/mends.sh"
build whole_sim || fail "the copy of the source doesn't compile"
while ((${#tries[@]} > 0)) && read -r stories seed; do try_seed "$seed"; done < <(seeds_in_order)
for name in "${chosen[@]}"; do
  [[ -v tries[$name] ]] || continue
  echo "not ok - $name: not found in seeds $first to $((first + count - 1)); its mend changes a value in ${tries[$name]} of them"
  status=1
done
exit "$status"
