# expect: either versionRef or
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: External}
  addons: [{name: a, versionRef: {name: a-1}, fromChannel: true}]
