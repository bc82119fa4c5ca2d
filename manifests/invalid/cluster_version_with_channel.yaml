# expect: give either name or `fromChannel: true`
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: Hosted}
  channelRef: {name: stable}
  packageVersion: {name: v1.34.4-r1, fromChannel: true}
