# The rights of users. Kubernetes adds them to its own roles, so users with view, edit or admin in a namespace have them for endstate's
# objects there, too (https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles):
#
#   view   read everything
#   edit   also scale, upgrade, promote and delete machine sets and machines, and acknowledge, release and cancel repairs
#   admin  also write clusters, hosts, repair policies and metric sources (users-admin.yaml)
#
# A user who can read the Secrets in a Cluster's namespace (Kubernetes' `edit` and `admin` can) is administrator of that cluster, whatever
# these roles say (docs/security.md).
#
# Change budgets and package versions have no namespace. Bind endstate-policy-admin to the users who may write them. A budget has no effect
# on users who can edit it. Release channels and approvals have no namespace either: their roles are at the end of this file.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [endstate.dev]
  resources:
  - clusters
  - clusterclasses
  - clusterpackageversions
  - addonversions
  - machinesets
  - machines
  - machinepackageversions
  - hosts
  - hostassignments
  - changebudgets
  - guardledgers
  - metricsources
  - repairpolicies
  - repairs
  - fences
  - releasechannels
  - approvals
  - backuptargets
  - clusterrestores
  verbs: [get, list, watch]
- apiGroups: [endstate.dev]
  resources: [machinesets/scale]
  verbs: [get]
# Whether an operator leads. That needs a binding for all namespaces, or in endstate-system.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [endstate-operator]
  verbs: [get]
# The revisions of machine sets, for kubectl endstate diff and rollout history. Kubernetes' role `view` has this right, too.
- apiGroups: [apps]
  resources: [controllerrevisions]
  verbs: [get, list, watch]
# For kubectl endstate describe. Kubernetes' role `view` can read events only by their older API.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [endstate.dev]
  resources: [machinesets, machinesets/scale, machines]
  verbs: [create, update, patch, delete, deletecollection]
# To annotate Repairs (kubectl endstate repair ack, release and cancel). Their spec is immutable.
- apiGroups: [endstate.dev]
  resources: [repairs]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-policy-admin
rules:
- apiGroups: [endstate.dev]
  resources: [addonversions, changebudgets, clusterclasses, clusterpackageversions, machinepackageversions]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
# To use the meta cluster itself as a workload cluster (a Cluster of type External without a kubeconfigSecret). This needs a
# ClusterRoleBinding. A user whose machines are nodes of the meta cluster can read the Secrets of the pods on them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-meta-joiner
rules:
- apiGroups: [endstate.dev]
  resources: [clusters]
  verbs: [join-meta]
---
# To take over Nodes that endstate didn't create (annotation endstate.dev/adopt-node of a Machine).
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-node-adopter
rules:
- apiGroups: [endstate.dev]
  resources: [machines]
  verbs: [adopt-node]
---
# To suspend the ChangeBudgets of a Cluster for a limited time (annotation endstate.dev/break-glass; docs/budgets.md). By default nobody
# has this right, not even the admins of a namespace. Bind it in a namespace to your on-call team, in addition to `admin`.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-glass-breaker
rules:
- apiGroups: [endstate.dev]
  resources: [clusters]
  verbs: [break-glass]
---
# To restore a cluster's etcd, and objects from a backup: the keys of hosted control planes (docs/runbook/KeyLost.md), and Hosts with their
# claims.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-restorer
rules:
- apiGroups: [endstate.dev]
  resources: [clusters]
  verbs: [restore-keys]
- apiGroups: [endstate.dev]
  resources: [clusterrestores]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [endstate.dev]
  resources: [hosts]
  verbs: [claim]
---
# For `kubectl endstate logs`, beside the right to patch Hosts. The journal of a host may have data of any pod that has run on it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-log-reader
rules:
- apiGroups: [endstate.dev]
  resources: [hosts]
  verbs: [logs]
---
# The roles for ReleaseChannels need a ClusterRoleBinding, and are bound to nobody by default. manifests/policies/releases.yaml limits them.
# For single channels, copy a role and add resourceNames. To see the Clusters of a release, a user also needs endstate-view.
#
# To release versions in one's own name, to take them back, and to pause and resume a channel.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-releaser
rules:
- apiGroups: [endstate.dev]
  resources: [releasechannels]
  verbs: [get, list, watch, update, patch]
- apiGroups: [endstate.dev]
  resources: [approvals]
  verbs: [get, list, watch]
---
# To approve and reject releases, and to take back one's own decision. The user must also be in the group that the wave names.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-release-approver
rules:
- apiGroups: [endstate.dev]
  resources: [releasechannels]
  verbs: [get, list, watch]
- apiGroups: [endstate.dev]
  resources: [approvals]
  verbs: [get, list, watch, create, delete]
---
# To create and delete channels, to change their waves, gates and namespaces, and to delete the decisions of others. A gate has no effect on
# users who can edit it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-release-governor
rules:
- apiGroups: [endstate.dev]
  resources: [releasechannels]
  verbs: [get, list, watch, create, update, patch, delete, govern]
- apiGroups: [endstate.dev]
  resources: [approvals]
  verbs: [get, list, watch, delete]
---
# For the account of a GitOps tool, which applies releases that people have written. Nothing checks the author that it names, so ask for
# `count: 2` at the gates. If it also has endstate-release-governor, whoever can merge into its repository can lift them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-release-gitops
rules:
- apiGroups: [endstate.dev]
  resources: [releasechannels]
  verbs: [get, list, watch, update, patch, author-for-others]
