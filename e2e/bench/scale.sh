#!/usr/bin/env bash
# scale.sh (`make bench-scale`): one operator with dozens of large clusters. One cluster is that of `make bench`, on real API servers. The
# others are a crowd of copies of one of its machines (crowd/server.js), whose agents renew their Leases every minute. The real cluster is
# updated once alone, and once beside the crowd.
#
#   SCALE_CLUSTERS, SCALE_MACHINES   the crowd (default 30 clusters of 10000)
#   BENCH_MACHINES                   the real cluster (default 1000)
#   SCALE_COMMIT                     a release whose operator is measured instead of this tree's
#   KEEP                             as in run.sh
#
# The exit code is 1 if it didn't finish, for instance because a cluster was dropped.
set -euo pipefail
export RUN_DIR=${RUN_DIR:-.run/bench} PORT_BASE=${PORT_BASE:-21000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"
machines=${BENCH_MACHINES:-1000} commit=${SCALE_COMMIT:-} file=$ROOT/.run/bench-results/scale.tsv
clusters=${SCALE_CLUSTERS:-30} each=${SCALE_MACHINES:-10000} crowd_port=$((PORT_BASE + 600))
# shellcheck source=e2e/bench/world.sh
source e2e/bench/world.sh
((clusters < 300)) || fail "SCALE_CLUSTERS: at most 299"
mkdir -p "${file%/*}"
rm -f "$file"

metric() { # NAME PATTERN: the sum of its series that match
  curl -sf --max-time 20 "http://127.0.0.1:$((PORT_BASE + 80))/metrics" |
    awk -v name="endstate_$1" -v pattern="$2" 'index($0, name) == 1 && $0 ~ pattern { sum += $NF } END { printf "%.0f", sum }'
}
drops() { grep -c 'has more objects than' "$RUN_DIR/operator.log" || true; }

# Their Clusters and MachineSets are real objects. The operator doesn't run now, or it would create their Machines.
apply_crowd() {
  local i slots
  slots=$(slots_of <"$RUN_DIR/1.34.4.json")
  for ((i = 1; i <= clusters; i++)); do
    kubectl_admin create namespace "crowd-$i"
    jq --arg server "https://127.0.0.1:$((crowd_port + i))/crowd-$i" --arg ca "$(base64 -w 0 "$RUN_DIR/pki/ca.crt")" \
      '.clusters[0].cluster = {$server, "certificate-authority-data": $ca}' "$far/operator.json" |
      kubectl_admin create secret generic bench -n "crowd-$i" --from-file value=/dev/stdin
    { cluster_and_budget | sed '/^---/,$d' && echo --- && machine_set "$each" "$slots"; } |
      sed "s/namespace: default/namespace: crowd-$i/" | kubectl_admin apply -f -
  done
}

# With and without the crowd, the operator reaches the meta cluster through its server.
restart_operator() {
  stop_processes 5 crowd
  KUBECTL=$(kubectl_binary) start_process crowd node e2e/bench/crowd/server.js "$crowd_port" "$each"
  await_process crowd 60 grep -q listening "$RUN_DIR/crowd.log"
  jq --arg server "https://127.0.0.1:$crowd_port" '.clusters[0].cluster.server = $server' "$RUN_DIR/operator.kubeconfig" \
    >"$RUN_DIR/crowd.json"
  start_process operator "$programs/endstate-operator" --kubeconfig "$RUN_DIR/crowd.json" --identity endstate-operator-local \
    --namespace endstate-system --http-address "127.0.0.1:$((PORT_BASE + 80))"
  await_process operator 900 curl -sf --max-time 2 "http://127.0.0.1:$((PORT_BASE + 80))/readyz"
}
# await_all MACHINES: until the operator holds their HostAssignments, Nodes, Leases and pods, and has looked at each Machine.
await_all() {
  local deadline=$((SECONDS + 900)) held
  until held=$(metric cache_objects 'resource="(hostassignments|nodes|leases|gate-pods)"') &&
    ((held >= 4 * $1 && $(metric queue_depth .) < 100)); do
    (($(drops) == 0)) || fail "a cluster was dropped: $(grep -m 1 'has more objects than' "$RUN_DIR/operator.log")"
    ((SECONDS < deadline)) || fail "the operator holds only $((${held:-0} / 4)) of $1 machines after 15 minutes"
    sleep 3
  done
}

create_fleet
stop_processes 45 operator
restart_operator
await_all "$machines"
update_fleet alone 1.34.4
alone=$(memory_mib VmRSS)

sleep 5
stop_processes 45 operator
apply_crowd >/dev/null
all=$((machines + clusters * each)) began=$SECONDS
restart_operator
await_all "$all"
figure "from its start until it has seen $all machines, s" $((SECONDS - began))
sleep 30
watch_idle 30
update_fleet crowded 1.34.5
resident=$(memory_mib VmRSS)
figure "the rate of the update, crowded to alone" "$(awk -F '\t' '/^alone: machines/ { a = $2 } /^crowded: machines/ { c = $2 }
  END { printf "%.2f", c / a }' "$file")"
figure "operator resident alone, MiB" "$alone"
figure "operator resident, MiB" "$resident"
figure "operator resident at its peak, MiB" "$(memory_mib VmHWM)"
figure "operator resident, KiB a machine" "$(ratio "$resident" "$(ratio "$all" 1024)")"
figure "what the caches count, KiB a machine" "$(ratio "$(metric cache_bytes .)" $((all * 1024)))"
figure "ready machines in the statuses of all sets" \
  "$(kubectl_admin get machinesets -A -o json | jq '[.items[].status.readyReplicas] | add')"
figure "writes to the crowd's machines" "$(grep -c '^write' "$RUN_DIR/crowd.log" || true)"
figure "clusters that were dropped" "$(drops)"
(($(drops) == 0))
