# A Hosted cluster with two pools (docs/clusters.md). If its version isn't stored, the operator reads it from the installation's mirror, or
# from the publishers.
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: shop}
spec:
  kubernetesVersion: v1.37.3
  class: {name: shop-1}
  workers:
  - {name: general, replicas: 3}
  - name: storage
    replicas: 2
    hostSelector: {matchLabels: {disks: nvme}}
    taints: [{key: example.com/storage, effect: NoSchedule}]
    kubelet: {maxPods: 60, systemReserved: {memory: 2Gi}}
