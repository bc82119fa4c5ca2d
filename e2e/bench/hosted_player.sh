#!/usr/bin/env bash
# hosted_player.sh ADMIN-PEM COUNT: simulates the pods of hosted control planes until it is stopped (hosted.sh, e2e/fleet).
#
#   status       It reports each StatefulSet and Deployment of a control plane as ready, a second after its spec was written. A
#                Deployment whose pods have the flag --no-such-flag is reported as one whose new pod doesn't start.
#   API servers  haproxy listens on the endpoint of each cluster, with the certificate that endstate has created for it. It forwards
#                requests to this run's own API server, as administrator. So all clusters are the same API server, and the cost of real ones
#                isn't measured. Until a cluster has a certificate, its port uses one that no client trusts. haproxy is never restarted,
#                because that would cut all connections. The clusters have no Fence: they would all take that of the meta cluster.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
admin=$1 count=$2 work=$RUN_DIR/player
server=https://127.0.0.1:$((PORT_BASE + 443)) first=$((PORT_BASE + 500)) control=$((PORT_BASE + 499))
rm -rf "$work"
mkdir -p "$work/pem" "$work/known"
haproxy=
stop() {
  kill "$haproxy" 2>/dev/null || true
  exit 0
}
trap stop TERM INT
api() { curl -sf --max-time 20 --cacert "$RUN_DIR/pki/ca.crt" --cert "$admin" "$@"; }
list() { api "$server/$1?labelSelector=endstate.dev%2Fcomponent"; }

# A curl configuration that patches the status of each workload that isn't well.
patches() { # KIND-PATH
  list "apis/apps/v1/$1" | jq -r --arg server "$server" --arg kind "$1" --arg ca "$RUN_DIR/pki/ca.crt" --arg cert "$admin" '
    .items[] | .metadata as $metadata | (.spec.replicas // 1) as $count
    | select(.status.observedGeneration != $metadata.generation or .status.availableReplicas != $count)
    | {status: ({observedGeneration: $metadata.generation, replicas: $count, readyReplicas: $count,
                 updatedReplicas: $count, availableReplicas: $count, conditions: null}
       + if any(.spec.template.spec.containers[0].args[]?; startswith("--no-such-flag")) | not then {} else
           {replicas: ($count + 1), updatedReplicas: 1,
            conditions: [{type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded"}]} end)} as $status
    | "next", "cacert = \"\($ca)\"", "cert = \"\($cert)\"", "max-time = 20", "request = PATCH",
      "url = \"\($server)/apis/apps/v1/namespaces/\($metadata.namespace)/\($kind)/\($metadata.name)/status\"",
      "header = \"Content-Type: application/merge-patch+json\"", "data = \($status | tojson | tojson)", "output = /dev/null", "silent"'
}
play_status() {
  { patches statefulsets && patches deployments; } | sed '1{/^next$/d}' >"$work/patches" || return 0
  # Each transfer has options of its own.
  [[ ! -s $work/patches ]] || curl --no-progress-meter --parallel --parallel-max 16 --config "$work/patches" || true
}

# One bind for each port that a cluster may have.
configure() {
  cat <<CFG
global
  maxconn 4000
  nbthread 1
  stats socket ipv4@127.0.0.1:$control level admin
defaults
  mode http
  timeout connect 5s
  timeout client 1h
  timeout server 1h
frontend clusters
CFG
  local port
  for ((port = first; port < first + count; port++)); do
    cp "$admin" "$work/pem/$port.pem"
    printf '  bind 127.0.0.1:%s ssl crt %s alpn h2,http/1.1\n' "$port" "$work/pem/$port.pem"
  done
  cat <<CFG
  http-request return status 404 if { path_beg /apis/endstate.dev/v1alpha1/fences }
  default_backend api
backend api
  server api ${server#https://} ssl verify none crt $admin alpn h2
CFG
}
start_servers() {
  configure >"$work/haproxy.cfg"
  haproxy -db -f "$work/haproxy.cfg" >"$work/haproxy.log" 2>&1 &
  haproxy=$!
}
# command_haproxy COMMAND: prints its answer.
command_haproxy() {
  local link
  exec {link}<>"/dev/tcp/127.0.0.1/$control" || return 1
  printf '%s\n' "$1" >&"$link"
  timeout 5 cat <&"$link"
  exec {link}>&-
}
play_servers() {
  local port secret pem
  while read -r port secret; do
    [[ ! -e $work/known/$port ]] || continue
    pem=$(api "$server/api/v1/namespaces/$secret" 2>/dev/null |
      jq -r '.data["tls.crt"], .data["tls.key"] | @base64d' 2>/dev/null) || continue
    command_haproxy "set ssl cert $work/pem/$port.pem <<"$'\n'"$(sed '/^$/d' <<<"$pem")"$'\n' >/dev/null
    [[ $(command_haproxy "commit ssl cert $work/pem/$port.pem") == *Success* ]] || continue
    : >"$work/known/$port"
  done < <(api "$server/apis/endstate.dev/v1alpha1/clusters" |
    jq -r '.items[] | "\(.spec.controlPlane.endpoint.port) \(.metadata.namespace)/secrets/\(.metadata.name)-apiserver"')
}

umask 077
start_servers
while kill -0 "$haproxy" 2>/dev/null; do
  is_running apiserver || stop # `make down` knows nothing of the player
  play_status || true
  play_servers || true
  sleep 1
done
cat "$work/haproxy.log" >&2
fail "haproxy has ended"
