# expect: a ledger's Cluster can't change
apiVersion: endstate.dev/v1alpha1
kind: GuardLedger
metadata: {name: invalid-edited, namespace: default}
spec: {clusterName: hz-a, clusterUID: a}
---
apiVersion: endstate.dev/v1alpha1
kind: GuardLedger
metadata: {name: invalid-edited, namespace: default}
spec: {clusterName: hz-b, clusterUID: a}
