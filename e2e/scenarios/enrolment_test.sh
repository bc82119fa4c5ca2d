#!/usr/bin/env bash
# Tests how a host joins and leaves a cluster, on a real API server that signs certificates, with the real operator, plugin and agent. The
# agent runs in a folder and installs no packages. The script also tries with the host's own certificates what they must not permit.
set -euo pipefail
export RUN_DIR=.run/test-enrolment PORT_BASE=${TEST_PORT_BASE:-17000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
pki=$RUN_DIR/pki server=https://127.0.0.1:$((PORT_BASE + 443)) disk=$RUN_DIR/disk
identity=$disk/var/lib/endstate/identity

down() {
  stop_processes 10 agent
  RUN_DIR=$RUN_DIR hack/down.sh
  rm -rf "$disk" "${RUN_DIR:?}/stolen"
}
down >/dev/null 2>&1
trap down EXIT
hack/up.sh
mkdir -p "$disk"/{etc/systemd/system,var/lib,usr/local,proc/sys/kernel/random,run}
cat /proc/sys/kernel/random/boot_id >"$disk/proc/sys/kernel/random/boot_id"

endstate() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
# What the plugin prints is for hosts elsewhere; this one is on loopback.
enrol() {
  endstate enrol h1 --server https://elsewhere.example.com | jq -c --arg address "$server" '.server.address = $address' |
    "$BUILD_BIN/endstate-agent" --enrol - --root "$disk" --enrol-timeout-seconds 60
}
start_agent() { start_process agent "$BUILD_BIN/endstate-agent" --root "$disk" --services process --identity h1 --lease-seconds 10; }
kubectl_with() { # PEM ARGS...: by a certificate and its key
  "$(kubectl_binary)" --kubeconfig /dev/null --server "$server" --certificate-authority "$pki/ca.crt" \
    --client-certificate "$1" --client-key "$1" "${@:2}"
}
# as_host FILE ARGS...: with a certificate of the host: host.pem (meta cluster) or agent.pem (business cluster), which are one cluster here.
as_host() { kubectl_with "$identity/$1" "${@:2}"; }
condition() { kubectl_admin get host h1 -o "jsonpath={.status.conditions[?(@.type=='$1')].reason}"; }
condition_is() { [[ $(condition "$1") == "$2" ]]; }

kubectl_admin apply -f - >/dev/null <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: Host
metadata: {name: h1, namespace: default}
spec: {address: 10.0.0.1, hardware: {idc: here, rack: r1}}
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: own, namespace: default}
spec: {controlPlane: {type: External}}
YAML
uid=$(kubectl_admin get host h1 -o jsonpath='{.metadata.uid}')

# --- certificate 1 ---
refuses "a loopback address is of no use to a host" "give --server" endstate enrol h1
refuses "a Host that isn't there is said" "not found" endstate enrol h2 --server https://elsewhere.example.com
refuses "what isn't an enrolment is refused" "kubectl endstate enrol" "$BUILD_BIN/endstate-agent" --enrol /etc/hostname --root "$disk"
check "a host enrols" enrol
check "the Host says so" within 10 condition_is Enrolled HostEnrolled
phase_is_ready() { [[ $(kubectl_admin get host h1 -o jsonpath='{.status.phase}') == Ready ]]; }
check "and can be claimed" within 10 phase_is_ready
modes() { [[ $(stat -c %a "$identity") == 700 && -z $(find "$identity" -type f ! -perm 600) ]]; }
check "its keys are its owner's only" modes
whoami_of() { as_host "$1" auth whoami -o json | jq -r '.status.userInfo | ([.username] + (.groups | sort)) | join(" ")'; }
known_as() { [[ $(whoami_of "$1") == "$2 system:authenticated" ]]; }
check "certificate 1 is known as the host, and of which enrolment it is" \
  known_as host.pem "endstate:host:$uid endstate:host:$uid:1 endstate:hosts"
check "and reads its Host" as_host host.pem get host.endstate.dev h1
start_agent
refuses "with nothing handed over there is nothing to read" "not found" as_host host.pem get secret "endstate-host-$uid" -n endstate-system
number() { kubectl_admin get host h1 -o jsonpath='{.status.identity}'; }
check "it was its first enrolment" test "$(number)" = 1
may_read_next_to_its_host() { as_host host.pem get secret "endstate-host-$uid"; }
refuses "what lies beside its Host is not its to read" "orbidden" may_read_next_to_its_host

