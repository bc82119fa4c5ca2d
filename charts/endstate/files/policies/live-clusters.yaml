# Protects what a live cluster stands on (docs/protection.md). These policies allow what can't be checked, as when the CRDs are gone.
#
# The first is evaluated once for each Cluster in the request's namespace. One that is being deleted lives while it has machines.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-cluster.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: Cluster}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [secrets, persistentvolumeclaims, namespaces]}
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [DELETE], resources: [machinesets]}
  matchConditions:
  - name: not-the-operator
    expression: >-
      request.userInfo.username != 'system:serviceaccount:endstate-system:endstate-operator' &&
      !request.userInfo.username.startsWith('endstate:operator:')
  - name: not-confirmed
    expression: "dyn(oldObject).metadata.?annotations[?'endstate.dev/confirm-delete'].orValue('') != 'true'"
  variables:
  - {name: cluster, expression: "string(params.metadata.name)"}
  - {name: name, expression: "string(dyn(oldObject).metadata.name)"}
  - {name: plane, expression: "dyn(params).spec.controlPlane"}
  - {name: hosted, expression: "variables.plane.type == 'Hosted'"}
  - {name: deleted, expression: "has(dyn(params.metadata).deletionTimestamp)"}
  - {name: hasMachines, expression: "dyn(params).?status.?machines.?replicas.orValue(0) > 0"}
  - {name: forced, expression: "dyn(params.metadata).?annotations[?'endstate.dev/force-delete'].orValue('') != ''"}
  - name: ofKubeadm
    expression: >-
      variables.hasMachines &&
      (variables.plane.type == 'Machines' || dyn(params.metadata).?annotations[?'endstate.dev/adopted-cluster'].hasValue())
  - name: isKey
    expression: >-
      variables.hosted ? ['ca', 'etcd', 'proxy', 'sa', 'encryption'].exists(key, variables.name == variables.cluster + '-' + key) :
      variables.ofKubeadm &&
      (variables.name.startsWith(variables.cluster + '-keys-') ||
      (variables.name == variables.cluster + '-encryption' && dyn(params).?status.?controlPlane.?encryption.hasValue()) ||
      variables.name == variables.plane.?kubeconfigSecret.?name.orValue(''))
  - name: isVolume
    expression: >-
      variables.hosted &&
      (variables.name.matches('^data-' + variables.cluster + '-etcd-[0-9]+$') || variables.name == variables.cluster + '-etcd-snapshots')
  # The policy delete-order-namespaces speaks for a Hosted cluster that has machines.
  - name: isNeeded
    expression: >-
      request.resource.resource == 'secrets' ? variables.isKey :
      request.resource.resource == 'persistentvolumeclaims' ? variables.isVolume :
      request.resource.resource == 'machinesets' ? !variables.deleted && variables.name == variables.plane.?machineSetRef.?name.orValue('') :
      !variables.forced &&
      (variables.hosted ? !variables.hasMachines && dyn(params).?status.?controlPlane.?packageVersion.hasValue() : variables.hasMachines)
  validations:
  - expression: "!variables.isNeeded || (variables.deleted && (variables.forced || !variables.hasMachines))"
    messageExpression: >-
      'the live Cluster ' + variables.cluster + ' needs it. Delete that Cluster and its machines first or, to do it on purpose, run: ' +
      'kubectl annotate -n ' + request.namespace + ' ' + request.resource.resource + ' ' + variables.name + ' endstate.dev/confirm-delete=true'
    message: "a live Cluster needs it; to delete it on purpose, annotate it endstate.dev/confirm-delete=true"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-cluster.endstate.dev
