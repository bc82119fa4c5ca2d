# Protects Clusters, MachineSets and Machines from deletion by any client. The annotation endstate.dev/delete-protection has two values:
#
#   Always     The API server refuses every DELETE until the annotation is removed. This includes garbage collection and the deletion of the
#              namespace, which then wait and report it.
#   Cascading  If the Cluster is deleted, its MachineSets and Machines are deleted, too. Without this value, the Cluster remains until they
#              are gone. The operator's finalizer does this (controllers/cluster). The API server only checks that the value is valid.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-protection.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [DELETE]
      resources: [clusters, machinesets, machines]
  variables:
  - name: protection
    expression: "oldObject.?metadata.?annotations[?'endstate.dev/delete-protection'].orValue('')"
  validations:
  - expression: "variables.protection != 'Always'"
    messageExpression: >-
      oldObject.kind + ' ' + oldObject.metadata.namespace + '/' + oldObject.metadata.name +
      ' is protected from deletion by its annotation endstate.dev/delete-protection: Always; remove the annotation first'
    message: "protected from deletion by the annotation endstate.dev/delete-protection: Always; remove the annotation first"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-protection.endstate.dev
spec:
  policyName: delete-protection.endstate.dev
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-protection-values.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [clusters, machinesets, machines]
  variables:
  - name: now
    expression: "object.?metadata.?annotations[?'endstate.dev/delete-protection'].orValue('')"
  - name: before
    expression: "oldObject == null ? '' : oldObject.?metadata.?annotations[?'endstate.dev/delete-protection'].orValue('')"
  validations:
  # An unchanged value is accepted, so that the finalizers of objects that are older than this policy can be removed.
  - expression: "variables.now == variables.before || variables.now in ['', 'Always', 'Cascading']"
    messageExpression: "'annotation endstate.dev/delete-protection is \"' + variables.now + '\": it must be Always or Cascading'"
    message: "annotation endstate.dev/delete-protection must be Always or Cascading"
    reason: Invalid
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-protection-values.endstate.dev
spec:
  policyName: delete-protection-values.endstate.dev
  validationActions: [Deny]
---
# Machines go before their control plane. In a deletion in the foreground, which is Argo CD's way, the garbage collector would delete all
# that a Cluster owns at once. It is refused until endstate's finalizer is gone: endstate deletes these objects itself, in their order.
#
# This policy and the next are evaluated once for each Cluster in the request's namespace. They allow what can't be checked, as when the
# CRDs are gone, because they must not keep anybody from deleting other things.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-order.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: Cluster}
  matchConstraints:
    objectSelector: {matchExpressions: [{key: endstate.dev/cluster-name, operator: Exists}]}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [services, secrets]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [DELETE], resources: [deployments, statefulsets]}
    - {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [networkpolicies]}
    - {apiGroups: [policy], apiVersions: [v1], operations: [DELETE], resources: [poddisruptionbudgets]}
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [DELETE], resources: [guardledgers]}
  matchConditions:
  - name: by-the-garbage-collector
    expression: >-
      request.userInfo.username in ['system:serviceaccount:kube-system:generic-garbage-collector', 'system:kube-controller-manager']
  validations:
  - expression: >-
      !dyn(oldObject).metadata.?ownerReferences.orValue([]).exists(o, o.uid == dyn(params.metadata).uid) ||
      !('endstate.dev/cluster' in dyn(params.metadata).?finalizers.orValue([]))
    message: "the machines of its Cluster go first: endstate deletes it after them"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-order.endstate.dev
spec:
  policyName: delete-order.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# Kubernetes deletes the pods of a namespace first, and starts no new ones in it. The machines of a Hosted cluster could then be neither
# drained nor wiped.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: delete-order-namespaces.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: Cluster}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [namespaces]}
  validations:
  - expression: >-
      params.spec.controlPlane.type != 'Hosted' || params.?status.?machines.?replicas.orValue(0) == 0 ||
      dyn(params.metadata).?annotations[?'endstate.dev/force-delete'].orValue('') != ''
    messageExpression: >-
      'the Hosted Cluster ' + string(params.metadata.name) + ' still has machines, which need its control plane to be drained and wiped: ' +
      'delete that Cluster first, or annotate it endstate.dev/force-delete'
    message: "a Hosted Cluster in it still has machines: delete that Cluster first, or annotate it endstate.dev/force-delete"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: delete-order-namespaces.endstate.dev
spec:
  policyName: delete-order-namespaces.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# A deletion can't be taken back, and a Cluster with pools stands for all their hosts. So a prune or a `kubectl delete -f` is refused.
# `kubectl endstate delete cluster` announces its deletion by an annotation, and names the very version of the object. The machines stay
# until it has written Cascading. An announcement that an interrupted command has left admits no prune.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-pools.endstate.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [DELETE], resources: [clusters]}
  variables:
  - {name: cluster, expression: "dyn(oldObject)"}
  - {name: notes, expression: "variables.cluster.metadata.?annotations.orValue({})"}
  validations:
  - expression: >-
      size(variables.cluster.?status.?resolved.?occupiedPools.orValue([])) == 0 || has(variables.cluster.metadata.deletionTimestamp) ||
      variables.notes[?'endstate.dev/delete-protection'].orValue('') == 'Cascading' ||
      (variables.notes[?'endstate.dev/confirm-delete'].orValue('') == 'begin' &&
      dyn(request.options).?preconditions.?resourceVersion.hasValue() &&
      dyn(request.options).?propagationPolicy.orValue('') == 'Background') ||
      variables.notes[?'endstate.dev/force-delete'].orValue('') != ''
    messageExpression: >-
      'its pools have machines, whose hosts would be wiped. To do that on purpose, run: kubectl endstate delete cluster ' +
      string(variables.cluster.metadata.name) + ' -n ' + request.namespace + ' (or annotate it endstate.dev/delete-protection=Cascading first)'
    message: "its pools have machines; to delete it on purpose, annotate it endstate.dev/delete-protection=Cascading"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-pools.endstate.dev
spec:
  policyName: live-pools.endstate.dev
  validationActions: [Deny]
