#!/usr/bin/env bash
# build.sh [vet]: compiles the tests of this folder into .cache/gitops/tests; with vet, `go vet` checks them, too.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
[[ ${1:-vet} == vet ]] || fail "build.sh [vet], not '$1'"
cache=$ROOT/.cache/gitops
mkdir -p "$cache"
go=(env CGO_ENABLED=0 GOTOOLCHAIN=local GOWORK=off GOGC=800 "$("$ROOT/e2e/kubernetes/go.sh")" -C "$ROOT/e2e/gitops")
flags=(-buildvcs=false -trimpath '-gcflags=k8s.io/...=-l') # Kubernetes' generated code compiles faster without inlining
with_progress "building the tests with Flux's code" "$cache/build.log" \
  "${go[@]}" test -c -vet=off "${flags[@]}" -ldflags '-s -w' -o "$cache/tests" . || fail "the tests could not be built"
(($# == 0)) || "${go[@]}" vet "${flags[@]}" .
