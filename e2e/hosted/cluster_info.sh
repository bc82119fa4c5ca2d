# shellcheck shell=bash
# Stories of e2e/hosted/run.sh about what hosts and pods know of their cluster: its CA is replaced and its endpoint moved under a running
# host, which stays a Ready node with the processes that it had. To be sourced after machine.sh.
# shellcheck disable=SC2154 # variables of run.sh

# Programs of client-go in pods of the host know the CAs of the moment at which they were started.
client_image() { on_hosts import_client; }
import_client() {
  hack/image.sh docker.io/library/client:e2e "$(kubectl_binary)" >"$hosts/h1/root/client.tar"
  in_host h1 ctr -n k8s.io images import /root/client.tar >/dev/null
  rm "$hosts/h1/root/client.tar"
}
client() { # NAME PORT: kubectl proxy, by the pod's own account
  kubectl_hosted apply -f - >/dev/null <<YAML
apiVersion: v1
kind: Pod
metadata: {name: $1, namespace: default}
spec:
  nodeName: h1
  hostNetwork: true
  terminationGracePeriodSeconds: 0
  securityContext: {runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532}
  containers:
  - name: client
    image: docker.io/library/client:e2e
    imagePullPolicy: Never
    args: [proxy, --address=0.0.0.0, --port=$2, "--accept-hosts=.*"]
    env: # this host has no kube-proxy
    - {name: KUBERNETES_SERVICE_HOST, value: "$(status .status.controlPlane.endpoint.host)"}
    - {name: KUBERNETES_SERVICE_PORT, value: "$(status .status.controlPlane.endpoint.port)"}
YAML
}
client_reaches() { curl -sf --max-time 3 "http://10.231.77.11:$1/api/v1/namespaces/default/configmaps"; }

