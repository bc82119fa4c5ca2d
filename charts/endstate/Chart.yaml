apiVersion: v2
name: endstate
description: A declarative cluster lifecycle operator. It creates, upgrades (in canary steps), rolls back and deletes the machines of Kubernetes clusters.
type: application
version: 0.3.0
appVersion: 0.3.0
# The policies need ValidatingAdmissionPolicy v1, and the rules in the CRDs need CEL functions of Kubernetes 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [cluster lifecycle, machines, operator, canary, rollback]
