# expect: leave it out to follow the channel
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  kubernetesVersion: v1.37.3
  packageVersion: {fromChannel: true}
