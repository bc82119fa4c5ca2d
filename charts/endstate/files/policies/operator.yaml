# The operator may write the roles of hosts, but no others. Such a role has its host's uid in the name, and permits to read objects of that
# host (docs/decisions/0010-enrolment.md). RBAC can't restrict the names of objects that are created.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: operator.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [rbac.authorization.k8s.io]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE, DELETE]
      resources: [roles, rolebindings, clusterroles, clusterrolebindings]
  matchConditions:
  - name: operator-only
    expression: "request.userInfo.username == 'system:serviceaccount:endstate-system:endstate-operator'"
  - name: without-add-ons  # with `kubectl endstate addon rights` it has all rights, and a chart's hooks have no label that would tell them
    expression: "!authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('escalate').allowed()"
  variables:
  - name: name
    expression: "object == null ? oldObject.metadata.name : object.metadata.name"
  - name: uid
    expression: "variables.name.startsWith('endstate:host:') ? variables.name.substring(14) : ''"
  validations:
  - expression: "variables.uid != ''"
    message: "the operator may write roles of hosts only (endstate:host:<uid>)"
    reason: Forbidden
  - expression: >-
      object == null || !(request.resource.resource in ['roles', 'clusterroles']) ||
      (!has(object.aggregationRule) && object.rules.all(r, has(r.resourceNames) && r.resourceNames.size() == 1 &&
      r.verbs.all(v, v in ['get', 'list', 'watch']) && r.resources.all(x, x == 'hosts' ||
      (x == 'secrets' && r.resourceNames[0] == 'endstate-host-' + variables.uid) || (x == 'hostassignments' && r.resourceNames[0] == variables.uid))))
    message: "a host's role may only permit to get, list and watch single objects of that host"
    reason: Forbidden
  - expression: >-
      object == null || !(request.resource.resource in ['rolebindings', 'clusterrolebindings']) ||
      (object.roleRef.name == variables.name && object.subjects.size() == 1 &&
      ((object.subjects[0].kind == 'User' && object.subjects[0].name == variables.name) ||
      (object.subjects[0].kind == 'Group' && object.subjects[0].name.matches('^endstate:host:[^:]+:[0-9]+$') &&
      object.subjects[0].name.startsWith(variables.name + ':'))))
    message: "a host's role may be bound to that host only"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: operator.endstate.dev
spec:
  policyName: operator.endstate.dev
  validationActions: [Deny]
---
# The operator may write the Secrets of enrolments and of members' settings, the kubeconfigs that `adopt` has made and, if it has the rights
# to run control planes (manifests/rbac/operator-hosted.yaml), also their keys. It may write no token of a ServiceAccount, which would give
# it the rights of that account, and no bootstrap token of other programs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: operator-secrets.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE, DELETE]
      resources: [secrets]
  matchConditions:
  - name: operator-only
    expression: "request.userInfo.username == 'system:serviceaccount:endstate-system:endstate-operator'"
  - name: without-add-ons
    expression: "!authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').check('escalate').allowed()"
  variables:
  - name: secret
    expression: "object == null ? oldObject : object"
  - name: component
    expression: "variables.secret.metadata.?labels[?'endstate.dev/component'].orValue('')"
  validations:
  - expression: "variables.secret.?type.orValue('') != 'kubernetes.io/service-account-token'"
    message: "the operator may not write tokens of ServiceAccounts"
    reason: Forbidden
  - expression: "oldObject == null || oldObject.metadata.?labels[?'endstate.dev/component'].hasValue()"
    message: "the operator may change and delete only Secrets with the label endstate.dev/component"
    reason: Forbidden
  - expression: >-
      variables.secret.metadata.name.startsWith('endstate-enrol-') || variables.secret.metadata.name.startsWith('endstate-host-') ||
      (request.operation == 'UPDATE' && oldObject.metadata.?labels[?'endstate.dev/component'].orValue('') == 'access') ||
      (variables.component == 'settings' && variables.secret.metadata.name.contains('-settings-') && variables.secret.?type.orValue('') == 'Opaque') ||
      (variables.component == 'pki' && variables.secret.metadata.name.endsWith('-encryption') && variables.secret.?type.orValue('') == 'Opaque') ||
      (request.namespace == 'kube-system' && variables.secret.metadata.name.startsWith('bootstrap-token-') && variables.component == 'enrolment') ||
      (!variables.secret.metadata.name.startsWith('bootstrap-token-') && authorizer.group('apps').resource('statefulsets').namespace(request.namespace).check('create').allowed())
    message: >-
      the operator may write Secrets of members' settings and of enrolments only: it has no rights to run Hosted control planes (manifests/rbac/operator-hosted.yaml)
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: operator-secrets.endstate.dev
spec:
  policyName: operator-secrets.endstate.dev
  validationActions: [Deny]
---
# The operator may approve only certificate requests of hosts. Without this policy it could get a certificate for any user, because it may
# approve requests for client certificates. The API server itself sets the sender of a request (spec.username, spec.groups). The operator
# may deny any request.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: operator-approvals.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [certificates.k8s.io]
      apiVersions: ["*"]
      operations: [UPDATE]
      resources: [certificatesigningrequests/approval]
  matchConditions:
  - name: operator-only
    expression: "request.userInfo.username == 'system:serviceaccount:endstate-system:endstate-operator'"
  variables:
  - name: byToken
    expression: "object.spec.?groups.orValue([]).exists(g, g.startsWith('system:bootstrappers:endstate:'))"
  validations:
  - expression: >-
      !object.?status.?conditions.orValue([]).exists(c, c.type == 'Approved') ||
      object.spec.username.startsWith('endstate:host:') || object.spec.username.startsWith('system:node:') || variables.byToken
    message: "the operator may approve only requests of hosts, of their one-time tokens and of their kubelets"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: operator-approvals.endstate.dev
spec:
  policyName: operator-approvals.endstate.dev
  validationActions: [Deny]
