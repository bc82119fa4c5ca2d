# A ClusterRestore discards what was written to a cluster, and its deletion discards the way back. Both need the verb `restore-keys` on
# clusters in its namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: restores.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, DELETE]
      resources: [clusterrestores]
  validations:
  - expression: >-
      (object == null && request.userInfo.username in ['system:serviceaccount:kube-system:namespace-controller', 'system:kube-controller-manager']) ||
      authorizer.group('endstate.dev').resource('clusters').namespace(request.namespace).check('restore-keys').allowed()
    message: "to restore a cluster, you need the verb restore-keys on clusters.endstate.dev in this namespace (ClusterRole endstate-restorer)"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: restores.endstate.dev
spec:
  policyName: restores.endstate.dev
  validationActions: [Deny]
---
# With the annotation endstate.dev/identity-uid, an object passes for one that hosts know, whatever its namespace was. So it takes the verb
# `restore-keys` in all namespaces, and never changes.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: identities.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [clusters, hosts, machines, machinepackageversions]
  matchConditions:
  - name: another-identity
    expression: >-
      object.metadata.?annotations[?'endstate.dev/identity-uid'].orValue('') !=
      (oldObject == null ? '' : oldObject.metadata.?annotations[?'endstate.dev/identity-uid'].orValue(''))
  validations:
  - expression: "oldObject == null"
    message: "the annotation endstate.dev/identity-uid can't change: hosts know this object by it"
    reason: Forbidden
  - expression: "authorizer.group('endstate.dev').resource('clusters').check('restore-keys').allowed()"
    message: >-
      only a restore sets the annotation endstate.dev/identity-uid: remove it from this copy. To restore objects, you need the verb
      restore-keys on clusters.endstate.dev in all namespaces
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: identities.endstate.dev
spec:
  policyName: identities.endstate.dev
  validationActions: [Deny]
