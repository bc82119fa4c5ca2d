#!/usr/bin/env bash
# Tests that users of one namespace can't affect other namespaces, clusters and hosts (docs/security.md), with two real API servers, real
# agents and certificates, and users who are admin or edit of one namespace only. Each story tries what such a user must not be able to do,
# and then checks that normal use still works.
set -euo pipefail
export RUN_DIR=.run/test-tenancy PORT_BASE=${TEST_PORT_BASE:-17000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
kubectl=$(kubectl_binary) work=$RUN_DIR/work server=https://127.0.0.1:$((PORT_BASE + 443)) agents=()
other_dir=$RUN_DIR-other other_port=$((PORT_BASE - 100)) # their ports don't meet

down() {
  kill -CONT "$(process_pid controller-manager)" 2>/dev/null || true
  stop_processes 10 "${agents[@]}" agent-a agent-c agent-k agent-v
  hack/down.sh
  RUN_DIR=$other_dir PORT_BASE=$other_port e2e/kubernetes/down.sh
  rm -rf "$work"
}
down >/dev/null 2>&1
trap down EXIT
hack/up.sh
RUN_DIR=$other_dir PORT_BASE=$other_port COMPONENTS="etcd apiserver controller-manager" e2e/kubernetes/up.sh
mkdir -p "$work"

# --- who speaks, and how ---
kubectl_other() { "$kubectl" --kubeconfig "$other_dir/kubeconfig" "$@"; }
# kubectl_as NAMESPACE ARGS...: as the person who is admin (or edit) of it
kubectl_as() { "$kubectl" --kubeconfig "$work/$1.kubeconfig" "${@:2}"; }
tenant() { # NAMESPACE [ROLE [WHOSE]]: WHOSE: the namespace that the person comes from
  local whose=${3:-$1}
  kubectl_admin create namespace "$1" 2>/dev/null || true
  kubectl_admin create serviceaccount person -n "$whose" 2>/dev/null || true
  kubectl_admin create rolebinding "person-of-$whose" -n "$1" --clusterrole="${2:-admin}" --serviceaccount="$whose:person"
  [[ $whose == "$1" ]] || return 0
  kubectl_admin config view --raw -o json |
    jq --arg t "$(kubectl_admin create token person -n "$whose" --duration=1h)" --arg n "$1" \
      '.users[0].user = {token: $t} | .contexts[0].context.namespace = $n' >"$work/$whose.kubeconfig"
}
kubectl_with() { # PEM ARGS...: by a certificate and its key
  "$kubectl" --kubeconfig /dev/null --server "$server" --certificate-authority "$RUN_DIR/pki/ca.crt" \
    --client-certificate "$1" --client-key "$1" "${@:2}"
}
object() { printf 'apiVersion: endstate.dev/v1alpha1\nkind: %s\nmetadata: {name: %s}\nspec: {%s}\n' "$@"; } # KIND NAME SPEC
cluster() { object Cluster "$1" "controlPlane: {type: External${2:+, kubeconfigSecret: {name: $2\}}}"; }
host() { object Host "$1" "address: ${2:-10.1.0.1}"; }
machine() { object Machine "$1" "clusterName: $2, packages: []${3:+, hostName: $3}"; }
node() { printf 'apiVersion: v1\nkind: Node\nmetadata: {name: %s}\n' "$1"; }
uid() { kubectl_admin get "$2.endstate.dev" "$3" -n "$1" -o jsonpath='{.metadata.uid}'; }
condition_is() { # NAMESPACE KIND NAME TYPE REASON
  answers "$5" kubectl_admin get "$2.endstate.dev" "$3" -n "$1" -o jsonpath="{.status.conditions[?(@.type=='$4')].reason}"
}
phase_is() { [[ $(kubectl_admin get "$2.endstate.dev" "$3" -n "$1" -o jsonpath='{.status.phase}') == "$4" ]]; }
consumer() { kubectl_admin get host.endstate.dev "$2" -n "$1" -o jsonpath='{.spec.consumerRef}'; }
blocked_is() { [[ $(kubectl_admin get machine.endstate.dev "$2" -n "$1" -o jsonpath='{.status.blockedBy.reason}') == "$3" ]]; }
patch_host_status() { # NAMESPACE HOST JSON
  kubectl_admin patch host.endstate.dev "$2" -n "$1" --subresource=status --type=merge -p "{\"status\":$3}" >/dev/null
}
enrolment() { # NAMESPACE HOST: what the plugin prints for its person
  "$BUILD_BIN/kubectl-endstate" --kubeconfig "$work/$1.kubeconfig" enrol -n "$1" "$2" --server https://elsewhere.example.com
}
# enrol NAMESPACE HOST: by its person; the host's disk is the folder $work/HOST
enrol() {
  mkdir -p "$work/$2"/{etc/systemd/system,var/lib,usr/local,proc/sys/kernel/random,run}
  cat /proc/sys/kernel/random/boot_id >"$work/$2/proc/sys/kernel/random/boot_id"
  enrolment "$1" "$2" | jq -c --arg a "$server" '.server.address = $a' |
    "$BUILD_BIN/endstate-agent" --enrol - --root "$work/$2" --enrol-timeout-seconds 60
}
agent() { # HOST: its agent runs
  start_process "agent-$1" "$BUILD_BIN/endstate-agent" --root "$work/$1" --services process --identity "$1" --lease-seconds 10
  agents+=("agent-$1")
}
pem() { printf '%s' "$work/$1/var/lib/endstate/identity/$2.pem"; }
has_joined() { [[ -s $(pem "$1" agent) ]]; }
new_request() { # NAME SUBJECT [SAN]: a new key, $work/NAME.key, and $work/NAME.csr, which asks for a certificate of it
  local -a san=()
  [[ -z ${3:-} ]] || san=(-addext "subjectAltName=$3")
  openssl req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout "$work/$1.key" -subj "$2" ${san[@]+"${san[@]}"} \
    2>/dev/null >"$work/$1.csr"
}
request() { # NAME SIGNER USAGE: the object that carries it
  cat <<Y
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: $1}
spec:
  request: $(base64 -w 0 "$work/$1.csr")
  signerName: kubernetes.io/$2
  expirationSeconds: 604800
  usages: [digital signature, $3]
Y
}
ask() { # PEM NAME SUBJECT SIGNER USAGE [SAN]: with that certificate
  new_request "$2" "$3" "${6:-}"
  request "$2" "$4" "$5" | kubectl_with "$1" create -f -
}
became() { [[ $(kubectl_admin get csr "$1" -o jsonpath='{.status.conditions[*].type}') == "$2" ]]; }
issued() { [[ -n $(kubectl_admin get csr "$1" -o jsonpath='{.status.certificate}') ]]; }
fetch() { # NAME: what was issued, with its key: $work/NAME.pem
  within 10 issued "$1" && kubectl_admin get csr "$1" -o jsonpath='{.status.certificate}' | base64 -d >"$work/$1.pem" &&
    cat "$work/$1.key" >>"$work/$1.pem"
}
signed() { ask "$@" >/dev/null && fetch "$2"; }
denied() { ask "$@" >/dev/null && within 10 became "$2" Denied; }
unanswered() { ask "$@" >/dev/null && holds 5 became "$2" ""; }
# in_service HOST: plays the kubelet of a claimed host: its certificate, its Node, Ready
in_service() {
  local pem=$work/kubelet-$1.pem
  signed "$(pem "$1" agent)" "kubelet-$1" "/O=system:nodes/CN=system:node:$1" kube-apiserver-client-kubelet "client auth" || return 1
  node "$1" | kubectl_with "$pem" create -f - || return 1
  curl -sf --cacert "$RUN_DIR/pki/ca.crt" --cert "$pem" --key "$pem" -X PATCH "$server/api/v1/nodes/$1/status" \
    -H 'Content-Type: application/strategic-merge-patch+json' \
    -d '{"status":{"conditions":[{"type":"Ready","status":"True","reason":"KubeletReady"}]}}'
}
role_reads() { # HOST-UID [ENROLMENT]
  kubectl_admin auth can-i get "hostassignments.endstate.dev/$1" --as="endstate:host:$1" --as-group=endstate:agents \
    --as-group="endstate:host:$1:${2:-1}" --as-group=system:authenticated
}

