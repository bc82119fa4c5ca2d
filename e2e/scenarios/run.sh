#!/usr/bin/env bash
# run.sh SCRIPT...: plays scenarios side by side, and begins them in this order. hack/test.sh calls it.
#
#   TEST_JOBS        how many run at a time, at most (default: 6; fewer with one core or less than 2 GiB of free memory for each)
#   TEST_SECONDS     how long one may take (default 1200)
#   TEST_PORT_BASE   where their ports begin (default 17000; 500 for each job)
#   TEST_RESULTS     the file that gets a line "<passed> <failed> <skipped> <what>" for each
#
# A scenario waits most of its time, but its deadlines need a processor when it is due. So a third or later one begins only while the
# processors have time to spare, and a slow or busy machine plays fewer at once.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/test} PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=hack/results.sh
source "$ROOT/hack/results.sh"
cd "$ROOT"

most=${TEST_JOBS:-$(awk -v cores="$(nproc)" '/^MemAvailable:/ {
  n = int($2 / 2 ^ 21); if (n > 3 * cores) n = 3 * cores; print (n > 6 ? 6 : n < 2 ? 2 : n) }' /proc/meminfo)}
[[ $most =~ ^[1-9][0-9]?$ ]] || fail "TEST_JOBS must be a number from 1 to 99, not '$most'"
limit=${TEST_SECONDS:-1200}
[[ $limit =~ ^[1-9][0-9]*$ ]] || fail "TEST_SECONDS must be a number from 1, not '$limit'"
pids=() names=() began=() stopped=() # of those that run, by their slots
failed=0

# Prints the ticks in which our processors were idle or worked at a low priority, and all their ticks (proc_stat(5)).
ticks() {
  awk '
    /^Cpus_allowed_list:/ {
      for (i = split($2, ranges, ","); i > 0; i--)
        for (cpu = range[split(ranges[i], range, "-")] + 0; cpu >= range[1] + 0; cpu--) ours["cpu" cpu]
    }
    $1 in ours { spare += $3 + $5 + $6; for (i = 2; i <= 9; i++) all += $i }
    END { printf "%.0f %.0f\n", spare, all }' /proc/self/status /proc/stat
}
# Whether a third of their time is spare in the next two seconds.
has_spare_time() {
  local before after
  read -ra before < <(ticks)
  sleep 2
  read -ra after < <(ticks)
  (((after[0] - before[0]) * 3 >= after[1] - before[1]))
}
has_room() {
  if ((${#pids[@]} >= most)); then
    sleep 0.5
    return 1
  fi
  ((${#pids[@]} < 2)) || has_spare_time
}

begin() { # SCRIPT
  local name slot=0
  name=$(basename "$1" .sh)
  if [[ $name == release_test ]] && ! can_make_release; then
    warn "scenario $name is skipped: it needs Debian 12"
    echo "0 0 1 scenario $name" >>"$TEST_RESULTS"
    return
  fi
  if [[ $name == wipe_test ]] && ((EUID != 0)) && ! unshare --map-root-user --mount --pid --fork --mount-proc true 2>/dev/null; then
    warn "scenario $name is skipped: it needs root, or user namespaces"
    echo "0 0 1 scenario $name" >>"$TEST_RESULTS"
    return
  fi
  while [[ -v pids[slot] ]]; do slot=$((slot + 1)); done
  say "scenario $name began"
  set -m # a process group of its own
  TEST_PORT_BASE=$((PORT_BASE + 500 * slot)) "$1" >"$RUN_DIR/$name.log" 2>&1 </dev/null &
  pids[slot]=$! names[slot]=$name began[slot]=$SECONDS stopped[slot]=''
  set +m
}

# A scenario stops its servers when it gets a signal. It must get only one: a second, as `timeout` sends it, can end that clean-up.
stop() { # SLOT
  [[ -n ${stopped[$1]} ]] || kill -- "-${pids[$1]}" 2>/dev/null || true
  stopped[$1]=1
}

# A scenario prints "ok - <case>" or "not ok - <case>" (cases.sh). All of it is shown at its end: else the lines of two would mix.
report_ended() {
  local slot name log status
  for slot in "${!pids[@]}"; do
    if kill -0 "${pids[slot]}" 2>/dev/null; then
      ((SECONDS - began[slot] <= limit)) || stop "$slot"
      continue
    fi
    name=${names[slot]} log=$RUN_DIR/${names[slot]}.log status=0
    wait "${pids[slot]}" || status=$?
    unset 'pids[slot]'
    say "scenario $name, $((SECONDS - began[slot])) s:"
    # A script that stopped between two cases must be found in the output, too.
    [[ -z ${stopped[slot]} ]] || echo "not ok - $name was stopped after $limit s" >>"$log"
    ((status == 0)) || grep -q '^not ok - ' "$log" || echo "not ok - $name has ended early, with status $status" >>"$log"
    cat "$log"
    record_cases "scenario $name" "$status" "$log" || failed=1
  done
}

trap 'for slot in "${!pids[@]}"; do stop "$slot"; done; wait' EXIT
mkdir -p "$RUN_DIR"
for script in "$@"; do
  while report_ended; ! has_room; do :; done
  begin "$script"
done
while report_ended; ((${#pids[@]} > 0)); do sleep 0.5; done
exit "$failed"
