#!/usr/bin/env bash
# Tests the roles in manifests/rbac and the admission policies in manifests/policies on a real API server: what each identity may do, and
# what not.
set -euo pipefail
export RUN_DIR=.run/test-rights PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

e2e/kubernetes/down.sh
trap 'e2e/kubernetes/down.sh' EXIT
COMPONENTS="etcd apiserver controller-manager" e2e/kubernetes/up.sh # the controller manager aggregates the users' roles
hack/install.sh

# may|may_not WHO VERB RESOURCE [flags]
can() { kubectl_admin auth can-i --as="$1" "${@:2}"; }
may() { check "${1##*:} may ${*:2}" can "$@"; }
may_not() { refuses "${1##*:} may not ${*:2}" "no" can "$@"; }

operator=system:serviceaccount:endstate-system:endstate-operator
may $operator patch machines.endstate.dev -n default
may $operator create machines.endstate.dev -n default
may $operator patch machinesets.endstate.dev --subresource=status -n default
may $operator delete machinesets.endstate.dev -n default # of a Cluster that is deleted Cascading
may $operator create hostassignments.endstate.dev
may $operator watch pods -A # those that are gates
may $operator create guardledgers.endstate.dev -n default
may $operator patch guardledgers.endstate.dev -n default # of an earlier Cluster
may $operator update guardledgers.endstate.dev --subresource=status -n default
may $operator create controllerrevisions.apps -n default
may $operator create pods --subresource=eviction -n default
may $operator list volumeattachments.storage.k8s.io
may $operator delete nodes
may $operator update leases.coordination.k8s.io -n endstate-system
may $operator create events.events.k8s.io -n default
may $operator get secrets -n default # by their names: kubeconfigs, tokens of metric sources
may $operator create secrets -n default # copies of tokens; a policy bounds them
may $operator watch secrets -n endstate-system
for verb in list watch update; do may_not $operator $verb secrets -n default; done
may_not $operator list secrets -n kube-system
# Hosted control planes are for who asks for them.
secret_as_operator() { # NAME [TYPE [COMPONENT]]: dry, so that nothing is left
  kubectl_admin --as="$operator" --as-group=system:serviceaccounts --as-group=system:authenticated create --dry-run=server -f - <<YAML
apiVersion: v1
kind: Secret
metadata: {name: $1, namespace: default, annotations: {kubernetes.io/service-account.name: default},
  labels: {${3:+endstate.dev/component: $3}}}
type: ${2:-Opaque}
YAML
}
hosted_rights=("list secrets" "patch deployments.apps" "create statefulsets.apps" "patch services"
  "create poddisruptionbudgets.policy" "create networkpolicies.networking.k8s.io" "create persistentvolumeclaims" "list jobs.batch"
  "patch pods" "get pods --subresource=log")
for what in "${hosted_rights[@]}"; do
  # shellcheck disable=SC2086 # two words
  may_not $operator $what -n default
done
check "the operator makes Secrets of enrolment" secret_as_operator endstate-host-uid-1
check "and those with the settings of members" secret_as_operator hz-a-settings-audit-1 Opaque settings
refuses "but only by their names" "operator-hosted.yaml" secret_as_operator hz-a-ca Opaque settings
refuses "and no others, without the rights to run Hosted control planes" "operator-hosted.yaml" secret_as_operator hz-a-ca
patch_as_operator() { # COMPONENT: a Secret that has this label, or none
  kubectl_admin create secret generic "of-${1:-a-user}" --from-literal value=old
  [[ -z $1 ]] || kubectl_admin label secret "of-$1" "endstate.dev/component=$1"
  kubectl_admin --as="$operator" --as-group=system:serviceaccounts --as-group=system:authenticated patch secret "of-${1:-a-user}" \
    --type merge -p '{"metadata": {"labels": {"endstate.dev/component": "access"}}, "stringData": {"value": "new"}}'
}
check "it renews its token in the kubeconfig of an adopted cluster" patch_as_operator access
refuses "but patches no Secret of a user, also not by giving it that label" "only Secrets with the label" patch_as_operator ''
refuses "nor the keys of a control plane" "operator-hosted.yaml" patch_as_operator pki
HOSTED_CONTROL_PLANES=1 hack/install.sh
for what in "${hosted_rights[@]}"; do
  # shellcheck disable=SC2086 # two words
  may $operator $what -n default
