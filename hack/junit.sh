#!/usr/bin/env bash
# junit.sh FOLDER: prints the results of .ci/run as JUnit XML. Each line of FOLDER/table is a suite. Its cases are the stage itself, and
# the lines "ok - CASE" and "not ok - CASE" of FOLDER/STAGE.log. A failed case has the indented lines that follow it.
set -euo pipefail
folder=${1:?usage: junit.sh FOLDER}
# XML 1.0 can't hold control characters, or bytes that aren't UTF-8. A newer iconv fails when it has dropped some.
while read -r stage seconds _ result; do
  printf 'stage %s %s %s\n' "$stage" "$seconds" "$result"
  [[ $result == skipped* || ! -f $folder/$stage.log ]] || grep -aE '^((not )?ok - |    )' "$folder/$stage.log" || true
done <"$folder/table" | tr -d '\000-\010\013-\037' | { iconv -c -f UTF-8 -t UTF-8 || true; } | awk '
  function xml(text) {
    gsub(/&/, "\\&amp;", text); gsub(/</, "\\&lt;", text); gsub(/>/, "\\&gt;", text); gsub(/"/, "\\&quot;", text)
    return text
  }
  function end_failure() { if (in_failure) cases = cases "</failure></testcase>\n"; in_failure = 0 }
  function add(name, outcome, why) {
    end_failure()
    count["tests"]++; count[outcome]++
    cases = cases "    <testcase classname=\"" suite "\" name=\"" xml(name) "\">"
    if (outcome == "failures") { cases = cases "<failure message=\"" xml(why) "\">"; in_failure = 1; return }
    cases = cases (outcome == "skipped" ? "<skipped message=\"" xml(why) "\"/>" : "") "</testcase>\n"
  }
  function end_suite() {
    end_failure()
    if (suite) printf "  <testsuite name=\"%s\" time=\"%d\" tests=\"%d\" failures=\"%d\" skipped=\"%d\">\n%s  </testsuite>\n",
      suite, seconds, count["tests"], count["failures"], count["skipped"], cases
    cases = ""; split("", count)
  }
  BEGIN { print "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>" }
  /^stage / {
    end_suite()
    suite = xml($2); seconds = $3
    add("the stage", $4 == "passed" ? "passed" : $4 == "skipped" ? "skipped" : "failures", substr($0, length($1 $2 $3) + 4))
    end_failure()
  }
  /^ok - / { add(substr($0, 6), "passed") }
  /^not ok - / { add(substr($0, 10), "failures", "failed") }
  /^    / && in_failure { cases = cases xml(substr($0, 5)) "\n" }
  END { end_suite(); print "</testsuites>" }'
