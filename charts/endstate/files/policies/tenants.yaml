# These policies protect users of one namespace from those of another (docs/security.md). They check only what changes: objects that are
# older than a policy stay valid, and their other fields can be edited.
#
# A Cluster that isn't Hosted and has no kubeconfigSecret is the meta cluster itself. Its machines become nodes of the meta cluster, and their
# owner can read the Secrets of the pods there. So a user who creates such a Cluster needs the verb `join-meta` on clusters, in all
# namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: join-meta.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [clusters]
  validations:
  - expression: >-
      object.spec.controlPlane.type == 'Hosted' || has(object.spec.controlPlane.kubeconfigSecret) ||
      (oldObject != null && oldObject.spec.controlPlane.type != 'Hosted' && !has(oldObject.spec.controlPlane.kubeconfigSecret)) ||
      authorizer.group('endstate.dev').resource('clusters').check('join-meta').allowed()
    message: >-
      a Cluster of type External or Machines without controlPlane.kubeconfigSecret is the meta cluster itself, so its machines become nodes there. Set
      kubeconfigSecret, or ask an administrator for the verb join-meta on clusters.endstate.dev in all namespaces (ClusterRole
      endstate-meta-joiner)
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: join-meta.endstate.dev
spec:
  policyName: join-meta.endstate.dev
  validationActions: [Deny]
---
# Only endstate may claim Hosts for Machines, because a claimed host gets credentials for the cluster of its Machine. To restore Hosts with
# their claims from a backup, a user needs the verb `claim` on hosts.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: claims.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [hosts]
  validations:
  - expression: >-
      (oldObject == null ? !has(object.spec.consumerRef) : object.spec.?consumerRef == oldObject.spec.?consumerRef) ||
      request.userInfo.username.startsWith('system:serviceaccount:endstate-system:') ||
      authorizer.group('endstate.dev').resource('hosts').namespace(request.namespace).check('claim').allowed()
    message: "only endstate may write spec.consumerRef, when a Machine claims the Host: leave it out, or don't change it"
    reason: Forbidden
  # Whoever sets this annotation chooses the key for which the host encrypts its logs.
  - expression: >-
      !object.metadata.?annotations[?'endstate.dev/logs'].hasValue() ||
      (oldObject != null && oldObject.metadata.?annotations[?'endstate.dev/logs'] == object.metadata.?annotations[?'endstate.dev/logs']) ||
      authorizer.group('endstate.dev').resource('hosts').namespace(request.namespace).check('logs').allowed()
    message: "to read the logs of hosts, ask an administrator to bind the ClusterRole endstate-log-reader to you in this namespace"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: claims.endstate.dev
spec:
  policyName: claims.endstate.dev
  validationActions: [Deny]
---
# With the annotation endstate.dev/adopt-node of a Machine, endstate takes over a Node that it didn't create. A user who sets it needs the
# verb `adopt-node` on machines.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: adopt-node.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [machines]
  variables:
  - name: now
    expression: "object.metadata.?annotations[?'endstate.dev/adopt-node'].orValue('')"
  - name: before
    expression: "oldObject == null ? '' : oldObject.metadata.?annotations[?'endstate.dev/adopt-node'].orValue('')"
  validations:
  - expression: >-
      variables.now == '' || variables.now == variables.before ||
      authorizer.group('endstate.dev').resource('machines').namespace(request.namespace).check('adopt-node').allowed()
    message: >-
      to take over a Node (annotation endstate.dev/adopt-node), you need the verb adopt-node on machines.endstate.dev in this namespace
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: adopt-node.endstate.dev
spec:
  policyName: adopt-node.endstate.dev
  validationActions: [Deny]
---
# If two Hosted Clusters have the same endpoint, the first one keeps it. An administrator can restrict the endpoints of a namespace by the
# annotation endstate.dev/endpoints of the Namespace, which the admins of the namespace can't write. It lists hosts, and domains that begin
# with a dot: "10.0.7.10, .a.example.com".
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: endpoints.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE]
      resources: [clusters]
  matchConditions:
  - name: new-endpoint
    expression: >-
      object.spec.controlPlane.type == 'Hosted' && has(object.spec.controlPlane.endpoint) &&
      (oldObject == null || oldObject.spec.controlPlane.?endpoint.?host.orValue('') != object.spec.controlPlane.endpoint.host)
  variables:
  - name: host
    expression: "object.spec.controlPlane.endpoint.host.lowerAscii()"
  validations:
  - expression: >-
      !namespaceObject.metadata.?annotations[?'endstate.dev/endpoints'].hasValue() ||
      namespaceObject.metadata.annotations['endstate.dev/endpoints'].split(',').map(e, e.trim().lowerAscii()).exists(e,
      e == variables.host || (e.startsWith('.') && variables.host.endsWith(e)))
    message: >-
      this controlPlane.endpoint.host isn't permitted here: an administrator has set the annotation endstate.dev/endpoints of the Namespace
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: endpoints.endstate.dev
spec:
  policyName: endpoints.endstate.dev
  validationActions: [Deny]
---
# Only the operator may write the keys of hosted control planes and the credentials of hosts; Kubernetes' own controllers may delete them. A
# policy can't restrict who reads them: a user who can read the Secrets of a namespace is administrator of its clusters. To restore keys, a
# user needs the verb `restore-keys` on clusters (docs/runbook/KeyLost.md). Updates without a change are accepted, because the rotation of
# encryption keys needs them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: keys.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE, DELETE]
      resources: [secrets]
  matchConditions:
  - name: endstate-secrets
    expression: >-
      request.name.startsWith('endstate-enrol-') || request.name.startsWith('endstate-host-') ||
      (object != null && (object.metadata.?name.orValue('').startsWith('endstate-enrol-') || object.metadata.?name.orValue('').startsWith('endstate-host-') ||
      object.metadata.?labels[?'endstate.dev/component'].hasValue())) ||
      (oldObject != null && oldObject.metadata.?labels[?'endstate.dev/component'].hasValue())
  - name: other-users
    expression: >-
      !(request.userInfo.username in ['system:serviceaccount:endstate-system:endstate-operator', 'system:serviceaccount:kube-system:generic-garbage-collector',
      'system:serviceaccount:kube-system:namespace-controller', 'system:serviceaccount:kube-system:token-cleaner', 'system:kube-controller-manager'])
  validations:
  - expression: >-
      (object != null && oldObject != null && object.?data == oldObject.?data && object.?immutable == oldObject.?immutable &&
      object.metadata.?labels == oldObject.metadata.?labels && object.metadata.?annotations == oldObject.metadata.?annotations && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences) ||
      authorizer.group('endstate.dev').resource('clusters').namespace(request.namespace).check('restore-keys').allowed()
    message: >-
      only endstate-operator may write Secrets with the label endstate.dev/component, or with a name like endstate-host-... or
      endstate-enrol-...; to restore keys, you need the verb restore-keys on clusters.endstate.dev in this namespace
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: keys.endstate.dev
spec:
  policyName: keys.endstate.dev
  validationActions: [Deny]
