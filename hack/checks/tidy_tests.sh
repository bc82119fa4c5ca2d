#!/usr/bin/env bash
# tidy_tests.sh: clang-tidy over the C++ tests that were added after 5bbda60c, with their new headers. Older tests aren't checked,
# wherever they have moved.
#
# Most of the time goes into Catch2 and the API's headers, so the tests of a program's folder are read as one source. A clean result is
# remembered beside those of tidy.sh, by the hash of the preprocessed source.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"
since=5bbda60c
work=build/tidy_tests
cache=$(tidy_cache)
flags=(-std=c++23 "$(with_gcc_library)" -I. -DNDEBUG -DCATCH_CONFIG_FAST_COMPILE '-DENDSTATE_VERSION="0"'
  -DCPPHTTPLIB_{OPENSSL,ZLIB,BROTLI}_SUPPORT)

command -v clang-tidy-22 >/dev/null || fail "no clang-tidy-22: run 'make lint'"
if ! added=$(git diff --find-renames -l0 --diff-filter=A --name-only "$since" -- '*_test.cpp' '*.hpp' 2>/dev/null); then
  warn "this clone lacks the commit $since, so clang-tidy checks no test: 'git fetch --unshallow' gets it"
  exit 0
fi
new=$({ echo "$added" && git ls-files --others --exclude-standard '*_test.cpp' '*.hpp'; } | grep .)

declare -A groups=()
while read -r file; do
  [[ $file =~ ^(src/)?[^/]+ && $file == *_test.cpp ]] || continue
  groups[${BASH_REMATCH[0]//\//_}]+=";$ROOT/$file"
done <<<"$new"

# An assertion that compares with "" prints the text when it fails, and one that calls empty() doesn't.
options=(--quiet --checks=-readability-container-size-empty --header-filter "($(paste -sd '|' <<<"$new"))$")
mkdir -p "$work" "$cache"
status=0
for name in "${!groups[@]}"; do
  group=$work/$name.cpp
  cmake "-DOUT=$group" "-DFILES=${groups[$name]#;}" -P cmake/group_tests.cmake
  hash=$({ cat .clang-tidy hack/checks/tidy_tests.sh && clang++-22 -E -C "${flags[@]}" "$group"; } | sha256sum | cut -d ' ' -f 1)
  [[ ! -e $cache/$hash ]] || continue
  say "clang-tidy: the new tests of ${name//_//}"
  if clang-tidy-22 "${options[@]}" "$group" -- "${flags[@]}" >"$work/$name.log" 2>&1; then
    : >"$cache/$hash"
  else
    grep -vE '^[0-9]+ warnings? ' "$work/$name.log"
    status=1
  fi
done
((status == 0)) || fail "clang-tidy found something in tests"
