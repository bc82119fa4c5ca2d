#!/usr/bin/env bash
# Tests `kubectl endstate catalog`, `create cluster` and `verify` on a real API server, with a local server in the publishers' layout: bad
# input gets a message that says what to do, and an interrupted command can be run again. No operator and no kubelet runs here, so the
# script writes their status; e2e/cluster has the real ones.
set -euo pipefail
export RUN_DIR=.run/test-catalog PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

e2e/kubernetes/down.sh
trap 'stop_processes 5 publisher; e2e/kubernetes/down.sh' EXIT
COMPONENTS="etcd apiserver controller-manager" e2e/kubernetes/up.sh >/dev/null
work=$RUN_DIR/catalog-test
rm -rf "$work"
mkdir -p "$work/site"

plugin=$BUILD_BIN/kubectl-endstate
endstate() { "$plugin" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
offline() { env -u KUBECONFIG -u KUBERNETES_SERVICE_HOST HOME="$work" "$plugin" "$@"; }
# gives CODE TEXT... -- COMMAND...: that exit code, and output that has each text.
gives() {
  local code=$1 status=0 output text texts=()
  while shift && [[ $1 != -- ]]; do texts+=("$1"); done
  output=$("${@:2}" 2>&1) || status=$?
  printf '%s\n(exit code %s)\n' "$output" "$status"
  for text in "${texts[@]}"; do [[ $output == *"$text"* ]] || return 1; done
  ((status == code))
}
objects() { kubectl_admin get ecpv,empv,ecl,ems,changebudgets,repairpolicies -A -o jsonpath='{.items[*].metadata.resourceVersion}'; }
stored_source() { kubectl_admin -n endstate-system get configmap endstate-catalog --ignore-not-found -o "jsonpath={.data$1}"; }
spec_of_prod() { kubectl_admin get ecl/prod -o json | jq -c ".spec$1"; }
has_objects() { [[ $(objects | wc -w) == "$1" ]]; }
set_status() { kubectl_admin patch "$1" --subresource=status --type=merge -p "{\"status\":$2}" >/dev/null; }

# The server sends each file as a whole answer. answer PATH STATUS [HEADER]: the body is the standard input.
answer() {
  mkdir -p "$(dirname "$work/site/$1")"
  { printf 'HTTP/1.0 %s\r\n%b\r\n' "$2" "${3:+$3\r\n}" && cat; } >"$work/site/$1"
}
site=localhost:$((PORT_BASE + 95))
publish() {
  local kind key first url sums sum
  while read -r kind key first url sums; do
    if [[ $kind == image ]]; then
      first=${first#*/}
      answer "v2/${first%:*}/manifests/${first##*:}" 200 <<<"{\"schemaVersion\":2,\"annotations\":{\"name\":\"$first\"}}"
      continue
    fi
    answer "${url#https://}" 302 "Location: https://$site/assets/$key" </dev/null
    answer "assets/$key" 200 <<<"$key"
    sum=$(sha256sum <<<"$key" | cut -d ' ' -f 1)
    case $key in
      kubelet) printf '%s' "$sum" ;;
      runc) printf -- '-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n%s  %s\n-----BEGIN PGP SIGNATURE-----\n' "$sum" "${url##*/}" ;;
      *) printf '%s  %s\n' "$sum" "${url##*/}" ;;
    esac | answer "${sums#https://}" 200
  done < <(offline catalog sources "$1")
}
publish v1.34.3
publish v1.35.1
publish v1.35.2
answer dl.k8s.io/release/v1.34.99/bin/linux/amd64/kubelet.sha256 404 </dev/null
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -days 1 \
  -keyout "$work/server.key" -out "$work/server.crt" 2>/dev/null
start_process publisher env -C "$work/site" openssl s_server -accept "127.0.0.1:${site#*:}" \
  -cert "$work/server.crt" -key "$work/server.key" -HTTP -quiet
await_process publisher 10 curl -sf --noproxy localhost --cacert "$work/server.crt" "https://$site/assets/runc"
from=(--mirror "https://$site" --registry "$site" --ca-file "$work/server.crt")
create=(create cluster prod --kubernetes v1.34.3 --workers 2 --expose LoadBalancer "${from[@]}")

