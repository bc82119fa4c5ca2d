# The rights of endstate-operator: only those that its loops need. The meta cluster can also be a workload cluster (a Cluster of type
# External without a kubeconfigSecret), so this role has the rules for both. operator-hosted.yaml adds the rights for Hosted control planes.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: endstate-operator
  namespace: endstate-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: endstate-operator
rules:
# --- meta cluster: the desired state ---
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
  - releasechannels
  - approvals
  - backuptargets
  - clusterrestores
  verbs: [get, list, watch]
# The operator adds and removes finalizers, and removes annotations that it has carried out. Of these kinds it writes only the spec of
# MachineSets, for a Cluster's workers and kubernetesVersion, but RBAC can't express that.
- apiGroups: [endstate.dev]
  resources: [clusters, clusterpackageversions, addonversions, machinesets, machinepackageversions, changebudgets, clusterrestores]
  verbs: [patch]
# A pool has a MachineSet. If a Cluster with the annotation endstate.dev/delete-protection: Cascading is deleted, all its sets are deleted.
- apiGroups: [endstate.dev]
  resources: [machinesets]
  verbs: [create, delete]
# The operator adds the version that a kubernetesVersion names with its add-ons, the kubelet's settings of pools, and the default class.
- apiGroups: [endstate.dev]
  resources: [clusterpackageversions, addonversions, machinepackageversions, clusterclasses]
  verbs: [create]
# It chooses the ranges and the priority of a new control plane by these.
- apiGroups: [networking.k8s.io]
  resources: [servicecidrs]
  verbs: [list]
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
  resourceNames: [endstate-control-plane]
  verbs: [get]
# The machine_set loop creates, changes and deletes the Machines of a MachineSet.
- apiGroups: [endstate.dev]
  resources: [machines]
  verbs: [create, patch, delete]
# A Repair records how a broken machine is repaired, and tells the machine loop what to do.
- apiGroups: [endstate.dev]
  resources: [repairs]
  verbs: [create, patch, delete]
# A Machine claims a Host by spec.consumerRef.
- apiGroups: [endstate.dev]
  resources: [hosts]
  verbs: [patch]
- apiGroups: [endstate.dev]
  resources:
  - clusters/status
  - clusterpackageversions/status
  - addonversions/status
  - machinesets/status
  - machines/status
  - machinepackageversions/status
  - hosts/status
  - changebudgets/status
  - metricsources/status
  - repairpolicies/status
  - repairs/status
  - releasechannels/status
  - backuptargets/status
  - clusterrestores/status
  verbs: [patch]
# The operator deletes the Approvals of past releases. It can't create one, and can't edit a ReleaseChannel.
- apiGroups: [endstate.dev]
  resources: [approvals]
  verbs: [delete]
# It counts Approvals only while the API server checks them (manifests/policies/releases.yaml).
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
  resourceNames: [approvals.endstate.dev, releases.endstate.dev]
  verbs: [get]
# The Fence names the leader. manifests/policies/fence.yaml lets an operator write only its own name there.
- apiGroups: [endstate.dev]
  resources: [fences]
  verbs: [get, create, patch]
# Owner references with blockOwnerDeletion need this if the admission plugin OwnerReferencesPermissionEnforcement is enabled.
- apiGroups: [endstate.dev]
  resources: [clusters/finalizers, machinesets/finalizers, machines/finalizers]
  verbs: [update]
# The operator patches a GuardLedger that an earlier Cluster of the same name has left behind, to give it a new owner. It deletes none,
# but OwnerReferencesPermissionEnforcement demands that right for changing an owner.
- apiGroups: [endstate.dev]
  resources: [guardledgers]
  verbs: [create, patch, delete]
- apiGroups: [endstate.dev]
  resources: [guardledgers/status]
  verbs: [update]
- apiGroups: [apps]
  resources: [controllerrevisions]
  verbs: [get, list, watch, create, patch, delete]