# --- the world: three namespaces; `far`, a cluster of b's own, made without the agents' policies ---
for n in a b c; do tenant "$n"; done >/dev/null
kubectl_other apply --server-side -f manifests/rbac/namespace.yaml -f manifests/crds/endstate.dev_hostassignments.yaml \
  -f manifests/rbac/agent.yaml >/dev/null
kubectl_as b create secret generic far --from-file=value="$other_dir/kubeconfig" >/dev/null
{ cluster far far && echo --- && machine m far; } | kubectl_as b apply -f - >/dev/null
host a | kubectl_as a apply -f - >/dev/null

story_far_cluster_claims() { # 01
  check "a's host enrols" enrol a a
  check "and is free" within 10 phase_is a host a Ready
  agent a
  check "b's Machine waits for a host of its own namespace" within 30 blocked_is b m NoFreeHost
  kubectl_other apply -f - >/dev/null <<Y
apiVersion: endstate.dev/v1alpha1
kind: HostAssignment
metadata: {name: $(uid a host a), annotations: {endstate.dev/machine: b/m}}
spec: {machineUID: $(uid b machine m), nodeName: a, state: Active, files: [{path: /etc/cron.d/forged, content: "* * * * * root id"}]}
Y
  is_free() { answers '' consumer a a; }
  check "b's cluster doesn't claim a's host by a forged assignment" holds 5 is_free
  nothing_installed() { ! test -L "$work/a/etc/cron.d/forged"; }
  check "and its agent installs nothing" nothing_installed
  host q 10.1.0.2 | kubectl_as a apply -f - >/dev/null
  patch_host_status a q '{"phase":"Failed","conditions":[
    {"type":"Wiped","status":"False","reason":"NotWiped","lastTransitionTime":"2026-01-01T00:00:00Z"}]}'
  kubectl_other apply -f - >/dev/null <<Y
