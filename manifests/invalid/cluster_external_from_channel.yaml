# expect: packageVersion is for a Hosted control plane only
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: External}
  channelRef: {name: stable}
  packageVersion: {fromChannel: true}
