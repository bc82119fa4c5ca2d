# shellcheck shell=bash
# Runs commands as they stand in the manual. The caller defines `kubectl` as a function, if its site needs more arguments.

# commands_on PAGE [HEADING]: the code blocks of the page or section that follow a line "<!-- run -->". The page's title names the text
# before its first section.
commands_on() {
  awk -v wanted="${2:-}" '/^```/ { in_code = !in_code; runs = marked; marked = 0; next } in_code { if (runs) print; next }
    /^##? / { heading = substr($0, index($0, " ") + 1) } /^<!-- run -->$/ { marked = wanted == "" || heading == wanted }' "$ROOT/$1"
}
run_from_page() { # PAGE [HEADING]
  local commands line
  commands=$(commands_on "$@")
  [[ -n $commands ]] || fail "$1 has no commands to run"
  while IFS= read -r -u 3 line; do eval "$line" || return; done 3< <(sed -e :a -e '/\\$/N; s/\\\n//; ta' <<<"$commands")
}
