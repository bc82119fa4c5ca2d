apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: prod, namespace: default}
spec:
  kubernetesVersion: v1.34.1
  class: {name: team}
  controlPlane: {type: External}
  workers:
  - {name: general, replicas: 2}
  - {name: storage, replicas: 1, labels: {example.com/disks: many}}