done
may_not $operator create daemonsets.apps -n default
check "with them it makes a control plane's keys" secret_as_operator hz-a-ca
refuses "but never a ServiceAccount's token" "tokens of ServiceAccounts" secret_as_operator hz-a-ca kubernetes.io/service-account-token
hack/install.sh
may_not $operator create statefulsets.apps -n default # taken away again
may_not $operator create configmaps -n default
may_not $operator create serviceaccounts -n default
may $operator create jobs.batch -n default
may_not $operator list jobs.batch -n default
may $operator list events.events.k8s.io -n default
may_not $operator patch jobs.batch -n default
may $operator patch metricsources.endstate.dev -n default --subresource=status
may_not $operator patch metricsources.endstate.dev -n default
may $operator get leases.coordination.k8s.io -n kube-node-lease
may_not $operator update leases.coordination.k8s.io -n kube-node-lease
may_not $operator delete pods -n default
may_not $operator create nodes
may_not $operator create hosts.endstate.dev -n default
may $operator create machinesets.endstate.dev -n default
may_not $operator patch clusterclasses.endstate.dev
may_not $operator delete clusters.endstate.dev -n default
may_not $operator patch hostassignments.endstate.dev --subresource=status
may_not $operator create changebudgets.endstate.dev
may $operator create clusterroles.rbac.authorization.k8s.io # of hosts only: see below
may $operator patch clusterroles.rbac.authorization.k8s.io # the same: those of hosts, put right when they are another claim's
may_not $operator delete clusterroles.rbac.authorization.k8s.io
may_not $operator delete rolebindings.rbac.authorization.k8s.io -n default
may $operator delete rolebindings.rbac.authorization.k8s.io -n endstate-system
may_not $operator list rolebindings.rbac.authorization.k8s.io -n default
may $operator get validatingadmissionpolicybindings.admissionregistration.k8s.io/agents.endstate.dev
may_not $operator list validatingadmissionpolicybindings.admissionregistration.k8s.io
for kind in validatingadmissionpolicies validatingadmissionpolicybindings; do
  for name in approvals releases; do may $operator get "$kind.admissionregistration.k8s.io/$name.endstate.dev"; done
done
may $operator patch releasechannels.endstate.dev --subresource=status
may $operator delete approvals.endstate.dev
for verb in patch govern author-for-others; do may_not $operator $verb releasechannels.endstate.dev; done
may_not $operator create approvals.endstate.dev
may $operator patch certificatesigningrequests.certificates.k8s.io --subresource=approval
may_not $operator patch certificatesigningrequests.certificates.k8s.io --subresource=status
may_not $operator approve signers.certificates.k8s.io/kubernetes.io/legacy-unknown
as_operator() { kubectl_admin --as="$operator" "$@"; }
host_role() { # NAME RESOURCE VERB RESOURCE-NAME
  as_operator create -f - <<YAML
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "$1"}
rules: [{apiGroups: [endstate.dev], resources: [$2], verbs: [$3], resourceNames: [$4]}]
YAML
}
host_binding() { # NAME ROLE SUBJECT [KIND]
  as_operator create -f - <<YAML
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "$1"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "$2"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: ${4:-User}, name: "$3"}]
YAML
}
host_role_in() { # NAMESPACE NAME SECRET
  as_operator create -f - <<YAML
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "$2", namespace: $1}
rules: [{apiGroups: [""], resources: [secrets], verbs: [get, list, watch], resourceNames: [$3]}]
YAML
}
check "the operator lets a host read what is its own" host_role endstate:host:u9 hostassignments get u9
check "and binds it to that host" host_binding endstate:host:u9 endstate:host:u9 endstate:host:u9
refuses "the operator makes another role" "roles of hosts only" host_role reader hostassignments get u9
refuses "the operator lets a host write" "single objects of that host" host_role endstate:host:u5 hostassignments patch u8
check "the operator makes roles for what it is handed" host_role_in endstate-system endstate:host:u9 endstate-host-u9
for u in u6 u8; do host_role "endstate:host:$u" hostassignments get "$u" >/dev/null; done
check "and binds them to an enrolment of that host" host_binding endstate:host:u6 endstate:host:u6 endstate:host:u6:3 Group
refuses "the operator lets a host read another's" "single objects of that host" host_role endstate:host:u5 hostassignments get u9
refuses "the operator lets a host read another Secret" "single objects of that host" \
  host_role_in endstate-system endstate:host:u8 endstate-host-u9
