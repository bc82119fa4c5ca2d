#!/usr/bin/env bash
# bench_build.sh: what a cold build of the programs costs (`make demo` needs no more), without ccache and in a folder of its own: CPU,
# steps, the files that take longest, and how much is compiled again when a reason is added (apis/v1alpha1/reasons).
#
#   NINJA_FLAGS   for instance "-j1"; on a machine that does other things, too, the times of single files say little
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$ROOT"
folder=build/bench-build
log=build/bench-build.log
export CCACHE_DISABLE=1

rm -rf "$folder"
mkdir -p build
with_progress "configuring" "$log" cmake --preset release -B "$folder" -DENDSTATE_BIN_DIR="$ROOT/$folder/bin"
began=$SECONDS
# shellcheck disable=SC2086 # NINJA_FLAGS is a list
cpu=$(
  TIMEFORMAT='%U %S'
  { time with_progress "compiling" "$log" ninja -C "$folder" ${NINJA_FLAGS:-} programs >&3 2>&3; } 3>&2 2>&1
)
took=$((SECONDS - began))

awk '{ printf "cold build: %.0f s of CPU", $1 + $2 }' <<<"$cpu"
printf ', %s s on %s cores, %s steps\n' "$took" "$(nproc)" "$(grep -c '^[0-9]' "$folder/.ninja_log")"
# What ninja knows of who includes whom; `ninja -n` says nothing as long as CMake looks for new files before each build.
printf 'compiled again after a new reason, by its area (groups of up to eighty files):\n'
ninja -C "$folder" -t deps | sed -n 's|.*apis/v1alpha1/reasons/\(.*\)\.hpp$|\1|p' | sort | uniq -c | sort -rn
printf 'the longest, in seconds:\n'
# .ninja_log: begin and end in ms, time of the file, output, hash of the command.
awk -F '\t' '/^[0-9]/ && $4 ~ /\.(o|gch)$/ { printf "%7.1f  %s\n", ($2 - $1) / 1000, $4 }' "$folder/.ninja_log" | sort -rn | awk 'NR <= 5'
