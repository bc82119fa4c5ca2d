# Warns whoever applies a setting that can do harm. It refuses nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: warnings.endstate.dev
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - {apiGroups: [endstate.dev], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [machinesets]}
  validations:
  - expression: "object.spec.?rollout.?onDrainTimeout.hasValue()"
    message: "spec.rollout.onDrainTimeout isn't set, so a drain that times out overrides PodDisruptionBudgets: set it to Hold or Continue"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: warnings.endstate.dev
spec:
  policyName: warnings.endstate.dev
  validationActions: [Warn]