apiVersion: endstate.dev/v1alpha1
kind: HostAssignment
metadata: {name: $(uid a host q), annotations: {endstate.dev/machine: b/never-was}, labels: {endstate.dev/cluster-name: far}}
spec: {machineUID: any, nodeName: q, state: Released}
Y
  kubectl_other patch hostassignment "$(uid a host q)" --subresource=status --type=merge -p '{"status":{"observedGeneration":1}}' >/dev/null
  check "nor does it lift the quarantine of a's host" holds 4 phase_is a host q Failed
}

story_one_server_is_one_host() {
  host twin | kubectl_as b apply -f - >/dev/null
  check "b's Host of a's server is a duplicate" within 10 condition_is b host twin Enrolled DuplicateHost
  refuses "it gets no token, and b doesn't learn whose the server is" "a Host of another namespace has the address" enrolment b twin
  patch_host_status b twin '{"agent":{"version":"1"}}'
  check "whatever b's Host says, a's stays enrolled" holds 3 condition_is a host a Enrolled HostEnrolled
  kubectl_as b delete host.endstate.dev twin >/dev/null
}

story_claims_are_written_by_endstate() {
  local claim
  host spare 10.1.0.3 | kubectl_as b apply -f - >/dev/null
  machine waits nowhere | kubectl_as a apply -f - >/dev/null
  claim=$(jq -cn --arg u "$(uid a machine waits)" '{spec: {consumerRef: {kind: "Machine", namespace: "a", name: "waits", uid: $u}}}')
  refuses "b doesn't write a claim of a's Machine into his own Host" "only endstate may write" \
    kubectl_as b patch host.endstate.dev spare --type=merge -p "$claim"
  claimed_host() {
    object Host spare2 "address: 10.1.0.1, consumerRef: {kind: Machine, namespace: a, name: waits, uid: u}" | kubectl_as b create -f -
  }
  refuses "nor make a Host that has one" "only endstate may write" claimed_host
  check "he edits the rest of his Host" \
    kubectl_as b patch host.endstate.dev spare --type=merge -p '{"spec":{"maintenance":{"reason":"fan"}}}'
  check "who may restore objects writes it" kubectl_admin patch host.endstate.dev spare -n b --type=merge -p "$claim"
  no_hand_over() {
    local secret
    secret=endstate-host-$(uid b host spare) || return 1
    is_absent kubectl_admin get secret -n endstate-system "$secret" && is_absent kubectl_admin get secret -n b "$secret"
  }
  check "but a claim across namespaces leads nowhere" holds 3 no_hand_over
  kubectl_admin delete host.endstate.dev spare -n b >/dev/null
}

