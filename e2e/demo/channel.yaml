# The channel of the demo's last chapter, and what it needs besides manifests/samples. demo.sh adds the Clusters that subscribe to it.
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: demo}
spec:
  release:
    id: first
    author: demo:alice
    packages: [{name: kubelet, versionRef: {name: kubelet-1.34.3}}]
  waves:
  - {name: test, clusterSelector: {matchLabels: {tier: test}}, soakSeconds: 1}
  - {name: canary, clusterSelector: {matchLabels: {tier: canary}}, soakSeconds: 1}
  - name: prod
    clusterSelector: {matchLabels: {tier: prod}}
    maxConcurrent: 2
    approval: {before: true, group: "system:authenticated"}  # the only group of a user of --as; a real channel names a team
---
# The demo lets its installation fail on the hosts of the cluster `canary`.
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata: {name: kubelet-1.34.6}
spec:
  packageName: kubelet
  version: 1.34.6
  install:
    method: Archive
    artifacts:
    - arch: amd64
      url: https://packages.example.com/kubelet/kubelet-1.34.6-linux-amd64.tar.gz
      sha256: 5f0c1b7e3a9d4c62b8e17f40a3d59c86e2b47a1f90c3d6e85b2a7f4c1d093e68
  requires: [{packageName: containerd}]
  service: {unit: kubelet.service, onUpdate: Restart}
  disruption: RestartService
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: endstate-demo-releaser}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: endstate-releaser}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "demo:alice"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: endstate-demo-approver}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: endstate-release-approver}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "demo:bob"}]
