# expect: a ClusterRestore can't change
apiVersion: endstate.dev/v1alpha1
kind: ClusterRestore
metadata: {name: invalid-edited, namespace: default}
spec: {clusterName: none, snapshot: snapshot-0}
---
apiVersion: endstate.dev/v1alpha1
kind: ClusterRestore
metadata: {name: invalid-edited, namespace: default}
spec: {clusterName: none, snapshot: snapshot-1}
