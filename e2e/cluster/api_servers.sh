# shellcheck shell=bash
# Calls each API server's pod by its own address, since each has its own end of the tunnel. To be sourced after probes.sh.
# shellcheck disable=SC2154 # variables of lib.sh and probes.sh

# Prints "<pod> <address>" for each one that is Ready and isn't being deleted.
api_servers() {
  kubectl_admin get pods -o json | jq -r '.items[] | select((.metadata.name | startswith("prod-apiserver-")) and
    .metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True")) |
    "\(.metadata.name) \(.status.podIP)"'
}
# tunnels ADDRESS WORKLOAD: the API server reaches a kubelet, and the webhook's pod.
tunnels() {
  local -a there=(--server "https://$1:$api_port" --tls-server-name "$api_name" --request-timeout 10s)
  kubectl_probes "${there[@]}" logs --tail 1 "$2" >/dev/null &&
    kubectl_probes "${there[@]}" create --dry-run=server --validate=false -o yaml -f - <<<"$probed_object" | grep -q mutation-stage-1
}
each_api_server_tunnels() {
  local address count=0
  while read -r _ address; do
    tunnels "$address" deployment/web </dev/null || return
    count=$((count + 1))
  done < <(api_servers)
  ((count == ${CLUSTER_API_SERVERS:-1}))
}

# Each round of calls gives a line "<pod> <ok or failed> <seconds since 1970>" for each API server, in RUN_DIR/tunnel-calls.log.
call_tunnels() {
  local pod address
  while sleep 2; do
    while read -r pod address; do
      if tunnels "$address" daemonset/prober </dev/null; then echo "$pod ok $EPOCHSECONDS"; else echo "$pod failed $EPOCHSECONDS"; fi
    done < <(api_servers)
  done
}
start_tunnel_calls() {
  start_process tunnel-calls bash -c \
    'source e2e/cluster/lib.sh; source e2e/cluster/probes.sh; source e2e/cluster/api_servers.sh; call_tunnels'
}
tunnels_stayed_open() {
  awk -v wanted="$((2 * ${CLUSTER_API_SERVERS:-1}))" '$1 !~ /^prod-apiserver-/ { next }
    !($1 in last) { last[$1] = $3 }
    { calls[$1]++; if ($3 - last[$1] > gap[$1]) gap[$1] = $3 - last[$1] }
    $2 == "ok" { last[$1] = $3; served[$1]++ }
    END {
      for (pod in calls) {
        printf "%s: %d of %d rounds, longest gap %d s\n", pod, served[pod], calls[pod], gap[pod]
        good += served[pod] > 0 && gap[pod] < 30
        pods++
      }
      exit good < pods || pods < wanted
    }' "$RUN_DIR/tunnel-calls.log"
}