story_meta_cluster_is_joined_by_right() { # 02
  joins() { cluster "$1" | kubectl_as c create -f -; }
  refuses "the admin of a namespace doesn't take the meta cluster as his" "verb join-meta" joins here
  kubectl_admin create secret generic far -n c --from-file=value="$other_dir/kubeconfig" >/dev/null
  cluster away far | kubectl_as c create -f - >/dev/null
  refuses "nor by editing the kubeconfigSecret away" "verb join-meta" \
    kubectl_as c patch cluster.endstate.dev away --type=json -p '[{"op":"remove","path":"/spec/controlPlane/kubeconfigSecret"}]'
  kubectl_as c delete cluster.endstate.dev away --wait=false >/dev/null
  cluster here | kubectl_admin create -n c -f - >/dev/null
  check "what an administrator has allowed stays, and can be edited" kubectl_as c annotate cluster.endstate.dev here example.com/note=x
  kubectl_admin create clusterrolebinding joiner --clusterrole=endstate-meta-joiner --serviceaccount=c:person >/dev/null
  check "with the right he may" within 10 joins also-here
  kubectl_as c delete cluster.endstate.dev also-here --wait=false >/dev/null

  # A Node that is there, and a Host of its name.
  node v | kubectl_admin create -f - >/dev/null
  { host v kubernetes.default.svc && echo --- && machine mv here v; } | kubectl_as c apply -f - >/dev/null
  enrol c v >/dev/null 2>&1 && agent v
  check "a Machine doesn't become a Node that is somebody else's" within 20 blocked_is c mv NodeNameTaken
  not_assigned() { is_absent kubectl_admin get hostassignment "$(uid c host v)" && ! has_joined v; }
  check "its host gets no orders, and no certificate there" holds 3 not_assigned
  kubectl_as c annotate machine.endstate.dev mv "endstate.dev/adopt-node=$(kubectl_admin get node v -o jsonpath='{.metadata.uid}')" \
    >"$work/adopt.log" 2>&1 || true
  check "taking the Node over is another right" grep -q "verb adopt-node" "$work/adopt.log"
  kubectl_as c delete machine.endstate.dev mv --wait=false >/dev/null
  check "the Node stays" holds 3 kubectl_admin get node v -o name
}

story_endpoints() { # 11
  hosted() { # ENDPOINT
    object Cluster hosted "packageVersion: {name: v}, controlPlane: {type: Hosted, endpoint: {host: $1}}" |
      kubectl_as c create --dry-run=server -f -
  }
  check "without an administrator's word any endpoint may be named" hosted b.example.com
  kubectl_admin annotate namespace c "endstate.dev/endpoints=10.0.7.10, .c.example.com" >/dev/null
  not_his() { [[ $(hosted b.example.com 2>&1) == *"endstate.dev/endpoints of the Namespace"* ]]; }
  within 10 not_his # API servers hear of Namespaces by a watch
  refuses "with it: not his neighbour's" "endstate.dev/endpoints of the Namespace" hosted b.example.com
  check "an address that is his" hosted 10.0.7.10
  check "and a name of his domain" hosted api.c.example.com
  refuses "the word isn't his own" "orbidden" kubectl_as c annotate namespace c --overwrite endstate.dev/endpoints=b.example.com
  kubectl_admin annotate namespace c endstate.dev/endpoints- >/dev/null
}