refuses "the operator binds a host's role to somebody else" "to that host only" host_binding endstate:host:u8 endstate:host:u9 jane
refuses "the operator binds a host's role to another host's enrolment" "to that host only" \
  host_binding endstate:host:u8 endstate:host:u8 endstate:host:u9:1 Group
refuses "the operator binds a host's role to all agents" "to that host only" \
  host_binding endstate:host:u8 endstate:host:u8 endstate:agents Group
refuses "the operator deletes another role" "roles of hosts only" as_operator delete role endstate-agents -n endstate-system
refuses "the operator gives a host what it doesn't have" "attempting to grant" \
  as_operator create clusterrolebinding endstate:host:u7 --clusterrole=cluster-admin --user=endstate:host:u7

fleet=system:serviceaccount:endstate-system:endstate-fleet
may $fleet create hosts.endstate.dev -n default
may $fleet patch hostassignments.endstate.dev --subresource=status
may $fleet create nodes
may $fleet update leases.coordination.k8s.io -n kube-node-lease
may_not $fleet patch hostassignments.endstate.dev
may_not $fleet patch machines.endstate.dev -n default
may_not $fleet get secrets -n default
may_not $fleet create pods -n default

# Agents: their roles and policy are the same for all of them; which objects are whose says the user's name.
sed "s/HOST_UID/uid-1/" manifests/agent/host.yaml | kubectl_admin apply -f - >/dev/null
as_agent() { kubectl_admin --as=endstate:host:uid-1 --as-group=endstate:agents --as-group=system:authenticated "$@"; }
for uid in uid-1 uid-2; do
  kubectl_admin apply -f - >/dev/null <<YAML
apiVersion: endstate.dev/v1alpha1
kind: HostAssignment
metadata: {name: $uid}
spec: {state: Active, machineUID: m-$uid, nodeName: host-1}
YAML
done
# report_by ASSIGNMENT MANAGER FLAGS...: a report about it, by whom kubectl's flags name
report_by() {
  kubectl_admin "${@:3}" --as-group=system:authenticated apply --server-side --subresource=status --field-manager="$2" -f - <<YAML
apiVersion: endstate.dev/v1alpha1
kind: HostAssignment
metadata: {name: $1}
status: {observedRevision: r}
YAML
}
put_report() { report_by "$1" endstate-agent --as=endstate:host:uid-1 --as-group=endstate:agents; }
put_lease() { # NAME NAMESPACE
  as_agent create -f - <<YAML
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: $1, namespace: $2}
spec: {holderIdentity: h}
YAML
}
put_event() { # ASSIGNMENT
  as_agent create -f - <<YAML
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: e-$1, namespace: default}
type: Normal
reason: Installed
action: Converge
note: "n"
reportingController: endstate-agent
reportingInstance: h
eventTime: "2026-01-01T00:00:00.000000Z"
regarding: {apiVersion: endstate.dev/v1alpha1, kind: HostAssignment, name: $1}
YAML
}
check "an agent reads its own assignment" as_agent get hostassignments.endstate.dev uid-1
check "an agent watches its own assignment" as_agent get hostassignments.endstate.dev --field-selector metadata.name=uid-1
refuses "an agent reads another's assignment" "forbidden" as_agent get hostassignments.endstate.dev uid-2
refuses "an agent lists all assignments" "forbidden" as_agent get hostassignments.endstate.dev
check "an agent reports" put_report uid-1
# A host that has enrolled again: who has the old key reports no more.
kubectl_admin patch hostassignment uid-1 --type=merge -p '{"spec":{"identity":3}}' >/dev/null
put_report_as() { report_by uid-1 endstate-agent --as=endstate:host:uid-1 --as-group=endstate:agents --as-group="$1"; } # ENROLMENT
refuses "an agent of an earlier enrolment reports" "an enrolment before the last one" put_report_as endstate:host:uid-1:2
refuses "one of before enrolments were counted reports" "an enrolment before the last one" put_report uid-1
refuses "one of another host's enrolment reports" "an enrolment before the last one" put_report_as endstate:host:uid-2:3
check "an agent of the last enrolment reports" put_report_as endstate:host:uid-1:3
check "and one of an enrolment that the assignment doesn't know yet" put_report_as endstate:host:uid-1:4
kubectl_admin patch hostassignment uid-1 --type=merge -p '{"spec":{"identity":null}}' >/dev/null
refuses "an agent reports for another" "its own HostAssignment only" put_report uid-2
refuses "an agent changes its own orders" "forbidden" \
  as_agent patch hostassignments.endstate.dev uid-1 --type=merge -p '{"spec":{"state":"Released"}}'
