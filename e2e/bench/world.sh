# shellcheck shell=bash
# What size.sh and scale.sh share: two API servers with a fleet, its creation and update, and their figures. To be sourced in $ROOT after
# hack/lib.sh, by a script that has set `machines`, `file` (for the figures) and `commit` (a release, or empty for this tree).
# shellcheck disable=SC2154 # these three
# shellcheck source=e2e/bench/objects.sh
source e2e/bench/objects.sh
# shellcheck source=e2e/bench/cpu.sh
source e2e/bench/cpu.sh
# shellcheck source=e2e/upgrade/image.sh
source e2e/upgrade/image.sh
patience=$((300 + machines / 3))
far=$RUN_DIR/business far_port=$((PORT_BASE + 1000))
unset ENDSTATE_KUBECONFIG # a load test never goes to a cluster of the caller's
programs=$BUILD_BIN profiling=()
export COMPONENTS="etcd apiserver" AUDIT_POLICY=$ROOT/e2e/bench/audit-policy.yaml # Kubernetes' controllers would only add their own writes

business() { "$(kubectl_binary)" --kubeconfig "$far/kubeconfig" "$@"; }
stop_all() {
  stop_processes 5 crowd
  hack/down.sh >/dev/null
  [[ ! -d $far ]] || RUN_DIR=$far PORT_BASE=$far_port e2e/kubernetes/down.sh >/dev/null
  rm -rf "$RUN_DIR"
}

# The meta cluster, and a business cluster with an API server of its own.
start_all() {
  local release part flags="--lease-seconds 900 --node-images 50 --racks $((machines / 40 + 1))"
  local -a manifests=(-f manifests/rbac/namespace.yaml -f manifests/crds -f manifests/rbac/operator.yaml -f manifests/rbac/agent.yaml
    -f manifests/policies)
  mkdir -p "$far"
  if [[ -n $commit ]]; then
    release=$(e2e/upgrade/release.sh "$commit") programs=$RUN_DIR/bin
    manifests=(-f "$release"/endstate-[0-9]*.yaml)
    unpack_image "$release"/endstate-operator-*.oci.tar "$RUN_DIR/image"
    programs_of "$programs" "$RUN_DIR/image"
  fi
  e2e/kubernetes/up.sh
  RUN_DIR=$far PORT_BASE=$far_port e2e/kubernetes/up.sh
  for part in kubectl_admin business; do
    "$part" apply --server-side "${manifests[@]}" -f manifests/rbac/fleet.yaml
    "$part" wait --for condition=Established crd --all --timeout 60s
  done
  business create serviceaccount default -n kube-system
  for part in 0 1 2 3; do
    gate_pods $((machines * part / 4 + 1)) $((machines * (part + 1) / 4)) | business create --validate=false -f - &
  done
  wait
  for part in operator fleet; do
    business config view --raw --flatten --minify -o json |
      jq --arg token "$(business create token "endstate-$part" -n endstate-system --duration 24h)" '.users[0].user = {$token}' \
        >"$far/$part.json"
  done
  kubectl_admin create serviceaccount default -n endstate-system
  kubectl_admin create secret generic bench -n default --from-file "value=$far/operator.json"
  BUILD_BIN=$programs WITHOUT_INSTALL=1 SIM_HOSTS=$machines FLEET_DELAY_SCALE=0 \
    FLEET_ARGS="$flags --business-kubeconfig $far/fleet.json ${FLEET_ARGS:-}" hack/up.sh
}

