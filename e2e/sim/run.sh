#!/usr/bin/env bash
# run.sh (`make sim`): plays seeds of the whole system's simulation on all cores. A failing seed is shrunk, and its story is printed.
#
#   SIM_SEEDS     how many (default: 200 of machines, 60 of each other kind)
#   SIM_SEED      the first one (default 1). Without SIM_SEEDS, only this one is played, and its story is printed even if it is good
#   E2E_STORIES   of "machines releases limits minimal hardware members pools" (default: all)
#   E2E_NO_BUILD  not empty: uses whole_sim without building it
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"
first=${SIM_SEED:-1} count=${SIM_SEEDS:-200} options=()
[[ -z ${SIM_SEED:-} || -n ${SIM_SEEDS:-} ]] || count=1 options=(--tell)
[[ $first =~ ^[1-9][0-9]{0,17}$ ]] || fail "SIM_SEED must be a number from 1, not '$first'"
[[ $count =~ ^[1-9][0-9]{0,8}$ ]] || fail "SIM_SEEDS must be a number from 1, not '$count'"
[[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release whole_sim

logs=$(mktemp -d) players=()
trap 'kill "${players[@]}" 2>/dev/null || true; rm -rf "$logs"' EXIT
cores=$(nproc)
((cores <= count)) || cores=$count

play() { # STORIES
  local i pid status=0 flags=("${options[@]}" --kind "$1") count=$count
  [[ $1 == machines || -n ${SIM_SEED:-}${SIM_SEEDS:-} ]] || count=60
  for ((i = 0; i < cores; i++)); do
    build/release/whole_sim --first $((first + i)) --count $((count - i)) --stride "$cores" "${flags[@]}" >"$logs/$i" &
    players+=($!)
  done
  for pid in "${players[@]}"; do wait "$pid" || status=1; done
  players=()
  grep -hvE '^(played|excused) ' "$logs"/* || true
  sed -n "s/^not ok - seed \([0-9]*\) .*/to play it again: E2E_STORIES=$1 SIM_SEED=\1 make sim/p" "$logs"/*
  awk -v count="$count" -v status="$status" -v stories="$1" '
    /^played / { played += $2; failed += $4; simulated += $6; cpu += $8 }
    /^excused / { if (!($2 in times)) names[++known] = $2; times[$2] += $3 }
    END {
      for (i = 1; i <= known; i++) printf "%s%s %d%s", i == 1 ? "excused: " : ", ", names[i], times[names[i]], i == known ? "\n" : ""
      if (played < count) print "not ok - the simulation has crashed"
      if (played) printf "%s - %d of %d seeds of %s break no invariant: %.0f simulated hours, %.2f seeds a second on one core\n",
        status ? "not ok" : "ok", played - failed, played, stories, simulated / 3600, played / cpu
    }' "$logs"/*
  return "$status"
}

failed=0
for stories in ${E2E_STORIES:-machines releases limits minimal hardware members pools}; do
  [[ $stories == @(machines|releases|limits|minimal|hardware|members|pools) ]] ||
    fail "E2E_STORIES may have machines, releases, limits, minimal, hardware, members, pools; not '$stories'"
  play "$stories" || failed=1
done
exit "$failed"
