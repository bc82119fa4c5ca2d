# What e2e/scenarios/fence_test.sh needs in addition to manifests/samples and objects.yaml. First endstate's own kinds, as there.
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: fence, namespace: default, labels: {e2e: fence}}
spec: {prometheus: {address: "http://127.0.0.1:9"}}
---
apiVersion: endstate.dev/v1alpha1
kind: ClusterClass
metadata: {name: fence, labels: {e2e: fence}}
spec: {}
---
apiVersion: endstate.dev/v1alpha1
kind: BackupTarget
metadata: {name: fence, labels: {e2e: fence}}
spec:
  s3: {bucket: none, secretRef: {name: none}}
  drillKeyRef: {name: none}
  recipients: [age18g5clvtz0akeyzc4gcrnxjqupfex993e2832ra6jhg969qj85dyqmhwcyy]
---
apiVersion: endstate.dev/v1alpha1
kind: ClusterRestore
metadata: {name: fence, namespace: default, labels: {e2e: fence}}
spec: {clusterName: none, snapshot: snapshot-0}
---
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: fence, namespace: default, labels: {e2e: fence}}
spec: {mode: Observe, rules: [{name: none, when: [{type: E2eNever}], workflow: [{step: Reboot}]}]}
---
apiVersion: endstate.dev/v1alpha1
kind: Repair
metadata: {name: fence, namespace: default, labels: {e2e: fence}}
spec: {clusterName: hz-a, subject: {kind: Machine, name: none, uid: none}}
---
apiVersion: endstate.dev/v1alpha1
kind: AddonVersion
metadata: {name: fence, labels: {e2e: fence}}
spec: {addonName: fence, manifest: "{apiVersion: v1, kind: ConfigMap, metadata: {name: fence}}"}
---
apiVersion: endstate.dev/v1alpha1
kind: ClusterPackageVersion
metadata: {name: fence, labels: {e2e: fence}}
spec:
  kubernetesVersion: v1.34.4
  components:
    etcd: {image: "endstate.invalid/etcd:1"}
    kubeAPIServer: {image: "endstate.invalid/kube-apiserver:1"}
    kubeControllerManager: {image: "endstate.invalid/kube-controller-manager:1"}
    kubeScheduler: {image: "endstate.invalid/kube-scheduler:1"}
---
# It has no subscribers, so its release never ends, and the operator keeps the Approval that rights.sh adds.
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: fence, labels: {e2e: fence}}
spec:
  release: {id: fence, author: nobody, controlPlane: {packageVersion: {name: fence}}}
  waves: [{name: all, clusterSelector: {}, approval: {after: true, group: "system:masters"}}]
---
# Two machines, because their HostAssignments, Nodes and GuardLedger are needed.
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: workers, namespace: default}
spec:
  clusterName: hz-a
  replicas: 2
  selector: {matchLabels: {pool: workers}}
  template:
    metadata: {labels: {pool: workers}}
    spec:
      packages:
      - {name: runtime, versionRef: {name: containerd-1.7.20}}
      - {name: kubelet, versionRef: {name: kubelet-1.34.3}}
---
# When this set's template is edited, the leader reacts with a write at once.
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: answers, namespace: default}
spec:
  clusterName: hz-a
  replicas: 0
  selector: {matchLabels: {pool: answers}}
  template: {metadata: {labels: {pool: answers}}, spec: {}}
---
# When this set is scaled up, the leader has as many writes as possible at once.
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: wave, namespace: default}
spec:
  clusterName: hz-a
  replicas: 0
  selector: {matchLabels: {pool: wave}}
  template:
    metadata: {labels: {pool: wave}}
    spec:
      packages:
      - {name: runtime, versionRef: {name: containerd-1.7.20}}
      - {name: kubelet, versionRef: {name: kubelet-1.34.3}}
---
# A user who may edit fences, but hasn't the verb `hold`.
apiVersion: v1
kind: ServiceAccount
metadata: {name: fence-editor, namespace: default}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: fence-editor}
rules: [{apiGroups: [endstate.dev], resources: [fences], verbs: [get, patch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: fence-editor}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: fence-editor}
subjects: [{kind: ServiceAccount, name: fence-editor, namespace: default}]
