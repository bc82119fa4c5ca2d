# The gates of a ReleaseChannel are enforced by the API server, because only it knows who sends a request (docs/security.md). The operator
# looks for both policies and both bindings by their names, and counts no Approval while one of them is missing.
#
# This policy has the rules that need no other object: who may change which part of a channel, and whose name an Approval has. The verbs
# `author-for-others` and `govern` are asked for the channel's name, so a role can grant them for single channels. Only what changes is
# checked: every user who may edit a channel can pause it, and a GitOps tool can apply it again.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: releases.endstate.dev
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE, UPDATE, DELETE]
      resources: [releasechannels, releasechannels/status, approvals]
  matchConditions:
  - name: not-the-work-of-the-operator
    expression: >-
      request.userInfo.username != 'system:serviceaccount:endstate-system:endstate-operator' ||
      !(request.?subResource.orValue('') == 'status' || (request.resource.resource == 'approvals' && request.operation == 'DELETE'))
  variables:
  - name: user
    expression: "request.userInfo.username"
  - name: isChannel
    expression: "request.resource.resource == 'releasechannels'"
  # The two kinds have different fields, so these have no type. The request itself has no name with generateName or deletecollection.
  - name: now
    expression: "dyn(object)"
  - name: before
    expression: "dyn(oldObject)"
  - name: subject
    expression: "request.operation == 'DELETE' ? variables.before : variables.now"
  - name: channel
    expression: "string(variables.isChannel ? variables.subject.metadata.name : variables.subject.spec.channel.name)"
  - name: governs
    expression: "authorizer.group('endstate.dev').resource('releasechannels').name(variables.channel).check('govern').allowed()"
  validations:
  # Otherwise an author could replace a channel by one without gates.
  - expression: "!variables.isChannel || request.operation == 'UPDATE' || variables.governs"
    message: >-
      to create or delete a ReleaseChannel, you need the verb govern on it (releasechannels.endstate.dev): ask somebody who has the
      ClusterRole endstate-release-governor
    reason: Forbidden
  # A policy compares lists in their order, whatever their schema says. So another order of the waves is a change.
  - expression: >-
      !variables.isChannel || request.operation != 'UPDATE' ||
      (variables.now.spec.waves == variables.before.spec.waves && variables.now.spec.?onFailure == variables.before.spec.?onFailure &&
      variables.now.spec.?namespaces == variables.before.spec.?namespaces) || variables.governs
    message: >-
      to change waves, onFailure or namespaces, you need the verb govern on this ReleaseChannel: leave them as they are, or ask somebody
      who has the ClusterRole endstate-release-governor
    reason: Forbidden
  # The history in the status says which gates have passed, and which versions are a way back and need none.
  - expression: "request.?subResource.orValue('') != 'status' || variables.governs"
    message: >-
      only endstate may write the status of a ReleaseChannel, because it says which gates have passed. To restore it from a backup, you
      need the verb govern on this ReleaseChannel (ClusterRole endstate-release-governor)
    reason: Forbidden
  - expression: >-
      !variables.isChannel || request.operation == 'DELETE' || variables.now.spec.release.author == variables.user ||
      (request.operation == 'UPDATE' && variables.now.spec.release == variables.before.spec.release) ||
      authorizer.group('endstate.dev').resource('releasechannels').name(variables.channel).check('author-for-others').allowed()
    messageExpression: >-
      'who changes a release is its author: set spec.release.author to "' + variables.user + '", which is your user name. To name ' +
      'somebody else, you need the verb author-for-others on this ReleaseChannel (ClusterRole endstate-release-gitops)'
    message: "who changes a release is its author: set spec.release.author to your user name"
    reason: Forbidden
  # No verb lifts this rule. The spec of an Approval is immutable, so only its creation is checked.
  - expression: "variables.isChannel || request.operation != 'CREATE' || variables.now.spec.approvedBy == variables.user"
    messageExpression: >-
      'nobody can decide in the name of another: set spec.approvedBy to "' + variables.user + '", which is your user name'
    message: "nobody can decide in the name of another: set spec.approvedBy to your user name"
    reason: Forbidden
  - expression: "variables.isChannel || request.operation != 'CREATE' || size(variables.now.metadata.?finalizers.orValue([])) == 0"
    message: "an Approval with a finalizer couldn't be withdrawn: leave out metadata.finalizers"
    reason: Forbidden
  # Otherwise an author could delete a Reject before the operator has seen it. The garbage collector deletes an object whose owner is gone,
  # so a new owner counts as a deletion.
  - expression: >-
      variables.isChannel || request.operation == 'CREATE' || variables.before.spec.approvedBy == variables.user ||
      (request.operation == 'UPDATE' && variables.now.metadata.?ownerReferences == variables.before.metadata.?ownerReferences) ||
      variables.user in ['system:serviceaccount:kube-system:generic-garbage-collector', 'system:kube-controller-manager'] ||
      variables.governs
    messageExpression: >-
      'this is the decision of ' + string(variables.before.spec.approvedBy) + ': ask them to withdraw it, or somebody who has the verb ' +
      'govern on ReleaseChannel ' + variables.channel + ' (ClusterRole endstate-release-governor)'
    message: "this is the decision of another user: ask them to withdraw it, or somebody who has the verb govern on the ReleaseChannel"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: releases.endstate.dev