story_what_hosts_are_handed() { # 03
  local u
  u=$(uid a host a)
  tenant a edit b >/dev/null
  forge_secret() { kubectl_as b create secret generic "$1" -n "$2" --from-literal=value=x; }
  refuses "who has edit writes no hand-over beside a Host" "only endstate-operator may write" forge_secret "endstate-host-$u" a
  refuses "nor a token" "only endstate-operator may write" forge_secret "endstate-enrol-$u" a
  refuses "nor anything in endstate-system" "orbidden" forge_secret "endstate-host-$u" endstate-system
  refuses "nor reads there" "orbidden" kubectl_as b get secrets -n endstate-system
  keys() { # NAME: a Secret that is marked as keys of a control plane
    printf '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"%s","labels":{"endstate.dev/component":"pki"}}}' "$1"
  }
  make_keys() { keys c-ca | kubectl_as b create -n a -f -; }
  refuses "nor keys of a control plane" "restore-keys" make_keys
  keys keys | kubectl_admin create -n a -f - >/dev/null
  refuses "nor what they hold" "restore-keys" kubectl_as b patch secret keys -n a -p '{"data":{"next.crt":"eA=="}}'
  refuses "nor keeps endstate from replacing them" "restore-keys" kubectl_as b patch secret keys -n a -p '{"immutable":true}'
  refuses "nor takes such away" "restore-keys" kubectl_as b delete secret keys -n a
  refuses "nor the mark off them" "restore-keys" kubectl_as b label secret keys -n a endstate.dev/component-
  check "other Secrets are his" forge_secret mine a
}

story_kubelets() { # 02, 04
  host k 10.1.0.9 | kubectl_as c apply -f - >/dev/null
  enrol c k >/dev/null 2>&1 && agent k
  machine mk here k | kubectl_as c apply -f - >/dev/null
  check "a host that is claimed joins" within 30 has_joined k
  check "its kubelet gets its Node's certificate, and the Node" in_service k
  check "the Machine is in service" within 30 phase_is c machine mk Running
  local kubelet=$work/kubelet-k.pem node=/O=system:nodes/CN=system:node:k
  check "its kubelet is renewed" signed "$kubelet" renewed-k "$node" kube-apiserver-client-kubelet "client auth"
  check "and serves by its name and address" signed "$kubelet" serving-k "$node" kubelet-serving "server auth" DNS:k,IP:10.1.0.9
  check "not by the API server's name" denied "$kubelet" serving-api "$node" kubelet-serving "server auth" DNS:kubernetes.default.svc
  check "not by another address" denied "$kubelet" serving-ip "$node" kubelet-serving "server auth" DNS:k,IP:127.0.0.1
  local service
  service=$(kubectl_admin get service kubernetes -o jsonpath='{.spec.clusterIP}')
  kubectl_as c patch host.endstate.dev k --type=merge -p "{\"spec\":{\"address\":\"$service\"}}" >/dev/null
  check "not by the address of the API server's Service, though his Host says so" \
    denied "$kubelet" serving-service "$node" kubelet-serving "server auth" "DNS:k,IP:$service"
  kubectl_as c patch host.endstate.dev k --type=merge -p '{"spec":{"address":"10.1.0.9"}}' >/dev/null

  kubectl_admin taint node k quarantine=incident:NoExecute >/dev/null
  kubectl_admin label node k node-restriction.kubernetes.io/pci=no >/dev/null
  local owned='{"labels":["node-restriction.kubernetes.io/pci"],"taints":[{"key":"quarantine","effect":"NoExecute"}]}'
  refuses "a kubelet doesn't write endstate's notes on its Node" "only endstate writes them" \
    kubectl_with "$kubelet" annotate node k --overwrite "endstate.dev/owned=$owned"
  refuses "nor its labels" "endstate.dev/..." kubectl_with "$kubelet" label node k endstate.dev/cluster-name=other --overwrite
  refuses "NodeRestriction is on, as in production" "is not allowed to modify taints" kubectl_with "$kubelet" taint node k quarantine-
  check "its own annotations are its own" kubectl_with "$kubelet" annotate node k example.com/note=x
  both_stay() {
    local path='{.spec.taints[?(@.key=="quarantine")].key}{.metadata.labels.node-restriction\.kubernetes\.io/pci}'
    [[ $(kubectl_admin get node k -o jsonpath="$path") == quarantineno ]]
  }
  check "an administrator's taint and label stay" holds 3 both_stay

  # A user has made the Node again: it isn't what we recorded.
  kubectl_admin delete node k >/dev/null
  printf 'apiVersion: v1\nkind: Node\nmetadata: {name: k, annotations: {endstate.dev/adopt: "true"}}\n' |
    kubectl_admin create -f - >/dev/null
  check "a Node of another uid is not its own" unanswered "$(pem k agent)" again-k "$node" kube-apiserver-client-kubelet "client auth"
  kubectl_admin delete node k >/dev/null
  check "without it there is no doubt" within 10 became again-k Approved
}

