# A workload cluster that exists already, so endstate doesn't run its control plane. Without a kubeconfigSecret, it is the cluster in which
# endstate itself runs.
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata:
  name: hz-a
  namespace: default
spec:
  controlPlane:
    type: External