check "an agent lives" put_lease host-uid-1 endstate-system
refuses "an agent lives for another" "its own Lease only" put_lease host-uid-2 endstate-system
refuses "an agent takes the operator's Lease" "forbidden" \
  as_agent patch leases.coordination.k8s.io endstate-operator -n endstate-system --type=merge -p '{"spec":{"holderIdentity":"me"}}'
refuses "an agent writes a node's Lease" "forbidden" put_lease host-uid-1 kube-node-lease
check "an agent tells what happened" put_event uid-1
refuses "an agent tells what happened to another" "its own HostAssignment only" put_event uid-2
for what in "get secrets" "list nodes" "patch nodes" "get hosts.endstate.dev" "get machinepackageversions.endstate.dev" \
  "delete hostassignments.endstate.dev" "create pods"; do
  # shellcheck disable=SC2086 # two words
  refuses "an agent may not $what" "no" as_agent auth can-i $what
done
# Requests for certificates: its own, and its kubelet's. Who gets them is the operator's word (e2e/hosts/enrol.sh).
new_request() { # FLAGS...: $RUN_DIR/request.pem, with a key that isn't kept
  openssl req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout /dev/null \
    -subj "/O=endstate:agents/CN=endstate:host:uid-1" "$@" 2>/dev/null >"$RUN_DIR/request.pem"
}
ask_for() { # NAME SIGNER USAGE
  as_agent create -f - <<YAML
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: $1}
spec:
  request: $(base64 -w 0 "$RUN_DIR/request.pem")
  signerName: $2
  usages: [digital signature, $3]
YAML
}
new_request
check "an agent asks for a certificate" ask_for own kubernetes.io/kube-apiserver-client "client auth"
refuses "an agent asks for a server's certificate" "its own certificate and its kubelet's only" \
  ask_for serving kubernetes.io/kubelet-serving "server auth"
ask_for_much() {
  new_request -addext "subjectAltName=$(printf 'DNS:h%d.example.com,' {1..3000})DNS:h"
  ask_for much kubernetes.io/kube-apiserver-client "client auth"
}
refuses "an agent asks with a request of 100 KiB" "at most 8 KiB" ask_for_much
for what in "delete certificatesigningrequests" "patch certificatesigningrequests --subresource=approval" \
  "patch certificatesigningrequests --subresource=status" "approve signers"; do
  # shellcheck disable=SC2086 # words
  refuses "an agent may not $what" "no" as_agent auth can-i $what
done
# A one-time token: it asks, and nothing else.
as_token() {
  kubectl_admin --as=system:bootstrap:abcdef --as-group=system:bootstrappers --as-group=system:bootstrappers:endstate \
    --as-group=system:bootstrappers:endstate:uid-1 --as-group=system:authenticated "$@"
}
check "a one-time token may ask for a certificate" as_token auth can-i create certificatesigningrequests.certificates.k8s.io
for what in "get hostassignments.endstate.dev" "get hosts.endstate.dev" "get secrets" \
  "patch hostassignments.endstate.dev --subresource=status" "create leases.coordination.k8s.io -n endstate-system" "get nodes" \
  "approve signers"; do
  # shellcheck disable=SC2086 # words
  refuses "a one-time token may not $what" "no" as_token auth can-i $what
done
refuses "one of the group without a host's name reports" "for users endstate:host" \
  report_by uid-1 x --as=someone --as-group=endstate:agents

for role in view edit admin; do
  kubectl_admin create rolebinding "$role" --clusterrole="$role" --user="$role-user" -n default >/dev/null
done
aggregated() { kubectl_admin get clusterrole admin -o json | jq -e '[.rules[].resources // [] | .[]] | index("repairpolicies")'; }
for _ in {1..50}; do
  aggregated >/dev/null && break
  sleep 0.2
done
may view-user list machines.endstate.dev -n default
may_not view-user patch machinesets.endstate.dev -n default
may edit-user patch machinesets.endstate.dev --subresource=scale -n default
may_not edit-user create clusters.endstate.dev -n default
may admin-user create clusters.endstate.dev -n default
may_not admin-user create changebudgets.endstate.dev
for right in join-meta,clusters restore-keys,clusters break-glass,clusters claim,hosts adopt-node,machines; do
  may_not admin-user "${right%,*}" "${right#*,}.endstate.dev" -n default