spec:
  policyName: live-cluster.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# A request without a namespace can't be compared with Clusters. But whatever runs uses a package version, and those have no namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-machines.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: MachinePackageVersion}
  matchConstraints:
    resourceRules:
    - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [customresourcedefinitions]}
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [namespaces], resourceNames: [endstate-system]}
  matchConditions:
  - name: of-endstate
    expression: "request.resource.resource == 'namespaces' || dyn(oldObject).spec.group == 'endstate.dev'"
  - name: not-confirmed
    expression: "dyn(oldObject).metadata.?annotations[?'endstate.dev/confirm-delete'].orValue('') != 'true'"
  validations:
  - expression: "dyn(params).?status.?inUseCount.orValue(0) == 0"
    message: >-
      endstate still manages clusters or machines, which would go with it. Delete those first or, to do it on purpose, annotate this object
      endstate.dev/confirm-delete=true
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-machines.endstate.dev
spec:
  policyName: live-machines.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# The same for Hosted control planes without machines.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-control-planes.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: ClusterPackageVersion}
  matchConstraints:
    resourceRules:
    - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], operations: [DELETE], resources: [customresourcedefinitions]}
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [namespaces], resourceNames: [endstate-system]}
  matchConditions:
  - name: of-endstate
    expression: "request.resource.resource == 'namespaces' || dyn(oldObject).spec.group == 'endstate.dev'"
  - name: not-confirmed
    expression: "dyn(oldObject).metadata.?annotations[?'endstate.dev/confirm-delete'].orValue('') != 'true'"
  validations:
  - expression: "dyn(params).?status.?inUseCount.orValue(0) == 0"
    message: >-
      endstate still manages clusters or machines, which would go with it. Delete those first or, to do it on purpose, annotate this object
      endstate.dev/confirm-delete=true
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-control-planes.endstate.dev
spec:
  policyName: live-control-planes.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# In a deletion in the foreground, the garbage collector would delete all Machines of a set at once, and none could be kept any more. The
# quorum rule would hold the deletion of a control plane's only member for ever, and it would get no more upgrades.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-set.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: MachineSet}
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [DELETE], resources: [machines]}
  matchConditions:
  - name: not-the-operator
    expression: >-
      request.userInfo.username != 'system:serviceaccount:endstate-system:endstate-operator' &&
      !request.userInfo.username.startsWith('endstate:operator:')
  variables:
  - {name: machine, expression: "dyn(oldObject)"}
  - {name: isOwner, expression: "variables.machine.metadata.?ownerReferences.orValue([]).exists(o, o.uid == dyn(params.metadata).uid)"}
  validations:
  - expression: >-
      !variables.isOwner || !('endstate.dev/machine-set' in dyn(params.metadata).?finalizers.orValue([])) ||
      !(request.userInfo.username in ['system:serviceaccount:kube-system:generic-garbage-collector', 'system:kube-controller-manager'])
    message: "its MachineSet deletes it, as the budgets permit"
    reason: Forbidden
  - expression: >-
      !variables.isOwner || dyn(params).?status.?replicas.orValue(0) != 1 ||
      !variables.machine.?status.?conditions.orValue([]).exists(c, c.type == 'MemberHealthy' && c.status == 'True') ||
      variables.machine.metadata.?annotations.orValue({}).exists(a, a in ['endstate.dev/orphan', 'endstate.dev/confirm-delete'])
    message: "it is the only member of its control plane; kubectl endstate adopt --undo gives that back"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-set.endstate.dev
spec:
  policyName: live-set.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# A Node stays Ready for a while without these, so a rollout would go on to the next. A slot that gives way to a new one isn't lost.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-slots.endstate.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [UPDATE], resources: [machinesets]}
  variables:
  - {name: before, expression: "dyn(oldObject).spec.template.?spec.?packages.orValue([]).map(p, p.name)"}
  - {name: after, expression: "dyn(object).spec.template.?spec.?packages.orValue([]).map(p, p.name)"}
  - {name: confirmed, expression: "string(dyn(object).metadata.?annotations[?'endstate.dev/confirm-removal'].orValue('')).split(',')"}
  - name: lost
    expression: >-
      ['kubelet', 'kubeadm', 'kubeadm-settings', 'containerd', 'crio', 'runc', 'cni-plugins', 'endstate-image', 'member-tools',
      'shared-address'].filter(slot, slot in variables.before && !(slot in variables.after) && !(slot in variables.confirmed))
  validations:
  - expression: >-
      size(variables.lost) == 0 || dyn(oldObject).?status.?replicas.orValue(0) == 0 ||
      variables.after.exists(slot, !(slot in variables.before))
    messageExpression: >-
      'its nodes need the packages ' + variables.lost.join(', ') + '. To remove them on purpose, annotate the set ' +
      'endstate.dev/confirm-removal=' + variables.lost.join(',')
    message: "its nodes need a package that is removed; to do that on purpose, annotate the set endstate.dev/confirm-removal=SLOT"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-slots.endstate.dev