check "while it is free, it renews a Lease" within 30 kubectl_admin get lease -n endstate-system "free-$uid"
create_lease() { as_host host.pem create -n endstate-system --validate=false -f - <<<"apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: $1}"; }
for name in free-another "host-$uid"; do refuses "but not the Lease ${name%"$uid"}" "its own Lease only" create_lease "$name"; done

# --- certificate 2 ---
claim() {
  kubectl_admin apply -f - >/dev/null <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: Machine
metadata: {name: m1, namespace: default}
spec: {clusterName: own, hostName: h1, packages: []}
YAML
}
check "a Machine claims it" claim
check "its agent joins the cluster" within 30 condition_is Joined HostJoined
reports() { [[ -n $(kubectl_admin get hostassignment "$uid" -o jsonpath='{.status.agent.version}') ]]; }
check "and reports there" within 30 reports
check "it lives" within 30 kubectl_admin get lease -n endstate-system "host-$uid"
check "and the Lease of the free host goes" within 30 lacks free- kubectl_admin get leases -n endstate-system
check "certificate 2 is known as the agent" known_as agent.pem "endstate:host:$uid endstate:agents endstate:host:$uid:1"
lives_180_days() {
  local end
  end=$(openssl x509 -noout -enddate -in "$identity/$1" | cut -d= -f2 | xargs -0 date +%s -d)
  ((end > $(date +%s -d '179 days') && end < $(date +%s -d '181 days')))
}
for file in host.pem agent.pem; do check "$file lives 180 days" lives_180_days "$file"; done
check "the kubelet's bootstrap stands ready" test -s "$disk/etc/endstate/kubelet/bootstrap-kubeconfig"

# --- what they may not do ---
for file in host.pem agent.pem; do
  for what in "get hostassignments" "get secrets -A" "get secrets -n kube-system" "get nodes" "get pods -A" "get hosts.endstate.dev -A" \
    "get machines.endstate.dev -A" "get machinepackageversions" "delete hostassignment $uid" "delete csr --all" "get clusterroles" \
    "create configmap x --from-literal=a=b" "get leases -n endstate-system" "delete lease -n endstate-system host-$uid"; do
    # shellcheck disable=SC2086 # words
    refuses "with $file a host may not $what" "orbidden" as_host "$file" $what
  done
  refuses "with $file a host doesn't change its orders" "orbidden" \
    as_host "$file" patch hostassignment "$uid" --type=merge -p '{"spec":{"state":"Released"}}'
done
report=(patch hostassignment "$uid" --subresource=status --type=merge -p '{"status":{"observedRevision":"x"}}')
refuses "certificate 1 reports nothing" "orbidden" as_host host.pem "${report[@]}"
check "certificate 2 reads its orders" as_host agent.pem get hostassignment "$uid"

# --- what a host that was taken over could ask for ---
new_request() { # KEY-FILE SUBJECT [SAN]: a new key, and $RUN_DIR/request.pem, which asks for a certificate of it
  local -a san=()
  [[ -z ${3:-} ]] || san=(-addext "subjectAltName=$3")
  openssl req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout "$1" -subj "$2" ${san[@]+"${san[@]}"} \
    2>/dev/null >"$RUN_DIR/request.pem"
}
request_yaml() { # NAME SIGNER USAGE [FIELD]: the object that carries it; FIELD is one more of its spec
  cat <<YAML
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: $1}
spec:
  request: $(base64 -w 0 "$RUN_DIR/request.pem")
  signerName: kubernetes.io/$2
  usages: [digital signature, $3]
  ${4:-}
YAML
}
ask() { # WITH NAME SUBJECT SIGNER USAGE [SAN]
  new_request "$identity/$2.key" "$3" "${6:-}"
  request_yaml "$2" "$4" "$5" "expirationSeconds: 604800" | as_host "$1" create -f -
}
became() { [[ $(kubectl_admin get csr "$1" -o 'jsonpath={.status.conditions[*].type}') == "$2" ]]; }
issued() { [[ -n $(kubectl_admin get csr "$1" -o 'jsonpath={.status.certificate}') ]]; }
denied() { ask "$@" >/dev/null && within 10 became "$2" Denied; }
signed() { ask "$@" >/dev/null && within 10 issued "$2"; }
client=kube-apiserver-client node=/O=system:nodes/CN=system:node:h1
check "its own certificate is renewed" \
  signed agent.pem renewal "/O=endstate:agents/O=endstate:host:$uid:1/CN=endstate:host:$uid" $client "client auth"
check "without the number of its enrolment it is denied" \
  denied agent.pem numberless "/O=endstate:agents/CN=endstate:host:$uid" $client "client auth"