# ---- catalog, without a cluster ----
check "a lock needs no kubeconfig" offline catalog lock 1.34.3 --lock "$work/lock" "${from[@]}"
check "an unknown CA" gives 1 --ca-file -- offline catalog lock v1.34.3 "${from[@]:0:4}"
trusts_environment() { SSL_CERT_FILE=$work/server.crt offline catalog lock v1.34.3 "${from[@]:0:4}" | cmp - "$work/lock"; }
check "SSL_CERT_FILE names a CA, too" trusts_environment
check "a version that doesn't exist" gives 1 "no Kubernetes v1.34.99" "check the version" -- offline catalog lock v1.34.99 "${from[@]}"
check "a version that is too new gets a warning" gives 0 "know Kubernetes 1.99 yet" -- offline catalog sources v1.99.0
check "a lock of another version" gives 2 "it is for v1.34.3" -- offline catalog add v1.35.1 --lock "$work/lock" -o yaml
check "an export prints skopeo's commands" gives 0 "--preserve-digests" -- offline catalog export "$work/a b" v1.34.3 "${from[@]}"
check "it has the files behind the redirects" grep -x kubelet "$work/a b/dl.k8s.io/release/v1.34.3/bin/linux/amd64/kubelet"
check "and the lock" cmp "$work/lock" "$work/a b/v1.34.3.lock.yaml"

# ---- what is printed for Git ----
mkdir "$work/git"
for version in v1.35.1 v1.35.2; do offline catalog add "$version" "${from[@]}" -o yaml >"$work/git/$version.yaml" 2>/dev/null; done
for name in a b; do
  offline create cluster "$name" --kubernetes v1.35.1 --workers 2 --local-storage -o yaml >"$work/git/$name.yaml" 2>/dev/null
done
printf 'resources: [a.yaml, b.yaml, v1.35.1.yaml, v1.35.2.yaml]\n' >"$work/git/kustomization.yaml"
built_objects() { "$(kubectl_binary)" kustomize "$work/git" | grep -c '^kind: '; }
check "two clusters and two versions build with kustomize" answers 10 built_objects

# ---- nothing is written after bad input ----
check "a cluster without endstate" gives 1 "endstate isn't installed" -- endstate "${create[@]}"
hack/install.sh >/dev/null
check "all obstacles at once" gives 1 "nothing was created" hostedControlPlanes.enabled "no StorageClass" "etcd needs 1 node" \
  "needs as many free Hosts" -- endstate "${create[@]}"
kubectl_admin apply -f manifests/rbac/operator-hosted.yaml -f - >/dev/null <<'YAML'
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Node, metadata: {name: m1}}
- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
  provisioner: example.com/none
- {apiVersion: endstate.dev/v1alpha1, kind: Host, metadata: {name: h1}, spec: {address: 10.128.0.1, hardware: {idc: a}}}
- {apiVersion: endstate.dev/v1alpha1, kind: Host, metadata: {name: h2}, spec: {address: 10.128.0.2, hardware: {idc: b}}}
YAML
set_status node/m1 '{"conditions":[{"type":"Ready","status":"True"}]}'
kubectl_admin patch node m1 --type=merge -p '{"spec":{"taints":null}}' >/dev/null
check "Hosts that aren't enrolled" gives 1 "not enrolled: h1, h2" "enrol --all" -- endstate "${create[@]}"
for name in h1 h2; do set_status "host/$name" '{"phase":"Ready"}'; done
check "too few matching Hosts" gives 1 "not selected by --host-selector: h2" -- endstate "${create[@]}" --host-selector endstate.dev/idc=a
check "a range with a Host's address" gives 1 "the address of Host h1" -- endstate "${create[@]}" --pod-cidr 10.128.0.0/16
meta_range=$(kubectl_admin get servicecidr kubernetes -o jsonpath='{.spec.cidrs[0]}')
check "the meta cluster's range" gives 1 "meta cluster's Services" -- endstate "${create[@]}" --service-cidr "$meta_range"
kubectl_admin create service nodeport taken --tcp=80 --node-port=30444 >/dev/null
by_node_port=("${create[@]}" --expose NodePort --dry-run --endpoint)
check "a node port that is taken" gives 1 "refuses the node ports 30443 and 30444" -- endstate "${by_node_port[@]}" a.example:30443
check "a port that is no node port" gives 0 "Warning: node ports are from" -- endstate "${by_node_port[@]}" a.example:6443
check "node ports without an address" gives 1 "needs --endpoint HOST:PORT" -- endstate "${create[@]}" --expose NodePort
check "a value that its add-on refuses" gives 2 "doesn't match" -- endstate "${create[@]}" --set coredns.replicas=many
check "an unreachable mirror" gives 1 "can't get https://localhost:$((PORT_BASE + 96))" "check the address" -- \
  endstate "${create[@]}" --mirror "https://localhost:$((PORT_BASE + 96))"
