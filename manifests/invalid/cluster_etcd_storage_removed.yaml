# expect: etcd can't be added or removed
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: invalid-etcd-storage-removed, namespace: default}
spec:
  controlPlane: {type: Hosted, etcd: {storage: {size: 10Gi}}}
  packageVersion: {name: v1}
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: invalid-etcd-storage-removed, namespace: default}
spec:
  controlPlane: {type: Hosted}
  packageVersion: {name: v1}
