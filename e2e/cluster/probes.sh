# shellcheck shell=bash
# Three clients that call the cluster while it changes, and never try a call twice: pods call the API by its Service and another Service
# by its name, and this machine writes what a webhook in the cluster must see. To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

kubectl_probes() { kubectl_prod --namespace probes "$@"; }

# Each call is a line "<what> <ok or failed> <seconds since 1970, at its end>".
# shellcheck disable=SC2016 # the prober's shell expands it
calling='call() {
  while true; do
    if answer=$(curl -fsS --max-time 10 "${@:2}" 2>&1); then echo "$1 ok $EPOCHREALTIME"; else echo "$1 failed $EPOCHREALTIME $answer"; fi
    sleep 0.25
  done
}'

# A workload as a careful team runs it: two replicas, a disruption budget, and time for its endpoints to go.
# served NAME PORT ARGUMENTS-YAML
served() {
  cat <<YAML
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $1}
spec:
  replicas: 2
  selector: {matchLabels: {app: $1}}
  template:
    metadata: {labels: {app: $1}}
    spec:
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: $1}}}
      containers:
      - name: server
        image: $registry/e2e-test-images/agnhost:2.56
        args: $3
        readinessProbe: {tcpSocket: {port: $2}, periodSeconds: 2}
        lifecycle: {preStop: {sleep: {seconds: 5}}}
        volumeMounts: [{name: keys, mountPath: /keys}]
      volumes: [{name: keys, secret: {secretName: webhook}}]
---
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, ports: [{port: $2}]}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: $1}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: $1}}}}
YAML
}

# The webhook adds a key to each ConfigMap with the label `probe`.
start_workloads() {
  openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=webhook -addext subjectAltName=DNS:webhook.probes.svc \
    -keyout "$site/webhook.key" -out "$site/webhook.crt" 2>/dev/null
  kubectl_prod create namespace probes
  kubectl_probes create secret tls webhook --cert "$site/webhook.crt" --key "$site/webhook.key"
  {
    served web 8080 '[netexec, --http-port=8080]'
    served webhook 8443 '[webhook, --port=8443, --tls-cert-file=/keys/tls.crt, --tls-private-key-file=/keys/tls.key]'
    cat <<YAML
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: probes}
webhooks:
- name: probes.endstate.dev
  clientConfig:
    service: {namespace: probes, name: webhook, port: 8443, path: /mutating-configmaps}
    caBundle: $(base64 -w 0 "$site/webhook.crt")
  rules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]
  objectSelector: {matchLabels: {probe: "yes"}}
  sideEffects: None
  admissionReviewVersions: [v1]
YAML
  } | kubectl_probes apply -f -
  kubectl_probes wait --for condition=Available deployment/web deployment/webhook --timeout 120s
}
probed_object='{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"probe","labels":{"probe":"yes"}},"data":{"mutation-start":"yes"}}'
webhook_is_called() { kubectl_probes create --dry-run=server -o yaml -f - <<<"$probed_object" | grep mutation-stage-1; }

# The pods are a DaemonSet, so that they go on calling from a node that is drained.
start_probes() {
  # shellcheck disable=SC2016 # the pod's shell expands it
  local script=$calling'
    account=/var/run/secrets/kubernetes.io/serviceaccount
    call api --cacert $account/ca.crt -H "Authorization: Bearer $(<$account/token)" https://$KUBERNETES_SERVICE_HOST/api &
    call service http://web:8080/hostname'
  jq -n --arg image "$registry/e2e-test-images/agnhost:2.56" --arg script "$script" '{apiVersion: "apps/v1", kind: "DaemonSet",
    metadata: {name: "prober"}, spec: {selector: {matchLabels: {app: "prober"}}, template: {metadata: {labels: {app: "prober"}}, spec: {
      tolerations: [{operator: "Exists"}], terminationGracePeriodSeconds: 1,
      containers: [{name: "prober", image: $image, command: ["bash", "-c", $script]}]}}}}' | kubectl_probes apply -f -
  kubectl_probes rollout status daemonset/prober --timeout 120s
  kubectl_probes create rolebinding prober --clusterrole edit --serviceaccount probes:default
  kubectl_prod config view --raw -o jsonpath='{.clusters[0].cluster.certificate-authority-data}' | base64 -d >"$site/prod-ca.crt"
  printf 'Authorization: Bearer %s\n' "$(kubectl_probes create token default)" >"$site/prober-header"
  start_process prober bash -c "$calling"'; call webhook "$@"' prober --cacert "$site/prod-ca.crt" -H "@$site/prober-header" \
    --resolve "$api_name:$api_port:$balancer_address" --json "$probed_object" \
    "https://$api_name:$api_port/api/v1/namespaces/probes/configmaps?dryRun=All"
}

# Ends the calls, and leaves them in RUN_DIR/calls.txt, with their caller in front.
stop_probes() {
  stop_processes 10 prober
  {
    kubectl_probes logs --selector app=prober --prefix --tail -1
    sed 's/^/[client] /' "$RUN_DIR/prober.log"
  } >"$RUN_DIR/calls.txt"
  kubectl_probes delete daemonset/prober rolebinding/prober
}
# calls_of WHAT: prints the number of calls, of those that failed, and the longest time in seconds between two of a caller that succeeded.
calls_of() {
  awk -v what="$1" '$2 != what { next } { calls++ } $3 != "ok" { failed++; next }
    { if ($1 in last && $4 - last[$1] > gap) gap = $4 - last[$1]; last[$1] = $4 }
    END { printf "%d %d %.1f\n", calls, failed, gap }' "$RUN_DIR/calls.txt"
}

# Each second, a line "<the API server's version> <each kubelet's>" in RUN_DIR/versions.log. The kubelets are read first, so an upgrade
# between the two calls can't look like a violation.
start_versions() {
  # shellcheck disable=SC2016 # the inner shell expands them
  start_process versions bash -c 'while sleep 1; do
      kubelets=$("$@" get nodes -o jsonpath="{.items[*].status.nodeInfo.kubeletVersion}") &&
        server=$("$@" get --raw /version | jq -er .gitVersion) && echo "$server $kubelets"
    done' versions "$(kubectl_binary)" --kubeconfig "$RUN_DIR/prod.kubeconfig" --server "https://$balancer_address:$api_port" \
    --tls-server-name "$api_name" --request-timeout 10s
}
# The log must cover the upgrade: it has an old API server, and a new kubelet.
api_server_went_first() {
  grep '^v1\.' "$RUN_DIR/versions.log" | uniq -c | awk '
    function minor(version) { split(version, part, "."); return part[2] + 0 }
    { print }
    NR == 1 { old = minor($2) }
    { for (i = 3; i <= NF; i++) { newer += minor($i) > minor($2); upgraded += minor($i) > old } }
    END { exit newer || !upgraded }'
}
