#!/usr/bin/env bash
# detection.sh (as root): measures the processor time that finding broken hardware takes on this machine, beside node-problem-detector with
# its stock rules for the kernel's log. The agent looks once a minute; here each look also pays for the start of the program.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/bench-detection}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/bench/cpu.sh
source "$ROOT/e2e/bench/cpu.sh"
cd "$ROOT"
e2e/hosts/build.sh npd
mkdir -p "$RUN_DIR"
trap 'stop_processes 5 npd' EXIT
looks=100 seconds=300 TIMEFORMAT='%U %S'

module=$("$(e2e/kubernetes/go.sh)" env GOMODCACHE)/k8s.io/node-problem-detector
start_process npd unshare --net .cache/hosts/node-problem-detector --enable-k8s-exporter=false --port=0 \
  --prometheus-address=0.0.0.0 --config.system-log-monitor="$(find "$module"@* -name kernel-monitor.json -print -quit)"
sleep 5
is_running npd || fail "node-problem-detector has ended: $(tail -n 3 "$RUN_DIR/npd.log")"
before=$(cpu_ms "$(process_pid npd)")
sleep "$seconds"
awk -v ms=$(($(cpu_ms "$(process_pid npd)") - before)) -v s="$seconds" '$1 == "VmRSS:" {
  printf "node-problem-detector: %.4f %% of a core, %d MiB\n", ms / s / 10, $2 / 1024 }' "/proc/$(process_pid npd)/status"
{ time for ((i = 0; i < looks; i++)); do "$BUILD_BIN/endstate-agent" --health >/dev/null 2>&1 || true; done; } 2>&1 |
  awk -v looks="$looks" '{ printf "endstate-agent: %.4f %% of a core\n", ($1 + $2) / looks / 60 * 100 }'
