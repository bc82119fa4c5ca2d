#!/usr/bin/env bash
# The helpers of e2e/lib.sh, with a kubectl that is played here: one that fails proves nothing.
# shellcheck disable=SC2317 # the functions are called by the helpers
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"

refused() { echo "The connection to the server was refused" >&2 && return 1; }
finds_two() { printf 'machine/a\nmachine/b\n'; }
finds_none() { [[ " $* " == *" --ignore-not-found "* || $2 == machines ]] || { echo "Error from server (NotFound)" >&2 && return 1; }; }
fails() { ! "$@"; }
tries=0
third_try() { ((++tries >= 3)); }
until_third_try() { ((++tries < 3)); }

check "an object that the server doesn't have is absent" is_absent finds_none get machine a
check "objects that it has are not" fails is_absent finds_two get machines
check "nor are those of a server that doesn't answer" fails is_absent refused get machines
refuses "a wait for them ends with the last error" "was refused" within 1 is_absent refused get machines
check "objects are counted" answers 2 count_of finds_two get machines
check "none are zero" answers 0 count_of finds_none get machines
check "no answer is not zero" fails answers 0 count_of refused get machines
check "a list lacks what isn't in it" lacks /c finds_two
check "but not what is" fails lacks /b finds_two
check "no answer lacks nothing" fails lacks /c refused
check "another answer is a change" answers_other machine/a finds_two
check "no answer is no change" fails answers_other machine/a refused
check "a wait goes on until its command succeeds" within 5 third_try
check "what is always true holds" holds 1 true
tries=0
check "what fails once doesn't" fails holds 5 until_third_try
finish