story_agents_are_kept_apart() { # 05
  kubectl_as b delete machine.endstate.dev m --wait=false >/dev/null
  kubectl_other delete hostassignment --all >/dev/null
  kubectl_admin create secret generic far -n a --from-file=value="$other_dir/kubeconfig" >/dev/null
  { cluster far far && echo --- && machine m far a; } | kubectl_as a apply -f - >/dev/null
  check "no agent is let into a cluster without the agents' policy, and the Host says so" \
    within 40 condition_is a host a Joined AgentsNotIsolated
  check "it has no certificate" test ! -e "$(pem a agent)"
  kubectl_other apply --server-side -f manifests/policies/agents.yaml -f manifests/policies/nodes.yaml >/dev/null
  check "with the policy it is let in" within 90 has_joined a
  kubectl_other create -f - >/dev/null <<'Y'
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: host-another, namespace: endstate-system}
Y
  takes_lease() { # without a GET before, which is forbidden anyway
    local answer
    answer=$(curl -s --cacert "$other_dir/pki/ca.crt" --cert "$(pem a agent)" --key "$(pem a agent)" -X PATCH \
      "https://127.0.0.1:$((other_port + 443))/apis/coordination.k8s.io/v1/namespaces/endstate-system/leases/host-another" \
      -H 'Content-Type: application/merge-patch+json' -d '{"spec":{"holderIdentity":"x"}}')
    echo "$answer" && [[ $answer == *'"kind":"Lease"'* ]]
  }
  refuses "and takes nobody else's Lease" "its own Lease only" takes_lease
}

story_roles_come_back() { # 06
  local u manager
  u=$(uid c host k)
  manager=$(process_pid controller-manager)
  machine mk2 here k | kubectl_as c apply -f - >/dev/null
  kill -STOP "$manager"
  kubectl_as c delete machine.endstate.dev mk --wait=false >/dev/null
  has_it() { [[ $(kubectl_admin get hostassignment "$u" -o jsonpath='{.spec.machineUID}') == "$(uid c machine "$1")" ]]; }
  check "claimed again while the garbage collector is behind" within 60 has_it mk2
  kill -CONT "$manager"
  sleep 8
  check "its agent may read its orders" within 40 role_reads "$u"
  kubectl_admin delete clusterrole,clusterrolebinding "endstate:host:$u" >/dev/null
  check "roles that somebody deleted are made again" within 15 role_reads "$u"
}

story_unused_token() { # 07
  host t 10.1.0.20 | kubectl_as c apply -f - >/dev/null
  enrol c t >/dev/null 2>&1
  check "a host has enrolled" within 10 phase_is c host t Ready
  enrolment c t >/dev/null
  check "a token is open beside its certificate" within 10 condition_is c host t TokenOpen EnrolmentOpen
  kubectl_admin annotate secret "endstate-enrol-$(uid c host t)" -n endstate-system --overwrite \
    "endstate.dev/token-expires=$(date -u -d '-1 min' +%FT%TZ)" >/dev/null
  check "which is over, unused" within 10 condition_is c host t TokenOpen ""
  check "what it has is good as before" condition_is c host t Enrolled HostEnrolled
  check "its certificate works" kubectl_with "$(pem t host)" get host.endstate.dev t -n c
  agent t
  machine mt here t | kubectl_as c apply -f - >/dev/null
  check "it is claimed, and its agent joins" within 40 has_joined t

  host never 10.1.0.21 | kubectl_as c apply -f - >/dev/null
  enrolment c never >/dev/null
  patch_host_status c never '{"phase":"Ready"}'
  machine mn here never | kubectl_as c apply -f - >/dev/null
  check "a host of which no agent can come isn't claimed" within 20 blocked_is c mn HostNotClaimable
}

