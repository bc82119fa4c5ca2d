#!/usr/bin/env bash
# tidy.sh [FILE...]: clang-tidy over the release build's sources without tests, or over these. What was clean and is unchanged is skipped.
#
# Where git knows what this work is built on (`git merge-base HEAD origin/main`), only what has changed since, and what includes it, is
# looked at: the rest was judged when it landed. Elsewhere, as in CI, it is what has changed since the commit `clean`, in which CI has found
# nothing; move that on after a run of CI. TIDY_ALL=1 looks at everything.
#
# It takes as long as a compile, so a clean result is remembered by the hash of all it depends on: the file, the headers of this repository
# that it includes (the compiler's own list, from ninja), the system's headers by their modification times, and .clang-tidy. That stands in
# ccache's folder, so that a new clone knows it, or in .cache/tidy where there is no ccache.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"
build=build/release
clean=2a021e54
cache=$(tidy_cache)
mkdir -p "$cache"

if [[ ${1:-} == --one ]]; then # --one FILE KEY: called below, in parallel
  log=$(mktemp)
  trap 'rm -f "$log"' EXIT
  if clang-tidy-22 --quiet "--extra-arg=$(with_gcc_library)" -p "$build/tidy" "$2" >"$log" 2>&1 &&
    ! grep -qE 'warning:|error:' "$log"; then
    [[ -z $3 ]] || : >"$cache/$3"
    exit 0
  fi
  grep -vE '^[0-9]+ warnings? |^Suppressed |^Use -header-filter' "$log" || true
  exit 1
fi

command -v clang-tidy-22 >/dev/null || fail "no clang-tidy-22: run 'make lint'"
[[ -f $build/compile_commands.json ]] || cmake --preset release >/dev/null
# CMake's own configuration of the day: files added since the last build are in.
ninja -C "$build" build.ninja >/dev/null
# Its copy of the commands leaves out the precompiled header, which is in the compiler's own format.
mkdir -p "$build/tidy"
jq 'map(select(.file | endswith("/cmake_pch.hxx.cxx") | not) | .command |= sub(" -Winvalid-pch -include \\S+"; ""))' \
  "$build/compile_commands.json" >"$build/tidy/compile_commands.json"

