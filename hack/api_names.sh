#!/usr/bin/env bash
# api_names.sh OLD [NEW]: compares the names that users rely on in two commits; without NEW, in OLD and the working tree. It prints each
# name that is gone with "-" and each new one with "+". The exit code is 1 if a name is gone. A refactoring changes none, a feature adds.
#
# These are compared: each line of the CRDs but descriptions, with the path of its field; the constants for labels, annotations, taints,
# condition types and reasons; the metrics in docs/metrics.md, which a scenario compares with a real scrape; and the flags of each program.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$ROOT"
(($# == 1 || $# == 2)) || fail "usage: api_names.sh OLD [NEW], for example: hack/api_names.sh origin/main"
for commit in "$@"; do git rev-parse --quiet --verify "$commit^{tree}" >/dev/null || fail "there is no commit '$commit'"; done

# search COMMIT OPTIONS PATTERN PATH...: git grep in the commit, or in the working tree if COMMIT is empty. Fails if nothing matches.
search() { git grep "$2" -e "$3" ${1:+"$1"} -- "${@:4}"; }

# A key `description` without a value on its line is a field of that name.
crd_lines() {
  search "$1" -hE '^ *[^ #]' 'manifests/crds/*.yaml' | awk '
    /^ *description: ./ { next }
    { match($0, /^ */); indent = RLENGTH; text = substr($0, indent + 1) }
    indent == 2 && text ~ /^name: / { crd = $2 }
    {
      while (depth > 0 && indents[depth] >= indent) depth--
      if (depth > 0) print "crd " crd " " paths[depth] " " text
      key = text ~ /^[^ ]*:$/ && text != "properties:" ? "." substr(text, 1, length(text) - 1) : ""
      paths[depth + 1] = paths[depth] key
      indents[++depth] = indent
    }' | sed 's/ \.spec\.versions\.schema\.openAPIV3Schema/ /'
}
constants() {
  search "$1" -hE '^inline constexpr std::string_view [a-z_0-9]+ = "[^ "]+"' 'apis/*.hpp' 'src/agent/*reasons.hpp' |
    grep -oE '= "[^ "]+"' | cut -d '"' -f 2 | sed 's/^/name /'
}
# shellcheck disable=SC2016 # backticks of Markdown
metrics() { search "$1" -hE '^\| `[a-z_]+`' docs/metrics.md | cut -d '`' -f 2 | sed 's/^/metric /'; }
flags() {
  search "$1" -oE '"(-[A-Za-z],)?--[a-z][a-z0-9-]*([,{][^" ]*)?"' 'src/*/options.cpp' 'src/*/main.cpp' 'src/kubectl/args*.cpp' \
    ':!*_test.cpp' | sed -E 's|^(.*:)?src/([a-z]+)/[^"]*"(.*)"|flag \2 \3|'
}
names() {
  local kind
  for kind in crd_lines constants metrics flags; do "$kind" "$1" || fail "no $kind in ${1:-the working tree}: has their form changed?"; done
}

# no_longer_required: prints the lines of `old` that may be gone because a field of a spec has got an alternative: a rule demands either
# this field, or a switch that is new. No old object has that switch, so each is still valid.
no_longer_required() {
  local crd path field switch rule='- rule: "has\(self\.(\w+)\) != \(has\(self\.(\w+)\) && self\.\4\)"'
  sed -nE "s/^crd (\S+) (\.spec|\.spec\.\S+)\.x-kubernetes-validations $rule$/\1 \2 \3 \4/p" <<<"$new" |
    while read -r crd path field switch; do
      grep -qxF "crd $crd $path $switch:" <<<"$old" || printf '%s\n' "crd $crd $path required:" "crd $crd $path.required - $field"
    done
}

# widened: prints the lines that may be gone by hack/api_widened.txt, because all that takes their place is there.
widened() {
  awk 'NR == FNR { is_new[$0]; next }
    function end() { if (pluses > 0 && !lacks) printf "%s", gone; gone = ""; pluses = lacks = 0 }
    /^$/ { end() }
    /^- / { gone = gone substr($0, 3) "\n" }
    /^\+ / { pluses++; lacks += !(substr($0, 3) in is_new) }
    END { end() }' <(echo "$new") hack/api_widened.txt
}

old=$(names "$1" | sort -u)
new=$(names "${2:-}" | sort -u)
# A minimum that has become lower refuses nothing that was valid.
gone=$(comm -23 <(echo "$old") <({ echo "$new" && no_longer_required && widened; } | sort -u) | awk '
  function place() { return $1 " " $2 " " $3 }
  NR == FNR { if ($4 == "minimum:") minimum[place()] = $5; next }
  !($4 == "minimum:" && place() in minimum && minimum[place()] < $5) { print "- " $0 }' <(echo "$new") -)
comm -13 <(echo "$old") <(echo "$new") | sed 's/^/+ /'
[[ -z $gone ]] || { echo "$gone" && fail "$(wc -l <<<"$gone") names are gone or have changed; users may rely on them"; }
say "all $(wc -l <<<"$old") names of $1 are still there"
