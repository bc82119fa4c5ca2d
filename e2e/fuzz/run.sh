#!/usr/bin/env bash
# run.sh (`make fuzz`): runs libFuzzer with sanitizers on the parsers that read what others send. Prints a line for each target, with the
# share of its parser's lines that were reached.
#
#   E2E_STORIES    default: all of "frames decoder bmc prometheus journal cron csv"
#   FUZZ_SECONDS   for each target (default 600)
#
# The first inputs are the strings in the parser's tests, and the lines of seeds.txt for what tests put together in code. What a run has
# learnt stays in .cache/fuzz for the next one. An input that breaks a parser is saved in .run/fuzz; to repeat it:
#   FUZZ_TARGET=NAME build/fuzz/fuzzer FILE
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"
out=.run/fuzz

# The sources of each target, and the files whose strings are its first inputs.
declare -A parser=(
  [frames]='reconcile/transport/(frames|api_error)' [decoder]='reconcile/parse/decode' [bmc]='bmc/redfish|facts/http_answers'
  [prometheus]='metric_source/metric_answer|repair/alerts' [journal]='reconcile/parse/decode' [cron]='schedule/cron'
  [csv]='hosts/(csv|cells|inventory)')
declare -A tests=(
  [frames]='reconcile/transport/frames_test.cpp reconcile/transport/api_error_test.cpp'
  [decoder]='reconcile/parse/decode_test.cpp reconcile/parse/api_types_test.cpp'
  [bmc]='controllers/bmc/redfish_test.cpp controllers/bmc/plan_test.cpp reconcile/facts/exchange_test.cpp'
  [prometheus]='controllers/metric_source/metric_check_test.cpp controllers/repair/policy_test.cpp'
  [journal]='src/agent/converge/engine_test.cpp src/agent/state/own_version_test.cpp'
  [cron]='controllers/guard/schedule/cron_test.cpp controllers/guard/schedule/schedule_test.cpp'
  [csv]='src/kubectl/inventory/inventory_test.cpp')

# write_strings FOLDER FILE...: a file for each string literal. Literals that follow each other are one, as in C++.
write_strings() {
  perl -0777 -MDigest::MD5=md5_hex -e '
    my $folder = shift;
    my $literal = qr/R"(\w*)\((.*?)\)\g{-2}"|"((?:[^"\\\n]|\\.)*)"/s;
    while (my $source = <>) {
      while ($source =~ /((?:$literal\s*)+)/g) {
        my ($run, $text) = ($1, "");
        while ($run =~ /$literal/g) {
          my ($raw, $plain) = ($2, $3);
          $plain =~ s/\\(x[0-9a-fA-F]{2}|.)/length $1 > 1 ? chr hex substr $1, 1 : {n => "\n", r => "\r", t => "\t"}->{$1} \/\/ $1/ge
            unless defined $raw;
          $text .= $raw // $plain;
        }
        open my $file, ">", "$folder/" . md5_hex($text) or die $!;
        print $file $text;
      }
    }' "$@"
}

# The names of fields and values, which a fuzzer would take long to guess.
write_dictionary() { # TARGET
  local -a sources
  mapfile -t sources < <(git ls-files '*.cpp' | grep -E "(${parser[$1]})\.cpp$")
  [[ $1 != journal ]] || sources+=(src/agent/types/types.hpp)
  [[ $1 != decoder ]] || sources+=(apis/v1alpha1/machine_set.hpp)
  grep -ohE '"[A-Za-z@#][A-Za-z0-9@#./_ -]{1,40}"' "${sources[@]}" | sort -u | sed -E 'p; s/"(.*)"/"\\"\1\\":"/'
}

reached() { # TARGET
  llvm-profdata-22 merge -o "$out/$1.profdata" "$out/$1.profraw"
  llvm-cov-22 export --summary-only --instr-profile "$out/$1.profdata" build/fuzz/fuzzer 2>/dev/null |
    jq -r --arg sources "(${parser[$1]})\\.cpp$" '[.data[0].files[] | select(.filename | test($sources)) | .summary.lines]
      | (map(.count) | add) as $all | "\(100 * (map(.covered) | add) / $all | floor) % of \($all) lines"'
}

fuzz() { # TARGET
  local corpus=.cache/fuzz/$1
  mkdir -p "$corpus"
  # shellcheck disable=SC2086 # a list
  write_strings "$corpus" ${tests[$1]}
  sed -n "s/^$1 //p" e2e/fuzz/seeds.txt | split --lines=1 - "$corpus/seed-"
  write_dictionary "$1" >"$out/$1.dict"
  export FUZZ_TARGET=$1 ASAN_SYMBOLIZER_PATH=/usr/lib/llvm-22/bin/llvm-symbolizer LLVM_PROFILE_FILE=$out/$1.profraw
  if build/fuzz/fuzzer "$corpus" -dict="$out/$1.dict" -max_len=2048 \
    -max_total_time="${FUZZ_SECONDS:-600}" -timeout=20 -artifact_prefix="$out/$1-" >"$out/$1.log" 2>&1; then
    printf 'ok - %s: %s inputs, %s\n' "$1" "$(sed -n 's/^Done \([0-9]*\) runs.*/\1/p' "$out/$1.log")" "$(reached "$1")"
  else
    printf 'not ok - %s: see %s\n' "$1" "$out/$1.log"
    grep -E 'broken promise|runtime error|SUMMARY|Test unit written' "$out/$1.log" | sed 's/^/    /'
    return 1
  fi
}

if [[ ${1:-} == --one ]]; then
  fuzz "$2"
  exit
fi
read -r -a targets <<<"${E2E_STORIES:-frames decoder bmc prometheus journal cron csv}"
for target in "${targets[@]}"; do [[ -n ${parser[$target]:-} ]] || fail "there is no target '$target': use some of ${!parser[*]}"; done
hack/setup.sh --packages
hack/setup.sh --packages e2e/fuzz/packages.txt
mkdir -p "$out"
[[ -f build/fuzz/build.ninja ]] ||
  cmake -S e2e/fuzz -B build/fuzz -G Ninja -DCMAKE_CXX_COMPILER=clang++-22 "-DCMAKE_CXX_FLAGS=$(with_gcc_library)" >"$out/configure.log"
hack/build.sh fuzz
printf '%s\n' "${targets[@]}" | xargs -n 1 -P "$(nproc)" "$0" --one || fail "a parser is broken"
