#!/usr/bin/env bash
# headers.sh [HEADER...]: each header compiles by itself. Sources are compiled in groups, so that a missing include would hide behind
# a neighbour's. Without arguments: the headers that changed since `git merge-base HEAD origin/main`, and those that include them; all of
# them where git knows no such commit, or with HEADERS_ALL=1. ccache makes a second look cheap.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"

if [[ ${1:-} == --one ]]; then # --one HEADER FOLDER: called below, in parallel
  source=$3/$(tr / _ <<<"$2").cpp
  printf '#include "%s"\n' "$2" >"$source"
  CCACHE_BASEDIR=$ROOT ccache g++ -std=c++23 -O0 -Wall -Werror -DENDSTATE_VERSION='"0"' -I. -c "$source" -o "$source.o" || {
    printf '%s does not compile by itself: include what it uses\n' "$2" >&2
    exit 1
  }
  exit
fi

headers=("$@")
if ((${#headers[@]} == 0)); then
  mapfile -t headers < <(find apis controllers reconcile src -name '*.hpp' | sort)
  if [[ -z ${HEADERS_ALL:-} ]] && list=$(changed_since_landing '*.hpp'); then
    [[ -n $list ]] || exit 0
    mapfile -t changed <<<"$list"
    mapfile -t headers < <({
      printf '%s\n' "${changed[@]}"
      printf '#include "%s"\n' "${changed[@]}" | grep -lFf - "${headers[@]}"
    } | sort -u | xargs -r ls -d 2>/dev/null | grep -E '^(apis|controllers|reconcile|src)/')
    ((${#headers[@]} > 0)) || exit 0
  fi
fi
folder=build/headers
mkdir -p "$folder"
trap 'rm -rf "$folder"' EXIT
say "headers by themselves: ${#headers[@]}"
printf '%s\0' "${headers[@]}" | xargs -0 -I '{}' -P "$(nproc)" "$0" --one '{}' "$folder" || fail "a header needs another one before it"
