# The rights of endstate-agent in its workload cluster. Its client certificate has the user endstate:host:<uid of its Host> (CN) and the
# group endstate:agents (O). RBAC can't restrict an agent to its own objects, so manifests/policies/agents.yaml does. Each host also has a
# role to read its own HostAssignment. The operator creates this role when a Machine claims the Host. For a host that wasn't enrolled,
# create it yourself (manifests/agent/host.yaml).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-agents
rules:
- apiGroups: [endstate.dev]
  resources: [hostassignments/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: endstate-agents
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: endstate-agents
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: endstate:agents
---
# Each agent renews a Lease, so that the operator knows that it is running. A free host does so in the meta cluster.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: endstate-agents
  namespace: endstate-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: endstate-agents
  namespace: endstate-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: endstate-agents
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: endstate:agents
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: endstate:hosts
---
# Events about objects without a namespace, such as HostAssignments, are in the namespace `default`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: endstate-agents
  namespace: default
rules:
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: endstate-agents
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: endstate-agents
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: endstate:agents
---
# Hosts request certificates: first with a one-time token, then with their certificate for the meta cluster, and later as agents, for
# themselves and their kubelets. The operator decides which requests it approves (docs/decisions/0010-enrolment.md). A request contains no
# secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-enrolment
rules:
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [create, get, list, watch] # a kubelet watches its own request
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: endstate-enrolment
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: endstate-enrolment
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:bootstrappers:endstate"}
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "endstate:hosts"}
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "endstate:agents"}