# ConfigMaps with the label endstate.dev/condition-for report conditions of a Machine. RBAC can't restrict a watch to a label.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch]
# The operator reads Secrets by name in any namespace: the kubeconfig of a Cluster, and the credentials of MetricSources and of BMCs. So it
# can read every Secret whose name it knows. It creates and deletes copies of one-time tokens in the namespaces of their Hosts, and
# renews its token in the kubeconfig of an adopted cluster; manifests/policies/operator.yaml restricts the names. It lists and watches
# Secrets only in endstate-system (the Role below).
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, patch, delete]
# --- workload cluster: HostAssignments, Nodes and pods ---
- apiGroups: [endstate.dev]
  resources: [hostassignments]
  verbs: [create, update, patch, delete]
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch, patch, delete]
# After an update, and if an agent is silent, the operator reads the Lease of its kubelet (in kube-node-lease). Without this right, only
# kube-controller-manager notices that a kubelet is silent.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get]
# A drain lists the pods of one node. Pods with the label endstate.dev/readiness-gate are watched.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
# A drain evicts pods, so PodDisruptionBudgets apply. It never deletes them.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# Before a drained machine is deleted, its volumes must be detached. Without this right the operator doesn't wait for that, and reports it.
- apiGroups: [storage.k8s.io]
  resources: [volumeattachments]
  verbs: [list]
# A host with local volumes isn't given up. Without this right, a set deletes no machine that has a node.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [list]
# The probes of a rollout step (analysis.probes) are Jobs. The operator creates them, reads them by name, and deletes those of an earlier
# attempt. The right to create Jobs includes running any pod, so don't grant it in a workload cluster without probes.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, create, delete]
# The installer of a Host (spec.installerRef) is a Job, too. Its template is read by name.
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get]
# If a Job can't create its pods, for example because of a quota, only its events contain the reason.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [list]
# --- both clusters: enrolment of hosts ---
# Each host gets a role with its uid in the name, to read its own objects. The API server doesn't let the operator grant a right that it
# doesn't have itself, and manifests/policies/operator.yaml permits no other roles. The operator deletes these roles only in endstate-system
# (the Role below); elsewhere they are deleted with their owners. In a workload cluster without list, watch and patch, a deleted role isn't
# created again.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  verbs: [create, patch]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles, clusterrolebindings]
  verbs: [list, watch, create, patch]
# The operator checks whether the policy for agents is installed. Without it, no new agent gets a certificate.
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingadmissionpolicybindings]
  resourceNames: [agents.endstate.dev]
  verbs: [get]
# A kubelet gets no serving certificate for the address of a Service or of an API server.
- apiGroups: [""]
  resources: [services]
  verbs: [list]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  resourceNames: [kubernetes]
  verbs: [list]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests]
  verbs: [get, list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [certificatesigningrequests/approval]
  verbs: [patch]
- apiGroups: [certificates.k8s.io]
  resources: [signers]
  resourceNames: [kubernetes.io/kube-apiserver-client, kubernetes.io/kube-apiserver-client-kubelet, kubernetes.io/kubelet-serving]
  verbs: [approve]
# --- both clusters: events and health ---
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
- nonResourceURLs: [/readyz, /livez, /version]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: endstate-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: endstate-operator
subjects:
- kind: ServiceAccount
  name: endstate-operator
  namespace: endstate-system
---
# The operator writes and watches Leases only in this namespace: its own for leader election, and those that the agents renew (host-<uid of
# the Host>).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: endstate-operator
  namespace: endstate-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, patch, delete]
# In the meta cluster, this namespace has the one-time tokens and the credentials for hosts, and the roles by which each host reads its own.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  verbs: [list, watch, create, patch, delete]
# It also has the Jobs of backups.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [list, watch]
# Those that query the etcd of a control plane on machines print their answer.
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: endstate-operator
  namespace: endstate-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: endstate-operator
subjects:
- kind: ServiceAccount
  name: endstate-operator
  namespace: endstate-system
