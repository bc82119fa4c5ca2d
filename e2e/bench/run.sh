#!/usr/bin/env bash
# run.sh (`make bench`): measures what a fleet costs, beside an earlier release. For each size and each of the two it starts a meta cluster,
# a business cluster, the operator and simulated hosts. It creates a MachineSet, updates all its machines, and watches the idle operator.
# No value is an error, because a machine may be slow. The exit code is 1 only if a run didn't finish.
#
#   BENCH_MACHINES   the sizes, separated by blanks (default "2000 10000", which takes more than an hour on two cores)
#   BENCH_BASELINE   the commit to compare with (default 26ec9261); empty: none
#   BENCH_IDLE       for how many seconds the idle operator is watched (default 60)
#   BENCH_PROFILE    seconds: writes CPU profiles of both API servers, for `go tool pprof`
#   KEEP             not empty: the last run keeps running (`make down` with RUN_DIR=.run/bench and .run/bench/business stops it)
#
# .run/bench-results has the figures, the profiles, and the writes for one machine by resource and verb.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/bench} PORT_BASE=${PORT_BASE:-21000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
read -ra sizes <<<"${BENCH_MACHINES:-2000 10000}"
baseline=${BENCH_BASELINE-26ec9261}
results=$ROOT/.run/bench-results
rm -rf "$results"
mkdir -p "$results"
for n in "${sizes[@]}"; do
  [[ -z $baseline ]] || "$ROOT/e2e/bench/size.sh" "$n" "$results/$n-baseline.tsv" "$baseline"
  "$ROOT/e2e/bench/size.sh" "$n" "$results/$n.tsv"
done

# compare FILE TITLE FILE TITLE
compare() {
  echo
  awk -F '\t' -v first="$2" -v second="$4" '
    BEGIN { printf "%-45s %16s %16s %8s\n", "", first, second, "ratio" }
    FNR == NR { before[$1] = $2; next }
    { printf "%-45s %16s %16s %8s\n", $1, before[$1], $2, (before[$1] > 0 ? sprintf("%.2f", $2 / before[$1]) : "-") }' "$1" "$3"
}
echo
echo "On $(nproc) cores, which both API servers and etcds, the fleet and the operator share:"
for n in "${sizes[@]}"; do
  [[ -z $baseline ]] || compare "$results/$n-baseline.tsv" "$n, $baseline" "$results/$n.tsv" "$n"
done
((${#sizes[@]} < 2)) || compare "$results/${sizes[-2]}.tsv" "${sizes[-2]}" "$results/${sizes[-1]}.tsv" "${sizes[-1]}"