answer assets/kubelet 200 <<<damaged
answer assets/runc 404 </dev/null
check "a wrong checksum and a missing file" gives 1 "wrong checksum" "missing: " "catalog export" -- \
  endstate catalog add v1.34.3 "${from[@]}"
for key in kubelet runc; do answer "assets/$key" 200 <<<"$key"; done

kubectl_admin create serviceaccount tenant >/dev/null
kubectl_admin create rolebinding tenant --clusterrole=admin --serviceaccount=default:tenant >/dev/null
token=$(kubectl_admin create token tenant)
kubectl_admin config view --raw --flatten -o json | jq --arg token "$token" '.users[0].user = {token: $token}' >"$work/tenant"
check "missing rights" within 10 gives 1 "you lack the rights" changebudget.endstate.dev/prod- -- \
  "$plugin" --kubeconfig "$work/tenant" "${create[@]}"
check "a dry run" gives 0 "cluster.endstate.dev/prod created (server dry run)" -- endstate "${create[@]}" --dry-run=server
endstate "${create[@]}" -o yaml >"$work/git.yaml" 2>/dev/null
check "the API server accepts what -o yaml prints" kubectl_admin create --dry-run=server -f "$work/git.yaml"
check "-o yaml needs no kubeconfig" gives 0 "kind: RepairPolicy" "nothing was checked" -- offline "${create[@]}" -o yaml
check "it accepts a version for Git, too" kubectl_admin apply --dry-run=server -f "$work/git/v1.35.1.yaml"
check "none of this has written anything" has_objects 0
check "not even the source" answers '' stored_source ''

# ---- create cluster ----
kubectl_admin create secret tls prod-ca --cert "$RUN_DIR/pki/ca.crt" --key "$RUN_DIR/pki/ca.key" >/dev/null
kubectl_admin label secret prod-ca endstate.dev/cluster-name=prod endstate.dev/component=pki >/dev/null
check "the key of a deleted Cluster is in the way" gives 1 secret/prod-ca --reuse-data "kubectl delete" -- endstate "${create[@]}"
check "unless it is wanted" gives 0 endstate.dev/reuse-data -- endstate "${create[@]}" --reuse-data --dry-run=server -o yaml
kubectl_admin label secret prod-ca endstate.dev/component- >/dev/null
awk '/^---$/ && ++n > 1 { exit } 1' "$work/git.yaml" | kubectl_admin create -f - >/dev/null
check "a run that was interrupted is finished" gives 0 unchanged "repairpolicy.endstate.dev/prod created" -- \
  endstate "${create[@]}" --wait=false
check "it has made the version and three objects" has_objects 8
same_as_git() { [[ $(kubectl_admin apply --server-side -f "$work/git.yaml" -o name | wc -l) == 3 ]] && has_objects 8; }
check "these are those of -o yaml" same_as_git
check "the Cluster has only what the flags say" answers '["controlPlane","kubernetesVersion","workers"]' spec_of_prod '| keys'
check "the source is stored" answers "https://$site" stored_source .mirror
check "another cluster of that name" gives 1 "exists, and differs" --addon -- endstate "${create[@]}" --addon network=off
condition() { printf '{"type":"%s","status":"%s","reason":"%s","message":"","lastTransitionTime":"2026-01-01T00:00:00Z"}' "$@"; }
set_status ecl/prod "{\"phase\":\"Provisioning\",\"conditions\":[$(condition ControlPlaneReady False WaitingForLoadBalancer)]}"
check "a load balancer without an address" gives 4 WaitingForLoadBalancer MetalLB "--expose NodePort" -- \
  endstate "${create[@]}" --timeout 1s