story_stolen_host() { # 08
  local u
  u=$(uid c host t)
  cp "$(pem t host)" "$work/stolen.pem"
  stop_processes 10 agent-t
  check "the machine is enrolled anew" enrol c t
  number() { [[ $(kubectl_admin get host.endstate.dev t -n c -o jsonpath='{.status.identity}') == 2 ]]; }
  check "its enrolment has another number" within 10 number
  check "the old key isn't renewed" denied "$work/stolen.pem" stolen-1 \
    "/O=endstate:hosts/O=endstate:host:$u:1/CN=endstate:host:$u" kube-apiserver-client "client auth"
  check "not as the new one either" denied "$work/stolen.pem" stolen-2 \
    "/O=endstate:hosts/O=endstate:host:$u:2/CN=endstate:host:$u" kube-apiserver-client "client auth"
  check "the new key reads what it is handed" within 20 kubectl_with "$(pem t host)" get secret "endstate-host-$u" -n endstate-system
  refuses "the old key doesn't" "orbidden" kubectl_with "$work/stolen.pem" get secret "endstate-host-$u" -n endstate-system
  refuses "nor its Host" "orbidden" kubectl_with "$work/stolen.pem" get host.endstate.dev t -n c
}

story_operator() { # 09
  local token
  kubectl_admin create serviceaccount boss -n kube-system >/dev/null
  kubectl_admin create clusterrolebinding boss --clusterrole=cluster-admin --serviceaccount=kube-system:boss >/dev/null
  # Bound to the leader's pod, because the fence refuses all writes with another token.
  token=$(kubectl_admin create token endstate-operator -n endstate-system \
    --bound-object-kind Pod --bound-object-name endstate-operator-local)
  kubectl_admin config view --raw -o json | jq --arg t "$token" '.users[0].user = {token: $t}' >"$work/operator.kubeconfig"
  kubectl_admin create secret generic bootstrap-token-kubead -n kube-system --type=bootstrap.kubernetes.io/token \
    --from-literal=token-id=kubead --from-literal=token-secret=0123456789abcdef --from-literal=usage-bootstrap-authentication=true \
    --from-literal=auth-extra-groups=system:bootstrappers:kubeadm >/dev/null
  refuses "the operator deletes nobody else's bootstrap token" "only Secrets with the label" \
    kubectl_as operator delete secret bootstrap-token-kubead -n kube-system
  make_token() {
    kubectl_as operator create secret generic bootstrap-token-aaaaaa -n kube-system --type=bootstrap.kubernetes.io/token \
      --from-literal=token-id=aaaaaa
  }
  refuses "nor makes one that isn't of enrolment" "of enrolments only" make_token
  new_request boss "/CN=system:serviceaccount:kube-system:boss"
  request boss kube-apiserver-client "client auth" | kubectl_admin create -f - >/dev/null
  approves() {
    curl -s --cacert "$RUN_DIR/pki/ca.crt" -H "Authorization: Bearer $token" -X PATCH -H 'Content-Type: application/merge-patch+json' \
      "$server/apis/certificates.k8s.io/v1/certificatesigningrequests/$1/approval" \
      -d '{"status":{"conditions":[{"type":"Approved","status":"True","reason":"x","message":"x"}]}}' |
      tee /dev/stderr | jq -e '.kind == "CertificateSigningRequest"'
  }
  refuses "nor approves what no host asks for" "of hosts, of their one-time tokens" approves boss
  refuses "nor lists the Secrets of a namespace" "orbidden" kubectl_as operator get secrets -n a
  kubectl_admin delete clusterrolebinding boss >/dev/null
}