spec:
  policyName: live-slots.endstate.dev
  validationActions: [Deny]
---
# A tool that prunes a file deletes its ChangeBudget together with what that limits. The operator counts the Clusters, and sets the finalizer
# when they may go (controllers/guard/retention.hpp).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-budget.endstate.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [DELETE], resources: [changebudgets]}
  validations:
  - expression: >-
      dyn(oldObject).?status.?liveClusters.orValue(0) == 0 || 'endstate.dev/in-use' in dyn(oldObject).metadata.?finalizers.orValue([]) ||
      dyn(oldObject).metadata.?annotations[?'endstate.dev/confirm-delete'].orValue('') == 'true'
    messageExpression: >-
      'it limits the changes of a live Cluster. Delete that Cluster first or, to lift the limits on purpose, run: ' +
      'kubectl annotate changebudget ' + string(dyn(oldObject).metadata.name) + ' endstate.dev/confirm-delete=true'
    message: "it limits the changes of a live Cluster; to delete it on purpose, annotate it endstate.dev/confirm-delete=true"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-budget.endstate.dev
spec:
  policyName: live-budget.endstate.dev
  validationActions: [Deny]
---
# Evaluated once for each ChangeBudget: a live Cluster leaves one by its labels only on purpose, and only by somebody who could edit it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-labels.endstate.dev
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: ChangeBudget}
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [UPDATE], resources: [clusters]}
  matchConditions:
  - name: labels-change
    expression: "dyn(object).metadata.?labels.orValue({}) != dyn(oldObject).metadata.?labels.orValue({})"
  - name: has-machines
    expression: "dyn(oldObject).?status.?machines.?replicas.orValue(0) > 0"
  variables:
  - {name: budget, expression: "string(dyn(params.metadata).name)"}
  - {name: wanted, expression: "dyn(params).spec.?clusterSelector.?matchLabels.orValue({})"}
  - {name: rules, expression: "dyn(params).spec.?clusterSelector.?matchExpressions.orValue([])"}
  - name: selected # before and after
    expression: >-
      [dyn(oldObject).metadata.?labels.orValue({}), dyn(object).metadata.?labels.orValue({})].map(labels,
      variables.wanted.all(key, key in labels && labels[key] == variables.wanted[key]) &&
      variables.rules.all(rule, (rule.operator in ['In', 'Exists']) ==
      (rule.key in labels && (rule.operator in ['Exists', 'DoesNotExist'] || labels[rule.key] in rule.values))))
  - {name: leaves, expression: "variables.selected[0] && !variables.selected[1]"}
  validations:
  - expression: >-
      !variables.leaves || authorizer.group('endstate.dev').resource('changebudgets').name(variables.budget).check('update').allowed()
    messageExpression: "'the Cluster would leave the ChangeBudget ' + variables.budget + ', which only those may do who can edit that budget'"
    message: "the Cluster would leave a ChangeBudget, which only those may do who can edit that budget"
    reason: Forbidden
  - expression: >-
      !variables.leaves ||
      variables.budget in string(dyn(object).metadata.?annotations[?'endstate.dev/confirm-removal'].orValue('')).split(',')
    messageExpression: >-
      'the Cluster would leave the ChangeBudget ' + variables.budget + '. To do that on purpose, annotate the Cluster ' +
      'endstate.dev/confirm-removal=' + variables.budget
    message: "the Cluster would leave a ChangeBudget; to do that on purpose, annotate it endstate.dev/confirm-removal=BUDGET"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-labels.endstate.dev
spec:
  policyName: live-labels.endstate.dev
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
---
# No backup is deleted because a field was left out. The numbers are the defaults of spec.keep.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: live-backups.endstate.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [UPDATE], resources: [backuptargets]}
  validations:
  - expression: >-
      (object.spec.?keep.?latest.hasValue() || oldObject.spec.?keep.?latest.orValue(0) <= 24) &&
      (object.spec.?keep.?daily.hasValue() || oldObject.spec.?keep.?daily.orValue(0) <= 14) &&
      (object.spec.?keep.?weekly.hasValue() || oldObject.spec.?keep.?weekly.orValue(0) <= 8)
    message: "a field of spec.keep is left out, and its default would delete backups; to do that on purpose, write the lower number"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: live-backups.endstate.dev
spec:
  policyName: live-backups.endstate.dev
  validationActions: [Deny]