declare -A depends=() # what each source includes, itself among it
if [[ -f $build/.ninja_deps ]]; then
  source_file=
  while read -r path _; do
    if [[ $path == *: ]]; then
      source_file=
    elif [[ -n $path ]]; then
      [[ $path == /* ]] || path=$(realpath -ms --relative-to=. "$build/$path")
      [[ $path != "$ROOT"/* ]] || path=${path#"$ROOT"/}
      [[ -n $source_file ]] || source_file=$path # the compiler names the source first
      depends[$source_file]+=$path$'\n'
    fi
  done < <(ninja -C "$build" -t deps)
fi

# key FILE: empty if it was never compiled, and so its headers aren't known.
key() {
  [[ -n ${depends[$1]:-} ]] || return 0
  {
    cat .clang-tidy
    # Flags decide what is seen, too.
    jq -r --arg file "$ROOT/$1" '.[] | select(.file == $file) | .command' "$build/tidy/compile_commands.json"
    [[ $1 != "$build"/* ]] || cat "$1"
    grep '^/' <<<"${depends[$1]}" | xargs -r stat -c '%n %Y'
    grep '^[^/]' <<<"${depends[$1]}" | grep -v /Unity/ | xargs -r sha256sum
  } 2>/dev/null | sed "s|$ROOT||g" | sha256sum | cut -d ' ' -f 1 # not where this clone lies
}

changed=$(mktemp) some= # some: only what `changed` lists
trap 'rm -f "$changed"' EXIT
read_by_tidy=(.clang-tidy cmake CMakeLists.txt '*.hpp' '*.cpp')
without_texts() { sed -E '/^#/!s/"([^"\\]|\\.)*"//g' | tr -d '[:space:]'; }
# Other texts in a header, such as a field's description, mean nothing for the files that include it, so one of them is enough.
# The project's version is such a text, too.
stand_in_for() { # COMMIT FILE
  local source
  if [[ $2 == CMakeLists.txt ]] && [[ -z $(git diff -I '^project\(' "$1" -- "$2") ]]; then return; fi
  if [[ $2 == *.hpp && -f $2 ]] && cmp -s <(git show "$1:$2" 2>/dev/null | without_texts) <(without_texts <"$2"); then
    for source in "${!depends[@]}"; do
      [[ $source != */endstate_apis.dir/* || ${depends[$source]} != *$'\n'"$2"$'\n'* ]] || { echo "$source" && return; }
    done
  fi
  echo "$2"
}
base=$(landed_base) || base=$clean
if [[ -z ${TIDY_ALL:-} ]] && names=$(changed_since "$base" "${read_by_tidy[@]}" 2>/dev/null); then
  for file in $names; do stand_in_for "$base" "$file"; done >"$changed"
  grep -qvE '\.([ch]pp|cxx)$' "$changed" || some=1 # other rules or flags: everything
fi
# is_changed FILE: it, or a header that it includes, is another than in that commit.
is_changed() { [[ -z $some || -z ${depends[$1]:-} ]] || grep -qxFf "$changed" <<<"$1"$'\n'"${depends[$1]}"; }
# Merged groups are faster than two thirds of the single ones.
mapfile -t unity < <(jq -r ".[].file" "$build/tidy/compile_commands.json" | sed -n "\,/Unity/,s,^$ROOT/,,p")
(($(for group in "${unity[@]}"; do ! is_changed "$group" || echo; done | wc -l) * 3 < ${#unity[@]} * 2)) || some=

# merge_groups: clang-tidy spends half of its time on the headers of each group of sources (unity build). If everything is looked at, two
# groups of a library are one, named after the first: a third of the time less.
merge_groups() {
  local target first merged group
  local -a groups
  while read -r target; do
    mapfile -t groups < <(printf '%s\n' "$target"/Unity/unity_*_cxx.cxx | sort -V)
    while ((${#groups[@]} > 0)); do
      first=${groups[0]#"$ROOT"/} merged=$build/tidy/$(basename "$target" .dir)_$(basename "${groups[0]}")
      cat "${groups[@]:0:2}" >"$merged"
      for group in "${groups[@]:0:2}"; do # one that was never compiled: nothing is remembered (key)
        [[ -n ${depends[${group#"$ROOT"/}]:-} ]] || { depends[$merged]='' && break; }
        depends[$merged]+=${depends[${group#"$ROOT"/}]}
      done
      printf '%s %s\n' "$ROOT/$first" "$ROOT/$merged"
      groups=("${groups[@]:2}")
    done
  done < <(jq -r '.[].file | select(contains("/Unity/")) | sub("/Unity/.*"; "")' "$build/tidy/compile_commands.json" | sort -u)
}
if [[ -z $some ]] && (($# == 0)); then
  merge_groups >"$build/tidy/merged"
  # The first group's command is that of the merged one; the others have none any more.
  jq --rawfile merged "$build/tidy/merged" '($merged | split("\n") | map(split(" ") | select(length == 2) | {(.[0]): .[1]}) | add) as $name
    | map(select((.file | contains("/Unity/") | not) or $name[.file])
      | if $name[.file] then .file as $old | .command |= sub($old; $name[$old]) | .file = $name[$old] else . end)' \
    "$build/tidy/compile_commands.json" >"$build/tidy/commands.json"
  mv "$build/tidy/commands.json" "$build/tidy/compile_commands.json"
fi

# Tests are left to tidy_tests.sh. Generated sources hold data, and those of tests don't exist before these are built.
(($# > 0)) || mapfile -t all < <(jq -r '.[].file' "$build/tidy/compile_commands.json" | grep -vE '_test\.cpp$|/generated/' | sort -u)
(($# == 0)) || all=("$@")

todo=() gone=0
for file in "${all[@]}"; do
  file=${file#"$ROOT"/}
  [[ -f $file ]] || continue
  is_changed "$file" || continue
  # Without a hash the file is checked, but a clean result isn't remembered.
  hash=$(key "$file") || gone=$((gone + 1)) hash=
  [[ -n $hash && -e $cache/$hash ]] || todo+=("$file" "$hash")
done
((${#todo[@]} > 0)) || exit 0
((gone == 0)) ||
  say "$gone files include a header that was moved or deleted since the last build: 'hack/build.sh release' makes the next check faster"
say "clang-tidy: $((${#todo[@]} / 2)) of ${#all[@]} files"
printf '%s\0' "${todo[@]}" | xargs -0 -n 2 -P "$(nproc)" "$0" --one || fail "clang-tidy found something"
find "$cache" -type f -mtime +30 -delete