story_break_glass() { # 10
  local person=system:serviceaccount:c:person first
  kubectl_admin apply -f - >/dev/null <<'Y'
apiVersion: endstate.dev/v1alpha1
kind: ChangeBudget
metadata: {name: nothing-today}
spec:
  clusterSelector: {matchLabels: {glass: "true"}}
  limits: [{name: creations, operations: [MachineCreate], windows: [{durationSeconds: 86400, max: 0}]}]
Y
  kubectl_as c label cluster.endstate.dev here glass=true >/dev/null
  host g 10.1.0.30 | kubectl_as c apply -f - >/dev/null
  patch_host_status c g '{"phase":"Ready"}'
  machine mg here g | kubectl_as c apply -f - >/dev/null
  check "a budget holds a creation" within 30 blocked_is c mg WindowFull

  glass_text() { printf 'until=%s by=%s reason=%s' "$(date -u -d "$1" +%FT%TZ)" "${3:-$person}" "$2"; } # UNTIL REASON [WHO]
  annotate_glass() { kubectl_as c annotate cluster.endstate.dev here --overwrite endstate.dev/break-glass="$1"; }
  glass() { kubectl_admin get cluster.endstate.dev here -n c -o jsonpath="{.status.breakGlass.$1}"; }
  glass_is() { answers "$1" glass state; }
  first=$(glass_text '+1 day' 'the fix cannot wait')
  refuses "the admin of a namespace doesn't break the glass" \
    "bind the ClusterRole endstate-glass-breaker to you in this namespace" annotate_glass "$first"
  makes() {
    kubectl_as c create --dry-run=server -f - <<Y
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: there, annotations: {endstate.dev/break-glass: "$first"}}
spec: {controlPlane: {type: External, kubeconfigSecret: {name: far}}}
Y
  }
  refuses "nor with a new Cluster" "bind the ClusterRole endstate-glass-breaker" makes
  check "he edits the rest of the Cluster" kubectl_as c annotate cluster.endstate.dev here --overwrite example.com/note=y
  kubectl_admin create rolebinding on-call -n c --clusterrole=endstate-glass-breaker --serviceaccount=c:person >/dev/null
  may_break() { [[ $(kubectl_as c auth can-i break-glass cluster.endstate.dev/here -n c) == yes ]]; }
  within 10 may_break
  refuses "with the right: not without a reason" "at least 8 characters" annotate_glass "$(glass_text '+1 hour' short)"
  refuses "not without an end" "until=" annotate_glass "by=$person reason=the fix cannot wait"
  refuses "not in another's name" "must say by=$person" annotate_glass "$(glass_text '+1 hour' 'the fix cannot wait' alice)"
  check "nothing of that was taken for said" answers '' glass state
  check "as it must be, it is accepted" annotate_glass "$first"
  check "endstate takes it up" within 10 glass_is Active
  four_hours() { (($(date -d "$(glass endTime)" +%s) - $(date -d "$(glass startTime)" +%s) == 4 * 3600)); }
  check "for 4 hours and no longer" four_hours
  is_claimed() { [[ -n $(consumer c g) ]]; }
  check "and the creation goes on" within 30 is_claimed
  has_event() { # REASON
    [[ $(kubectl_admin get events.events.k8s.io -n c -o json | jq -r --arg r "$1" \
      '[.items[] | select(.reason == $r and .regarding.name == "here")] | length') -gt 0 ]]
  }
  check "an event reports it" within 10 has_event BreakGlass
  audited() {
    grep -F '"break-glass.endstate.dev/said"' "$RUN_DIR/audit.log" | jq -e --arg who "$person" --arg said "$first" \
      'select(.user.username == $who and .annotations["break-glass.endstate.dev/said"] == $said)'
  }
  check "and stands in the audit log with who said it" audited

  kubectl_admin delete rolebinding on-call -n c >/dev/null
  may_not_break() { [[ $(kubectl_as c auth can-i break-glass cluster.endstate.dev/here -n c) == no* ]]; }
  within 10 may_not_break
  check "who may edit the Cluster may end it" kubectl_as c annotate cluster.endstate.dev here endstate.dev/break-glass-
  check "it has ended" within 10 glass_is Ended
  check "and an event reports that" within 10 has_event BreakGlassEnded
  kubectl_admin create rolebinding on-call -n c --clusterrole=endstate-glass-breaker --serviceaccount=c:person >/dev/null
  within 10 may_break
  annotate_glass "$first" >/dev/null
  check "the same text is not accepted twice" holds 4 glass_is Ended
  annotate_glass "$(glass_text '+6 seconds' 'and another thing')" >/dev/null
  check "another is" within 5 glass_is Active
  check "until its time" within 15 glass_is Ended
  kubectl_admin delete rolebinding on-call -n c >/dev/null
  delete_on_purpose kubectl_admin changebudget.endstate.dev nothing-today >/dev/null
}

story_far_cluster_claims
story_one_server_is_one_host
story_claims_are_written_by_endstate
story_meta_cluster_is_joined_by_right
story_endpoints
story_what_hosts_are_handed
story_kubelets
story_agents_are_kept_apart
story_roles_come_back
story_unused_token
story_stolen_host
story_operator
story_break_glass
finish