spec:
  policyName: releases.endstate.dev
  validationActions: [Deny]
---
# A new Approval must fit its channel. The API server evaluates this policy once for each ReleaseChannel, and matchConditions picks the one
# that the Approval names. No rule can demand that there is one: an Approval for a channel that doesn't exist is accepted if another channel
# does, and the operator deletes it.
#
# What can't be checked is refused, also for up to 30 s after the start of an API server (docs/decisions/0014-the-fence.md says why). So
# this policy sees only creations: an Approval can always be deleted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: approvals.endstate.dev
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: endstate.dev/v1alpha1, kind: ReleaseChannel}
  matchConstraints:
    resourceRules:
    - apiGroups: [endstate.dev]
      apiVersions: ["*"]
      operations: [CREATE]
      resources: [approvals]
  matchConditions:
  - name: its-channel
    expression: "params.metadata.name == object.spec.channel.name"
  variables:
  - name: channel
    expression: "'ReleaseChannel ' + string(params.metadata.name)"
  # The wave's rules for approvals, as a list that is empty if it has no such gate.
  - name: gates
    expression: >-
      params.spec.waves.filter(w, w.name == object.spec.wave && has(w.approval)).map(w, w.approval)
      .filter(a, object.spec.gate == 'Before' ? a.?before.orValue(false) : a.?after.orValue(false))
  # The first rule that fails gives the message.
  validations:
  - expression: "object.spec.channel.uid == dyn(params.metadata).uid"
    messageExpression: >-
      variables.channel + ' has another uid than spec.channel.uid, so it was deleted and made again: look at its release, and decide anew'
    message: "the ReleaseChannel has another uid than spec.channel.uid, so it was deleted and made again: decide anew"
    reason: Forbidden
  - expression: "params.?status.?observedGeneration.orValue(-1) == dyn(params.metadata).generation"
    messageExpression: >-
      'endstate has not seen the last edit of ' + variables.channel + ' yet: try again in a moment, and check that the operator runs'
    message: "endstate has not seen the last edit of the ReleaseChannel yet: try again in a moment, and check that the operator runs"
    reason: Forbidden
  - expression: "object.spec.releaseHash == params.?status.?releaseHash.orValue('')"
    messageExpression: >-
      'spec.releaseHash is not the status.releaseHash of ' + variables.channel + ', so its release, waves or onFailure have changed: ' +
      'look at release ' + string(params.spec.release.id) + ' as it is now, and decide anew'
    message: "spec.releaseHash is not the status.releaseHash of the ReleaseChannel, so it has changed: decide anew"
    reason: Forbidden
  - expression: "params.spec.waves.exists(w, w.name == object.spec.wave)"
    messageExpression: >-
      variables.channel + ' has no wave ' + string(object.spec.wave) + ': name one of ' +
      params.spec.waves.map(w, string(w.name)).join(', ')
    message: "the ReleaseChannel has no such wave: name one of its spec.waves"
    reason: Forbidden
  - expression: "size(variables.gates) > 0"
    messageExpression: >-
      'wave ' + string(object.spec.wave) + ' of ' + variables.channel + ' has no gate ' + string(object.spec.gate) +
      ': name a gate that its spec.waves[].approval asks for. To stop a release, pause it or undo it'
    message: "the wave has no such gate: name one that spec.waves[].approval asks for"
    reason: Forbidden
  - expression: "variables.gates.all(a, a.group in request.userInfo.?groups.orValue([]))"
    messageExpression: >-
      'only members of the group ' + string(variables.gates[0].group) + ' decide about wave ' + string(object.spec.wave) + ', and ' +
      request.userInfo.username + ' is not in it: ask one of them'
    message: "only members of the wave's group decide about it: ask one of them"
    reason: Forbidden
  - expression: "object.spec.decision != 'Approve' || request.userInfo.username != params.spec.release.author"
    messageExpression: >-
      request.userInfo.username + ' is the author of release ' + string(params.spec.release.id) + ', and so can not approve it: ask ' +
      'another member of the group ' + string(variables.gates[0].group)
    message: "the author of a release can not approve it: ask another member of the wave's group"
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: approvals.endstate.dev
spec:
  policyName: approvals.endstate.dev
  # All channels: a selector by labels would let whoever edits a channel take it out of this policy.
  paramRef: {selector: {}, parameterNotFoundAction: Deny}
  validationActions: [Deny]