# A line a second: when, Ready, and the effects of its taints.
start_node_watch() {
  : >"$RUN_DIR/node.txt"
  # shellcheck disable=SC2016 # that shell expands it
  start_process node-watch bash -c 'while sleep 1; do
    "$0" --kubeconfig "$1" --request-timeout=3s get node h1 -o json |
      jq -r "[now, (.status.conditions[] | select(.type == \"Ready\") | .status), ([.spec.taints[]?.effect] | join(\",\"))] |
        join(\" \")" >>"$2"
  done' "$(kubectl_binary)" "$RUN_DIR/three.kubeconfig" "$RUN_DIR/node.txt"
}
# judge_node WHAT: the node was watched, it was never other than Ready for longer than 10 s, nothing was evicted, and its pod runs on.
judge_node() {
  stop_processes 5 node-watch
  awk '$2 == "True" { since = 0 }
    $2 != "True" { if (!since) since = $1; if ($1 - since > worst) worst = $1 - since }
    /NoExecute/ { evicts = 1 }
    END {
      printf "%d looks, not Ready for %.1f s at most%s\n", NR, worst, evicts ? ", NoExecute taints" : ""
      exit NR < 20 || worst > 10 || evicts
    }' "$RUN_DIR/node.txt" || fail "$1: the node was harmed: see $RUN_DIR/node.txt"
  [[ $(counter_process) == "$(<"$RUN_DIR/counter")" ]] || fail "$1: the pod on it was started again"
  report_ok "$1: the node stayed Ready, and the pod on it has the process that it had"
}

certificates_wait_for() { status ".status.conditions[] | select(.type == \"CertificatesReady\") | .reason == \"$1\""; }
ca_of_cluster() { kubectl_meta get secret three-ca -o jsonpath='{.data.ca\.crt}' | base64 -d | sha256sum; }
ca_replaced() { answers_other "$1" ca_of_cluster && status '(.status.controlPlane.rotations // []) == []' && ready; }
left_behind() { status ".status.controlPlane.rotations[] | .silentHosts // [] | index(\"$1\") != null"; }
replaced_ca() {
  local before
  before=$(ca_of_cluster)
  client_image
  kubectl_hosted create clusterrolebinding clients --clusterrole=view --serviceaccount=default:default >/dev/null
  client old 8001
  await 60 "a program in a pod reaches the API server" client_reaches 8001
  start_node_watch
  kubectl_meta annotate clusters.endstate.dev three endstate.dev/rotate-ca=ca >/dev/null
  await 500 "the next CA of the cluster is known to its host; programs in pods are waited for" certificates_wait_for WaitingForClients
  take_kubeconfig # with both
  client new 8002
  await 60 "one that was started since" client_reaches 8002
  kubectl_meta annotate clusters.endstate.dev three endstate.dev/confirm-ca=ca >/dev/null
  is_absent kubectl_meta get machines.endstate.dev dead ||
    await 60 "the dead host isn't waited for, and is named" left_behind h2
  await 900 "the CA of the cluster is replaced: trust, switch, every certificate anew, retire" ca_replaced "$before"
  take_kubeconfig
  client_reaches 8002 >/dev/null || fail "the program that was started anew doesn't reach the API server"
  ! client_reaches 8001 >/dev/null || fail "the program that wasn't started anew reaches the API server: this shows nothing"
  report_ok "the program that was started anew goes on, the other one doesn't"
  kubectl_hosted delete pod old new --wait=false >/dev/null
  await 60 "the agent is heard" heard_since "$(date -u +%Y-%m-%dT%H:%M:%S)"
  judge_node "while the cluster's CA was replaced"
}

port_reported() { # PORT: the host reports this port of its cluster, and what it runs uses it
  kubectl_hosted get hostassignments.endstate.dev -o json | jq -e --arg port ":$1" '
    .items[] | select(.spec.nodeName == "h1") | (.spec.clusterInfo.server | endswith($port)) and
      .status.clusterInfo.hash == .spec.clusterInfo.hash and (.status.clusterInfo.reason // "") == ""'
}
other_port() {
  local host
  host=$(status .status.controlPlane.endpoint.host)
  start_node_watch
  patch_cluster three "{\"controlPlane\":{\"endpoint\":{\"host\":\"$host\",\"port\":7443}}}"
  await 400 "its endpoint gets another port: its host is led there" port_reported 7443
  await 120 "and all is well" ready
  take_kubeconfig
  [[ $(jq -r '.clusters[0].cluster.server' "$RUN_DIR/three.kubeconfig") == *:7443 ]] || fail "the kubeconfig leads to the old port"
  await 60 "the agent is heard" heard_since "$(date -u +%Y-%m-%dT%H:%M:%S)"
  judge_node "while the endpoint moved"
}

# Typed in wrong: nothing answers there, so no host is sent there.
connected_is() { status ".status.conditions[] | select(.type == \"Connected\") | .status == \"$1\""; }
info_hash() {
  kubectl_hosted get hostassignments.endstate.dev -o json |
    jq -r '.items[] | select(.spec.nodeName == "h1") | [.spec.clusterInfo.hash, .status.clusterInfo.hash] | join(" ")'
}
wrong_endpoint() {
  local right hash_before
  right=$(status '.spec.controlPlane.endpoint | tojson') hash_before=$(info_hash)
  start_node_watch
  patch_cluster three '{"controlPlane":{"endpoint":{"host":"10.231.77.250"}}}'
  await 200 "its endpoint is typed in wrong: the Cluster says that it can't be reached" connected_is False
  sleep 20
  [[ $(info_hash) == "$hash_before" ]] ||
    fail "its host got an endpoint at which nobody answers: $(info_hash), before: $hash_before"
  report_ok "its host keeps the endpoint that works"
  patch_cluster three "{\"controlPlane\":{\"endpoint\":$right}}"
  await 200 "mended" connected_is True
  await 60 "and all is well" ready
  judge_node "while the endpoint was wrong"
}
