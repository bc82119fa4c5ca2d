# expect: spec.channelRef.name: Required value
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: External}
  channelRef: {}