set_status ecl/prod "{\"conditions\":[$(condition ControlPlaneReady True Ready),$(condition AddonsReady True Ready)]}"
check "a set that the operator hasn't made yet" gives 4 "isn't there yet" -- endstate "${create[@]}" --timeout 1s
catalog=$(kubectl_admin get ecpv -o name)
kubectl_admin get "$catalog" -o json | jq '{apiVersion, kind: "MachineSet", metadata: {name: "prod-workers"}, spec: {clusterName: "prod",
  replicas: 2, selector: {matchLabels: {a: "b"}}, template: {metadata: {labels: {a: "b"}}, spec: {packages:
  (.metadata.annotations["endstate.dev/machine-packages"] | split(",") | map({name: sub("-[0-9].*"; ""), versionRef: {name: .}}))}}}}' |
  kubectl_admin create -f - >/dev/null
set_status ems/prod-workers '{"replicas":2,"readyReplicas":2,"availableReplicas":2,"upToDateReplicas":2}'
kubectl_admin config view --raw --flatten | kubectl_admin create secret generic prod-kubeconfig --from-file=value=/dev/stdin >/dev/null
before=$(objects)
check "a second run needs no publisher, and ends when all is ready" gives 0 "2 of 2 ready" -- \
  endstate "${create[@]:0:9}" --verify=false --kubeconfig-out "$work/prod.kubeconfig"
check "it has changed nothing" test "$(objects)" = "$before"
check "it has saved the kubeconfig" test "$(stat -c %a "$work/prod.kubeconfig")" = 600

# ---- kubeconfig, with this API server as the cluster ----
signed_in() {
  endstate kubeconfig prod --output "$work/signed" "$@" 2>/dev/null && "$(kubectl_binary)" --kubeconfig "$work/signed" auth whoami -o json |
    jq -r '.status.userInfo | [.username] + (.groups - ["system:authenticated"] | sort) | join(" ")'
}
lasts() { jq -r '.users[0].user["client-certificate-data"] | @base64d' "$work/signed" | openssl x509 -noout -checkend "$1"; }
ends_within() { ! lasts "$1"; }
me=$(kubectl_admin auth whoami -o 'jsonpath={.status.userInfo.username}')
check "the plain command signs for the caller, as an administrator" answers "$me system:masters" signed_in
check "for a day" lasts 86000
check "and no longer" ends_within 86500
check "or for a user and groups" answers "alice dev ops" signed_in --user alice --group dev --group ops --ttl 10m
check "for as long as it is told" ends_within 700
check "a named user is no administrator" answers bob signed_in --user bob
check "the lasting one needs a flag" cmp <(endstate kubeconfig prod --admin) <(kubectl_admin config view --raw --flatten)
check "which takes no user" gives 2 excludes -- endstate kubeconfig prod --admin --user alice
check "a time that is none" gives 2 --ttl -- endstate kubeconfig prod --ttl 0s

# ---- an upgrade ----
set_status ecl/prod "{\"controlPlane\":{\"packageVersion\":\"${catalog#*/}\",\"version\":\"v1.34.3\"}}"
check "a version comes from the stored source, and shares the CNI plugins" gives 0 "kubernetesVersion: v1.35.1" unchanged -- \
  endstate catalog add v1.35.1