check "another host's is denied" \
  denied agent.pem other "/O=endstate:agents/CN=endstate:host:00000000-0000-0000-0000-000000000000" $client "client auth"
check "an administrator's is denied" denied agent.pem admin "/O=cluster-admins/CN=endstate:host:$uid" $client "client auth"
check "the operator's is denied" \
  denied agent.pem operator "/O=endstate:agents/CN=system:serviceaccount:endstate-system:endstate-operator" $client "client auth"
check "another Node's is denied" denied agent.pem node "/O=system:nodes/CN=system:node:h9" $client-kubelet "client auth"
refuses "a serving certificate is the kubelet's to ask for" "its own certificate and its kubelet's only" \
  ask agent.pem serving "$node" kubelet-serving "server auth"
check "its kubelet's client certificate is signed" signed agent.pem kubelet "$node" $client-kubelet "client auth"
kubectl_admin get csr kubelet -o 'jsonpath={.status.certificate}' | base64 -d >"$identity/kubelet.pem"
cat "$identity/kubelet.key" >>"$identity/kubelet.pem"
check "the kubelet's serving certificate is signed for its name and address" \
  signed kubelet.pem serving-1 "$node" kubelet-serving "server auth" DNS:h1,IP:10.0.0.1
check "for the API server's name it is denied" \
  denied kubelet.pem serving-3 "$node" kubelet-serving "server auth" DNS:kubernetes.default.svc
check "for another address it is denied" \
  denied kubelet.pem serving-2 "$node" kubelet-serving "server auth" DNS:h1,IP:10.0.0.1,IP:10.0.0.2
stranger() {
  new_request /dev/null "/O=endstate:agents/CN=endstate:host:$uid"
  request_yaml stranger "$client" "client auth" |
    kubectl_admin --as=jane --as-group=system:masters --as-group=system:authenticated create -f - >/dev/null &&
    within 10 became stranger Denied
}
check "a stranger's request in a host's name is denied" stranger

# --- killed, enrolled again, released ---
renewed() { kubectl_admin get lease -n endstate-system "host-$uid" -o jsonpath='{.spec.renewTime}'; }
before=$(renewed)
lives_on() { [[ $(renewed) > $before ]]; }
dying=$(process_pid agent)
disown "$dying" # or the shell reports its end
kill -KILL "$dying"
start_agent
check "an agent that was killed goes on" within 30 lives_on
mkdir "$RUN_DIR/stolen" && cp "$identity"/{host,agent}.pem "$RUN_DIR/stolen/"
rm -rf "$identity"
check "a host that lost what it is enrols again, under a running agent" enrol
check "and is back in its cluster" within 60 test -s "$identity/agent.pem"
as_thief() { kubectl_with "$RUN_DIR/stolen/$1" "${@:2}"; } # FILE ARGS...: with a certificate of the enrolment before
check "its number is another" test "$(number)" = 2
check "its new key reads what it is handed" within 20 as_host host.pem get secret "endstate-host-$uid" -n endstate-system
check "and its orders" within 20 as_host agent.pem get hostassignment "$uid"
assignment_names_it() { [[ $(kubectl_admin get hostassignment "$uid" -o jsonpath='{.spec.identity}') == 2 ]]; }
check "its assignment says who may report" within 20 assignment_names_it
refuses "the old key reads no hand-over" "orbidden" as_thief host.pem get secret "endstate-host-$uid" -n endstate-system
refuses "and no Host" "orbidden" as_thief host.pem get host.endstate.dev h1
refuses "and no orders" "orbidden" as_thief agent.pem get hostassignment "$uid"
refuses "and reports nothing" "orbidden" as_thief agent.pem "${report[@]}"
before=$(renewed)
check "and lives there" within 30 lives_on
kubectl_admin delete machine.endstate.dev m1 --wait=false >/dev/null
gone() {
  is_absent kubectl_admin get hostassignment "$uid" && is_absent kubectl_admin get secret "endstate-host-$uid" -n endstate-system
}
check "released, nothing is handed over any more" within 90 gone
forgotten() { [[ ! -e $identity/agent.pem && ! -e $disk/etc/endstate/kubelet/bootstrap-kubeconfig && -s $identity/host.pem ]]; }
check "and the host has only its first certificate" within 120 forgotten
role_gone() { is_absent kubectl_admin get clusterrole "endstate:host:$uid"; }
check "its role went with its assignment" within 60 role_gone
kubectl_admin delete host.endstate.dev h1 >/dev/null
nothing_left() { lacks "$uid" kubectl_admin get role,rolebinding,secret -n endstate-system -o name; }
check "and nothing of a Host that is gone is left" within 20 nothing_left
finish
