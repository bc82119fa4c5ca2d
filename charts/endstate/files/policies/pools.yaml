# A pool's MachineSet is made of its entry in the Cluster's spec.workers (docs/clusters.md). The operator would take an edit of the set back,
# perhaps by deleting machines, so this policy refuses it. It allows what can't be checked, as when the CRDs are gone.
#
# It is evaluated once for each Cluster in the request's namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pool-sets.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: Cluster}
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [UPDATE, DELETE], resources: [machinesets, machinesets/scale]}
  matchConditions:
  - name: not-the-operator
    expression: >-
      request.userInfo.username != 'system:serviceaccount:endstate-system:endstate-operator' &&
      !request.userInfo.username.startsWith('endstate:operator:')
  variables:
  - {name: cluster, expression: "string(dyn(params.metadata).name)"}
  - {name: before, expression: "dyn(oldObject)"}
  - {name: isScale, expression: "request.?subResource.orValue('') == 'scale'"}
  - name: pools # none or one
    expression: >-
      has(dyn(params.metadata).deletionTimestamp) ||
      !(variables.isScale || variables.before.metadata.?labels[?'endstate.dev/pool'].hasValue()) ? [] :
      dyn(params).spec.?workers.orValue([]).filter(pool,
      pool.?machineSetName.orValue(variables.cluster + '-' + pool.name) == variables.before.metadata.name)
  - name: place
    expression: >-
      size(variables.pools) == 0 ? '' : 'the pool ' + string(variables.pools[0].name) + ' in spec.workers of Cluster ' + variables.cluster
  validations:
  - expression: >-
      size(variables.pools) == 0 || request.operation != 'DELETE' ||
      variables.before.metadata.?annotations[?'endstate.dev/confirm-delete'].orValue('') == 'true'
    messageExpression: "'it is ' + variables.place + '. Give that pool `replicas: 0`, and then remove it there'"
    message: "it is a pool in spec.workers of its Cluster: remove it there"
    reason: Forbidden
  - expression: >-
      size(variables.pools) == 0 || request.operation != 'UPDATE' || !has(variables.pools[0].replicas) ||
      dyn(object).spec.?replicas.orValue(0) in [variables.before.spec.?replicas.orValue(0), variables.pools[0].replicas]
    messageExpression: >-
      'its size is that of ' + variables.place + '. Edit replicas there, or leave it out there to scale the MachineSet yourself'
    message: "its size is that of its pool in spec.workers of its Cluster: edit it there"
    reason: Forbidden
  - expression: >-
      size(variables.pools) == 0 || request.operation != 'UPDATE' || variables.isScale ||
      (dyn(object).spec.template.spec == variables.before.spec.template.spec &&
      dyn(object).spec.template.?metadata.?labels[?'node.endstate.dev/pool'].orValue('') ==
      variables.before.spec.template.?metadata.?labels[?'node.endstate.dev/pool'].orValue('') &&
      dyn(object).spec.?rollout.orValue({}) == variables.before.spec.?rollout.orValue({}))
    messageExpression: "'its template and its rollout are those of ' + variables.place + '. Edit them there'"
    message: "its template and its rollout are those of its pool in spec.workers of its Cluster: edit them there"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pool-sets.endstate.dev
spec:
  policyName: pool-sets.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