store_registry() { kubectl_admin -n endstate-system patch configmap endstate-catalog --type merge -p "{\"data\": {\"registry\": $1}}"; }
store_registry '""' >/dev/null
check "a registry that is empty on purpose" gives 0 "later versions come from another" -- endstate catalog add v1.35.1 "${from[@]}"
check "stays empty" answers '' stored_source .registry
store_registry null >/dev/null
check "a later command stores what the source lacks" gives 0 "now has this source" -- endstate catalog add v1.35.1 "${from[@]}"
check "which is the registry" answers "$site" stored_source .registry
check "both are listed" gives 0 v1.34.3 v1.35.1 -- endstate catalog list
check "-o yaml gives a version the same name" gives 1 AlreadyExists -- kubectl_admin create -f "$work/git/v1.35.1.yaml"
upgrade=(upgrade cluster prod --no-wait --kubernetes)
before=$(objects)
check "a skipped minor version" gives 1 "upgrade to 1.35 first" -- endstate "${upgrade[@]}" v1.36.0
check "a downgrade" gives 1 "can't go down" -- endstate "${upgrade[@]}" v1.33.4
check "a dry run of an upgrade" gives 0 "kubernetesVersion v1.35.2 (dry run)" -- endstate "${upgrade[@]}" v1.35.2 "${from[@]}" --dry-run
check "what it prints for Git" gives 0 bundled-packages "kubernetesVersion: v1.35.2" "kind: MachineSet" "name: kubelet-1.35.2-" -- \
  endstate "${upgrade[@]}" v1.35.2 "${from[@]}" -o yaml
check "none of these has written anything" test "$(objects)" = "$before"
kubectl_admin patch ecl/prod --type merge -p '{"spec": {"workers": null}}' >/dev/null
kubectl_admin label ems/prod-workers kustomize.toolkit.fluxcd.io/name=fleet >/dev/null
check "an upgrade that Flux would take back" gives 1 "commit what -o yaml prints" -- endstate "${upgrade[@]}" v1.35.1
kubectl_admin label ems/prod-workers kustomize.toolkit.fluxcd.io/name- >/dev/null
check "create cluster prints no Cluster without its own set" gives 1 "export cluster prod" -- endstate "${create[@]}" -o yaml
check "an upgrade writes the number" endstate "${upgrade[@]}" v1.35.1
check "and no name" answers '["v1.35.1",null]' spec_of_prod '| [.kubernetesVersion, .packageVersion]'
offline catalog lock v1.35.1 --lock "$work/next" "${from[@]}" 2>/dev/null
check "a version from another source is named" gives 0 "packageVersion v1.35.1-" -- \
  endstate "${upgrade[@]}" v1.35.1 --lock "$work/next" --mirror "https://$site/other" --check=false
check "it waits for the operator" gives 4 "waits for the operator" -- endstate upgrade cluster prod --kubernetes v1.35.1 --timeout 1s

# ---- verify, with this API server as the cluster ----
runs() { kubectl_admin get namespaces -l endstate.dev/verify --field-selector status.phase=Active -o name; }
no_run() { answers '' runs && is_absent kubectl_admin get validatingwebhookconfigurations; }
has_pod() { run=$(runs) && run=${run#*/} && [[ -n $run ]] && kubectl_admin -n "$run" get pod "$1" >/dev/null; }
start_verify() {
  "$plugin" --kubeconfig "$RUN_DIR/kubeconfig" verify cluster/prod >/dev/null 2>&1 &
  verify=$!
}
start_verify
check "Pod Security admits its servers and its webhook" within 20 has_pod webhook
kubectl_admin -n "$run" patch pod server-0 --subresource=status --type=merge -p '{"status":{"podIP":"10.129.0.2"}}' >/dev/null
check "and its clients" within 20 has_pod client-0
check "its webhook is asked about nothing else" kubectl_admin -n "$run" create configmap other
check "a second run names what fails" gives 1 '"result": "Failed"' "hasn't started" likelyCause -- endstate verify prod --timeout 2s -o json
check "and leaves the first one alone" test "$(runs)" = "namespace/$run"
kill -TERM "$verify"
wait "$verify" || true
check "an interrupted run cleans up" no_run
start_verify
check "another run begins" within 90 has_pod webhook # when the namespace of the last one is gone
kill -KILL "$verify"
wait "$verify" 2>/dev/null || true
check "the next run after a killed one" gives 1 "FAILED   pods" -- endstate verify prod --timeout 1s
check "cleans up for both" no_run
finish
