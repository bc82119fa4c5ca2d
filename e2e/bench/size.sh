#!/usr/bin/env bash
# size.sh MACHINES FILE [COMMIT]: measures one size of `make bench`: a set of MACHINES is created, updated and left idle. With COMMIT it
# measures that release: its operator, CRDs and policies. FILE gets a line for each figure: its name
# and value, separated by a tab. The variables are those of run.sh.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"
machines=$1 file=$2 commit=${3:-}
# shellcheck source=e2e/bench/world.sh
source e2e/bench/world.sh

# stored_kib KUBECTL RESOURCE: of the first object.
stored_kib() { ratio "$("$1" get --raw "/apis/endstate.dev/v1alpha1/$2?limit=1" | jq -c '.items[0]' | wc -c)" 1024; }

create_fleet
update_fleet update 1.34.4
figure "a Machine, KiB" "$(stored_kib kubectl_admin machines)"
figure "a Host, KiB" "$(stored_kib kubectl_admin hosts)"
figure "a HostAssignment, KiB" "$(stored_kib business hostassignments)"
if ((${BENCH_IDLE:-60} > 0)); then
  sleep 15
  watch_idle "${BENCH_IDLE:-60}"
fi
figure "operator resident, MiB" "$(memory_mib VmRSS)"
figure "operator resident at its peak, MiB" "$(memory_mib VmHWM)"
