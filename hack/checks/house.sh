#!/usr/bin/env bash
# house.sh: checks that the sources stay easy to find one's way in:
#
#   classes   no class has more than 300 lines: its definition and its functions in the .cpp files of the same folder together
#   names     no two classes, structs or enums at the top level have the same name, whatever their namespaces (tests and their helpers may)
#   circles   no header includes, directly or not, one that includes it; a header and its .cpp count as one unit. The same holds for the
#             folders in src/, and for those directly in controllers/
#   verdict   only the loop that writes a Machine's conditions, and controllers/model/, read from them whether it is available
#   tests     each case has a tag that names its area
#   words     docs/glossary.md has at most 40 terms
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"
max_class=300 max_terms=40
status=0

sources() { find apis controllers reconcile src -name '*.[ch]pp' | sort; }

(($(sources | wc -l) > 100)) || fail "no sources found"

# clang-format puts definitions at the beginning of a line and ends them with a brace there, so no parser is needed. A nested class that is
# defined outside of its class (`struct Outer::Impl`) counts by itself.
# shellcheck disable=SC2016 # the dollar signs are those of awk
big=$(
  sources | grep -v '_test\.cpp$' | xargs awk -v max="$max_class" '
    FNR == 1 { class = ""; folder = FILENAME; sub(/\/[^\/]*$/, "", folder) }
    class == "" && /^[A-Za-z]/ && !/;( *\/\/.*)?$/ {
      if ($1 == "class" || $1 == "struct")
        class = $2
      else if (match($0, /[A-Z][A-Za-z]*(::[A-Z][A-Za-z]*)*(<[A-Za-z, ]*>)?::~?[A-Za-z_]+[^A-Za-z_]?=?\(/)) {
        class = substr($0, RSTART, RLENGTH)
        sub(/(<[^>]*>)?::[^:]*$/, "", class)
      }
      if (class != "") lines[folder ": " class]++
      if (/}( *\/\/.*)?$/) class = "" # a function of one line
      next
    }
    class != "" { lines[folder ": " class]++ }
    /^}/ { class = "" }
    END { for (name in lines) if (lines[name] > max) print name ", " lines[name] " lines" }'
)
[[ -z $big ]] || complain_each "a class with more than $max_class lines: give a duty of its own a class" <<<"$big"

# Only what isn't nested begins at the beginning of a line. Declarations, specializations and `struct Outer::Impl` don't match.
twice=$(
  sources | grep -vE '_test\.cpp$|testing|/test_[^/]*$' |
    xargs grep -HoP '^(template <.*> )?(class|struct|enum class|enum) (\[\[\w+\]\] )?\K\w+(?=( final)?( \{| : |$))' |
    awk -F: '{ count[$2]++; files[$2] = files[$2] " " $1 } END { for (name in count) if (count[name] > 1) print name ":" files[name] }' |
    sort
)
[[ -z $twice ]] || complain_each "a name of several types (say in the name what each is for: ClusterSnapshot)" <<<"$twice"

# Pairs "unit unit-that-it-includes"; tsort names the members of each loop that it finds.
circles=$(
  sources | grep -v '_test\.cpp$' | xargs grep -H '^#include "' |
    sed -E 's/^([^:]*)\.[ch]pp:#include "([^"]*)\.[ch]pp".*/\1 \2/' | awk '$1 != $2' | sort -u |
    tsort 2>&1 >/dev/null | grep -v 'input contains a loop' | sed 's/^tsort: //' || true
)
[[ -z $circles ]] || complain_each "a circle of includes (put the data that both need into a header of its own)" <<<"$circles"

folder_circles=$(
  sources | grep '^src/' | grep -v '_test\.cpp$' | xargs grep -H '^#include "src/' |
    sed -E 's|^([^:]*)/[^/:]*:#include "([^"]*)/[^/"]*".*|\1 \2|' | awk '$1 != $2' | sort -u |
    tsort 2>&1 >/dev/null | grep -v 'input contains a loop' | sed 's/^tsort: //' || true
)
[[ -z $folder_circles ]] || complain_each "a circle of folders (pass the data that one needs of the other)" <<<"$folder_circles"

shared='kubeadm|enrolment|inventory|previews|steering|helm|jobs|archive|versions|ssh|wait|objects|text|client|input|args'
commands=$(sources | grep '^src/kubectl/.*/' | grep -vE '_test\.cpp$|testing' | xargs grep -H '^#include "src/kubectl/' |
  grep -vP "^src/kubectl/(\w+)/[^:]*:#include \"src/kubectl/(\1|$shared)/" || true)
[[ -z $commands ]] || complain_each "includes a command of the plugin (move what it needs into a shared folder)" <<<"$commands"

loop_circles=$(
  sources | grep '^controllers/' | grep -vE '_test\.cpp$|testing' | xargs grep -H '^#include "controllers/' |
    sed -E 's|^(controllers/[^/]*)/[^:]*:#include "(controllers/[^/]*)/.*|\1 \2|' | awk '$1 != $2' | sort -u |
    tsort 2>&1 >/dev/null | grep -v 'input contains a loop' | sed 's/^tsort: //' || true
)
[[ -z $loop_circles ]] || complain_each "a circle of loops (put what both need into controllers/model/)" <<<"$loop_circles"

# By the names that the sources give to a Machine.
own_verdicts=$(
  sources | grep -vE '^controllers/(model|machine)/|_test\.cpp$|testing' |
    xargs grep -nE '\b(m|machine)(\.|->)status\.conditions, \w+::condition::(ready|scheduling_open)\)' || true
)
[[ -z $own_verdicts ]] || complain_each "judges a machine by itself: use verdict_of() of controllers/model/verdict.hpp" <<<"$own_verdicts"

# A name may be several literals, with the tag on its own line: so each file is read as one line (-z), and the name's first literal printed.
literal='"([^"\\]|\\.)*+"'
untagged=$(
  find apis controllers e2e reconcile src -name '*_test.cpp' | sort |
    xargs grep -HozP "(?m)^\w*TEST_CASE\w*\((\w+,)?\s*\K$literal(?!(\s*$literal)*+\s*,\s*\"\[)" | tr '\0' '\n' || true
)
[[ -z $untagged ]] || complain_each "a test case without a tag (its area, as its neighbours have it: \"[guard]\")" <<<"$untagged"

terms=$(grep -c '^| [^|]* | ' docs/glossary.md) # with the table's head
((terms - 1 <= max_terms)) ||
  complain_each "the glossary has $((terms - 1)) terms, $max_terms are allowed: leave out what the field knows" <<<docs/glossary.md
((status == 0)) || fail "the sources have become harder to find one's way in: see above"
