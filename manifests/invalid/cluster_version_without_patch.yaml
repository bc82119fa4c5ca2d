# expect: all three numbers
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  kubernetesVersion: "1.37"
