# expect: name either a backup or a snapshot
apiVersion: endstate.dev/v1alpha1
kind: ClusterRestore
metadata: {name: bad, namespace: default}
spec: {clusterName: prod}