# Those of the operator, both API servers and both etcds, and the time.
counters() {
  echo "$(cpu_ms "$(process_pid operator)") $(cpu_ms "$(process_pid apiserver)") $(cpu_ms "$(RUN_DIR=$far process_pid apiserver)")" \
    "$(($(cpu_ms "$(process_pid etcd)") + $(cpu_ms "$(RUN_DIR=$far process_pid etcd)"))) $((${EPOCHREALTIME/./} / 1000))"
}
# "<resource> <verb> <count>" of the writes that both API servers have accepted.
accepted_writes() {
  { kubectl_admin get --raw /metrics && business get --raw /metrics; } | awk -F '"' '
    /^apiserver_request_total\{code="20/ && /verb="(POST|PUT|PATCH|APPLY|DELETE)"/ {
      for (i = 1; i < NF; i += 2) { name = $i; gsub(/.*[{,]|=$/, "", name); label[name] = $(i + 1) }
      count[label["resource"] (label["subresource"] ? "/" label["subresource"] : "") " " label["verb"]] += substr($NF, 3)
    }
    END { for (key in count) print key, count[key] }' | sort
}
memory_mib() { awk -v key="$1:" '$1 == key { printf "%.1f", $2 / 1024 }' "/proc/$(process_pid operator)/status"; }
field() { kubectl_admin get machineset bench -o jsonpath="{.status.$1}" 2>/dev/null || true; }
figure() { printf '%s\t%s\n' "$1" "$2" >>"$file" && printf '  %s machines, %s: %s: %s\n' "$machines" "${commit:-present}" "$1" "$2"; }
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.2f", (b > 0 ? a / b : 0) }'; }

# begin WORD
begin() {
  accepted_writes >"$RUN_DIR/writes"
  read -ra before < <(counters)
  [[ -n ${BENCH_PROFILE:-} ]] || return 0
  local stem=${file%.tsv}-$1 path="/debug/pprof/profile?seconds=$BENCH_PROFILE"
  kubectl_admin get --raw "$path" >"$stem-meta.pprof" &
  profiling=($!)
  business get --raw "$path" >"$stem-business.pprof" &
  profiling+=($!)
}
# reach TEXT FIELD: until that figure of the set's status is the number of machines.
reach() {
  local deadline=$((SECONDS + patience)) shown=$SECONDS
  until [[ $(field "$2") == "$machines" ]]; do
    ((SECONDS < deadline)) || fail "$1: only $(field "$2") of $machines after $patience s; KEEP=1 leaves the logs in $RUN_DIR"
    if ((SECONDS - shown >= 30)); then
      shown=$SECONDS
      say "$1: $(field "$2") of $machines"
    fi
    sleep 1
  done
}
# end WORD
end() {
  local -a used
  read -ra used < <(counters)
  for i in "${!used[@]}"; do used[i]=$((used[i] - before[i])); done
  figure "$1: machines a second" "$(ratio $((machines * 1000)) "${used[4]}")"
  figure "$1: operator, ms of CPU a machine" "$(ratio "${used[0]}" "$machines")"
  figure "$1: API servers, ms of CPU a machine" "$(ratio $((used[1] + used[2])) "$machines")"
  figure "$1:   that of the meta cluster" "$(ratio "${used[1]}" "$machines")"
  figure "$1: etcds, ms of CPU a machine" "$(ratio "${used[3]}" "$machines")"
  accepted_writes | awk -v machines="$machines" '
    FNR == NR { before[$1, $2] = $3; next } $3 > before[$1, $2] { printf "%s %s %.2f\n", $1, $2, ($3 - before[$1, $2]) / machines }' \
    "$RUN_DIR/writes" - >"${file%.tsv}-$1.writes"
  figure "$1: writes a machine" "$(awk '{ all += $3 } END { print all }' "${file%.tsv}-$1.writes")"
  ((${#profiling[@]} == 0)) || wait "${profiling[@]}"
}

# Starts everything, and measures the creation of the set.
create_fleet() {
  local version
  stop_all
  [[ -n ${KEEP:-} ]] || trap stop_all EXIT
  start_all >/dev/null
  for version in 1.34.{3,4,5}; do catalog_packages "$version" | tee "$RUN_DIR/$version.json" | kubectl_admin apply -f - >/dev/null; done
  cluster_and_budget | kubectl_admin apply -f - >/dev/null
  kubectl_admin wait --for=condition=Ready --timeout=120s cluster/bench >/dev/null
  begin creation
  machine_set "$machines" "$(slots_of <"$RUN_DIR/1.34.3.json")" | kubectl_admin apply -f - >/dev/null
  reach Ready readyReplicas
  end creation
}
# update_fleet WORD VERSION
update_fleet() {
  local before_it
  before_it=$(field updateRevision)
  begin "$1"
  machine_set "$machines" "$(slots_of <"$RUN_DIR/$2.json")" | kubectl_admin apply -f - >/dev/null
  for _ in {1..600}; do [[ $(field updateRevision) == "$before_it" ]] || break; sleep 0.2; done
  [[ $(field updateRevision) != "$before_it" ]] || fail "$1: the operator hasn't seen the edit of the set"
  reach "up to date" upToDateReplicas
  reach Ready readyReplicas
  end "$1"
}
# watch_idle SECONDS: measures the operator's processor time.
watch_idle() {
  local cpu
  cpu=$(cpu_ms "$(process_pid operator)")
  sleep "$1"
  figure "idle operator, % of a core" "$(ratio $(($(cpu_ms "$(process_pid operator)") - cpu)) $(($1 * 10)))"
}
