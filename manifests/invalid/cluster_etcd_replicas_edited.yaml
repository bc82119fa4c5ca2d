# expect: etcd can only grow, and only after its creation
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: invalid-etcd-replicas, namespace: default}
spec:
  controlPlane: {type: Hosted, etcd: {replicas: 1}}
  packageVersion: {name: v1}
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: invalid-etcd-replicas, namespace: default}
spec:
  controlPlane: {type: Hosted, etcd: {replicas: 3}}
  packageVersion: {name: v1}