done
# Even bound for the whole cluster, Kubernetes' own roles only read channels and approvals.
kubectl_admin create clusterrolebinding admin-everywhere --clusterrole=admin --user=wide-admin >/dev/null
check "an admin of all namespaces may list channels" within 10 can wide-admin list releasechannels.endstate.dev
may wide-admin list approvals.endstate.dev
may_not wide-admin patch releasechannels.endstate.dev
may_not wide-admin create approvals.endstate.dev
may_not admin-user list releasechannels.endstate.dev -A
as_editor() { kubectl_admin --as=edit-user "$@"; }
lone_machine() { # ANNOTATION
  as_editor create -f - <<YAML
apiVersion: endstate.dev/v1alpha1
kind: Machine
metadata: {name: lone, namespace: default, annotations: {$1}}
spec: {clusterName: none, packages: []}
YAML
}
refuses "taking a Node over is a right of its own" "verb adopt-node" lone_machine "endstate.dev/adopt-node: some-uid"
check "without that word a Machine is made" lone_machine ""
refuses "nor is it said later" "verb adopt-node" as_editor annotate machine.endstate.dev lone -n default endstate.dev/adopt-node=some-uid
check "who has the right says it" kubectl_admin annotate machine.endstate.dev lone -n default endstate.dev/adopt-node=some-uid
check "and what stands can be edited" as_editor annotate machine.endstate.dev lone -n default example.com/note=x
check "and taken back" as_editor annotate machine.endstate.dev lone -n default endstate.dev/adopt-node-
may_not wide-admin create backuptargets.endstate.dev
may_not wide-admin create clusterrestores.endstate.dev -n default
may_not system:serviceaccount:endstate-system:endstate-backup list secrets -A
host_as() { # USER ANNOTATION
  kubectl_admin --as="$1" create -f - <<<"{apiVersion: endstate.dev/v1alpha1, kind: Host,
    metadata: {name: twin, namespace: default, annotations: {$2}}, spec: {address: 192.0.2.9}}"
}
restore_as() {
  kubectl_admin --as="$1" create --dry-run=server -f - <<<"{apiVersion: endstate.dev/v1alpha1, kind: ClusterRestore,
    metadata: {name: back, namespace: default}, spec: {clusterName: none, snapshot: snapshot-0}}"
}
kubectl_admin create rolebinding restorer -n default --clusterrole=endstate-restorer --user=admin-user >/dev/null
check "a restorer creates a ClusterRestore" within 10 restore_as admin-user
refuses "but in one namespace gives no Host another's identity" "only a restore sets" host_as admin-user "endstate.dev/identity-uid: other"
check "without that it is made" host_as admin-user ""
refuses "and gets none later" "can't change" kubectl_admin annotate host twin -n default endstate.dev/identity-uid=other
kubectl_admin delete -n default host/twin rolebinding/restorer >/dev/null
may_not admin-user patch guardledgers.endstate.dev -n default
may_not admin-user patch machines.endstate.dev --subresource=status -n default

apply() { kubectl_admin apply -f -; }
cluster() { # cluster NAME PROTECTION
  cat <<YAML
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: $1, namespace: default, annotations: {endstate.dev/delete-protection: "$2"}}
spec: {controlPlane: {type: External}}
YAML
}
check "delete-protection: Always is accepted" apply < <(cluster kept Always)
check "delete-protection: Cascading is accepted" apply < <(cluster cascading Cascading)
refuses "a misspelt protection is refused" "must be Always or Cascading" apply < <(cluster misspelt alwyas)
refuses "a protected Cluster is not deleted, and the remedy is said" "remove the annotation first" \
  kubectl_admin delete cluster.endstate.dev kept --wait=false
refuses "nor by deleting the whole collection" "remove the annotation first" \
  kubectl_admin delete --raw /apis/endstate.dev/v1alpha1/namespaces/default/clusters
check "it is still there" kubectl_admin get cluster.endstate.dev kept -o 'jsonpath={.metadata.deletionTimestamp}'
check "annotating it otherwise frees it" kubectl_admin annotate cluster.endstate.dev kept endstate.dev/delete-protection-
check "and then it is deleted" kubectl_admin delete cluster.endstate.dev kept --wait=false
check "Cascading is the operator's business, not the API server's" \
  kubectl_admin delete cluster.endstate.dev cascading --wait=false --ignore-not-found
finish
