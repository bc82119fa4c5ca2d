# An agent may write only its own objects: the status of its host's HostAssignment, its Lease, and events about that HostAssignment. RBAC
# (manifests/rbac/agent.yaml) permits these kinds, but can't restrict them to the objects of the user who sends the request. So this policy
# does.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: agents.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [hostassignments, hostassignments/status]
    - apiGroups: [coordination.k8s.io]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [leases]
    - apiGroups: [events.k8s.io, ""]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [events]
    - apiGroups: [certificates.k8s.io]
      apiVersions: ["*"]
      operations: [CREATE]
      resources: [certificatesigningrequests]
  matchConditions:
  - name: hosts-only
    expression: >-
      ['endstate:agents', 'endstate:hosts', 'system:bootstrappers:endstate'].exists(g, g in request.userInfo.groups) ||
      request.userInfo.username.startsWith('endstate:host:') || request.userInfo.groups.exists(g, g.startsWith('endstate:host:'))
  variables:
  - name: uid
    expression: "request.userInfo.username.startsWith('endstate:host:') ? request.userInfo.username.substring(14) : ''"
  validations:
  - expression: "variables.uid != '' || request.resource.resource == 'certificatesigningrequests'"
    message: "the groups endstate:agents and endstate:hosts are for users endstate:host:<uid of the Host>"
    reason: Forbidden
  - expression: >-
      request.resource.resource != 'certificatesigningrequests' ||
      object.spec.signerName == 'kubernetes.io/kube-apiserver-client' ||
      (variables.uid != '' && object.spec.signerName == 'kubernetes.io/kube-apiserver-client-kubelet')
    message: "a host may request its own certificate and its kubelet's only"
    reason: Forbidden
  # The operator keeps all certificate requests in memory, so they must be small. A normal one has 1 KiB.
  - expression: >-
      request.resource.resource != 'certificatesigningrequests' ||
      (size(object.spec.request) <= 8192 && !has(object.metadata.finalizers) && !has(object.metadata.ownerReferences) &&
      [object.metadata.?labels.orValue({}), object.metadata.?annotations.orValue({})].all(m, size(m) <= 16 && m.all(k, size(m[k]) <= 512)))
    message: "a certificate request of a host may have at most 8 KiB, 16 labels and 16 annotations, and no owner or finalizer"
    reason: Forbidden
  - expression: >-
      request.resource.resource != 'hostassignments' ||
      (request.?subResource.orValue('') == 'status' && object.metadata.name == variables.uid)
    message: "an agent may write the status of its own HostAssignment only"
    reason: Forbidden
  # Each enrolment gives the host a higher number. So nobody can report with a key from an earlier enrolment.
  - expression: >-
      request.resource.resource != 'hostassignments' || !has(object.spec.identity) || object.spec.identity == 0 ||
      request.userInfo.groups.exists(g, g.startsWith('endstate:host:' + variables.uid + ':') && g.matches('^endstate:host:[^:]+:[0-9]+$') &&
      int(g.substring(15 + size(variables.uid))) >= object.spec.identity)
    message: "this certificate is from an enrolment before the last one: enrol the host again (kubectl endstate enrol)"
    reason: Forbidden
  - expression: >-
      request.resource.resource != 'leases' ||
      (request.namespace == 'endstate-system' && (object.metadata.name == 'free-' + variables.uid ||
      (object.metadata.name == 'host-' + variables.uid && 'endstate:agents' in request.userInfo.groups)))
    message: "an agent may write its own Lease only"
    reason: Forbidden
  - expression: >-
      request.resource.resource != 'events' ||
      (request.resource.group == 'events.k8s.io' && object.?regarding.?kind.orValue('') == 'HostAssignment' &&
      object.?regarding.?name.orValue('') == variables.uid)
    message: "an agent may report events about its own HostAssignment only"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: agents.endstate.dev
spec:
  policyName: agents.endstate.dev
  validationActions: [Deny]
